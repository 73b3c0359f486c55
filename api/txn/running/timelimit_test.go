package running

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestPauser_StopsTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		over := errors.New("over")
		var p Pauser
		ctx := beginLimited(t, TimeLimit{time.Now().Add(10 * time.Second), over, &p})
		time.Sleep(4 * time.Second)
		_, resume := p.Pause()
		time.Sleep(time.Minute)
		resume()
		if ends, _ := ctx.Deadline(); time.Until(ends) != 6*time.Second {
			t.Errorf("%v are left, want 6s", time.Until(ends))
		}
		time.Sleep(6*time.Second - 1)
		if ctx.Err() != nil {
			t.Errorf("it ended early: %v", context.Cause(ctx))
		}
		<-ctx.Done()
		if context.Cause(ctx) != over {
			t.Errorf("got the cause %v, want %v", context.Cause(ctx), over)
		}
		_, resume = p.Pause()
		resume()
	})
}

func beginLimited(t *testing.T, limit TimeLimit) context.Context {
	table := NewTable(Config{})
	go table.Watch(t.Context(), func() bool { return false }, nil)
	ctx, q, err := table.Begin(t.Context(), Spec{Limit: limit})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(q.End)
	return ctx
}

func TestTimeLimit_IsExactNearAndFar(t *testing.T) {
	for _, limit := range []time.Duration{0, time.Millisecond, lazyTimerThreshold + time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			began, over := time.Now(), errors.New("over")
			ctx := beginLimited(t, TimeLimit{Ends: began.Add(limit), Cause: over})
			<-ctx.Done()
			if time.Since(began) != limit || ctx.Err() != context.DeadlineExceeded || context.Cause(ctx) != over {
				t.Errorf("a limit of %v ended after %v with %v, %v", limit, time.Since(began), ctx.Err(), context.Cause(ctx))
			}
		})
	}
}
