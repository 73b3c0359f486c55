//go:build system

package chaos

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// checkWaves sends equal queries to one node at once. They must end together: one after another, the last would
// take nearly twice the median time. The first says nothing, as it may end before these clients have sent the others.
func checkWaves(t *testing.T, c *cluster.Cluster) {
	const clients = 16
	ctx := cluster.Within(t, time.Minute)
	asker := tenant(t, ctx, c, "waves")
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, rows := range []int{4_000, 10_000, 30_000, 200_000} {
		q := cluster.Query{Text: `UNWIND range(1, $rows) AS i RETURN i % 10, avg(i)`, Parameters: map[string]any{"rows": rows}}
		var spreads []float64
		var all []time.Duration
		for range cluster.Size(1, 21) {
			took := make([]time.Duration, clients)
			var wave sync.WaitGroup
			began := time.Now()
			for i := range took {
				wave.Go(func() {
					if _, err := runQuery(ctx, asker.Client, leader, q); err != nil {
						t.Error(err)
					}
					took[i] = time.Since(began)
				})
			}
			wave.Wait()
			slices.Sort(took)
			spreads, all = append(spreads, float64(took[clients-1])/float64(took[clients/2])), append(all, took...)
		}
		slices.Sort(spreads)
		spread := spreads[len(spreads)/2]
		t.Logf("waves of %d groupings of %d rows: the last takes %.2f × the median time; %s", clients, rows, spread, latenciesOf(all))
		if cluster.Full() && rows > 10_000 && spread > 1.3 { // a shorter query may end before these clients have sent the last
			t.Errorf("the last query of a wave takes %.2f × the median time, want at most 1.3", spread)
		}
	}
}
