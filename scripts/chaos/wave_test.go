package chaos

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/cluster"
)

// checkWaves sends equal queries to one node at once. The last of a wave must end within twice the time of the first.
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
			spreads, all = append(spreads, float64(slices.Max(took))/float64(slices.Min(took))), append(all, took...)
		}
		slices.Sort(spreads)
		spread := spreads[len(spreads)/2]
		t.Logf("waves of %d groupings of %d rows: the last takes %.2f × the time of the first; %s", clients, rows, spread, latenciesOf(all))
		if cluster.Full() && rows > 10_000 && spread > 2 { // a shorter query may end before these clients have sent the last
			t.Errorf("the last query of a wave takes %.2f × the time of the first, want at most 2", spread)
		}
	}
}
