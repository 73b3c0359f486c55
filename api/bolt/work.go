package bolt

import (
	"context"
	"fmt"
	"math"
	"sync"
	"time"
)

// Why a running query ends.
var (
	errInterrupted = &failure{"Neo.ClientError.Transaction.Terminated", "The client ended the query with a RESET"}
	errLost        = fmt.Errorf("the connection was lost: %w", context.Canceled)
)

// work is what runs for a session, and can be interrupted by another goroutine.
type work struct {
	mu      sync.Mutex // guards all below
	context context.Context
	cancel  context.CancelCauseFunc
	resets  int // that have arrived and were not answered yet
}

// begin returns a context that an interruption ends. It is the same for all requests up to the next interruption.
func (w *work) begin(session context.Context) context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.context == nil || w.context.Err() != nil {
		w.context, w.cancel = context.WithCancelCause(session)
	}
	if w.resets > 0 {
		w.cancel(errInterrupted)
	}
	return w.context
}

// interrupt ends what runs. lost says that the connection is gone; otherwise a RESET has arrived.
func (w *work) interrupt(lost bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	cause := errLost
	if !lost {
		w.resets++
		cause = errInterrupted
	}
	if w.cancel != nil {
		w.cancel(cause)
	}
}

// interrupted reports whether a RESET is on its way, so that requests before it are ignored.
func (w *work) interrupted() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.resets > 0
}

func (w *work) resetDone() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.resets--
}

const (
	// lookEvery is how often a busy session is looked at. Its connection is watched once a query is found there twice.
	lookEvery = 25 * time.Millisecond
	// receiveTimeout is told to clients: a connection without a byte for so long is dead.
	receiveTimeout = 30 * time.Second
	// quietTime is the longest silence during a query.
	quietTime = receiveTimeout / 3
)

// during runs a query while the connection is watched: a RESET or a lost client ends it, and a waiting client gets what is
// ready.
func (s *session) during(run func(context.Context) error) error {
	defer s.in.work(false)
	return run(s.watch())
}

// watch begins to watch the connection, until the caller ends the inbox's work.
func (s *session) watch() context.Context {
	ctx := s.work.begin(s.grace)
	s.in.work(true)
	if s.looking.CompareAndSwap(false, true) {
		s.look.Reset(lookEvery)
	}
	return ctx
}

// lookAround is called by the timer, which runs from a query's start until it finds the session idle: a timer that every query
// set and stopped would cost more than a short query.
func (s *session) lookAround() {
	busy := s.in.ahead()
	if quiet := quietTime; busy {
		if !s.version.atLeast(4, 1) { // Bolt 4.0 has no empty chunks
			quiet = math.MaxInt64
		}
		s.out.live(quiet)
	}
	s.looking.Store(false)
	if (busy || s.in.working()) && s.looking.CompareAndSwap(false, true) {
		s.look.Reset(lookEvery)
	}
}
