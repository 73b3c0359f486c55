package tcp

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/bubble"
)

func TestCohort_GathersOnlyWhileThatPays(t *testing.T) {
	const transfers = 40 * probeEvery
	bubble.Test(t, func(t *testing.T) {
		c := &cohort{}
		for _, phase := range []struct {
			name    string
			company uint64
			lasts   time.Duration
			gathers bool
		}{
			{"one client", 0, 0, false},
			{"many clients", 6, 100 * time.Microsecond, true},
			{"few, beside long work", 2, 5 * time.Millisecond, false},
			{"many again", 6, 100 * time.Microsecond, true},
			{"one is left", 0, 0, false},
		} {
			c.yield = func() {
				c.transfers.Add(phase.company)
				time.Sleep(phase.lasts)
			}
			yields := 0
			for range transfers {
				if c.gather() {
					yields++
				}
			}
			if phase.gathers && yields < transfers*9/10 || !phase.gathers && yields > transfers/100 {
				t.Errorf("%s: %d of %d transfers yielded, want nearly all: %t", phase.name, yields, transfers, phase.gathers)
			}
		}
	})
}
