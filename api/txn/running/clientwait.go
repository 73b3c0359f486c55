package running

import (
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

// AwaitClient marks a call that may block on the client, until resume is called. Marks may be nested.
func (l *Load) AwaitClient() (resume func()) {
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
	waited, e.wait.began = time.Since(e.wait.began), time.Time{}
	if slices.ContainsFunc(s.holders, func(h holder) bool { return h.evaluation == e }) { // otherwise its slice was revoked
		e.wait.total += waited
	}
	return waited
}
