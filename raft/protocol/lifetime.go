package protocol

import (
	"context"
	"sync"
	"time"
)

// This file ties the goroutines and the waits of a node's components to the life of the node.
//
// Stopping takes two calls, so that the node can close whatever its goroutines block on in between: Cancel signals them, and
// Wait joins them.

// Lifetime is a context and the goroutines that run under it. It is safe for concurrent use.
type Lifetime struct {
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// NewLifetime returns a group that lives until Cancel.
func NewLifetime() *Lifetime {
	g := &Lifetime{}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	return g
}

// Context returns the context that Cancel ends.
func (g *Lifetime) Context() context.Context { return g.ctx }

// Go starts a goroutine that Wait waits for.
func (g *Lifetime) Go(run func()) { g.running.Go(run) }

// Cancel tells the goroutines to stop, and interrupts Pause and Await.
func (g *Lifetime) Cancel() { g.cancel() }

// Wait returns when all goroutines have ended.
func (g *Lifetime) Wait() { g.running.Wait() }

// Pause waits for d, and returns false if the group was cancelled first.
func (g *Lifetime) Pause(d time.Duration) bool { return Sleep(g.ctx, d) }

// Future is the pending result of a call to hashicorp/raft.
type Future interface{ Error() error }

// Await waits for a future, or until the group is cancelled. A future may never complete if its Raft instance is shut down.
func (g *Lifetime) Await(future Future) error {
	known := make(chan error, 1)
	go func() { known <- future.Error() }()
	select {
	case err := <-known:
		return err
	case <-g.ctx.Done():
		return context.Cause(g.ctx)
	}
}

// AwaitContext is Await that also returns when ctx ends.
func (g *Lifetime) AwaitContext(ctx context.Context, future Future) error {
	done := make(chan error, 1)
	go func() { done <- g.Await(future) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Sleep waits for d, and returns false if ctx ended first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
