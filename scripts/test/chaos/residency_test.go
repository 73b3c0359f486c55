//go:build system

package chaos

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	residencyTenants = 30
	residencyBatch   = 250
	residencyText    = 2_500 // size of a node's property in bytes
	residencyBeyond  = 512 << 20
)

// TestResidency reads and writes thirty tenants in turn on nodes whose memory.budget is a third of their data: no
// request fails, no process takes more than the budget and 512 MiB, and the digests agree.
func TestResidency(t *testing.T) {
	cluster.NeedsLinux(t)
	budget := cluster.Size(16<<20, 256<<20)
	nodes := 3 * budget / residencyTenants / (residencyText + 200)
	c := cluster.New(t, cluster.Options{Env: []string{fmt.Sprintf("NEXUS_MEMORY_BUDGET=%d", budget)}})
	ctx := cluster.Within(t, 10*time.Minute)
	var tenants []*cluster.Tenant
	most := uint64(0)
	for i := range residencyTenants {
		k := tenant(t, ctx, c, fmt.Sprint("resident", i))
		fill(t, ctx, c, k, nodes)
		tenants = append(tenants, k)
		most = max(most, rss(t, c))
		withinBudget(t, ctx, c, budget)
	}
	for round := range 2 {
		for i, k := range tenants {
			for at, n := range c.Nodes {
				want := int64(nodes + round*len(c.Nodes) + at)
				got, err := askWithRetry(t, ctx, k.Client, n, cluster.Query{Text: "MATCH (n) RETURN count(n)"}).Int()
				if err != nil || got != want {
					t.Fatalf("%s, tenant %d: got %d nodes, want %d (%v)", n.Name, i, got, want, err)
				}
				askWithRetry(t, ctx, k.Client, n, cluster.Query{Text: "CREATE (:Turn {round: $round})", Parameters: map[string]any{"round": round}})
			}
			most = max(most, rss(t, c))
			withinBudget(t, ctx, c, budget)
		}
	}
	t.Logf("%d tenants of %d nodes, budget %d MiB: at most %d MiB resident in a process", residencyTenants, nodes, budget>>20, most>>20)
	if limit := uint64(budget + residencyBeyond); most > limit {
		t.Errorf("a process took %d bytes, want at most %d", most, limit)
	}
	agree(t, c, tenants[0].ID)
}

// fill creates nodes of residencyText bytes each, in batches through all nodes.
func fill(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant, nodes int) {
	t.Helper()
	text := strings.Repeat("x", residencyText)
	for made := 0; made < nodes; made += residencyBatch {
		askWithRetry(t, ctx, k.Client, c.Nodes[made/residencyBatch%len(c.Nodes)], cluster.Query{
			Text:       "UNWIND range(1, $n) AS i CREATE (:Data {i: i, text: $text})",
			Parameters: map[string]any{"n": min(residencyBatch, nodes-made), "text": text},
		})
	}
}

// withinBudget checks that no node reports more tenants' data in memory than its memory.budget. A node counts a write or a load
// before it evicts for it, so an excess must last to be a fault.
func withinBudget(t *testing.T, ctx context.Context, c *cluster.Cluster, budget int) {
	t.Helper()
	for _, n := range c.Nodes {
		found := residentBytes(t, ctx, c, n)
		for until := time.Now().Add(5 * time.Second); found > uint64(budget) && time.Now().Before(until); pause(ctx) {
			found = residentBytes(t, ctx, c, n)
		}
		if found > uint64(budget) {
			t.Errorf("%s has %d bytes of tenants' data in memory, want at most its budget of %d", n.Name, found, budget)
		}
	}
}

// askWithRetry retries a query with an idempotency key until it succeeds, as leadership may change on a busy machine.
func askWithRetry(t *testing.T, ctx context.Context, k *cluster.Client, n *cluster.Node, q cluster.Query) *cluster.Answer {
	t.Helper()
	q.Key = rand.Text()
	for {
		answer, _, err := k.Cypher(ctx, n, q)
		if err == nil && answer.Problem == nil {
			return answer
		}
		again := err != nil || answer.Problem.Code == "NO_LEADER" || answer.Problem.Open()
		if err == nil {
			err = answer.Err()
		}
		if !again || ctx.Err() != nil {
			t.Fatalf("%s on %s: %v", q.Text, n.Name, err)
		}
		pause(ctx)
	}
}

// rss returns the memory of the largest process.
func rss(t *testing.T, c *cluster.Cluster) (most uint64) {
	t.Helper()
	for _, n := range c.Nodes {
		bytes, err := n.ResidentBytes()
		if err != nil {
			t.Fatal(err)
		}
		most = max(most, bytes)
	}
	return most
}
