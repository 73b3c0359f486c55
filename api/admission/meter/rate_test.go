package meter

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// plan is a rate limit, in requests per second, and its burst.
type plan struct{ rate, burst uint64 }

func (p plan) String() string { return fmt.Sprintf("%d/s burst %d", p.rate, p.burst) }

func planned(number uint64, p plan) *tenancy.Account {
	return account(number, func(l *tenancy.Limits) {
		l.RequestsPerSecond, l.Burst = tenancy.LimitOf(p.rate), tenancy.LimitOf(p.burst)
	})
}

// pattern describes how clients spread their requests over the nodes. Its function returns the node for a client's i-th
// request, given the time since the first.
type pattern struct {
	name    string
	clients int
	node    func(client, i int, since time.Duration) int
}

var patterns = []pattern{
	{"one node", 1, func(int, int, time.Duration) int { return 1 }},
	{"the leader's node", 1, func(int, int, time.Duration) int { return 0 }},
	{"all in turn", 1, func(_, i int, _ time.Duration) int { return i % 3 }},
	{"one after the other, 2 s each", 1, func(_, _ int, since time.Duration) int { return int(since/(2*time.Second)) % 3 }},
	{"one after the other, 20 s each", 1, func(_, _ int, since time.Duration) int { return int(since/(20*time.Second)) % 3 }},
	{"any", 1, func(_, i int, _ time.Duration) int { return rand.New(rand.NewPCG(uint64(i), 0)).IntN(3) }},
	{"two clients, two nodes", 2, func(client, _ int, _ time.Duration) int { return 1 + client }},
}

// A client that stays below its rate limit must be admitted, whichever nodes it sends its requests to.
func TestRate_AdmitsClientsBelowTheLimit(t *testing.T) {
	for _, plan := range []plan{{1, 1}, {2, 5}, {10, 20}, {100, 200}, {100, 10}} {
		for _, pattern := range patterns {
			t.Run(fmt.Sprint(plan, "/", pattern.name), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					r := newLendingRig(t, 3, planned(1, plan))
					defer r.close()
					time.Sleep(5 * time.Second) // wait until all nodes have joined the ledger
					length := min(size.Long(5*time.Minute, time.Hour), time.Duration(size.Long[uint64](1_000, 20_000)/plan.rate)*time.Second)
					admitted, asked := r.sendSteadily(plan, pattern, length)
					t.Logf("%.2f %% of %d requests were admitted in %v", 100*float64(admitted)/float64(asked), asked, length)
					if admitted*100 < asked*99 {
						t.Error("want at least 99 %")
					}
				})
			})
		}
	}
}

// sendSteadily sends requests at 97% of the plan's rate limit, and returns how many were admitted and how many were
// sent.
func (r *rig) sendSteadily(p plan, how pattern, length time.Duration) (admitted, asked int) {
	var mu sync.Mutex
	var clients, requests sync.WaitGroup
	every := time.Duration(how.clients) * time.Second * 100 / time.Duration(97*p.rate)
	for client := range how.clients {
		clients.Go(func() {
			time.Sleep(every / time.Duration(how.clients) * time.Duration(client))
			began := time.Now()
			for i := 0; time.Since(began) < length; i++ {
				n := r.nodes[how.node(client, i, time.Since(began))]
				requests.Go(func() {
					err := n.rate(tenancy.IDFromNumber(1))
					mu.Lock()
					defer mu.Unlock()
					asked++
					if err == nil {
						admitted++
					}
				})
				time.Sleep(every)
			}
		})
	}
	clients.Wait()
	requests.Wait()
	return admitted, asked
}

// rate checks one request against the tenant's rate limit, as a frontend does.
func (n *node) rate(id tenancy.ID) error {
	n.rig.mu.Lock() // a concurrent restart may replace n.Meter
	m := n.Meter
	n.rig.mu.Unlock()
	t, err := m.Tenant(id)
	if err != nil {
		return err
	}
	return t.Admit(context.Background())
}

// Every minute a node crashes, alternately the leader and a follower, and restarts five seconds later. A client that
// uses the live nodes may be rejected only during the election and while the new leader's empty pool fills.
func TestRate_SurvivesNodeCrashes(t *testing.T) {
	for _, plan := range []plan{{1, 1}, {2, 5}, {10, 20}, {100, 200}} {
		t.Run(plan.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newLendingRig(t, 3, planned(1, plan))
				defer r.close()
				time.Sleep(5 * time.Second)
				var faults sync.WaitGroup
				length := size.Long(3*time.Minute, 10*time.Minute)
				faults.Go(func() {
					for fault := range int(length/time.Minute) - 1 {
						time.Sleep(time.Minute - 5*time.Second)
						r.crashAndRestart(fault%2 == 0)
					}
				})
				admitted, asked := r.sendSteadily(plan, pattern{"those that live", 1, r.liveNode}, length)
				faults.Wait()
				t.Logf("%.2f %% of %d requests were admitted", 100*float64(admitted)/float64(asked), asked)
				if admitted*100 < asked*97 {
					t.Error("want at least 97 %")
				}
			})
		})
	}
}

// liveNode picks the node for the i-th request by round robin, skipping crashed nodes.
func (r *rig) liveNode(_, i int, _ time.Duration) int {
	for r.nodes[i%3].isSet(&r.nodes[i%3].dead) {
		i++
	}
	return i % 3
}

// crashAndRestart stops the leader or a follower for five seconds. If it stops the leader, another node takes over
// after 1.5 seconds.
func (r *rig) crashAndRestart(leads bool) {
	at := slices.IndexFunc(r.nodes, func(n *node) bool { return (n.id == r.self) == leads })
	n := r.nodes[at]
	n.set(&n.dead, true)
	n.kill()
	wait := 5 * time.Second
	if leads {
		r.depose()
		const election = 1500 * time.Millisecond
		time.Sleep(election)
		r.leadAt(r.nodes[(at+1)%3].id)
		wait -= election
	}
	time.Sleep(wait)
	n.open()
	n.set(&n.dead, false)
}

