package round

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// ErrNotConfirmed says that no majority of the voters answered with the leader's term in time.
var ErrNotConfirmed = errors.New("leadership not confirmed by a majority of voters")

// maxQuestions bounds the requests in progress to one voter. Beyond that the voter is not asked and does not count.
const maxQuestions = 4

// Config is what [New] needs.
type Config struct {
	Self   string
	Voters func() []string // the voters of the latest configuration
	Own    func() uint64   // this node's current term
	Ask    func(ctx context.Context, voter string) (Answer, error)
	// AnswerTimeout bounds one request.
	AnswerTimeout time.Duration
}

// Answer is what a voter says.
type Answer struct {
	Term     uint64 // its current one
	Promised bool   // it stays in it for PromiseFor
}

// Round asks voters for their terms. Its methods may be called from any goroutine.
type Round struct {
	config   Config
	mu       sync.RWMutex
	asking   map[string]int     // guarded by mu: requests in progress, by voter
	promises map[string]promise // guarded by mu: the last one, by voter
	running  sync.WaitGroup
	ctx      context.Context
	cancel   context.CancelFunc
}

// New returns a round.
func New(config Config) *Round {
	ctx, cancel := context.WithCancel(context.Background())
	return &Round{config: config, asking: map[string]int{}, promises: map[string]promise{}, ctx: ctx, cancel: cancel}
}

// Confirm asks every voter and returns nil once a majority, this node included, has answered exactly term. In a cluster
// with one voter it asks nobody.
func (r *Round) Confirm(ctx context.Context, term uint64) error {
	voters := r.config.Voters()
	needed := len(voters)/2 + 1
	agreed := 0
	others := make([]string, 0, len(voters))
	for _, voter := range voters {
		if voter == r.config.Self {
			agreed++
		} else {
			others = append(others, voter)
		}
	}
	if agreed < needed {
		if err := r.askAll(ctx, term, others, needed-agreed); err != nil {
			return err
		}
	}
	if r.config.Own() != term {
		return fmt.Errorf("%w: this node's term is no longer %d", ErrNotConfirmed, term)
	}
	return nil
}

// Close cancels the requests in progress and waits for them.
func (r *Round) Close() {
	r.mu.Lock()
	r.cancel()
	r.mu.Unlock()
	r.running.Wait()
}

// askAll asks all others concurrently. It returns once enough have agreed, or too few still can.
func (r *Round) askAll(ctx context.Context, term uint64, others []string, needed int) error {
	answers := make(chan bool, len(others))
	r.mu.Lock()
	for _, voter := range others {
		r.askLocked(voter, term, answers)
	}
	r.mu.Unlock()
	for left := len(others); needed > 0; left-- {
		if left < needed {
			return ErrNotConfirmed
		}
		select {
		case agrees := <-answers:
			if agrees {
				needed--
			}
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ErrNotConfirmed, context.Cause(ctx))
		}
	}
	return nil
}

// askLocked sends a request in the background and puts one result into answers. The caller holds mu.
func (r *Round) askLocked(voter string, term uint64, answers chan<- bool) {
	if r.asking[voter] >= maxQuestions || r.ctx.Err() != nil {
		answers <- false
		return
	}
	r.asking[voter]++
	r.running.Go(func() {
		ctx, cancel := context.WithTimeout(r.ctx, r.config.AnswerTimeout)
		defer cancel()
		asked := time.Now()
		answer, err := r.config.Ask(ctx, voter)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.asking[voter]--
		if err == nil && answer.Promised {
			r.promises[voter] = promise{answer.Term, asked}
		} else {
			delete(r.promises, voter)
		}
		answers <- err == nil && answer.Term == term
	})
}
