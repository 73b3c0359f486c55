//go:build system

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// exitConflict is the command line's exit code for conflicts with the current state.
const exitConflict = 7

// checkFinalizeRefused checks that a leader of this release refuses to finalize the upgrade while a node runs the
// previous one, whose leader has nothing to finalize.
func (u *upgrade) checkFinalizeRefused(t *testing.T, ctx context.Context, leader *cluster.Node) {
	t.Helper()
	if u.runs[leader] == u.previous {
		return
	}
	u.makeLeader(t, ctx, leader) // it may have moved since
	output, err := u.c.NexusOf(ctx, u.current, "upgrade", "finalize", "--addr", leader.HTTP)
	var failed *cluster.Failed
	if !errors.As(err, &failed) || failed.Code != exitConflict {
		t.Errorf("finalize with a node of the previous release: got %s, %v, want exit code %d", output, err, exitConflict)
	}
}

// finalize finalizes the upgrade under load, which cannot be undone. Requests must keep succeeding, also during
// restarts.
func (u *upgrade) finalize(t *testing.T, ctx context.Context) {
	t.Helper()
	l := startLoad(t, ctx, u.c, "finalized")
	l.awaitProgress(t, ctx)
	before, err := u.c.Status(ctx, u.c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	limited := newQuota(t, ctx, u.c, "quota across the upgrade")
	for i := range quotaLimit / 2 {
		limited.send(t, ctx, u.c.Nodes[i%len(u.c.Nodes)])
	}
	for range 2 { // the second time, it is finalized already
		if _, err := u.c.NexusOf(ctx, u.current, "upgrade", "finalize"); err != nil {
			t.Fatal(err)
		}
		l.awaitProgress(t, ctx)
	}
	u.awaitLevel(t, ctx, before.FeatureLevel)
	limited.exhaust(t, ctx, u.c.Nodes[:1]) // the others' units must be recalled
	for _, n := range u.c.Nodes {
		u.restart(t, ctx, n, u.current)
		l.awaitProgress(t, ctx)
	}
	u.awaitLevel(t, ctx, before.FeatureLevel)
	u.data.check(t, ctx, u.c)
	l.finish(t, ctx)
}

// awaitLevel waits until every node reports a higher feature level than before.
func (u *upgrade) awaitLevel(t *testing.T, ctx context.Context, was uint64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, retryWindow)
	defer cancel()
	for _, n := range u.c.Nodes {
		err := cluster.Until(ctx, fmt.Sprintf("%s to report a feature level above %d", n.Name, was), func() (bool, error) {
			status, err := u.c.Status(ctx, n)
			return err == nil && status.FeatureLevel > was, nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
