package running

import (
	"context"
	"slices"
	"time"
)

// A query that sends rows keeps its time slice during each write: most return at once, and it would otherwise queue again after
// every buffer. Its frontend marks the calls that may block, so that a slow client's time is not counted as processor time.

// clientWait is how much of an evaluation's time slice has gone to waiting. scheduler.mu guards it.
type clientWait struct {
	began time.Time     // zero unless the evaluation waits
	total time.Duration // of the waits that have ended
}

// take returns the time waited in a slice that ends now.
func (w *clientWait) take(now time.Time) time.Duration {
	total := w.total
	if !w.began.IsZero() {
		total += now.Sub(w.began)
	}
	w.total = 0
	return total
}

// Deliver names the query whose rows the request sends, on the goroutine that evaluates it; nil for none.
func (l *Load) Deliver(q *Query) {
	if l != nil {
		l.delivering = q
	}
}

// Connection is where a request's response goes.
type Connection interface {
	SetWriteDeadline(time.Time) error
}

// SendsTo names the connection that is given up if a write to it keeps a cancelled query from ending.
func (l *Load) SendsTo(client Connection) {
	if l != nil {
		l.client = client
	}
}

// hangUpAfter is how long a write may go on after its query was cancelled. A client that keeps up still learns the reason.
const hangUpAfter = 500 * time.Millisecond

// WatchWrite makes a write to the client fail soon after a query is cancelled. The caller calls done when the write has returned.
func (l *Load) WatchWrite(q *Query) (done func()) {
	if l == nil || l.client == nil {
		return func() {}
	}
	q.context.arm()
	returned := make(chan struct{})
	watched := make(chan struct{})
	stop := context.AfterFunc(&q.context, func() {
		defer close(watched)
		select {
		case <-returned:
		case <-time.After(hangUpAfter):
			_ = l.client.SetWriteDeadline(time.Now()) // fails only if the write does
		}
	})
	return func() {
		close(returned)
		if !stop() {
			<-watched // a late deadline must not hit the connection's next request
		}
	}
}

// AwaitClient marks a call that may block on a write to the client, until resume is called. Marks may be nested.
func (l *Load) AwaitClient() (resume func()) {
	if l == nil || l.delivering == nil {
		return func() {}
	}
	done := l.WatchWrite(l.delivering)
	served := l.ServeClient()
	return func() {
		done()
		served()
	}
}

// ServeClient is AwaitClient for a call that handles a client's request, and leaves the response in a buffer.
func (l *Load) ServeClient() (resume func()) {
	if l == nil || l.delivering == nil {
		return func() {}
	}
	q := l.delivering
	l.delivering = nil
	e, began := &q.work, time.Now()
	e.scheduler.beginWait(e, began)
	return func() {
		l.delivering = q
		waited := e.scheduler.endWait(e)
		if e.granted == nil && !e.began.IsZero() { // in its head start
			e.began = e.began.Add(waited)
		}
	}
}

func (s *scheduler) beginWait(e *evaluation, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e.wait.began = now
}

func (s *scheduler) endWait(e *evaluation) (waited time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	waited = time.Since(e.wait.began)
	e.wait.began = time.Time{}
	if slices.ContainsFunc(s.holders, func(h holder) bool { return h.evaluation == e }) { // otherwise its slice was revoked
		e.wait.total += waited
	}
	return waited
}
