package socket

import (
	"sync"
	"time"
)

// idleTimer closes a connection at a deadline that changes with each request. Setting a timer costs as much as a short query,
// so the timer is only moved to an earlier time; if it fires too early, it sets itself again.
type idleTimer struct {
	mu       sync.Mutex // guards all below
	deadline time.Time  // zero for none
	fires    time.Time  // zero while the timer is not set
	timer    *time.Timer
	stay     func() bool // may be nil
}

// IdleTimeout returns how long a connection may stay unused.
func (c *Conn) IdleTimeout() time.Duration { return c.server.limits.Idle }

// CloseAt closes the connection at a time, unless it is called again before. The zero time is never.
func (c *Conn) CloseAt(deadline time.Time) {
	t := &c.idle
	t.mu.Lock()
	defer t.mu.Unlock()
	t.deadline = deadline
	if deadline.IsZero() || !t.fires.IsZero() && !deadline.Before(t.fires) {
		return
	}
	t.fires = deadline
	if t.timer == nil {
		t.timer = time.AfterFunc(time.Until(deadline), c.closeIfIdle)
	} else {
		t.timer.Reset(time.Until(deadline))
	}
}

// StayWhile makes the connection ask stay at its deadline, and wait another IdleTimeout if that returns true. stay is called
// by another goroutine, and must not use the connection.
func (c *Conn) StayWhile(stay func() bool) {
	c.idle.mu.Lock()
	defer c.idle.mu.Unlock()
	c.idle.stay = stay
}

func (c *Conn) closeIfIdle() {
	t := &c.idle
	t.mu.Lock()
	defer t.mu.Unlock()
	t.fires = time.Time{}
	if t.deadline.IsZero() {
		return
	}
	if t.stay != nil && !time.Now().Before(t.deadline) && t.stay() {
		t.deadline = time.Now().Add(c.IdleTimeout())
	}
	if left := time.Until(t.deadline); left > 0 {
		t.fires = t.deadline
		t.timer.Reset(left)
		return
	}
	_ = c.Close()
}

func (t *idleTimer) stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.deadline = time.Time{}
	if t.timer != nil {
		t.timer.Stop()
	}
}
