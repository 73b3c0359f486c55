package databases

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPulse_NoticesAHangAlsoBeforeTheNextTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pulse
		for i, step := range []struct {
			gap  time.Duration
			hung bool
		}{{0, false}, {time.Second, false}, {2 * time.Second, false}, {time.Minute, true}, {2 * time.Second, true}, {2 * time.Second, false}} {
			if time.Sleep(step.gap); p.tick() != step.hung {
				t.Errorf("tick %d: want hung = %t", i, step.hung)
			}
		}
	})
}
