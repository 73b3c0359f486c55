//go:build system

package scale

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

var (
	read   = cluster.Query{Text: "MATCH (p:P) RETURN p.a LIMIT 1", Consistency: "local"}
	create = cluster.Query{Text: "CREATE (:P {a: 1})"}
)

// start starts a cluster, or skips the test unless it runs in full size.
func start(t *testing.T, options cluster.Options) *cluster.Cluster {
	t.Helper()
	if !cluster.Full() {
		t.Skipf("SKIPPED: it runs with %s=1", cluster.EnvFull)
	}
	return cluster.New(t, options)
}

// each runs do for 0 to count − 1, with 64 at a time.
func each(t *testing.T, count int, do func(i int) error) {
	t.Helper()
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(64)
	for i := 0; i < count && ctx.Err() == nil; i++ {
		group.Go(func() error { return do(i) })
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
}

// adminTenants creates tenants with a key each through /admin.
func adminTenants(t *testing.T, ctx context.Context, c *cluster.Cluster, name, plan string, count int) []*cluster.Client {
	t.Helper()
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	operator, clients := c.Client(c.Operator), make([]*cluster.Client, count)
	each(t, count, func(i int) error {
		var made struct{ ID, Key string }
		if err := operator.Call(ctx, http.MethodPost, leader, "/admin/tenants", map[string]any{"name": fmt.Sprint(name, i), "plan": plan}, &made); err != nil {
			return err
		}
		err := operator.Call(ctx, http.MethodPost, leader, "/admin/keys", map[string]any{"tenant_id": made.ID, "name": "k"}, &made)
		clients[i] = c.Client(made.Key)
		return err
	})
	if err := awaitKey(ctx, c, clients[count-1]); err != nil {
		t.Fatal(err)
	}
	return clients
}

// awaitKey waits until every node knows a key.
func awaitKey(ctx context.Context, c *cluster.Cluster, k *cluster.Client) error {
	for _, n := range c.Nodes {
		if err := cluster.Until(ctx, n.Name+" to know a key", func() (bool, error) {
			return k.Call(ctx, http.MethodGet, n, "/cluster/stats/self", nil, nil) == nil, nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// once runs a query that must succeed at the first attempt.
func once(ctx context.Context, k *cluster.Client, n *cluster.Node, q cluster.Query) error {
	answer, _, err := k.Cypher(ctx, n, q)
	if err != nil {
		return err
	}
	return answer.Err()
}

// steadyLoad sends requests at a fixed rate, whether earlier ones were answered or not. A request that a node cannot take goes to the
// next one, and its time includes that.
type steadyLoad struct {
	nodes atomic.Pointer[[]*cluster.Node]
	// charged sums the units in the responses; unknown counts requests without one.
	charged, unknown atomic.Uint64

	stop    context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	took    load.Histogram
	refused map[string]int
}

// startLoad sends perSecond requests, of which every tenth writes. choose returns the tenant of the i-th.
func startLoad(ctx context.Context, nodes []*cluster.Node, perSecond int, choose func(i int) *cluster.Client) *steadyLoad {
	l := &steadyLoad{refused: map[string]int{}}
	l.use(nodes)
	sending, stop := context.WithCancel(ctx)
	l.stop = stop
	l.running.Go(func() {
		const step = 2 * time.Millisecond
		every := time.NewTicker(step)
		defer every.Stop()
		for i, began := 0, time.Now(); sending.Err() == nil; <-every.C {
			for due := int(time.Since(began).Seconds() * float64(perSecond)); i < due; i++ {
				k, q, turn := choose(i), read, i/7
				if i%10 == 0 {
					q = create
				}
				l.running.Go(func() { l.send(ctx, k, q, turn) })
			}
		}
	})
	return l
}

// use sets the nodes that get requests.
func (l *steadyLoad) use(nodes []*cluster.Node) {
	own := slices.Clone(nodes)
	l.nodes.Store(&own)
}

func (l *steadyLoad) send(ctx context.Context, k *cluster.Client, q cluster.Query, turn int) {
	began, code := time.Now(), "no node answered"
	for nodes, tried := *l.nodes.Load(), 0; tried < len(nodes); tried++ {
		answer, outcome, err := k.Cypher(ctx, nodes[(turn+tried)%len(nodes)], q)
		if err != nil {
			if outcome != cluster.Refused {
				l.unknown.Add(1)
			}
			continue
		}
		l.charged.Add(answer.Cost.Requests)
		if code = ""; answer.Problem != nil {
			code = answer.Problem.Code
		}
		if code == "" || answer.Problem.Status != http.StatusServiceUnavailable {
			break
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.took.Add(time.Since(began)); code != "" {
		l.refused[code]++
	}
}

// report logs the requests that have ended since the last report, and fails if a limit refused one.
func (l *steadyLoad) report(t *testing.T, what string) {
	t.Helper()
	l.mu.Lock()
	took, refused := l.took, maps.Clone(l.refused)
	l.took = load.Histogram{}
	clear(l.refused)
	l.mu.Unlock()
	if took.Count() == 0 {
		t.Fatalf("%s: no request has ended", what)
	}
	t.Logf("%-34s %6d requests, median %v, p99 %v, longest %v, failed %v", what, took.Count(), took.Quantile(0.5), took.Quantile(0.99), took.Max(), refused)
	if count := refused["RATE_LIMIT_EXCEEDED"] + refused["QUOTA_EXCEEDED"]; count > 0 {
		t.Errorf("%s: %d requests were refused below their limits", what, count)
	}
}

func (l *steadyLoad) end() {
	l.stop()
	l.running.Wait()
}
