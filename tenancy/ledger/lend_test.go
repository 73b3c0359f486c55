package ledger

import (
	"errors"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const second = int64(time.Second)

// lender returns three nodes that know each other and a leader that lends. Their clocks are correct.
func lender(t *testing.T, rate, burst uint64) *world {
	t.Helper()
	w := newWorld([]tenancy.Limits{limitsOf(tenancy.LimitOf(rate), tenancy.LimitOf(burst), tenancy.NoLimit(), tenancy.NoLimit())}, 3, false, t.Fatalf)
	w.lends = true
	w.elect(w.nodes[0])
	w.round(second, 15)
	return w
}

// lend asks the leader to admit waiting requests of the only tenant.
func (w *world) lend(node *rigNode, spent, waiting uint64) (Loan, error) {
	loans, err := w.planner.Lend(w.top(), node.id, node.incarnation, []Ask{{Tenant: w.tenants[0].id.Number(), Spent: spent, Waiting: waiting}}, w.leader.now())
	if err != nil {
		return Loan{}, err
	}
	return loans[0], nil
}

func TestLend_TheWholeBucketToWhicheverNodeAsks(t *testing.T) {
	for _, plan := range []Rate{{1, 1}, {2, 5}, {10, 20}, {100, 10}} {
		w := lender(t, plan.PerSecond, plan.Burst)
		for _, n := range w.nodes {
			w.round(second, int(plan.Burst/plan.PerSecond)+1) // until the bucket is full
			if got, err := w.lend(n, 0, plan.Burst+7); err != nil || got.Now != plan.Burst || got.Left != 0 || got.NextNs <= 0 || got.NextNs > second/int64(plan.PerSecond)+1 {
				t.Errorf("%+v: %s got %+v and error %v, want the whole burst", plan, n.id, got, err)
			}
		}
	}
}

func TestLend_AheadWhileThereIsPlenty(t *testing.T) {
	w := lender(t, 100, 240)
	w.round(second, 12) // until loans of an earlier lender have ended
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

func TestLend_NeedsTheWordOfAMajority(t *testing.T) {
	w := lender(t, 10, 20)
	w.nodes[1].cut, w.nodes[2].cut = true, true
	if _, err := w.lend(w.nodes[0], 0, 1); err != nil {
		t.Errorf("with valid consents: %v", err)
	}
	w.round(int64(RestDuration), 2)
	if _, err := w.lend(w.nodes[0], 0, 1); !errors.Is(err, ErrNotLending) {
		t.Errorf("with its own consent only: got %v, want ErrNotLending", err)
	}
	w.nodes[1].cut = false
	w.round(second/10, 1)
	if got, err := w.lend(w.nodes[0], 0, 20); err != nil || got.Now < 15 {
		t.Errorf("after a gap in which nobody else can have lent: got %+v and error %v, want at least 15", got, err)
	}
}

// TestLend_WhatIsLeftAfterAnotherLent: a leader that was cut off gets the consent of enough nodes again, but meanwhile one
// of them had consented to another leader.
func TestLend_WhatIsLeftAfterAnotherLent(t *testing.T) {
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
	for !first.Lends(node.now()) {
		w.round(second/100, 1)
	}
	loans, err := first.Lend(w.top(), w.nodes[2].id, 1, []Ask{{Tenant: w.tenants[0].id.Number(), Spent: 0, Waiting: 20}}, node.now())
	if err != nil || loans[0].Now != 0 {
		t.Errorf("the first leader: got %+v and error %v, want nothing lent", loans, err)
	}
}

func TestRest_OneLenderHasTheWord(t *testing.T) {
	r := NewRest(0)
	one, two := Lender{"one", 1}, Lender{"two", 2}
	if word := r.Give(one, Lender{}, 0); !word.Given || !word.Fresh {
		t.Errorf("the first consent: got %+v, want it given and fresh", word)
	}
	now := int64(RestWait)
	for _, c := range []struct {
		to, over Lender
		given    bool
		at       int64
	}{
		{one, Lender{}, true, now}, {two, Lender{}, false, now + 1}, {two, Lender{"one", 0}, false, now + 2}, {two, one, true, now + 3},
		{one, Lender{}, false, now + 4}, {Lender{"two", 1}, Lender{}, false, now + 5}, {Lender{"two", 3}, Lender{}, true, now + 6},
		{one, Lender{}, false, now + 5 + int64(RestWait)}, {one, Lender{}, true, now + 6 + int64(RestWait)},
	} {
		if word := r.Give(c.to, c.over, c.at); word.Given != c.given || word.Fresh || word.Given != (word.To == c.to) {
			t.Errorf("%+v: got %+v", c, word)
		}
	}
}
