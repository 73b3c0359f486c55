//go:build system

package upgrade

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// raisedLine is what the leader logs between the entry that raises the level and the one that begins cluster time.
const raisedLine = "the feature level was raised"

func reopen(t *testing.T, dir, binary string) *cluster.Cluster {
	t.Helper()
	c, err := cluster.Reopen(dir, binary)
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.Tail(20))
		}
		must(t, c.Died(), c.Close())
	})
	return c
}

// checkKilledRaise starts and kills all nodes, ever later: while they convert their logs, replay them and elect a leader, and at last
// as soon as the leader has raised the level.
func checkKilledRaise(t *testing.T, archive, current string) {
	ctx := cluster.Within(t, 5*time.Minute)
	dir, want := unpack(t, archive)
	c, kills := reopen(t, dir, current), 0
	for life, raised := 20*time.Millisecond, false; !raised; life += life / 2 {
		for _, n := range c.Nodes {
			must(t, n.Start())
		}
		raised = runsUntilRaised(ctx, c, life)
		for _, n := range c.Nodes {
			must(t, n.Died(), n.Kill(), ctx.Err())
		}
		kills++
	}
	must(t, c.Close())
	t.Logf("all nodes were killed %d times", kills)
	d := develop(t, ctx, dir, current)
	checkServedLevel(t, ctx, d.Cluster)
	checkExpected(t, ctx, d, want)
	checkOnce(t, ctx, d, want)
}

// runsUntilRaised lets a cluster run for a time, unless it is raised sooner. A kill may have come before the leader's line.
func runsUntilRaised(ctx context.Context, c *cluster.Cluster, life time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, life)
	defer cancel()
	return nil == cluster.Until(ctx, "the raise", func() (bool, error) {
		return slices.ContainsFunc(c.Nodes, func(n *cluster.Node) bool {
			if logged, _ := n.Logged(raisedLine); logged {
				return true
			}
			reason, err := c.Unready(ctx, n)
			return err == nil && reason == ""
		}), nil
	})
}

// checkDeadMember starts two of three nodes. They serve no tenant and name the third, until it is removed.
func checkDeadMember(t *testing.T, archive, current string) {
	ctx := cluster.Within(t, 3*time.Minute)
	dir, want := unpack(t, archive)
	c := reopen(t, dir, current)
	id, err := os.ReadFile(filepath.Join(c.Nodes[2].Dir, "node.id"))
	must(t, err, c.Nodes[0].Start(), c.Nodes[1].Start())
	dead, tenant := strings.TrimSpace(string(id)), tenantsOf(t, c, dir)[0]
	c.Nodes = c.Nodes[:2]
	for _, n := range c.Nodes {
		var reason string
		err := cluster.Until(ctx, n.Name+" to name only the dead member", func() (bool, error) {
			reason, _ = c.Unready(ctx, n)
			return strings.Contains(reason, "nexus cluster remove "+dead) && strings.Count(reason, "does not answer") == 1, n.Died()
		})
		if err != nil {
			t.Fatalf("%v (last: %s)", err, reason)
		}
		for _, query := range []string{"RETURN 1", "CREATE ()"} {
			err := tenant.Call(ctx, "POST", n, "/cypher", map[string]string{"query": query}, nil)
			if refused, ok := errors.AsType[*cluster.Refusal](err); !ok || refused.Status != 503 {
				t.Errorf("%s before the raise: got %v, want 503", query, err)
			}
		}
	}
	nexus(t, ctx, c, current, "cluster", "remove", dead)
	must(t, c.Ready(ctx))
	checkServedLevel(t, ctx, c)
	checkExpected(t, ctx, &cluster.Development{Cluster: c}, expected{Digest: want.Digest})
}
