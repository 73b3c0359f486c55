package meter

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// onPlan returns count tenant accounts that have the limits of the named built-in plan.
func onPlan(name string, count int) (accounts []*tenancy.Account) {
	_, limits, err := tenancy.ResolveLimits(name, tenancy.Limits{})
	if err != nil {
		panic(err)
	}
	for number := range uint64(count) {
		accounts = append(accounts, account(number+1, func(l *tenancy.Limits) { *l = limits }))
	}
	return accounts
}

var first = tenancy.IDFromNumber(1)

// startedRig returns a three-node test cluster that has been running long enough to use local tokens.
func startedRig(t *testing.T, accounts ...*tenancy.Account) *rig {
	r := newLendingRig(t, 3, accounts...)
	time.Sleep(20 * time.Second)
	return r
}

// useAll sends one write for every tenant, spread over the nodes, and waits until all usage is reported.
func (r *rig) useAll(accounts []*tenancy.Account) {
	var clients sync.WaitGroup
	for part := range slices.Chunk(accounts, max(1, len(accounts)/64)) {
		clients.Go(func() {
			for _, a := range part {
				if err := r.nodes[a.ID.Number()%3].request(a.ID, true); err != nil {
					r.t.Errorf("tenant %s: %v", a.ID, err)
					return
				}
			}
		})
	}
	clients.Wait()
	time.Sleep(time.Minute)
}

// mustAdmitLocally sends a write and fails the test unless the node admits it without waiting or calling the leader.
func (r *rig) mustAdmitLocally(n *node, id tenancy.ID, when string) {
	r.t.Helper()
	began, borrowed := time.Now(), r.borrowed.Load()
	if err := n.request(id, true); err != nil || time.Since(began) != 0 || r.borrowed.Load() != borrowed {
		r.t.Fatalf("%s, tenant %s at %s: got error %v after %v and %d calls to the lender, want none", when, id, n.id, err, time.Since(began), r.borrowed.Load()-borrowed)
	}
}

// A tenant has sent one request to one node. Whatever event follows, every node must admit its next request
// immediately.
func TestStandby_QuietTenantIsAdmittedLocally(t *testing.T) {
	events := map[string]func(*rig){
		"nothing":      func(*rig) {},
		"a new leader": election(1500 * time.Millisecond),
		"a restart":    func(r *rig) { r.crashAndRestart(false) },
		"a new month":  func(r *rig) { r.change(func(s *state) { s.timeMs = ledger.PeriodOf(testTimeMs).EndsAtMs() + 1 }) },
		"a new plan":   func(r *rig) { r.change(func(s *state) { s.accounts = onPlan("pro", len(s.accounts)) }) },
		"a busy minute": func(r *rig) {
			r.sendSteadily(plan{10, 20}, patterns[2], time.Minute)
		},
	}
	for name, happen := range events {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				accounts := onPlan("free", 6)
				r := startedRig(t, accounts...)
				defer r.close()
				r.useAll(accounts)
				happen(r)
				time.Sleep(10 * time.Minute)
				for _, a := range accounts {
					for _, n := range r.nodes {
						r.mustAdmitLocally(n, a.ID, "after "+name)
					}
				}
			})
		})
	}
}

func TestStandby_OutlastsAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		accounts := onPlan("free", 1)
		r := startedRig(t, accounts...)
		defer r.close()
		r.useAll(accounts)
		var elected sync.WaitGroup
		elected.Go(func() { election(3 * time.Second)(r) })
		for i := range 30 {
			time.Sleep(500 * time.Millisecond)
			r.mustAdmitLocally(r.nodes[i%3], first, fmt.Sprint("request ", i))
		}
		elected.Wait()
	})
}

// The tenant spends several times a node's standby units. The node must request more in the background, so that no
// request waits.
func TestStandby_IsToppedUpInTheBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		accounts := onPlan("free", 1)
		r := startedRig(t, accounts...)
		defer r.close()
		r.useAll(accounts)
		for i := range 600 {
			r.mustAdmitLocally(r.nodes[1], first, fmt.Sprint("request ", i))
			time.Sleep(time.Second)
		}
	})
}