// From time to time no node renews its consent to lending, as if all were paused. The same leader then resumes lending
// and must keep the tokens in its pool. A burst of 1 is not tested, because a request that had to wait would leave no
// token for the next.
func TestRate_SurvivesAGapInConsent(t *testing.T) {
	for _, plan := range size.Long([]plan{{10, 20}}, []plan{{2, 5}, {10, 20}, {100, 200}}) {
		t.Run(plan.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newLendingRig(t, 3, planned(1, plan))
				defer r.close()
				time.Sleep(5 * time.Second)
				var faults sync.WaitGroup
				length := min(10*time.Minute, time.Duration(5_000/plan.rate)*time.Second)
				faults.Go(func() {
					for range int(length/(10*time.Second)) - 1 {
						time.Sleep(7500 * time.Millisecond)
						r.dropConsents(true)
						time.Sleep(2500 * time.Millisecond)
						r.dropConsents(false)
					}
				})
				admitted, asked := r.sendSteadily(plan, patterns[2], length)
				faults.Wait()
				t.Logf("%.2f %% of %d requests were admitted", 100*float64(admitted)/float64(asked), asked)
				if admitted*100 < asked*99 {
					t.Error("want at least 99 %")
				}
			})
		})
	}
}

// A node that knows when the tenant's next token is due must reject requests until then without calling the leader.
func TestRate_AFloodIsRefusedWithoutTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newLendingRig(t, 3, planned(1, plan{10, 20}))
		defer r.close()
		time.Sleep(5 * time.Second)
		const seconds = 20
		before, admitted, refused := r.borrowed.Load(), 0, 0
		for began := time.Now(); time.Since(began) < seconds*time.Second; time.Sleep(time.Millisecond) {
			if r.nodes[1].rate(tenancy.IDFromNumber(1)) == nil {
				admitted++
			} else {
				refused++
			}
		}
		questions := r.borrowed.Load() - before
		t.Logf("%d admitted, %d refused, %d questions", admitted, refused, questions)
		if admitted < 10*seconds || admitted > 10*seconds+20 || refused < 100*seconds || questions > 30*seconds {
			t.Errorf("want %d to %d admitted, at least %d refused, and at most %d questions", 10*seconds, 10*seconds+20, 100*seconds, 30*seconds)
		}
	})
}

// Requests are spaced so that each arrives just after the node's lease has expired. None may be rejected.
func TestRate_RareRequestsAreNeverRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		both := func(number uint64) *tenancy.Account {
			return account(number, func(l *tenancy.Limits) {
				l.RequestsPerSecond, l.Burst, l.RequestsPerMonth = tenancy.LimitOf(100), tenancy.LimitOf(200), tenancy.LimitOf(100_000)
			})
		}
		r := newLendingRig(t, 3, both(1), both(2))
		defer r.close()
		for i := range 300 {
			n, id := r.nodes[i%3], tenancy.IDFromNumber(uint64(1+i/3%2))
			if err := n.rate(id); err != nil {
				t.Errorf("request %d: %v", i, err)
			}
			if one, err := n.Tenant(id); err != nil || one.Spend(t.Context(), false) != nil {
				t.Errorf("request %d is not charged: %v", i, err)
			}
			time.Sleep(ledger.LeaseWait + time.Duration(i)*time.Millisecond)
		}
	})
}

var lendingRigs = map[string]func(*testing.T, int, ...*tenancy.Account) *rig{"lent": newRigWithoutStandby, "level 8": newLendingRig}

// A leader may reach its nodes in time for the log, but too slowly for their consent. Shares must then keep the rate usable.
func TestRate_IsUsableWhileTheLeaderCannotLend(t *testing.T) {
	for level, start := range lendingRigs {
		for _, pattern := range []pattern{patterns[0], patterns[2], mostlyOneNode} {
			t.Run(level+"/"+pattern.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					limit := plan{10, 20}
					r := start(t, 3, planned(1, limit))
					defer r.close()
					time.Sleep(5 * time.Second)
					r.dropConsents(true)
					time.Sleep(2*ledger.ConsentWait + ledger.LeaseWait)
					admitted, asked := r.sendSteadily(limit, pattern, time.Minute)
					t.Logf("%.2f %% of %d requests were admitted", 100*float64(admitted)/float64(asked), asked)
					if admitted*100 < asked*90 {
						t.Error("want at least 90 %")
					}
				})
			})
		}
	}
}

var mostlyOneNode = pattern{"eight in ten to one node", 1, func(_, i int, _ time.Duration) int { return max(0, i%10-7) }}

// A tenant that is too busy for local tokens must be admitted from advances, without waiting for a call to the leader.
func TestRate_ABusyTenantRarelyWaitsForTheLeader(t *testing.T) {
	for level, start := range lendingRigs {
		t.Run(level, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := start(t, 3, planned(1, plan{1000, 2000}))
				defer r.close()
				time.Sleep(2 * ledger.LeaseWait)
				const requests = 5000
				waited := 0
				for range requests {
					began := time.Now()
					if err := r.nodes[1].rate(first); err != nil {
						t.Fatal(err)
					}
					if time.Since(began) > 0 {
						waited++
					}
					time.Sleep(2 * time.Millisecond)
				}
				calls := r.borrowed.Load()
				t.Logf("%d of %d requests waited, and there were %d calls", waited, requests, calls)
				if waited > requests/100 || calls > requests/20 {
					t.Error("want at most 1 % to wait, and 5 calls for 100 requests")
				}
			})
		})
	}
}
