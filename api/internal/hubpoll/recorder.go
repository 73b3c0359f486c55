package hubpoll

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
)

const (
	// maxRecordEvery is the longest that an answer which changes nothing waits for others to share its log entry.
	maxRecordEvery = 5 * time.Second
	// proposeTimeout bounds the wait for a log entry.
	proposeTimeout = 10 * time.Second
	// keyMemory is how long a key is remembered after its lifetime, so that it does not compete with unknown ones.
	keyMemory = 7 * 24 * time.Hour
)

var errBacklog = errors.New("too many answers of the hub are waiting for the log")

// recorder collects answers for the next log entry.
type recorder struct {
	wake chan struct{} // capacity 1

	mu      sync.Mutex
	poll    hivehub.Poll // guarded by mu
	answers int          // guarded by mu; each adds at most one row to each list
	next    *outcome     // guarded by mu; nil while poll is empty
}

// record adds an answer, and returns the outcome of its entry. An urgent one is proposed at once.
func (r *recorder) record(urgent bool, add func(*hivehub.Poll)) *outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	if urgent || r.answers >= hivehub.MaxChangeRows/2 {
		signal(r.wake)
	}
	if r.answers >= hivehub.MaxChangeRows {
		return settled(errBacklog)
	}
	if r.next == nil {
		r.next = newOutcome()
	}
	add(&r.poll)
	r.answers++
	return r.next
}

func (r *recorder) take() (hivehub.Poll, *outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	poll, next := r.poll, r.next
	r.poll, r.answers, r.next = hivehub.Poll{}, 0, nil
	return poll, next
}

// recordEvery is short against everything that must be in the log before it is due again.
func (c *Config) recordEvery() time.Duration {
	every := min(maxRecordEvery, c.RefreshAfter()/2)
	if c.KeyLifetime > 0 {
		every = min(every, c.KeyLifetime/12)
	}
	return max(every, time.Millisecond)
}

// writeAnswers proposes what was recorded, in order, until ctx ends.
func (t *term) writeAnswers(ctx context.Context) {
	every := time.NewTicker(t.recordEvery())
	defer every.Stop()
	for _, changed := t.Schedule.Watch(); ; {
		select {
		case <-changed:
			_, changed = t.Schedule.Watch()
			every.Reset(t.recordEvery())
		case <-every.C:
		case <-t.recorder.wake:
		case <-ctx.Done():
			return
		}
		if poll, waiting := t.recorder.take(); waiting != nil {
			waiting.settle(t.propose(ctx, poll))
		}
	}
}

func (t *term) propose(term context.Context, poll hivehub.Poll) error {
	ctx, cancel := context.WithTimeout(term, proposeTimeout)
	defer cancel()
	poll.ContactMs, poll.ForgetKeysBeforeMs = t.contactMs.Load(), time.Now().Add(-t.KeyLifetime-keyMemory).UnixMilli()
	result, err := t.Command(ctx, func(h command.Header) command.Command { return &command.HubPoll{Header: h, Poll: poll} })
	if err != nil {
		if term.Err() == nil {
			t.Logger.Warn("answers of the hub were not recorded: it will be asked again", "error", err)
		}
		return err
	}
	t.count(func(c *hivehub.Counts) { c.Users += uint64(len(poll.Users)) })
	if out, ok := result.Value.(*fsm.HubOutcome); ok && out.Refused > 0 {
		t.Logger.Error("rows from the hub were rejected, keeping the previous state", "rows", out.Refused)
	}
	return nil
}
