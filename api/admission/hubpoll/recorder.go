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
)

var errBacklog = errors.New("too many answers of the hub are waiting for the log")

// answers are what the hub has said, for the log.
type answers struct {
	poll   hivehub.Poll
	update hivehub.Update
}

// recorder collects answers for the next log entry.
type recorder struct {
	wake chan struct{} // capacity 1

	mu      sync.Mutex
	pending answers  // guarded by mu
	count   int      // guarded by mu; each answer adds at most one row to each list
	next    *outcome // guarded by mu; nil while nothing is pending
}

// record adds an answer, and returns the outcome of its entry. An urgent one is proposed at once.
func (r *recorder) record(urgent bool, add func(*answers)) *outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	if urgent || r.count >= hivehub.MaxChangeRows/2 {
		signal(r.wake)
	}
	if r.count >= hivehub.MaxChangeRows {
		return settled(errBacklog)
	}
	if r.next == nil {
		r.next = newOutcome()
	}
	add(&r.pending)
	r.count++
	return r.next
}

func (r *recorder) take() (answers, *outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pending, next := r.pending, r.next
	r.pending = answers{}
	r.count = 0
	r.next = nil
	return pending, next
}

// recordEvery is short against everything that must be in the log before it is due again.
func (c *Config) recordEvery() time.Duration {
	return max(min(maxRecordEvery, c.RefreshAfter()/2), time.Millisecond)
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
		if pending, waiting := t.recorder.take(); waiting != nil {
			waiting.settle(t.propose(ctx, pending))
		}
	}
}

// propose puts answers into the log. No list may have more than hivehub.MaxChangeRows rows.
func (t *term) propose(ctx context.Context, a answers) error {
	a.poll.ContactMs = t.contactMs.Load()
	err := t.command(ctx, func(h command.Header) command.Command { return &command.HubPoll{Header: h, Poll: a.poll} })
	if err != nil {
		return err
	}
	t.count(func(c *hivehub.Counts) { c.Users += uint64(len(a.poll.Users)) })
	if len(a.update.Keys)+len(a.update.Readings)+len(a.update.Reports) == 0 {
		return nil
	}
	return t.command(ctx, func(h command.Header) command.Command { return &command.HubUpdate{Header: h, Update: a.update} })
}

func (t *term) command(term context.Context, build func(command.Header) command.Command) error {
	ctx, cancel := context.WithTimeout(term, proposeTimeout)
	defer cancel()
	result, err := t.Command(ctx, build)
	if err != nil && term.Err() == nil {
		t.Logger.Warn("answers of the hub were not recorded: it will be asked again", "error", err)
	}
	if out, ok := result.Value.(*fsm.HubOutcome); ok && out.Refused > 0 {
		t.Logger.Error("rows from the hub were rejected, keeping the previous state", "rows", out.Refused)
	}
	return err
}
