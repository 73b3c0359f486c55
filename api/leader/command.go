package leader

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/audit/attribution"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/proposer"
)

// NowMs is the process's wall clock in Unix milliseconds. The time of a command is that of raft.Node.NowMs.
func NowMs() int64 { return time.Now().UnixMilli() }

// NewRequestID returns a random id for a write without an idempotency key (R10).
func NewRequestID() (id command.RequestID) {
	rand.Read(id[:]) // never fails
	return id
}

// Command proposes one system command in the term that this node leads, and waits for its outcome as a write queue does (R8, R10).
// What the command changes goes into the audit log, for the request of ctx if there is one.
func (l *Leader) Command(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error) {
	term := l.term()
	if term == 0 {
		return fsm.Result{}, ErrNotTaken
	}
	header := command.Header{Term: term, TimeMs: l.node.NowMs(), Request: NewRequestID()}
	c := make(header)
	encoded, err := l.machine.Encode(c)
	if err != nil {
		return fsm.Result{}, err
	}
	watch := l.machine.Watches().Add(header.Request, term)
	proposal := l.node.Propose(ctx, encoded, term)
	select {
	case <-watch.Done():
	case <-proposal.Done():
		if proposal.Wait(ctx).Kind == proposer.NotAppended {
			watch.Cancel()
			return fsm.Result{}, ErrNotTaken
		}
	case <-ctx.Done():
	}
	outcome, err := Await(ctx, watch)
	if err != nil {
		l.changes.Follow(attribution.Of(ctx), c, watch)
		return fsm.Result{}, err
	}
	// A watch is told before the registry is published, in which the caller's next request looks things up.
	_ = l.machine.WaitApplied(ctx, outcome.Result.Index) // the outcome stands if the wait is cut short
	l.changes.Applied(attribution.Of(ctx), c, outcome.Result)
	return resultOf(outcome)
}

// Await waits for the outcome of a write. It returns ErrUnknownOutcome if the context ends first.
func Await(ctx context.Context, watch *fsm.Watch) (fsm.WatchOutcome, error) {
	select {
	case <-watch.Done():
	case <-ctx.Done():
		select {
		case <-watch.Done(): // both at once: the outcome counts
		default:
			return fsm.WatchOutcome{}, ErrUnknownOutcome
		}
	}
	return watch.Outcome(), nil
}

// resultOf turns the outcome of a command into its result.
func resultOf(outcome fsm.WatchOutcome) (fsm.Result, error) {
	switch outcome.Kind {
	case fsm.OutcomeApplied:
		if errors.Is(outcome.Result.Err, fsm.ErrConflict) {
			return fsm.Result{}, ErrNotTaken // refused by its term: it did not happen
		}
		return outcome.Result, outcome.Result.Err
	case fsm.OutcomeLaterTerm:
		return fsm.Result{}, ErrNotTaken
	}
	return fsm.Result{}, ErrUnknownOutcome
}
