package cluster

import (
	"context"
	"fmt"
	"time"
)

// pollInterval is the time between two checks of a condition.
const pollInterval = 10 * time.Millisecond

// Until checks a condition until it holds, returns an error, or the context ends. what describes the condition in the
// error.
func Until(ctx context.Context, what string, holds func() (bool, error)) error {
	every := time.NewTicker(pollInterval)
	defer every.Stop()
	for {
		ok, err := holds()
		switch {
		case err != nil:
			return fmt.Errorf("wait for %s: %w", what, err)
		case ok:
			return nil
		}
		select {
		case <-every.C:
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", what, context.Cause(ctx))
		}
	}
}
