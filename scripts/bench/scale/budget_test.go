//go:build system

package scale

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	budgetTenants   = 2_000
	budgetBytes     = 64 << 20
	budgetPerSecond = 500 // under Zipf access the first tenant gets a sixth, which is below the rate of its plan
)

// TestOverBudget measures requests when a quarter of the tenants' data fits into memory.
func TestOverBudget(t *testing.T) {
	c := start(t, cluster.Options{Env: []string{fmt.Sprint("NEXUS_MEMORY_BUDGET=", budgetBytes)}})
	ctx := cluster.Within(t, 20*time.Minute)
	clients := adminTenants(t, ctx, c, "t-", "pro", budgetTenants)
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	fill := cluster.Query{Text: "UNWIND range(1, 550) AS i CREATE (:P {a: i, name: 'person ' + i})-[:KNOWS]->(:P {a: -i})"}
	resident := func() (most uint64) {
		status, err := c.Status(ctx, leader)
		if err != nil {
			t.Fatal(err)
		}
		for _, member := range status.Nodes {
			most = max(most, member.ResidentBytes)
		}
		return most
	}
	empty := resident()
	if err := once(ctx, clients[0], leader, fill); err != nil { // the first tenant shows how much each takes
		t.Fatal(err)
	}
	var size uint64
	if err := cluster.Until(ctx, "the status to show the first tenant's data", func() (bool, error) {
		size = max(resident(), empty) - empty
		return size*budgetTenants >= 3*budgetBytes, nil
	}); err != nil {
		t.Fatal(err)
	}
	each(t, budgetTenants-1, func(i int) error { return once(ctx, clients[1+i], leader, fill) })
	if _, err := c.Agree(ctx); err != nil { // followers apply the fill for some seconds longer
		t.Fatal(err)
	}
	t.Logf("%d tenants of %d KiB each: %.1f times the budget", budgetTenants, size>>10, float64(size*budgetTenants)/budgetBytes)
	zipf := rand.NewZipf(seed.Rand(t), 1.05, 1, budgetTenants-1)
	l := startLoad(ctx, c.Nodes, budgetPerSecond, func(int) *cluster.Client { return clients[zipf.Uint64()] })
	defer l.end()
	for _, what := range []string{"the first 20 s", "the next 20 s"} {
		<-time.After(20 * time.Second) // the measured time
		l.report(t, what)
	}
}
