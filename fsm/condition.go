package fsm

import (
	"context"
	"sync"
)

// condition is a condition variable whose waits can be cancelled by a context. The zero value is ready to use.
type condition struct {
	mu      sync.Mutex
	changed chan struct{} // guarded by mu; nil while nobody waits; closed by the next Broadcast
}

// Broadcast wakes all waiters.
func (c *condition) Broadcast() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.changed != nil {
		close(c.changed)
		c.changed = nil
	}
}

// Next returns a channel that the next Broadcast closes.
func (c *condition) Next() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.changed == nil {
		c.changed = make(chan struct{})
	}
	return c.changed
}

// Wait blocks until reached returns true. If the context ends first, it returns the context's cause.
func (c *condition) Wait(ctx context.Context, reached func() bool) error {
	for !reached() {
		changed := c.Next()
		if reached() {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
