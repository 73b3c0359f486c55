package forward

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
)

// The code in relay*.go has the pieces that forwarded queries and forwarded transaction steps share: the encoding of parameters and
// metadata, the decoding of a peer's error, and the rules for giving up on a leader that does not respond.
//
// Invariants: a malformed message is an error, never an empty value. Once a response has been abandoned, none of it reaches
// the client; once it has started, it cannot be abandoned.

// ResponseGrace is how long a forwarding node still waits for the leader's response after its own state machine has learned the
// outcome of the write, or after the request's deadline.
const ResponseGrace = time.Second

// OutcomeWait is how long the leader waits for the outcome of a batch or an import step after the query's time limit. It is
// shorter than ResponseGrace, so that the result still reaches a forwarding node.
const OutcomeWait = ResponseGrace / 2

// AfterOutcome calls giveUp ResponseGrace after the watch has learned the outcome, unless ctx ends first.
func AfterOutcome(ctx context.Context, watch *fsm.Watch, giveUp func()) {
	select {
	case <-watch.Done():
	case <-ctx.Done():
		return
	}
	grace := time.NewTimer(ResponseGrace)
	defer grace.Stop()
	select {
	case <-grace.C:
		giveUp()
	case <-ctx.Done():
	}
}

// RemoteError decodes the error of a forwarded call. leader.ErrNotTaken means that the request had no effect and may be sent to
// another node.
func RemoteError(err error) error {
	var failure *Failure
	if !errors.As(err, &failure) {
		return leader.Missed(err)
	}
	if failure.TooLarge != "" {
		return apierror.New(apierror.PayloadTooLarge, "%s", apierror.Sentence(failure.TooLarge))
	}
	var refused apierror.Error
	if err := peer.Unmarshal(failure.Encoded, &refused); err != nil {
		return fmt.Errorf("decode a peer's error: %w", err)
	}
	if refused.Code == apierror.NoLeader {
		return fmt.Errorf("%w: %w", leader.ErrNotTaken, &refused)
	}
	return &refused
}

// IsUnknownOutcome reports whether err has the code UNKNOWN_OUTCOME.
func IsUnknownOutcome(err error) bool {
	var refused *apierror.Error
	return errors.As(err, &refused) && refused.Code == apierror.UnknownOutcome
}

// GuardedSink wraps a sink so that a response is either delivered or abandoned, but never both. It is safe for concurrent use.
type GuardedSink struct {
	Sink

	mu        sync.Mutex // guards both below; at most one is ever true
	started   bool
	abandoned bool
}

// ErrAbandoned stops a response that arrives after it was abandoned.
var ErrAbandoned = errors.New("the response was abandoned")

// Columns implements forward.Sink.
func (s *GuardedSink) Columns(names []string) error {
	s.mu.Lock()
	s.started = !s.abandoned
	s.mu.Unlock()
	if !s.Started() {
		return ErrAbandoned
	}
	return s.Sink.Columns(names)
}

// Started reports whether any part of the response was passed on.
func (s *GuardedSink) Started() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.started
}

// Abandon blocks the response unless it has started, and reports whether it is blocked.
func (s *GuardedSink) Abandon() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.abandoned = !s.started
	return s.abandoned
}
