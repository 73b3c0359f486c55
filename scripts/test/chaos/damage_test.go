//go:build system

package chaos

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

// repairLimit is how long the repair of a damaged store may take.
const repairLimit = 30 * time.Second

// Both texts have the same length, so that one can replace the other in a file.
const (
	originalText = "the text as it was written"
	corruptText  = "the text as it was damaged"
)

// checkDamage changes one property in a stopped node's store. The node must refuse local reads of that database, serve
// strong reads through another node, and repair itself in time, even if it is killed during the repair.
func checkDamage(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 3*time.Minute)
	owner, other := tenant(t, ctx, c, "damage"), tenant(t, ctx, c, "damage-beside")
	id, err := tenancy.ParseID(owner.ID)
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range []*cluster.Client{owner.Client, other.Client} {
		cluster.Ask(t, ctx, k, c.Nodes[0], cluster.Query{
			Text:       "UNWIND range(1, $n) AS i CREATE (:Text {n: i, text: CASE i WHEN 7 THEN $original ELSE 'some text' END})",
			Parameters: map[string]any{"n": cluster.Size(2_000, 40_000), "original": originalText},
		})
	}
	for round, killed := range []bool{false, true} {
		leader, err := c.Leader(ctx)
		if err != nil {
			t.Fatal(err)
		}
		damaged := c.Nodes[0]
		if damaged == leader {
			damaged = c.Nodes[1]
		}
		if err := damaged.Stop(ctx); err != nil {
			t.Fatal(err)
		}
		if err := apitest.ChangeProperty(filepath.Join(damaged.Dir, "machine"), id, 0, originalText, corruptText); err != nil {
			t.Fatal(err)
		}
		// With an image of the database, the node answers correctly, and only its scrub finds the damage (fsm tests that).
		if err := os.RemoveAll(filepath.Join(damaged.Dir, "cache")); err != nil {
			t.Fatal(err)
		}
		restart(t, ctx, c, damaged)
		looked := time.Now()
		if text, problem := readLocally(t, ctx, owner, damaged); problem != "DATABASE_UNAVAILABLE" {
			t.Fatalf("round %d: a local read of the damaged copy: got %q, error %q, want DATABASE_UNAVAILABLE", round, text, problem)
		}
		checkStrongText(t, ctx, owner, damaged)
		if _, problem := readLocally(t, ctx, other, damaged); problem != "" {
			t.Errorf("round %d: the other tenant's database on that node: got error %s, want none", round, problem)
		}
		if killed {
			if err := damaged.Kill(); err != nil {
				t.Fatal(err)
			}
			restart(t, ctx, c, damaged)
			looked = time.Now()
		}
		awaitRepair(t, ctx, owner, damaged)
		took := time.Since(looked)
		t.Logf("round %d (killed during the repair: %v): repaired %v after the first read", round, killed, took.Round(time.Millisecond))
		if took > repairLimit {
			t.Errorf("round %d: the repair took %v, want at most %v", round, took, repairLimit)
		}
		agree(t, c, owner.ID)
	}
}

func restart(t *testing.T, ctx context.Context, c *cluster.Cluster, n *cluster.Node) {
	t.Helper()
	if err := n.Start(); err != nil {
		t.Fatal(err)
	}
	if err := c.Ready(ctx); err != nil {
		t.Fatal(err)
	}
}

const readText = "MATCH (t:Text {n: 7}) RETURN t.text"

// readLocally reads a node's own copy and returns the text or the error code.
func readLocally(t *testing.T, ctx context.Context, of *cluster.Tenant, n *cluster.Node) (text, problem string) {
	t.Helper()
	answer, _, err := of.Client.Cypher(ctx, n, cluster.Query{Text: readText, Consistency: "local"})
	if err != nil {
		t.Fatal(err)
	}
	if answer.Problem != nil {
		return "", answer.Problem.Code
	}
	rows, err := answer.Rows()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(rows), ""
}

func checkStrongText(t *testing.T, ctx context.Context, of *cluster.Tenant, n *cluster.Node) {
	t.Helper()
	rows, err := cluster.Ask(t, ctx, of.Client, n, cluster.Query{Text: readText}).Rows()
	if err != nil || fmt.Sprint(rows) != fmt.Sprint([][]any{{originalText}}) {
		t.Fatalf("a strong read of the damaged database: got %v, %v, want %q", rows, err, originalText)
	}
}

// awaitRepair waits until the node serves its own copy, which must be what was written.
func awaitRepair(t *testing.T, ctx context.Context, of *cluster.Tenant, n *cluster.Node) {
	t.Helper()
	err := cluster.Until(ctx, "the repair of the node", func() (bool, error) {
		text, problem := readLocally(t, ctx, of, n)
		switch problem {
		case "":
			if text != fmt.Sprint([][]any{{originalText}}) {
				return false, fmt.Errorf("a local read returns %s, want %q", text, originalText)
			}
			return true, nil
		case "DATABASE_UNAVAILABLE", "STALE", "AUTH_STALE":
			return false, nil
		}
		return false, fmt.Errorf("a local read returns the error %s", problem)
	})
	if err != nil {
		t.Fatal(err)
	}
}
