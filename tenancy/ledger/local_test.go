package ledger

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// standbyWorld is lender at a feature level with local tokens, which all nodes have had for a while. The world fails the test
// if it admits more than an ideal bucket.
func standbyWorld(t *testing.T, rate, burst uint64) *world {
	w := lender(t, rate, burst)
	w.enableStandby()
	w.round(second, 15)
	return w
}

// flood sends more than the rate to every node, and returns how much was admitted.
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

func TestLocalOf_IsAtMostHalfOfTheBucket(t *testing.T) {
	for _, c := range []struct {
		rate, burst, nodes uint64
		want               Local
	}{
		{10, 20, 3, Local{3, 1_800_000_723}},
		{100, 200, 5, Local{8, 800_000_000}},
		{10, 5, 3, Local{}},
		{3, 60, 3, Local{1, 2_000_000_000}},
		{1, 100, 3, Local{}},
		{0, 20, 3, Local{}},
	} {
		bucket, _ := RateOf(limitsOf(tenancy.LimitOf(c.rate), tenancy.LimitOf(c.burst), tenancy.NoLimit(), tenancy.NoLimit()))
		if got := LocalOf(bucket, c.nodes); got != c.want {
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

// The new process knows nothing of the recall, and has none of the tokens that the lender got back.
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

// A node that is cut off goes on with its local tokens for a lease's duration, by leave of the old leader.
func TestLocal_ANewLenderAssumesTheMost(t *testing.T) {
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
