package meter

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

// ideal is a reference token bucket, implemented independently of the ledger's code.
type ideal struct {
	plan
	level float64
	at    time.Time
}

// take takes a token at the given time if at least margin tokens would remain, and reports whether it did.
func (b *ideal) take(at time.Time, margin float64) bool {
	b.level, b.at = min(float64(b.burst), b.level+float64(b.rate)*at.Sub(b.at).Seconds()), at
	if b.level-1 < margin {
		return false
	}
	b.level--
	return true
}

// traffic sends a tenant's requests and records which were admitted, which were rejected, and the longest wait.
type traffic struct {
	mu       sync.Mutex
	requests sync.WaitGroup
	admitted []time.Time
	refused  int
	longest  time.Duration
}

func (c *traffic) send(n *node) {
	c.requests.Go(func() {
		began := time.Now()
		err := n.rate(first)
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.longest = max(c.longest, time.Since(began)); err != nil {
			c.refused++
		} else {
			c.admitted = append(c.admitted, time.Now())
		}
	})
}

// check fails the test if the cluster admitted more requests than a single ideal token bucket would have.
func (c *traffic) check(t *testing.T, p plan) {
	t.Helper()
	c.requests.Wait()
	slices.SortFunc(c.admitted, time.Time.Compare)
	bound := ideal{plan: p}
	for i, at := range c.admitted {
		if !bound.take(at, -1e-6) {
			t.Fatalf("request %d was admitted from an empty bucket", i)
		}
	}
}

// A tenant must be able to use its entire burst on any one node, regardless of which nodes it used before.
func TestRate_TheWholeBurstIsUsableAnywhere(t *testing.T) {
	for _, p := range []plan{{1, 1}, {2, 5}, {5, 6}, {10, 20}, {100, 200}, {100, 10}, {1, 40}, {3, 60}, {10, 150}} {
		t.Run(p.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := startedRig(t, planned(1, p))
				defer r.close()
				var c traffic
				random := seed.Rand(t)
				pause := func() time.Duration { return time.Duration(random.Int64N(2) * random.Int64N(int64(12*time.Second))) }
				refill := time.Duration(p.burst)*time.Second/time.Duration(p.rate) + 10*time.Millisecond
				time.Sleep(2 * refill) // wait for the new leader's empty pool to fill
				for range size.Long(8, 40) {
					for range random.Uint64N(p.burst + 1) {
						c.send(r.nodes[random.IntN(3)])
					}
					c.requests.Wait()
					time.Sleep(refill + pause())
					n := r.nodes[random.IntN(3)]
					for range p.burst {
						c.send(n)
					}
					c.requests.Wait()
					time.Sleep(refill + pause())
				}
				c.check(t, p)
				t.Logf("%d admitted, the slowest after %v", len(c.admitted), c.longest)
				if c.refused > 0 {
					t.Errorf("%d were refused", c.refused)
				}
			})
		})
	}
}

// A tenant with very high rate limits must never be rejected, and must cause almost no calls to the leader.
func TestRate_HugeLimitsRefuseNothing(t *testing.T) {
	for _, p := range []plan{{1e9, 1e9}, {1e9, 200}, {1e9, 20}, {1e6, 1e9}, {1e9, 2}} {
		t.Run(p.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newLendingRig(t, 3, planned(1, p))
				defer r.close()
				time.Sleep(5 * time.Second)
				var c traffic
				const requests = 5000
				for i := range requests {
					c.send(r.nodes[i%3])
					time.Sleep(50 * time.Microsecond)
				}
				c.requests.Wait()
				if calls := r.borrowed.Load(); c.refused > 0 || p.burst >= 6 && calls > requests/100 {
					t.Errorf("%d requests were refused, and there were %d calls to the lender", c.refused, calls)
				}
			})
		})
	}
}

// The rate limit must hold while local tokens are being enabled and nodes crash, for a tenant that alternates between
// idle periods and floods.
func TestRate_HoldsThroughCrashes(t *testing.T) {
	for _, p := range []plan{{10, 20}, {100, 200}, {3, 60}} {
		for seed := range size.Long[uint64](1, 3) {
			t.Run(fmt.Sprint(p, "/", seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					r := newLendingRig(t, 3, planned(1, p))
					defer r.close()
					time.Sleep(5 * time.Second)
					var faults sync.WaitGroup
					faults.Go(func() {
						time.Sleep(10 * time.Second)
						for fault := range 4 {
							time.Sleep(20 * time.Second)
							r.crashAndRestart(fault%2 == 0)
						}
					})
					var c traffic
					random := rand.New(rand.NewPCG(seed, 1))
					for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(time.Duration(random.Int64N(8e9))) {
						for range random.Uint64N(4 * p.burst) {
							c.send(r.nodes[r.liveNode(0, random.IntN(3), 0)])
							time.Sleep(time.Second / time.Duration(20*p.rate))
						}
					}
					faults.Wait()
					if c.check(t, p); c.refused == 0 || len(c.admitted) == 0 {
						t.Errorf("%d admitted and %d refused, want some of each", len(c.admitted), c.refused)
					}
				})
			})
		}
	}
}
