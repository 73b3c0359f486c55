package running

import (
	"context"
	"sync"
	"time"
)

// farOff is the time left from which a limit gets its timer only when the table next looks at its queries. Most have ended
// by then, and a timer costs as much as a point read's evaluation.
const farOff = 20 * judgeEvery

// TimeLimit says when a query must end. The zero value is no limit.
type TimeLimit struct {
	Ends  time.Time
	Cause error
	// Patience lets the door stop the time; may be nil.
	Patience *Patience
}

// limitedContext is the context of a query, which ends by its time limit or by cancel.
type limitedContext struct {
	context.Context
	cancel context.CancelCauseFunc
	cause  error // of the limit; nil without one

	mu     sync.Mutex // guards all below
	ends   time.Time
	timer  *time.Timer // nil while it is far off or paused
	paused time.Time   // zero while the time runs
}

func (c *limitedContext) begin(parent context.Context, limit TimeLimit, now time.Time) {
	c.Context, c.cancel = context.WithCancelCause(parent)
	c.ends, c.cause = limit.Ends, limit.Cause
	if limit.Patience != nil {
		limit.Patience.of = c
	}
	if c.ends.Sub(now) < farOff {
		c.arm()
	}
}

// arm sets the timer, if one is missing.
func (c *limitedContext) arm() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cause == nil || c.timer != nil || !c.paused.IsZero() || c.Context.Err() != nil {
		return
	}
	if left := time.Until(c.ends); left > 0 {
		c.timer = time.AfterFunc(left, func() { c.cancel(c.cause) })
	} else {
		c.cancel(c.cause)
	}
}

// end releases the context. Only the first cause counts.
func (c *limitedContext) end() {
	c.cancel(context.Canceled)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disarm()
}

// disarm needs mu.
func (c *limitedContext) disarm() {
	if c.timer != nil {
		c.timer.Stop()
		c.timer = nil
	}
}

// Deadline implements context.Context. Pauses move it.
func (c *limitedContext) Deadline() (time.Time, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if other, has := c.Context.Deadline(); c.cause == nil || has && other.Before(c.ends) {
		return other, has
	}
	return c.ends, true
}

// Err implements context.Context.
func (c *limitedContext) Err() error {
	err := c.Context.Err()
	if err != nil && context.Cause(c.Context) == c.cause {
		return context.DeadlineExceeded
	}
	return err
}

// Patience makes a query's time stand still while it waits for its client to take rows. The zero value is ready for use, by
// the goroutine that begins the query.
type Patience struct{ of *limitedContext }

// Pause stops the time until resume is called. The context is the query's, which may be ended for other reasons.
func (p *Patience) Pause() (ctx context.Context, resume func()) {
	c := p.of
	if c == nil {
		return context.Background(), func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disarm()
	c.paused = time.Now()
	return c, func() {
		c.mu.Lock()
		c.ends, c.paused = c.ends.Add(time.Since(c.paused)), time.Time{}
		c.mu.Unlock()
		c.arm()
	}
}

// Pause stops the query's time until resume is called.
func (q *Query) Pause() (resume func()) {
	_, resume = (&Patience{of: &q.context}).Pause()
	return resume
}

// Extend moves the query's time limit.
func (q *Query) Extend(by time.Duration) {
	c := &q.context
	c.mu.Lock()
	c.disarm()
	c.ends = c.ends.Add(by)
	c.mu.Unlock()
	c.arm()
}
