package meter

import (
	"context"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/bubble"
)

func TestDeprecated_StillTakeTokens(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		within := func() (context.Context, context.CancelFunc) { return context.WithCancel(t.Context()) }
		const burst = 3
		calls := map[string]func(*Tenant) error{
			"Rate":                     func(one *Tenant) error { return one.Rate(t.Context()) },
			"AdmitPaced":               func(one *Tenant) error { return one.AdmitPaced(false, within) },
			"AdmitPaced after a write": func(one *Tenant) error { return one.AdmitPaced(true, within) },
		}
		for name, call := range calls {
			a := planned(1, plan{rate: 1, burst: burst})
			r := newLendingRig(t, 1, a)
			one, err := r.nodes[0].Tenant(a.ID)
			if err != nil {
				t.Fatal(err)
			}
			began, admitted := time.Now(), 0
			for range 20 {
				if call(one) == nil {
					admitted++
				}
			}
			if most := burst + 1 + int(time.Since(began).Seconds()); admitted == 0 || admitted > most {
				t.Errorf("%s has admitted %d requests, want 1 to %d", name, admitted, most)
			}
			if one.Standing() != one.QuotaStatus() || r.nodes[0].Figures() != r.nodes[0].Stats() || r.current.Leads() != r.current.IsLeader() {
				t.Error("a former name gives another answer")
			}
			r.close()
		}
	})
}
