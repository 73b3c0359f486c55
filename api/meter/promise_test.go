package meter

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/bubble"
	"github.com/hivellm/nexus/scripts/size"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// plan is a rate with its burst.
type plan struct{ rate, burst uint64 }

func (p plan) String() string { return fmt.Sprintf("%d/s burst %d", p.rate, p.burst) }

func planned(number uint64, p plan) *tenancy.Account {
	return account(number, func(l *tenancy.Limits) {
		l.RequestsPerSecond, l.Burst = tenancy.LimitOf(p.rate), tenancy.LimitOf(p.burst)
	})
}

// pattern chooses the node for a client's i-th request, which is sent at a time after the first.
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
	{"any", 1, func(int, int, time.Duration) int { return rand.IntN(3) }},
	{"two clients, two nodes", 2, func(client, _ int, _ time.Duration) int { return 1 + client }},
}

// TestRate_IsWhatThePlanPromises: a client that stays below the rate is admitted, whichever nodes it asks.
func TestRate_IsWhatThePlanPromises(t *testing.T) {
	for _, plan := range []plan{{1, 1}, {2, 5}, {10, 20}, {100, 200}, {100, 10}} {
		for _, pattern := range patterns {
			t.Run(fmt.Sprint(plan, "/", pattern.name), func(t *testing.T) {
				bubble.Test(t, func(t *testing.T) {
					r := newLendingRig(t, 3, planned(1, plan))
					defer r.close()
					time.Sleep(5 * time.Second) // until the nodes know each other
					length := min(size.Of(5*time.Minute, time.Hour), time.Duration(size.Of[uint64](1_000, 20_000)/plan.rate)*time.Second)
					admitted, asked := r.steadily(plan, pattern, length)
					t.Logf("%.2f %% of %d requests were admitted in %v", 100*float64(admitted)/float64(asked), asked, length)
					if admitted*100 < asked*99 {
						t.Error("want at least 99 %")
					}
				})
			})
		}
	}
}

// steadily sends requests at 97 % of the rate.
func (r *rig) steadily(p plan, how pattern, length time.Duration) (admitted, asked int) {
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

// rate checks a request against the rate, as a door does.
func (n *node) rate(id tenancy.ID) error {
	n.rig.mu.Lock() // the node may be restarted
	m := n.Meter
	n.rig.mu.Unlock()
	t, err := m.Tenant(id)
	if err != nil {
		return err
	}
	return t.Rate(context.Background())
}

// TestRate_OutlivesNodes: a node dies every minute, every second time the leader, and restarts five seconds later. A client
// that asks live nodes loses only the short time without a leader, and what the new leader cannot know.
func TestRate_OutlivesNodes(t *testing.T) {
	for _, plan := range []plan{{1, 1}, {2, 5}, {10, 20}, {100, 200}} {
		t.Run(plan.String(), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := newLendingRig(t, 3, planned(1, plan))
				defer r.close()
				time.Sleep(5 * time.Second)
				var faults sync.WaitGroup
				length := size.Of(3*time.Minute, 10*time.Minute)
				faults.Go(func() {
					for fault := range int(length/time.Minute) - 1 {
						time.Sleep(time.Minute - 5*time.Second)
						r.dies(fault%2 == 0)
					}
				})
				admitted, asked := r.steadily(plan, pattern{"those that live", 1, r.living}, length)
				faults.Wait()
				t.Logf("%.2f %% of %d requests were admitted", 100*float64(admitted)/float64(asked), asked)
				if admitted*100 < asked*97 {
					t.Error("want at least 97 %")
				}
			})
		})
	}
}

// living chooses among the live nodes in turn.
func (r *rig) living(_, i int, _ time.Duration) int {
	for r.nodes[i%3].isSet(&r.nodes[i%3].dead) {
		i++
	}
	return i % 3
}

// dies stops a node for five seconds. If it leads, another node takes over after one and a half.
func (r *rig) dies(leads bool) {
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

// TestRate_OutlivesAPause: now and then no node renews its consent for a while, as if all were paused. The same leader then
// lends again and still knows what is left. (A burst of one has no room for the request after one that had to wait.)
func TestRate_OutlivesAPause(t *testing.T) {
	for _, plan := range size.Of([]plan{{10, 20}}, []plan{{2, 5}, {10, 20}, {100, 200}}) {
		t.Run(plan.String(), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				r := newLendingRig(t, 3, planned(1, plan))
				defer r.close()
				time.Sleep(5 * time.Second)
				var faults sync.WaitGroup
				length := min(10*time.Minute, time.Duration(5_000/plan.rate)*time.Second)
				faults.Go(func() {
					for range int(length/(10*time.Second)) - 1 {
						time.Sleep(7500 * time.Millisecond)
						r.hush(true)
						time.Sleep(2500 * time.Millisecond)
						r.hush(false)
					}
				})
				admitted, asked := r.steadily(plan, patterns[2], length)
				faults.Wait()
				t.Logf("%.2f %% of %d requests were admitted", 100*float64(admitted)/float64(asked), asked)
				if admitted*100 < asked*99 {
					t.Error("want at least 99 %")
				}
			})
		})
	}
}

// TestRate_AFloodIsRefusedWithoutTheLeader: a node that knows when the next request can be admitted does not ask before.
func TestRate_AFloodIsRefusedWithoutTheLeader(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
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

// TestRate_RareRequestsAreNeverRefused: nodes' leases end between the requests, and one request comes right after.
func TestRate_RareRequestsAreNeverRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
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
