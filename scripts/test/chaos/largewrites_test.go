//go:build system

package chaos

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// checkLargeWrites creates and deletes more nodes in one statement than fit into one log entry, and kills the leader,
// another node or all nodes meanwhile. With its key, the write must be applied once and completely, with the same
// result on every node.
func checkLargeWrites(t *testing.T, c *cluster.Cluster) {
	random, count := seed.Rand(t), cluster.Size(60_000, 400_000)
	rounds := cluster.Size(3, 20)
	ctx := cluster.Within(t, time.Duration(rounds)*time.Minute)
	k := tenant(t, ctx, c, "large writes")
	for round := range rounds {
		var err error // of the write
		q := cluster.Query{Text: `UNWIND range(1, $count) AS i CREATE (:Large {i: i, round: $round})`, TimeoutMs: 120_000,
			Parameters: map[string]any{"count": count, "round": round}}
		want := uint64(count)
		if round%2 == 1 {
			q.Text, want = `MATCH (n:Large) DETACH DELETE n`, 0
		}
		q.Key = fmt.Sprint("large-", round)
		done, result := make(chan struct{}), fate{}
		go func() {
			defer close(done)
			result, err = persist(ctx, c, k.Client, q, round)
		}()
		struck := random.IntN(count)
		if err := cluster.Until(ctx, "a large write to make progress", func() (bool, error) {
			return closed(done) || loggedChanges(ctx, c) >= struck, nil
		}); err != nil {
			t.Fatal(err)
		}
		leader, failed := c.Leader(ctx)
		if failed != nil {
			t.Fatal(failed)
		}
		victims := c.Nodes
		switch round % 3 {
		case 0:
			victims = []*cluster.Node{leader}
		case 1:
			victims = slices.DeleteFunc(slices.Clone(c.Nodes), func(n *cluster.Node) bool { return n == leader })[:1]
		}
		t.Logf("round %d: %d nodes killed after %d changes, before the end: %v", round, len(victims), struck, !closed(done))
		for _, n := range victims {
			if err := n.Kill(); err != nil {
				t.Fatal(err)
			}
		}
		for _, n := range victims {
			if err := n.Start(); err != nil {
				t.Fatal(err)
			}
		}
		select {
		case <-done:
			if err != nil || result.outcome != cluster.Done {
				t.Fatalf("round %d: got %+v, %v, want the outcome %v", round, result, err, cluster.Done)
			}
		case <-ctx.Done():
			t.Fatal("no response to the write")
		}
		if err := c.Ready(ctx); err != nil {
			t.Fatal(err)
		}
		if nodes, _ := agree(t, c, k.ID); nodes != want {
			t.Fatalf("round %d: got %d nodes, want %d", round, nodes, want)
		}
	}
}

func closed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// loggedChanges returns how many changes large writes have put into the log so far.
func loggedChanges(ctx context.Context, c *cluster.Cluster) (most int) {
	var answer struct {
		Queries []struct{ Changes int }
	}
	for _, n := range c.Nodes {
		if n.State() != cluster.Up {
			continue
		}
		if err := c.Client(c.Operator).Call(ctx, http.MethodGet, n, "/admin/queries", nil, &answer); err == nil {
			break
		}
	}
	for _, q := range answer.Queries {
		most = max(most, q.Changes)
	}
	return most
}
