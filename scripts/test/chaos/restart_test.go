//go:build system

package chaos

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	restartReady  = 5 * time.Second // from the start of the process to ready
	restartMemory = 200 << 20       // memory by then, without mapped files
	restartSmall  = 1 << 20         // memory of a tenant with ten nodes
	restartRows   = 2_000           // per write, with three records each
)

// TestRestart restarts a node with many records after a clean stop and after kill -9, alone and in a cluster: it is
// ready in time, replays at most the end of its log, loads no data, takes little memory, and answers a small tenant
// without loading the large one.
func TestRestart(t *testing.T) {
	cluster.NeedsLinux(t)
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) { checkRestart(t, nodes) })
	}
}

func checkRestart(t *testing.T, nodes int) {
	c := cluster.New(t, cluster.Options{Nodes: nodes})
	ctx := cluster.Within(t, 10*time.Minute)
	large, small := tenant(t, ctx, c, "large"), tenant(t, ctx, c, "small")
	cluster.Ask(t, ctx, small.Client, c.Nodes[0], cluster.Query{Text: "UNWIND range(1, 10) AS i CREATE (:Few {i: i})"})
	records := cluster.Size(20_000, 1_000_000)
	fillRecords(t, ctx, c, large, records)
	n, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, how := range []string{"stopped", "killed", "stopped after a kill"} {
		last := endLeader(t, ctx, c, n, how)
		r := startTimed(t, ctx, c, n)
		t.Logf("%d nodes, %d records, %s: ready after %v with %d MiB; opened at index %d of %d", nodes, records, how, r.took.Round(time.Millisecond), r.memory>>20, r.opened, last)
		r.check(t, how, last)
		if nodes == 1 && r.loaded != 0 { // in a cluster, a node loads what its leader has in memory
			t.Errorf("%s: %d bytes of tenants' data in memory when ready, want 0", how, r.loaded)
		}
		began := time.Now()
		if got := cluster.AskInt(t, ctx, small.Client, n, cluster.Query{Text: "MATCH (f:Few) RETURN count(f)", Consistency: "local"}); got != 10 {
			t.Errorf("%s: the small tenant has %d nodes, want 10", how, got)
		}
		answered := time.Since(began)
		if bytes := residentBytes(t, ctx, c, n); nodes == 1 && bytes > restartSmall {
			t.Errorf("%s: %d bytes in memory after the small tenant's query, want at most %d", how, bytes, restartSmall)
		}
		t.Logf("the small tenant's first query took %v", answered.Round(10*time.Microsecond))
		fillRecords(t, ctx, c, large, records/10) // not yet flushed at the next stop
	}
	agree(t, c, large.ID)
}

// fillRecords creates that many nodes and relationships together.
func fillRecords(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant, records int) {
	t.Helper()
	for made := 0; made < records; made += 3 * restartRows {
		askWithRetry(t, ctx, k.Client, c.Nodes[0], cluster.Query{
			Text:       "UNWIND range(1, $n) AS i CREATE (:Person {i: $from + i, name: 'a person of some name'})-[:KNOWS {since: i}]->(:Person {i: -i})",
			Parameters: map[string]any{"from": made, "n": restartRows},
		})
	}
}

// endLeader makes a node the leader, stops or kills it, and returns its last applied index.
func endLeader(t *testing.T, ctx context.Context, c *cluster.Cluster, n *cluster.Node, how string) (applied uint64) {
	t.Helper()
	if !c.Leads(ctx, n) {
		if err := c.Transfer(ctx, n); err != nil {
			t.Fatal(err)
		}
	}
	last, err := c.Digest(ctx, n)
	if err != nil {
		t.Fatal(err)
	}
	if how == "killed" {
		err = n.Kill()
	} else {
		err = n.Stop(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	return last.AppliedIndex
}

// restartFigures are the figures of a start.
type restartFigures struct {
	took   time.Duration
	memory uint64
	opened uint64 // the index at which the store was opened
	loaded uint64
}

func startTimed(t *testing.T, ctx context.Context, c *cluster.Cluster, n *cluster.Node) (r restartFigures) {
	t.Helper()
	began := time.Now()
	if err := n.Start(); err != nil {
		t.Fatal(err)
	}
	if err := c.ReadyNode(ctx, n); err != nil {
		t.Fatal(err)
	}
	r.took = time.Since(began)
	var err error
	if r.memory, err = n.PrivateBytes(); err != nil {
		t.Fatal(err)
	}
	if r.opened, err = n.LoggedNumber("store_index"); err != nil {
		t.Fatal(err)
	}
	r.loaded = residentBytes(t, ctx, c, n)
	return r
}

func (r restartFigures) check(t *testing.T, how string, last uint64) {
	t.Helper()
	if r.took > restartReady {
		t.Errorf("%s: ready after %v, want at most %v", how, r.took, restartReady)
	}
	if r.memory > restartMemory {
		t.Errorf("%s: %d bytes of memory when ready, want at most %d", how, r.memory, restartMemory)
	}
	if how != "killed" && r.opened < last {
		t.Errorf("%s: the store was opened at index %d, want %d after a clean stop", how, r.opened, last)
	}
	if cluster.Full() && r.opened < last/2 {
		t.Errorf("%s: the store was opened at index %d of %d: it replays most of the log", how, r.opened, last)
	}
}

// residentBytes returns the size of tenants' data in a node's memory, as it reports it.
func residentBytes(t *testing.T, ctx context.Context, c *cluster.Cluster, n *cluster.Node) uint64 {
	t.Helper()
	status, err := c.Status(ctx, n)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range status.Nodes {
		if m.Name == n.Name {
			return m.ResidentBytes
		}
	}
	t.Fatalf("%s is missing in its own status", n.Name)
	return 0
}
