//go:build system

package chaos

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// plan is a rate limit with its burst.
type plan struct{ rate, burst int }

// ratedTenant is a tenant with a rate limit, and what its clients saw.
type ratedTenant struct {
	*cluster.Tenant
	plan
	began    time.Time
	admitted atomic.Int64
	mu       sync.Mutex
	attempts []attempt // guarded by mu; in the order of their responses
}

// attempt is a request that was admitted or refused by the rate limit, with its start and end.
type attempt struct {
	sent, received time.Duration
	refused        bool
}

func newRatedTenant(ctx context.Context, t *testing.T, c *cluster.Cluster, name string, p plan) *ratedTenant {
	t.Helper()
	name = fmt.Sprintf("%d/s, burst %d, %s", p.rate, p.burst, name)
	made, err := c.Tenant(ctx, name, map[string]any{"requests_per_second": p.rate, "burst": p.burst})
	if err != nil {
		t.Fatal(err)
	}
	return &ratedTenant{Tenant: made, plan: p, began: time.Now()}
}

// ask sends one request. Other errors than the rate limit's are returned.
func (r *ratedTenant) ask(ctx context.Context, n *cluster.Node) (refused bool, err error) {
	sent := time.Since(r.began)
	answer, _, err := r.Cypher(ctx, n, cluster.Query{Text: "RETURN 1", Consistency: "local"})
	if err != nil {
		return false, err
	}
	if refused = answer.Problem != nil && answer.Problem.Code == "RATE_LIMIT_EXCEEDED"; !refused && answer.Problem != nil {
		return false, answer.Err()
	}
	if !refused {
		r.admitted.Add(1)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.attempts = append(r.attempts, attempt{sent, time.Since(r.began), refused})
	return refused, nil
}

// excess returns by how much the requests of any time window exceed burst + rate·window; the limit holds if the result
// is not above 0. Only requests that were sent and answered within the window count.
func excess(p plan, attempts []attempt) (worst float64) {
	admitted := slices.DeleteFunc(slices.Clone(attempts), func(a attempt) bool { return a.refused })
	slices.SortFunc(admitted, func(a, b attempt) int { return cmp.Compare(a.received, b.received) })
	worst = -float64(p.burst)
	for _, from := range admitted {
		count := 0
		for _, a := range admitted {
			if a.sent >= from.sent {
				count++
				worst = max(worst, float64(count-p.burst)-float64(p.rate)*(a.received-from.sent).Seconds())
			}
		}
	}
	return worst
}

// wronglyRefused counts the refusals for which an exact token bucket would have had room, whenever between request and
// response it counted each request. Clients that were held up and then hurry are judged by what they really sent.
func wronglyRefused(p plan, attempts []attempt) (count int) {
	interval := time.Second / time.Duration(p.rate)
	whole := interval * time.Duration(p.burst)
	full := attempts[0].sent + whole // when the bucket is full again, if it was empty at first
	for _, a := range attempts {
		switch {
		case !a.refused:
			full = min(max(full, a.received)+interval, a.received+whole)
		case max(full, a.sent)+interval <= a.sent+whole:
			count++
		}
	}
	return count
}

func TestRates_Checkers(t *testing.T) {
	const ms = time.Millisecond
	p := plan{10, 2}
	for _, c := range []struct {
		attempts       []attempt
		excess         bool
		wronglyRefused int
	}{
		{[]attempt{{0, 1 * ms, false}, {1 * ms, 2 * ms, false}, {2 * ms, 3 * ms, true}, {103 * ms, 104 * ms, false}}, false, 0},
		{[]attempt{{0, 1 * ms, false}, {1 * ms, 2 * ms, false}, {2 * ms, 3 * ms, false}}, true, 0},
		{[]attempt{{0, 1 * ms, false}, {1 * ms, 2 * ms, false}, {2 * ms, 103 * ms, false}}, false, 0},
		{[]attempt{{0, 1 * ms, false}, {202 * ms, 203 * ms, true}, {204 * ms, 205 * ms, false}}, false, 1},
		{[]attempt{{0, 400 * ms, false}, {400 * ms, 401 * ms, false}, {402 * ms, 403 * ms, true}}, false, 0},
	} {
		if got := excess(p, c.attempts); got > 0 != c.excess {
			t.Errorf("%v: excess %v, want above 0: %v", c.attempts, got, c.excess)
		}
		if got := wronglyRefused(p, c.attempts); got != c.wronglyRefused {
			t.Errorf("%v: %d wrongly refused, want %d", c.attempts, got, c.wronglyRefused)
		}
	}
}

// checkRate checks that one node gets nearly the whole rate when the other nodes' clients stop, and that the rate is
// never exceeded.
func checkRate(t *testing.T, c *cluster.Cluster) {
	const clients = 8
	ctx := cluster.Within(t, 3*time.Minute)
	r := newRatedTenant(ctx, t, c, "for one node", plan{100, 200})
	all, alone := time.Duration(cluster.Size(6, 20))*time.Second, time.Duration(cluster.Size(24, 40))*time.Second
	load := func(nodes []*cluster.Node, until time.Duration) {
		err := parallel(ctx, clients*len(nodes), func(ctx context.Context, i int) error {
			for time.Since(r.began) < until {
				refused, err := r.ask(ctx, nodes[i%len(nodes)])
				if err != nil {
					return err
				}
				if refused {
					pauseFor(ctx, 30*time.Millisecond)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	load(c.Nodes, all)
	load(c.Nodes[:1], all+alone)
	if over := excess(r.plan, r.attempts); over > 0 {
		t.Errorf("%.1f requests more than the rate allows were admitted within some window, want none", over)
	}
	last := 0
	for _, a := range r.attempts {
		if !a.refused && a.received >= all+alone-4*time.Second {
			last++
		}
	}
	t.Logf("%d requests admitted in %v; %d in the last 4 s, by one node alone", r.admitted.Load(), all+alone, last)
	if last < 4*r.rate*cluster.Size(70, 90)/100 {
		t.Errorf("one node alone admitted %d requests in 4 s, want at least %d", last, 4*r.rate*cluster.Size(70, 90)/100)
	}
}

// routes are the ways in which clients choose nodes.
var routes = map[string]func(i int, since time.Duration) int{
	"one node":        func(int, time.Duration) int { return 1 },
	"all in turn":     func(i int, _ time.Duration) int { return i % 3 },
	"node after node": func(_ int, since time.Duration) int { return int(since/(2*time.Second)) % 3 },
	"any":             func(i int, _ time.Duration) int { return rand.New(rand.NewPCG(uint64(i), 0)).IntN(3) },
}

// checkRateAnywhere checks that requests below the rate are admitted and that nobody exceeds it, whichever nodes they
// go to and whoever leads.
func checkRateAnywhere(t *testing.T, c *cluster.Cluster) {
	t.Run("Below", func(t *testing.T) { checkBelowTheRate(t, c) })
	t.Run("Above", func(t *testing.T) { checkAboveTheRate(t, c) })
}

// checkBelowTheRate has clients with small plans use 90 % of their rate.
func checkBelowTheRate(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 3*time.Minute)
	var tenants []*ratedTenant
	var ways []func(int, time.Duration) int
	for _, p := range []plan{{1, 1}, {2, 5}, {10, 20}, {100, 200}} {
		for name, way := range routes {
			tenants, ways = append(tenants, newRatedTenant(ctx, t, c, name, p)), append(ways, way)
		}
	}
	before, err := c.Status(ctx, c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	length := time.Duration(cluster.Size(10, 120)) * time.Second
	err = parallel(ctx, len(tenants), func(ctx context.Context, which int) error {
		r, began := tenants[which], time.Now()
		every := time.Second * 100 / time.Duration(90*r.rate)
		for i := 0; time.Duration(i)*every < length; i++ {
			pauseFor(ctx, time.Duration(i)*every-time.Since(began))
			if _, err := r.ask(ctx, c.Nodes[ways[which](i, time.Since(began))]); err != nil {
				return fmt.Errorf("%s: %w", r.Name, err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	after, err := c.Status(ctx, c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	changes := int(after.Term - before.Term) // a new leader, elected because the machine was slow, begins with empty buckets
	for _, r := range tenants {
		wrong, over, asked := wronglyRefused(r.plan, r.attempts), excess(r.plan, r.attempts), len(r.attempts)
		t.Logf("%s: %d of %d refused, %d of them wrongly; %d leader changes", r.Name, asked-int(r.admitted.Load()), asked, wrong, changes)
		if wrong > asked/100+changes || over > 0 {
			t.Errorf("%s: %d wrongly refused, %.1f too many admitted, want at most %d and 0", r.Name, wrong, over, asked/100+changes)
		}
	}
}

// checkAboveTheRate has clients exceed their rate while leadership is transferred and a leader is killed.
func checkAboveTheRate(t *testing.T, c *cluster.Cluster) {
	const clients = 4
	ctx := cluster.Within(t, 3*time.Minute)
	asking, stop := context.WithCancel(ctx)
	defer stop()
	var tenants []*ratedTenant
	var asked sync.WaitGroup
	for _, p := range []plan{{2, 5}, {10, 20}, {100, 200}} {
		for name, way := range routes {
			r := newRatedTenant(ctx, t, c, name+", above the rate", p)
			tenants = append(tenants, r)
			for range clients {
				asked.Go(func() {
					for i := 0; asking.Err() == nil; i++ {
						if refused, err := r.ask(asking, c.Nodes[way(i, time.Since(r.began))]); refused || err != nil {
							pauseFor(asking, 20*time.Millisecond)
						}
					}
				})
			}
		}
	}
	random := seed.Rand(t)
	for _, change := range []func() error{
		func() error {
			leader, err := c.Leader(ctx)
			if err != nil {
				return err
			}
			return c.Transfer(ctx, c.Nodes[(slices.Index(c.Nodes, leader)+1)%len(c.Nodes)])
		},
		func() error { return killOne(ctx, c, random, true) },
		func() error { return nil },
	} {
		enough := make([]int64, len(tenants))
		for i, r := range tenants {
			enough[i] = r.admitted.Load() + int64(2*r.rate)
		}
		for i, r := range tenants {
			if err := cluster.Until(ctx, r.Name+": more requests", func() (bool, error) { return r.admitted.Load() >= enough[i], nil }); err != nil {
				t.Fatal(err)
			}
		}
		if err := change(); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	asked.Wait()
	for _, r := range tenants {
		over := excess(r.plan, r.attempts)
		t.Logf("%s: %d of %d admitted, %.1f below the limit", r.Name, r.admitted.Load(), len(r.attempts), -over)
		if over > 0 {
			t.Errorf("%s: %.1f requests more than the rate allows were admitted, want none", r.Name, over)
		}
	}
}
