package ledger

import (
	"errors"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const second = int64(time.Second)

// lender returns a simulated three-node cluster with accurate clocks, whose leader is lending rate tokens.
func lender(t *testing.T, rate, burst uint64) *world {
	t.Helper()
	w := newWorld([]tenancy.Limits{limitsOf(tenancy.LimitOf(rate), tenancy.LimitOf(burst), tenancy.NoLimit(), tenancy.NoLimit())}, 3, false, t.Fatalf)
	w.lends = true
	w.elect(w.nodes[0])
	w.round(second, 15)
	return w
}

// lend asks the leader for tokens for waiting requests of the cluster's only tenant.
func (w *world) lend(node *rigNode, spent, waiting uint64) (Loan, error) {
	loans, err := w.planner.Lend(w.top(), node.id, node.incarnation, []TokenRequest{{Tenant: w.tenants[0].id.Number(), Spent: spent, Waiting: waiting}}, w.leader.now())
	if err != nil {
		return Loan{}, err
	}
	return loans[0], nil
}

func TestLend_AnyNodeCanBorrowTheWholeBurst(t *testing.T) {
	for _, plan := range []Rate{{1, 1}, {2, 5}, {10, 20}, {100, 10}} {
		w := lender(t, plan.PerSecond, plan.Burst)
		for _, n := range w.nodes {
			w.round(second, int(plan.Burst/plan.PerSecond)+1) // wait until the token bucket is full
			if got, err := w.lend(n, 0, plan.Burst+7); err != nil || got.Now != plan.Burst || got.Left != 0 || got.NextNs <= 0 || got.NextNs > second/int64(plan.PerSecond)+1 {
				t.Errorf("%+v: %s got %+v and error %v, want the whole burst", plan, n.id, got, err)
			}
		}
	}
}

func TestLend_AdvancesOnlyAboveHalfTheBurst(t *testing.T) {
	w := lender(t, 100, 240)
	w.round(second, 12) // wait until any advance from an earlier leader has expired
	got, err := w.lend(w.nodes[1], 0, 5)
	if err != nil || got.Now != 5 || got.Ahead != 20 {
		t.Errorf("got %+v and error %v, want 5 now and 20 in advance, a twelfth of the burst", got, err)
	}
	if got, _ = w.lend(w.nodes[2], 0, 200); got.Now != 200 || got.Ahead != 0 {
		t.Errorf("got %+v, want 200 now and nothing in advance below half of the burst", got)
	}
	if got, _ = w.lend(w.nodes[1], 20, 100); got.Now != 15 {
		t.Errorf("got %+v, want 15, since what was lent in advance is no longer in the bucket", got)
	}
}

func TestLend_NeedsTheConsentOfAMajority(t *testing.T) {
	w := lender(t, 10, 20)
	w.nodes[1].cut, w.nodes[2].cut = true, true
	if _, err := w.lend(w.nodes[0], 0, 1); err != nil {
		t.Errorf("with valid consents: %v", err)
	}
	w.round(int64(ConsentDuration), 2)
	if _, err := w.lend(w.nodes[0], 0, 1); !errors.Is(err, ErrNotLending) {
		t.Errorf("with its own consent only: got %v, want ErrNotLending", err)
	}
	w.nodes[1].cut = false
	w.round(second/10, 1)
	if got, err := w.lend(w.nodes[0], 0, 20); err != nil || got.Now < 15 {
		t.Errorf("after a gap in which nobody else can have lent: got %+v and error %v, want at least 15", got, err)
	}
}

// A partitioned leader regains the consent of a majority, but one of those nodes consented to another leader in
// between. The first leader must assume that its token pool is empty.
func TestLend_PoolIsEmptyAfterAnotherLeaderLent(t *testing.T) {
	w := lender(t, 10, 20)
	first, node := w.planner, w.nodes[0]
	node.cut = true
	w.round(second, 3)
	w.elect(w.nodes[1])
	w.round(second, 15)
	if got, err := w.lend(w.nodes[2], 0, 20); err != nil || got.Now < 15 {
		t.Fatalf("the second leader: got %+v and error %v, want at least 15", got, err)
	}
	w.nodes[2].cut = true
	for !first.CanLend(node.now()) {
		w.round(second/100, 1)
	}
	loans, err := first.Lend(w.top(), w.nodes[2].id, 1, []TokenRequest{{Tenant: w.tenants[0].id.Number(), Spent: 0, Waiting: 20}}, node.now())
	if err != nil || loans[0].Now != 0 {
		t.Errorf("the first leader: got %+v and error %v, want nothing lent", loans, err)
	}
}

func TestConsent_IsHeldByOneLenderAtATime(t *testing.T) {
	r := NewConsent(0)
	one, two := Lender{"one", 1}, Lender{"two", 2}
	if reply := r.Give(one, Lender{}, 0); !reply.Given || !reply.Fresh {
		t.Errorf("the first consent: got %+v, want it given and fresh", reply)
	}
	now := int64(ConsentWait)
	for _, c := range []struct {
		to, former Lender
		given      bool
		at         int64
	}{
		{one, Lender{}, true, now}, {two, Lender{}, false, now + 1}, {two, Lender{"one", 0}, false, now + 2}, {two, one, true, now + 3},
		{one, Lender{}, false, now + 4}, {Lender{"two", 1}, Lender{}, false, now + 5}, {Lender{"two", 3}, Lender{}, true, now + 6},
		{one, Lender{}, false, now + 5 + int64(ConsentWait)}, {one, Lender{}, true, now + 6 + int64(ConsentWait)},
	} {
		if reply := r.Give(c.to, c.former, c.at); reply.Given != c.given || reply.Fresh || reply.Given != (reply.To == c.to) {
			t.Errorf("%+v: got %+v", c, reply)
		}
	}
}
