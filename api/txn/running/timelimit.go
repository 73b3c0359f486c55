package running

import (
	"context"
	"sync"
	"time"
)

// lazyTimerThreshold is the time limit from which a query's timer is created lazily, by the next tick of Table.Watch.
// Most queries finish before that tick, and creating a timer costs as much as evaluating a point read.
const lazyTimerThreshold = 20 * recheckInterval

// TimeLimit is a query's deadline, and the error with which the query is cancelled then. The zero value is no limit.
type TimeLimit struct {
	Ends  time.Time
	Cause error
	// Patience, if not nil, lets the frontend stop the clock while the query waits for its client.
	Patience *Pauser
}

// limitedContext is a query's context. It is cancelled explicitly or at a deadline, which can be paused and extended.
type limitedContext struct {
	context.Context
	cancel context.CancelCauseFunc
	cause  error // the error of the time limit; nil if there is no limit

	mu     sync.Mutex // guards the fields below
	ends   time.Time
	timer  *time.Timer // nil until arm is called, and while the clock is paused
	paused time.Time   // when the clock was paused; zero while it runs
}

func (c *limitedContext) begin(parent context.Context, limit TimeLimit, now time.Time) {
	c.Context, c.cancel = context.WithCancelCause(parent)
	c.ends = limit.Ends
	c.cause = limit.Cause
	if limit.Patience != nil {
		limit.Patience.context = c
	}
	if c.ends.Sub(now) < lazyTimerThreshold {
		c.arm()
	}
}

// arm starts the deadline's timer, unless it is already running or the clock is paused.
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

// end cancels the context and stops its timer. A context that was already cancelled keeps its original cause.
func (c *limitedContext) end() {
	c.cancel(context.Canceled)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disarm()
}

// disarm stops the deadline's timer. The caller holds mu.
func (c *limitedContext) disarm() {
	if c.timer != nil {
		c.timer.Stop()
		c.timer = nil
	}
}

// Deadline implements context.Context. The deadline moves later by the length of each pause.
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

// Pauser stops the clock of a query's time limit while the query waits for its client to fetch rows. The zero value is
// ready to use. Only the goroutine that begins the query may use it.
type Pauser struct{ context *limitedContext }

// Pause stops the clock until resume is called. It returns the query's context, which can still be cancelled for other
// reasons.
func (p *Pauser) Pause() (ctx context.Context, resume func()) {
	c := p.context
	if c == nil {
		return context.Background(), func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.disarm()
	c.paused = time.Now()
	return c, func() {
		c.mu.Lock()
		c.ends = c.ends.Add(time.Since(c.paused))
		c.paused = time.Time{}
		c.mu.Unlock()
		c.arm()
	}
}

// Pause stops the clock of the query's time limit until resume is called.
func (q *Query) Pause() (resume func()) {
	_, resume = (&Pauser{context: &q.context}).Pause()
	return resume
}

// Extend postpones the query's deadline by the given duration.
func (q *Query) Extend(by time.Duration) {
	c := &q.context
	c.mu.Lock()
	c.disarm()
	c.ends = c.ends.Add(by)
	c.mu.Unlock()
	c.arm()
}
