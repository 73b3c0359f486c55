//go:build system

package chaos

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	millionsBudget = 4 << 30
	// largestCommand is the number of nodes of a write that still fits into one log entry.
	largestCommand = 50_000
	// millionsFactor limits the p99 of single creates meanwhile, relative to alone; all nodes share one machine.
	millionsFactor = 4
)

// TestMillions creates five million nodes in one statement and deletes them in another: memory stays within bounds, the
// nodes agree, the leader stays, and single creates of another tenant go on. The log shows the rate without other writes
// beside that of statements that fit into one command each.
func TestMillions(t *testing.T) {
	c := cluster.New(t, cluster.Options{Env: []string{fmt.Sprintf("NEXUS_MEMORY_BUDGET=%d", millionsBudget)}})
	count := cluster.Size(200_000, 5_000_000)
	ctx := cluster.Within(t, 20*time.Minute)
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	single := tenant(t, ctx, c, "single")
	owner, err := c.Tenant(ctx, "millions", map[string]any{"max_query_ms": 600_000})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := timeCreates(ctx, single.Client, leader, time.Second); err != nil { // warm
		t.Fatal(err)
	}
	alone, err := timeCreates(ctx, single.Client, leader, 20*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("single creates alone: %s", alone)
	logRates(t, ctx, c, leader, count/5)
	for _, write := range []struct {
		text string
		want uint64
	}{{makeMany, uint64(count)}, {deleteAll, 0}} {
		running, finished := context.WithCancel(ctx)
		var took time.Duration
		go func() {
			defer finished()
			began := time.Now()
			_, err = runQuery(ctx, owner.Client, leader, cluster.Query{Text: write.text, Parameters: map[string]any{"from": 1, "to": count}, TimeoutMs: 600_000})
			took = time.Since(began)
		}()
		most := peakMemory(running, c)
		loaded, failed := timeCreatesUntil(ctx, running, single.Client, leader)
		held := <-most
		if err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		rate := float64(count) / took.Seconds()
		t.Logf("%s: %v, %.0f nodes/s; at most %d MiB in a process; single creates: %s", write.text, took.Round(time.Millisecond), rate, held>>20, loaded)
		if held > millionsBudget+residencyBeyond {
			t.Errorf("a process took %d MiB, want at most %d", held>>20, (millionsBudget+residencyBeyond)>>20)
		}
		if now, err := c.Leader(ctx); err != nil || now != leader {
			t.Errorf("the leader changed (%v)", err)
		}
		if nodes, _ := agree(t, c, owner.ID); nodes != write.want {
			t.Errorf("%s: got %d nodes, want %d", write.text, nodes, write.want)
		}
		if cluster.Full() && loaded.p99 > millionsFactor*max(alone.p99, writeQueueFloor) {
			t.Errorf("p99 of single creates: %v, want at most %d × %v", loaded.p99, millionsFactor, alone.p99)
		}
	}
}

// logRates creates nodes in one statement and in statements that fit into a command each, in turn and each in a new tenant: what
// an earlier write left to do in the background would slow down the next.
func logRates(t *testing.T, ctx context.Context, c *cluster.Cluster, leader *cluster.Node, nodes int) {
	t.Helper()
	var rates [2][]float64
	for round := range 3 {
		for i, size := range [...]int{nodes, largestCommand} {
			one, err := c.Tenant(ctx, fmt.Sprintf("rate-%d-%d", round, i), map[string]any{"max_query_ms": 600_000})
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			for made := 0; made < nodes; made += size {
				askWithRetry(t, ctx, one.Client, leader, cluster.Query{
					Text: makeMany, Parameters: map[string]any{"from": made + 1, "to": min(made+size, nodes)}, TimeoutMs: 600_000,
				})
			}
			rates[i] = append(rates[i], float64(nodes)/time.Since(began).Seconds())
		}
	}
	for i := range rates {
		slices.Sort(rates[i])
	}
	t.Logf("%d nodes, no other writes: %.0f/s in one statement, %.0f/s in statements of %d (medians of 3)", nodes, rates[0][1], rates[1][1], largestCommand)
}

const (
	makeMany  = "UNWIND range($from, $to) AS i CREATE (:Many {i: i})"
	deleteAll = "MATCH (n) DETACH DELETE n"
)

// peakMemory watches the nodes' processes until running is done, then sends the largest memory of any of them.
func peakMemory(running context.Context, c *cluster.Cluster) <-chan uint64 {
	result := make(chan uint64, 1)
	go func() {
		most := uint64(0)
		for running.Err() == nil {
			for _, n := range c.Nodes {
				if bytes, err := n.ResidentBytes(); err == nil {
					most = max(most, bytes)
				}
			}
			pause(running)
		}
		result <- most
	}()
	return result
}
