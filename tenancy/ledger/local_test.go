package ledger

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// standbyWorld returns a simulated cluster whose leader lends tokens and whose nodes have had local tokens for a while.
// The simulation fails the test if it admits more requests than a single ideal bucket would.
func standbyWorld(t *testing.T, rate, burst uint64) *world {
	w := lender(t, rate, burst)
	w.enableStandby()
	w.round(second, 15)
	return w
}

// flood sends every node more requests than the rate limit allows, and returns how many were admitted.
func (w *world) flood(span time.Duration) int {
	before := w.tenants[0].rated
	for range span / (20 * time.Millisecond) {
		for _, n := range w.nodes {
			for range 30 {
				n.request(w.tenants[0], false)
			}
		}
		w.round(int64(20*time.Millisecond), 1)
	}
	return w.tenants[0].rated - before
}

func TestLocalSizeOf_IsAtMostHalfOfTheBucket(t *testing.T) {
	for _, c := range []struct {
		rate, burst, nodes uint64
		want               LocalSize
	}{
		{10, 20, 3, LocalSize{3, 1_800_000_723}},
		{100, 200, 5, LocalSize{8, 800_000_000}},
		{10, 5, 3, LocalSize{}},
		{3, 60, 3, LocalSize{1, 2_000_000_000}},
		{1, 100, 3, LocalSize{}},
		{0, 20, 3, LocalSize{}},
	} {
		bucket, _ := RateOf(limitsOf(tenancy.LimitOf(c.rate), tenancy.LimitOf(c.burst), tenancy.NoLimit(), tenancy.NoLimit()))
		if got := localSizeOf(bucket, c.nodes); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestLocal_ABusyTenantGetsItsWholeRateAtOneNode(t *testing.T) {
	w := standbyWorld(t, 10, 20)
	for range 1000 {
		w.nodes[1].request(w.tenants[0], false)
		w.round(int64(20*time.Millisecond), 1)
	}
	if got := w.tenants[0].rated; got < 215 || w.recalled == 0 {
		t.Errorf("%d admitted in 20 s with %d recalls, want nearly the burst of 20 and 200", got, w.recalled)
	}
}

// A restarted node does not know that its local tokens were recalled. It must still not use the tokens that its
// previous process returned to the leader.
func TestLocal_ARestartAddsNoTokens(t *testing.T) {
	w := standbyWorld(t, 100, 200)
	w.flood(time.Second)
	w.nodes[1].stop(false)
	w.nodes[1].start(0)
	local := w.local
	if got := w.flood(4 * time.Second); got < 300 || w.local == local && w.nodes[1].lease.EndsNs == 0 {
		t.Errorf("%d admitted in 4 s, and the node has the lease %+v", got, w.nodes[1].lease)
	}
}

// A partitioned node keeps using its local tokens until the lease from the old leader expires, so a new leader must not
// lend those tokens.
func TestLocal_NewLenderReservesTheTokensOfAllNodes(t *testing.T) {
	w := standbyWorld(t, 100, 200)
	w.nodes[0].cut = true
	w.elect(w.nodes[1])
	w.round(second/2, 12)
	local := w.local
	if got := w.flood(3500 * time.Millisecond); got < 300 || w.local-local < 50 {
		t.Errorf("%d admitted, %d of them by local tokens, want most of the rate and the cut-off node's part", got, w.local-local)
	}
	w.flood(10 * time.Second)
	if got := w.flood(5 * time.Second); got < 480 {
		t.Errorf("%d admitted in 5 s after the node's leave has ended, want nearly 500", got)
	}
}
