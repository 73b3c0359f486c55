package fsm

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
)

func TestCond_WaitEndsWithTheConditionOrTheContext(t *testing.T) {
	var c condition
	var set atomic.Bool
	done := make(chan error)
	go func() { done <- c.Wait(t.Context(), set.Load) }()
	set.Store(true)
	c.Broadcast()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := c.Wait(ctx, func() bool { return false }); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
}
