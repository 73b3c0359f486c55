package ledger

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestPlanner_PlansNoEmptyTick(t *testing.T) {
	s := newSteps(t, limitsOf(none, none, of(100), none))
	p := NewPlanner(LeaseDuration, 0)
	p.Observe(nil, 0)
	p.Observe(s.state.cluster, 0)
	s.apply(&Tick{Period: 202609})
	if tick := p.Plan(s.state, 6); tick != nil {
		t.Errorf("got tick %+v, want none", tick)
	}
}

func TestPlanner_BoundsPendingReports(t *testing.T) {
	p := NewPlanner(LeaseDuration, 0)
	report := &Report{Node: "a", Incarnation: 1, Seq: 1}
	for range maxPending {
		if err := p.Report(report, 0); err != nil {
			t.Fatal(err)
		}
	}
	if err := p.Report(report, 0); !errors.Is(err, ErrBusy) {
		t.Errorf("one report too many: got %v, want ErrBusy", err)
	}
}

func TestPlanner_NothingForSuspendedTenants(t *testing.T) {
	w := newWorld([]tenancy.Limits{limitsOf(of(100), of(200), of(1000), none)}, 3, false, t.Fatalf)
	w.awaitJoined()
	w.append(func(m *machineState) {
		account := *m.accounts[sampleTenant]
		account.Status = tenancy.StatusSuspended
		m.accounts[sampleTenant] = &account
	})
	w.load(w.tenants[0], 100, 3, w.nodes...)
	if b := w.top().books[sampleTenant]; b != nil && (len(b.Shares) > 0 || b.last().Committed() != (Units{})) {
		t.Errorf("got %+v, want no shares and no grants", b)
	}
}

func TestPlanner_ForgetsIdleTenants(t *testing.T) {
	w := newRateTable(0)
	for n := range uint64(200) {
		w.getOrCreate(tenancy.IDFromNumber(n+1), Rate{100_000_000, 200}, false, 0).nodes = []nodeDemand{{node: 1, at: 0}}
	}
	for range 10 {
		w.sweep(int64(LeaseWait) - 1)
	}
	if w.tenants.Len() != 200 {
		t.Errorf("got %d tenants after a short time, want 200", w.tenants.Len())
	}
	for range 10 {
		w.sweep(int64(LeaseWait) + 1)
	}
	if w.tenants.Len() != 0 {
		t.Errorf("got %d tenants at the end, want none", w.tenants.Len())
	}
}

func TestPlanner_PoolsStartEmptyWhenTheTableIsFull(t *testing.T) {
	w := newRateTable(0)
	for n := range uint64(maxRateStates) {
		w.getOrCreate(tenancy.IDFromNumber(n+1), Rate{Micro, 1}, false, 1<<40)
	}
	x := w.getOrCreate(tenancy.IDFromNumber(maxRateStates+1), Rate{Micro, 1}, false, 1<<40)
	if _, n := x.pace.Take(x.pool, 1<<40, 1); n != 0 || w.tenants.Len() != maxRateStates || w.since != 1<<40 {
		t.Errorf("got %d requests from the pool and %d tenants remembered, want none and the maximum", n, w.tenants.Len())
	}
}

// The demands include math.MaxInt64, to check that dividing a rate by demand does not overflow.
func TestShareSplit_SmallBurstGoesToTheGreatestDemand(t *testing.T) {
	c := &Cluster{Seq: 1, LastNode: 3, Nodes: []Node{{Number: 1, FlooredSeq: 1}, {Number: 2, FlooredSeq: 1}, {Number: 3, FlooredSeq: 1}}}
	x := &rateState{nodes: []nodeDemand{{node: 1, demand: 5}, {node: 2, demand: math.MaxInt64}, {node: 3, demand: 7}}}
	d := shareSplit{cluster: c, book: &Book{Tenant: sampleTenant}, bucket: Rate{10 * Micro, 2}, demand: x}
	bursts, rates := d.parts(d.bucket)
	if bursts[0] != 0 || rates[0] != 0 || bursts[1]+bursts[2] != 2 || rates[1] < 9*Micro || rates[1]+rates[2] > 10*Micro {
		t.Errorf("got bursts %v and rates %v, want them for the two greatest demands", bursts, rates)
	}
}

func TestAllowance_Wait(t *testing.T) {
	a := AllowanceOf(Rate{}, Rate{100_000_000, 200}, forever)
	if wait := a.Wait(a.pace.Empty(0), 0); wait != 10_000_000 {
		t.Errorf("an empty bucket: got a wait of %d ns, want 10 ms", wait)
	}
	if wait := unlimited().Wait(0, 0); wait != 0 {
		t.Errorf("no limit: got a wait of %d ns, want none", wait)
	}
	if wait := AllowanceOf(Rate{}, Rate{}, 0).Wait(0, 0); wait != math.MaxInt64 {
		t.Errorf("a rate of 0: got a wait of %d ns, want for ever", wait)
	}
	if next := a.Replace(5, 9, unlimited(), 0); next != 0 {
		t.Errorf("changed to no limit: got bucket %d, want 0", next)
	}
	if next := unlimited().Replace(0, 9, a, 7); a.pace.level(next, 9) != 0 {
		t.Errorf("changed from no limit: got bucket %d, want it empty", next)
	}
}

func TestRefusedError_NamesItemTenantAndNode(t *testing.T) {
	err := &RefusedError{Item: "grant", Tenant: sampleTenant, Node: 3, Err: ErrNothingLeft}
	if !errors.Is(err, ErrNothingLeft) || !strings.Contains(err.Error(), `grant of tenant "t1", node 3`) {
		t.Errorf("got %v, want the item, the tenant and the node", err)
	}
}

func TestEncode_RejectsInconsistentRecords(t *testing.T) {
	for name, change := range map[string]func(*Cluster){
		"period": func(c *Cluster) { c.Period = 13 },
		"number": func(c *Cluster) { c.Nodes[1].Number = 1 },
		"future": func(c *Cluster) { c.Nodes[0].Confirmed = 901 },
	} {
		c := sampleCluster()
		change(c)
		if _, err := EncodeCluster(c); err == nil {
			t.Errorf("cluster: %s: it was encoded, want an error", name)
		}
	}
	for name, change := range map[string]func(*Book){
		"nobody":   func(b *Book) { b.Tenant = tenancy.ID{} },
		"empty":    func(b *Book) { b.Months = nil },
		"order":    func(b *Book) { b.Months[0].Period = 202612 },
		"acked":    func(b *Book) { b.Months[1].Acked = 9 },
		"returned": func(b *Book) { b.Months[1].Leases[0].Returned.Requests = 91 },
		"leases":   func(b *Book) { b.Months[1].Leases[1].Node = 1 },
		"shares":   func(b *Book) { b.Shares = append(b.Shares, b.Shares[0]) },
	} {
		b := sampleBook()
		change(b)
		if _, err := EncodeBook(b); err == nil {
			t.Errorf("book: %s: it was encoded, want an error", name)
		}
	}
}

func TestClock_BoundsItsHistory(t *testing.T) {
	var c Clock
	cluster := &Cluster{Seq: 1, LastNode: 1, Nodes: []Node{{Number: 1, ID: "a", Incarnation: 1, FlooredSeq: 1}}}
	for i := range int64(2 * maxAppliedTicks) {
		cluster.Seq++
		c.Observe(cluster, "a", 1, i*appliedTickInterval)
	}
	if len(c.applied) != maxAppliedTicks || c.MinShareSince(0, math.MaxInt64) != c.applied[0].at {
		t.Errorf("got %d moments, want %d", len(c.applied), maxAppliedTicks)
	}
}
