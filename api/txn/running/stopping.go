package running

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

// This file tells the frontends how far an ordinary stop of their node has come.
//
//	Begin      new requests are refused, and those in progress run on
//	EndGrace   statements that still run or wait are cancelled, early enough to be answered
//	GiveUp     commits and other cells are no longer waited for: their outcome is unknown
//
// Invariant: Err reaches a client only for a request that had no effect, since clients retry it.

// ErrStopping refuses a request, or is the cause of its cancellation. It is a plain error, so that an unknown outcome which wraps it takes
// precedence when package apierror explains it.
var ErrStopping = apierror.Sentinel(apierror.Draining, "this node is stopping: send the request to another node")

// StopStages is the progress of one node's stop. It is safe for concurrent use.
type StopStages struct {
	running, grace, patience context.Context
	begin, endGrace, giveUp  context.CancelCauseFunc

	mu                  sync.Mutex // guards begun, and orders additions to both groups before Wait
	begun               bool
	requests, forwarded sync.WaitGroup
}

// NewStopStages returns the stages of a node that is not stopping.
func NewStopStages() *StopStages {
	s := new(StopStages)
	s.running, s.begin = context.WithCancelCause(context.Background())
	s.grace, s.endGrace = context.WithCancelCause(context.Background())
	s.patience, s.giveUp = context.WithCancelCause(context.Background())
	return s
}

// Begin makes Enter fail.
func (s *StopStages) Begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = true
	s.begin(ErrStopping)
}

// Begun returns a context that ends with Begin, for requests that only wait.
func (s *StopStages) Begun() context.Context { return s.running }

// EndGrace ends the contexts of WithGrace.
func (s *StopStages) EndGrace() { s.endGrace(ErrStopping) }

// GiveUp ends the context of Patience.
func (s *StopStages) GiveUp() { s.giveUp(context.Canceled) }

// WithGrace returns a context that ends with its parent, or with the cause ErrStopping when the grace period is over. The caller must
// call release.
func (s *StopStages) WithGrace(parent context.Context) (ctx context.Context, release func()) {
	ctx, grace := s.Limit(parent)
	return ctx, grace.Release
}

// Limit is WithGrace for a request that cannot be refused at every point.
func (s *StopStages) Limit(parent context.Context) (context.Context, StopGrace) {
	ctx, cancel := context.WithCancelCause(parent)
	return ctx, StopGrace{cancel, context.AfterFunc(s.grace, func() { cancel(ErrStopping) })}
}

// StopGrace ties a context to the grace period.
type StopGrace struct {
	cancel     context.CancelCauseFunc
	unregister func() bool
}

// Exempt lets the context end only with its parent.
func (g StopGrace) Exempt() { g.unregister() }

// Release ends the context. It must be called.
func (g StopGrace) Release() {
	g.unregister()
	g.cancel(nil)
}

// Patience returns a context for waits whose end leaves an outcome unknown. It ends just before the connections are closed.
func (s *StopStages) Patience() context.Context { return s.patience }

// Enter counts a request that has no connection of a frontend, until leave is called. After Begin it returns ErrStopping.
func (s *StopStages) Enter() (leave func(), err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun {
		return nil, ErrStopping
	}
	s.requests.Add(1)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.begun {
			time.AfterFunc(answerTime, s.requests.Done)
		} else {
			s.requests.Done()
		}
	}, nil
}

// answerTime is how long a stop waits after a request of Enter, whose answer is only sent once it has left.
const answerTime = 100 * time.Millisecond

// Hold keeps the node from handing over its leadership while it runs another node's request, until leave is called. After Begin it
// holds nothing, and held is false.
func (s *StopStages) Hold() (leave func(), held bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun {
		return func() {}, false
	}
	s.forwarded.Add(1)
	return s.forwarded.Done, true
}

// Wait waits for the requests of Enter, which must end with the grace period, and until GiveUp for the requests of Hold. Call it after Begin.
func (s *StopStages) Wait() {
	s.requests.Wait()
	done := make(chan struct{})
	go func() { // ends with the node's streams at the latest
		s.forwarded.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-s.patience.Done():
	}
}
