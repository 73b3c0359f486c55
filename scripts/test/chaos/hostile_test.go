//go:build system

package chaos

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// hostileFactor limits the p99 of a quiet tenant's point reads alongside a hostile tenant, relative to its p99
	// alone.
	hostileFactor = 3
	// hostileFloor is the shortest p99 that is compared; below it, the machine that runs all nodes and clients decides.
	hostileFloor = time.Millisecond
	// hostileSpan is the length of one measurement.
	hostileSpan = 4 * time.Second
	// hostileClients send one hostile query after another, to the quiet tenant's node: nodes that share a machine do not
	// know of each other's turns.
	hostileClients = 8
)

// hostileQueries would each run for minutes, or take gigabytes of memory.
var hostileQueries = []string{
	`MATCH p = (:P {i: 0})-[:R*1..30]-() RETURN count(p) AS n`,
	`MATCH (a), (b), (c), (d) RETURN count(*) AS n`,
	`UNWIND range(1, 30000000) AS a UNWIND range(1, 30000000) AS b WITH a + b AS c WHERE c < 0 RETURN c`,
	`UNWIND range(1, 20000000) AS i RETURN size(collect(i)) AS n`,
	`UNWIND range(1, 20000000) AS i WITH i ORDER BY i % 1000, -i RETURN count(i) AS n`,
}

// checkHostile measures a quiet tenant's point reads alone, and alongside a tenant that sends hostile queries. No
// node may die, and the leader must not change.
func checkHostile(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 3*time.Minute)
	quiet, hostile := tenant(t, ctx, c, "hostile-quiet"), tenant(t, ctx, c, "hostile-worst")
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, one := range []struct {
		k    *cluster.Client
		text string
	}{
		{quiet.Client, `CREATE INDEX FOR (p:Person) ON (p.id)`},
		{quiet.Client, `UNWIND range(0, 999) AS i CREATE (:Person {id: i, name: 'person ' + toString(i)})`},
		{hostile.Client, `UNWIND range(0, 199) AS i CREATE (:P {i: i})`},
		{hostile.Client, `MATCH (a:P) UNWIND [1, 2, 3, 5, 8, 13] AS k MATCH (b:P {i: (a.i + k) % 200}) CREATE (a)-[:R]->(b)`},
	} {
		if _, err := runQuery(ctx, one.k, leader, cluster.Query{Text: one.text}); err != nil {
			t.Fatal(err)
		}
	}
	pointReads(ctx, t, quiet.Client, leader, time.Second) // warm
	var alone, loaded []time.Duration
	for range cluster.Size(1, 5) { // alternating, as the speed of the machine varies
		one := pointReads(ctx, t, quiet.Client, leader, hostileSpan)
		stop := attack(ctx, leader, hostile.Client)
		other := pointReads(ctx, t, quiet.Client, leader, hostileSpan)
		answered := stop()
		t.Logf("alone: %s; alongside %d clients of a hostile tenant: %s; %d of its queries completed", one, hostileClients, other, answered)
		alone, loaded = append(alone, one.p99), append(loaded, other.p99)
	}
	after, err := c.Leader(ctx)
	if err != nil || after != leader {
		t.Errorf("the leader changed (%v)", err)
	}
	for _, n := range c.Nodes {
		if n.State() != cluster.Up {
			t.Errorf("%s died", n.Name)
		}
	}
	slices.Sort(alone)
	slices.Sort(loaded)
	usual, now := alone[len(alone)/2], loaded[len(loaded)/2]
	t.Logf("a quiet tenant's point reads: median p99 %v alone, %v alongside a hostile one", usual, now)
	if cluster.Full() && now > hostileFactor*max(usual, hostileFloor) { // quick runs share the machine with other tests
		t.Errorf("p99 alongside a hostile tenant: %v, want at most %d × %v", now, hostileFactor, max(usual, hostileFloor))
	}
}

// attack sends hostile queries until stop, which returns the number of responses.
func attack(ctx context.Context, n *cluster.Node, k *cluster.Client) (stop func() int) {
	ctx, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	var mu sync.Mutex // guards answered
	answered := 0
	for client := range hostileClients {
		group.Go(func() {
			for i := client; ctx.Err() == nil; i++ {
				q := cluster.Query{Text: hostileQueries[i%len(hostileQueries)], Consistency: "strong", TimeoutMs: 5_000}
				if _, _, err := k.Cypher(ctx, n, q); err == nil { // most are refused by a limit
					mu.Lock()
					answered++
					mu.Unlock()
				}
			}
		})
	}
	return func() int {
		cancel()
		group.Wait()
		mu.Lock()
		defer mu.Unlock()
		return answered
	}
}

// pointReads measures reads of one person after another.
func pointReads(ctx context.Context, t *testing.T, k *cluster.Client, n *cluster.Node, span time.Duration) latencies {
	t.Helper()
	var took []time.Duration
	for until := time.Now().Add(span); time.Now().Before(until); {
		started := time.Now()
		if _, err := runQuery(ctx, k, n, cluster.Query{Text: `MATCH (p:Person {id: $id}) RETURN p.name`, Parameters: map[string]any{"id": len(took) % 1000}}); err != nil {
			t.Fatal(err)
		}
		took = append(took, time.Since(started))
	}
	return latenciesOf(took)
}
