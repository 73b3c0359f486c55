package oauth

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// refreshEvery bounds how long a key that the issuer has withdrawn is still accepted; retryEvery applies after a failure.
	refreshEvery = 5 * time.Minute
	retryEvery   = 10 * time.Second
	// keepFor is how long the last keys are used while the issuer cannot be reached.
	keepFor = 24 * time.Hour
	// minInterval spaces the fetches, which any stranger can cause by naming an unknown key.
	minInterval  = time.Second
	fetchTimeout = 10 * time.Second
	// maxWait and maxWaiting bound the requests that wait for a fetch.
	maxWait    = 3 * time.Second
	maxWaiting = 256
)

// ErrIssuerDown means that nobody can tell yet whether a token is valid.
var ErrIssuerDown = errors.New("the signing keys of the OAuth issuer could not be fetched in time; try again")

// fetched is a key set, and when the issuer last confirmed it.
type fetched struct {
	set *keySet
	at  time.Time
}

// attempt is one fetch. set is nil if it failed, and may be read once done is closed.
type attempt struct {
	done chan struct{}
	set  *keySet
}

// issuer keeps the issuer's signing keys current. It is safe for concurrent use.
type issuer struct {
	fetch   func(context.Context) (*keySet, error)
	logger  *slog.Logger
	last    atomic.Pointer[fetched]
	failure atomic.Pointer[error] // of the last fetch; nil before the first
	wake    chan struct{}         // capacity 1
	waiting chan struct{}         // one element for each request in await

	mu   sync.Mutex
	next *attempt // has not begun; guarded by mu
}

func newIssuer(fetch func(context.Context) (*keySet, error), logger *slog.Logger) *issuer {
	return &issuer{
		fetch: fetch, logger: logger, wake: make(chan struct{}, 1), waiting: make(chan struct{}, maxWaiting), next: &attempt{done: make(chan struct{})},
	}
}

// current returns the keys that may be used now, nil if there are none.
func (i *issuer) current(now time.Time) *keySet {
	if last := i.last.Load(); last != nil && now.Sub(last.at) < keepFor {
		return last.set
	}
	return nil
}

// await returns the result of a fetch that begins after the call: an earlier one may have missed a key that was just added.
func (i *issuer) await() (*keySet, error) {
	select {
	case i.waiting <- struct{}{}:
		defer func() { <-i.waiting }()
	default:
		return nil, ErrIssuerDown
	}
	i.mu.Lock()
	next := i.next
	select {
	case i.wake <- struct{}{}:
	default:
	}
	i.mu.Unlock()
	select {
	case <-next.done:
		if next.set != nil {
			return next.set, nil
		}
	case <-time.After(maxWait):
	}
	return nil, ErrIssuerDown
}

// run fetches the keys now, periodically and for await, until ctx ends.
func (i *issuer) run(ctx context.Context) {
	for failing := false; ; {
		spaced := time.After(minInterval)
		err := i.attempt(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && !failing:
			i.logger.Warn("fetching the OAuth issuer's signing keys failed; known keys stay valid for 24 hours", "error", err)
		case err == nil && failing:
			i.logger.Info("fetching the OAuth issuer's signing keys works again")
		}
		pause := refreshEvery
		failing = err != nil
		if failing {
			pause = retryEvery
		}
		select {
		case <-time.After(pause):
		case <-i.wake:
		case <-ctx.Done():
		}
		select {
		case <-spaced:
		case <-ctx.Done():
			return
		}
	}
}

func (i *issuer) attempt(ctx context.Context) error {
	i.mu.Lock()
	this := i.next
	i.next = &attempt{done: make(chan struct{})}
	select {
	case <-i.wake: // this attempt serves all who have asked
	default:
	}
	i.mu.Unlock()
	defer close(this.done)

	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	set, err := i.fetch(ctx)
	i.failure.Store(&err)
	if err != nil {
		return err
	}
	if last := i.last.Load(); last != nil && last.set.digest == set.digest {
		set = last.set // with its verified tokens
	}
	this.set = set
	i.last.Store(&fetched{set, time.Now()})
	return nil
}