func TestStandby_ASlowTenantsGrantsNeedNoLogEntriesOfTheirOwn(t *testing.T) {
	ticks := map[string]uint64{}
	for _, plan := range []string{"unlimited", "free"} {
		synctest.Test(t, func(t *testing.T) {
			accounts := onPlan(plan, 10)
			r := startedRig(t, accounts...)
			defer r.close()
			r.useAll(accounts)
			time.Sleep(time.Millisecond) // no request races with a report
			before := r.work()
			for i := range 400 {
				r.mustAdmitLocally(r.nodes[1], accounts[i%10].ID, fmt.Sprint("request ", i))
				time.Sleep(300 * time.Millisecond)
			}
			time.Sleep(2 * time.Second)
			ticks[plan] = r.work().since(before).ticks
		})
	}
	if ticks["free"] > ticks["unlimited"] {
		t.Errorf("log entries by plan: %v, want no more with limits than without", ticks)
	}
}

func TestStandby_IsAHundredthOfWhatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startedRig(t, monthly(1, 100_000))
		defer r.close()
		for _, spend := range []int{1, 50_000, 45_000, 4_000} {
			for range spend {
				if err := r.nodes[1].request(first, false); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Minute)
			month := r.view().Book(first).Months[0]
			left := 100_000 - month.Totals.Requests
			if held := month.Committed().Requests - month.Totals.Requests; held == 0 || held > left/100 {
				t.Errorf("idle nodes hold %d of the %d units that are left, want some and at most a hundredth", held, left)
			}
		}
	})
}

// No request may be rejected before the monthly limit is reached, whichever nodes hold the remaining units.
func TestStandby_TheLastUnitIsUsableAnywhere(t *testing.T) {
	const requests, writes = 3000, 1000
	for _, clients := range []int{1, 7, 48} {
		for _, where := range []string{"one node", "any node"} {
			t.Run(fmt.Sprint(clients, " clients, ", where), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					a := monthly(1, requests)
					a.Limits.WritesPerMonth = tenancy.LimitOf(writes)
					r := startedRig(t, a)
					defer r.close()
					r.useAll([]*tenancy.Account{a})
					var admitted atomic.Uint64
					random := seed.Rand(t)
					for _, write := range []bool{true, false} {
						var group sync.WaitGroup
						for range clients {
							group.Go(func() { r.exhaust(random, where == "any node", write, &admitted) })
						}
						group.Wait()
						if want := map[bool]uint64{true: writes, false: requests}[write]; admitted.Load()+1 != want {
							t.Errorf("%d admitted until the limit of %d was reported", admitted.Load()+1, want)
						}
					}
					time.Sleep(3 * time.Second)
					if got := r.used(first); got.Requests != requests || got.Writes != writes {
						t.Errorf("billed %+v, want exactly the limits", got)
					}
				})
			})
		}
	}
}

// exhaust sends requests until one is rejected, and checks that the reason is an exhausted monthly quota.
func (r *rig) exhaust(random *rand.Rand, anyNode, write bool, admitted *atomic.Uint64) {
	for {
		n := r.nodes[2]
		if anyNode {
			n = r.nodes[random.IntN(3)]
		}
		err := n.request(first, write)
		if err != nil {
			if _, exhausted := errors.AsType[*ExhaustedError](err); !exhausted {
				r.t.Errorf("after %d requests: %v", admitted.Load(), err)
			}
			return
		}
		admitted.Add(1)
		time.Sleep(time.Millisecond)
	}
}

// A crashed node makes at most 1% of the quota unusable, and returns it after its restart, even if it never served the
// tenant.
func TestStandby_ADeadNodeStrandsLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 10_000
		r := startedRig(t, monthly(1, limit))
		defer r.close()
		dead := r.nodes[2]
		dead.set(&dead.dead, true)
		dead.kill() // the leader has not noticed the crash yet
		spend := func() (admitted uint64) {
			for r.nodes[1].request(first, false) == nil {
				admitted++
			}
			return admitted
		}
		admitted := spend()
		if admitted < limit-limit/100 || admitted == limit {
			t.Errorf("%d admitted, want all but the dead node's standby units", admitted)
		}
		began := time.Now()
		for range 2 {
			if err := r.nodes[1].request(first, false); !errors.Is(err, ErrNoUnits) || time.Since(began) > shortWait {
				t.Errorf("after %v: got %v, want two more requests refused, and at most one of them after waiting", time.Since(began), err)
			}
		}
		dead.open()
		dead.set(&dead.dead, false)
		time.Sleep(15 * time.Second)
		if admitted += spend(); admitted != limit || r.view().Book(first).Months[0].Lost != (ledger.Units{}) {
			t.Errorf("%d admitted, and the book has %+v, want the limit and nothing lost", admitted, r.view().Book(first).Months[0])
		}
	})
}

