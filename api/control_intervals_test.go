package api_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
)

// TestPlane_NewIntervalsApplyAtOnce shortens intervals of a day, and then lengthens the windows during an outage of the hub.
func TestPlane_NewIntervalsApplyAtOnce(t *testing.T) {
	for _, contract := range []string{hivehub.ContractExtended, hivehub.ContractPublished} {
		t.Run(contract, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := &apitest.Network{}
				hub := apitest.StartHubWith(t, network, contract)
				c := apitest.StartWith(t, 1, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) {
					s.Poll, s.Windows.Fresh, s.Verifier = 24*time.Hour, 24*time.Hour, nil
					s.Contract, s.Published.Rate = contract, 100
				})})
				n := c.Nodes[0]
				status := func() control.Status {
					got, _ := n.Service.ControlStatus(t.Context(), c.Operator(t, n))
					return got
				}
				set := func(fresh, stale time.Duration) error {
					return n.Service.SetHubIntervals(hivehub.Intervals{Poll: 50 * time.Millisecond, Windows: hivehub.Windows{Fresh: fresh, Stale: stale}})
				}
				apitest.WaitFor(t, "the first contact", func() bool { return status().State == hivehub.StateFresh })
				if err := set(400*time.Millisecond, 800*time.Millisecond); err != nil {
					t.Fatal(err)
				}
				changed := time.Now()
				apitest.WaitFor(t, "contacts at the new interval", func() bool {
					return time.Since(changed) > 2*time.Second && status().State == hivehub.StateFresh
				})
				hub.Faults(`{"status":500}`)
				apitest.WaitFor(t, "the short window to expire", func() bool { return status().State == hivehub.StateExpired })
				if err := set(time.Hour, time.Minute); !errors.Is(err, hivehub.ErrConfiguration) || status().State != hivehub.StateExpired {
					t.Errorf("windows in the wrong order: got %v and the state %s, want an error and no change", err, status().State)
				}
				if err := set(400*time.Millisecond, time.Hour); err != nil || status().State != hivehub.StateStale {
					t.Errorf("a longer window: got %v and the state %s, want stale", err, status().State)
				}
			})
		})
	}
}
