//go:build system

package upgrade

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// upgrade is a cluster between two releases.
type upgrade struct {
	c                 *cluster.Cluster
	previous, current string // binaries
	runs              map[*cluster.Node]string
	data              *fixture
	mixtures          int // number of tested mixes of releases, used in names
}

// TestUpgrade upgrades a cluster node by node under load, with the leader last; downgrades it, as nothing is finalized;
// and upgrades it again with the leader first. Then it finalizes the upgrade.
func TestUpgrade(t *testing.T) {
	previous, current := releases(t)
	u := &upgrade{previous: previous, current: current, runs: map[*cluster.Node]string{}}
	u.c = cluster.New(t, cluster.Options{Binary: previous})
	ctx := cluster.Within(t, time.Duration(cluster.Size(5, 25))*time.Minute)
	for _, n := range u.c.Nodes {
		u.runs[n] = previous
	}
	u.data = createFixture(t, ctx, u.c)
	checkMemory := u.rememberBefore(t, ctx)
	rounds := cluster.Size(1, 2)
	for round := range rounds {
		u.roll(t, ctx, fmt.Sprint("up, leader last ", round), current, false)
		u.roll(t, ctx, fmt.Sprint("back, leader first ", round), previous, true)
		u.roll(t, ctx, fmt.Sprint("up, leader first ", round), current, true)
		if round < rounds-1 {
			u.roll(t, ctx, fmt.Sprint("back, leader last ", round), previous, false)
		}
	}
	u.finalize(t, ctx)
	checkMemory()
}

// roll restarts every node with a binary, one after another under load, and tests the mixes of releases on the way.
func (u *upgrade) roll(t *testing.T, ctx context.Context, name, to string, leaderFirst bool) {
	t.Helper()
	began := time.Now()
	l := startLoad(t, ctx, u.c, name)
	l.awaitProgress(t, ctx)
	leader, err := u.c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	order := slices.DeleteFunc(slices.Clone(u.c.Nodes), func(n *cluster.Node) bool { return n == leader })
	if leaderFirst {
		order = slices.Insert(order, 0, leader)
	} else {
		order = append(order, leader)
	}
	for i, n := range order {
		if i == 0 || n == leader {
			u.makeLeader(t, ctx, leader) // it may have moved since
		}
		u.restart(t, ctx, n, to)
		l.awaitProgress(t, ctx)
		if i < len(order)-1 {
			u.checkMixed(t, ctx, l, n, order[len(order)-1])
		}
	}
	u.data.check(t, ctx, u.c)
	l.finish(t, ctx)
	t.Logf("%s: %v", name, time.Since(began).Round(time.Millisecond))
}

func (u *upgrade) restart(t *testing.T, ctx context.Context, n *cluster.Node, binary string) {
	t.Helper()
	if err := n.Restart(ctx, binary); err != nil {
		t.Fatal(err)
	}
	u.runs[n] = binary
	if err := u.c.Ready(ctx); err != nil {
		t.Fatal(err)
	}
}

// checkMixed makes each of the nodes the leader once, and runs administrative requests through every node.
func (u *upgrade) checkMixed(t *testing.T, ctx context.Context, l *load, sides ...*cluster.Node) {
	t.Helper()
	for _, leader := range sides {
		u.makeLeader(t, ctx, leader)
		l.awaitProgress(t, ctx)
		u.mixtures++
		var excused []string
		if u.runs[leader] == u.previous { // it answers a moment before it finds what it has created
			excused = []string{"NOT_FOUND"}
		}
		for _, via := range u.c.Nodes {
			name := fmt.Sprintf("mixture %d through %s", u.mixtures, via.Name)
			if err := operateWithRetry(ctx, u.c, via, name, excused...); err != nil {
				t.Fatalf("%s, %s leads: %v", name, leader.Name, err)
			}
			if err := drain(ctx, u.c, via, u.data.tenants[0].Client); err != nil {
				t.Fatalf("%s, %s leads: %v", name, leader.Name, err)
			}
		}
		u.data.check(t, ctx, u.c)
		newQuota(t, ctx, u.c, fmt.Sprint("quota ", u.mixtures)).exhaust(t, ctx, u.c.Nodes)
		u.checkFinalizeRefused(t, ctx, leader)
	}
}

func (u *upgrade) makeLeader(t *testing.T, ctx context.Context, n *cluster.Node) {
	t.Helper()
	if u.c.Leads(ctx, n) {
		return
	}
	if err := u.c.Transfer(ctx, n); err != nil {
		t.Fatal(err)
	}
}