func TestStandby_ADrainedNodeKeepsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		accounts := onPlan("pro", 30)
		r := startedRig(t, accounts...)
		defer r.close()
		r.useAll(accounts[:20])
		n := r.nodes[2]
		if n.Unsettled() != 20 {
			t.Errorf("%d tenants are unsettled, want the 20 of which it holds units", n.Unsettled())
		}
		n.set(&n.draining, true)
		time.Sleep(3 * time.Second)
		for _, a := range accounts {
			if err := r.nodes[0].request(a.ID, true); err != nil {
				t.Fatal(err)
			}
		}
		self, _ := r.view().Cluster().NodeByID(n.id)
		r.view().Books(func(b *ledger.Book) bool {
			if lease, _ := b.Months[0].Lease(self.Number); lease.Outstanding() != (ledger.Units{}) || n.Unsettled() != 0 {
				t.Errorf("%d tenants are unsettled, and tenant %s has the lease %+v", n.Unsettled(), b.Tenant, lease)
			}
			return true
		})
	})
}

// work counts the operations that the nodes and the leader have performed so far.
type work struct{ visits, reports, ticks, tickBytes, borrowed uint64 }

func (r *rig) work() (w work) {
	for _, n := range r.nodes {
		w.visits, w.reports = w.visits+n.counts.visits.Load(), w.reports+n.counts.reports.Load()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	w.ticks, w.tickBytes, w.borrowed = uint64(r.ticks), uint64(r.tickBytes), uint64(r.borrowed.Load())
	return w
}

func (w work) since(before work) work {
	return work{w.visits - before.visits, w.reports - before.reports, w.ticks - before.ticks, w.tickBytes - before.tickBytes, w.borrowed - before.borrowed}
}

// Idle tenants must add no background work. The test counts the work in an idle minute, and in a minute with ten active
// tenants.
func TestRound_CostsNothingForIdleTenants(t *testing.T) {
	for name, start := range map[string]func(*testing.T, int, ...*tenancy.Account) *rig{"standby": newLendingRig, "lent": newRigWithoutStandby} {
		measure := func(tenants int) (idle, busy work) {
			synctest.Test(t, func(t *testing.T) {
				accounts := onPlan("pro", tenants)
				r := start(t, 3, accounts...)
				defer r.close()
				time.Sleep(20 * time.Second)
				r.useAll(accounts)
				before := r.work()
				time.Sleep(time.Minute)
				idle, before = r.work().since(before), r.work()
				for i := range 600 {
					if err := r.nodes[i%3].request(accounts[i%10].ID, true); err != nil {
						t.Fatal(err)
					}
					time.Sleep(100 * time.Millisecond)
				}
				busy = r.work().since(before)
			})
			return idle, busy
		}
		_, few := measure(10)
		idle, many := measure(2000)
		t.Logf("%s: beside no idle tenants %+v, beside 1 990 %+v", name, few, many)
		if idle != (work{}) {
			t.Errorf("%s: an idle minute cost %+v, want nothing", name, idle)
		}
		if near := func(a, b uint64) bool { return b <= a+a/2 }; few.visits == 0 || !near(few.visits, many.visits) || !near(few.reports, many.reports) ||
			!near(few.ticks, many.ticks) || !near(few.tickBytes, many.tickBytes) || !near(few.borrowed, many.borrowed) {
			t.Errorf("%s: the work has grown with idle tenants", name)
		}
	}
}

// With many active tenants, the log must record fewer usage updates than there are requests, and all usage soon after
// the last request.
func TestReports_OfManyTenantsAreSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seconds = 8
		accounts := onPlan("unlimited", 8*minReportedPerSecond)
		r := newLendingRig(t, 1, accounts...)
		defer r.close()
		time.Sleep(5*time.Second + time.Millisecond) // between two reports, which would otherwise race with the requests
		for range seconds {
			for _, a := range accounts {
				r.mustAdmitLocally(r.nodes[0], a.ID, "under load")
			}
			time.Sleep(time.Second)
		}
		time.Sleep(4 * time.Second)
		for _, a := range accounts {
			if month := r.view().Book(a.ID).Months[0]; month.Totals.Requests != seconds || month.Seq > seconds/2 {
				t.Fatalf("tenant %s: %d requests were settled in %d steps, want %d in at most half as many", a.ID, month.Totals.Requests, month.Seq, seconds)
			}
		}
	})
}
