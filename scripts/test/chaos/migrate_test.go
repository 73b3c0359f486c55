//go:build system

package chaos

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

// TestMigrate migrates a standalone database into a tenant while another tenant writes, after an interrupted first
// attempt. A changed record in the source's store must be found.
func TestMigrate(t *testing.T) {
	nodes := cluster.Size(4_000, 100_000)
	c := cluster.New(t, cluster.Options{Spare: 1})
	ctx := cluster.Within(t, 10*time.Minute)
	standalone, err := c.Standalone(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = standalone.Kill() }()
	fillStandalone(t, ctx, standalone, nodes)
	if err := standalone.Kill(); err != nil { // its log is ahead of its store
		t.Fatal(err)
	}
	into, busy := tenant(t, ctx, c, "migrated"), tenant(t, ctx, c, "busy")
	loaded, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- keepWriting(loaded, c, busy) }()
	broken, cancel := context.WithTimeout(ctx, 1500*time.Millisecond)
	_, _, _ = c.Command(broken, "migrate", "--from", standalone.Dir, "--tenant", into.ID)
	cancel()
	started := time.Now()
	output, code, err := c.Command(ctx, "migrate", "--from", standalone.Dir, "--tenant", into.ID, "-o", "json")
	took := time.Since(started)
	stop()
	if err != nil || code != 0 {
		t.Fatalf("nexus migrate: got exit code %d, %v, want 0: %s", code, err, output)
	}
	if err := <-done; err != nil && ctx.Err() == nil {
		t.Fatal(err)
	}
	t.Logf("%d nodes and %d relationships alongside another tenant's writes, interrupted once: the rest in %v", nodes, 5*nodes, took.Round(time.Millisecond))
	if n, r := agree(t, c, into.ID); n != uint64(nodes) || r != uint64(5*nodes) {
		t.Errorf("got %d nodes and %d relationships, want %d and %d", n, r, nodes, 5*nodes)
	}
	if !strings.Contains(output, digestOf(t, ctx, c, into.ID)) {
		t.Errorf("the digest of the target is not in the output: %s", output)
	}
	must(t, standalone.Start()) // a clean stop brings the store up to the log
	must(t, cluster.Until(ctx, "the standalone node", func() (bool, error) {
		return standalone.Client.Call(ctx, "GET", standalone.Node, "/stats", nil, nil) == nil, ctx.Err()
	}))
	must(t, standalone.Stop(ctx))
	id := tenancy.IDFromNumber(1)
	if err := apitest.ChangeProperty(filepath.Join(standalone.Dir, "machine"), id, 0, originalText, corruptText); err != nil {
		t.Fatal(err)
	}
	other := tenant(t, ctx, c, "never")
	output, code, err = c.Command(ctx, "migrate", "--from", standalone.Dir, "--tenant", other.ID)
	if err != nil || code == 0 || !strings.Contains(output, "damaged") {
		t.Errorf("a source with a changed record: got exit code %d, %v, want a failure that says \"damaged\": %s", code, err, output)
	}
}

func fillStandalone(t *testing.T, ctx context.Context, standalone *cluster.Standalone, nodes int) {
	t.Helper()
	const batch = 1000
	ask := func(text string, parameters map[string]any) {
		t.Helper()
		cluster.Ask(t, ctx, standalone.Client, standalone.Node, cluster.Query{Text: text, Parameters: parameters})
	}
	ask("CREATE CONSTRAINT ids FOR (n:N) REQUIRE n.i IS UNIQUE", nil)
	for from := 0; from < nodes; from += batch {
		ask("UNWIND range($from, $to) AS i CREATE (:N {i: i, text: CASE i WHEN 7 THEN $original ELSE 'some text' END})",
			map[string]any{"from": from, "to": min(from+batch, nodes) - 1, "original": originalText})
	}
	for from := 0; from < nodes; from += batch {
		ask("UNWIND range($from, $to) AS i UNWIND range(1, 5) AS k MATCH (a:N {i: i}), (b:N {i: (i + k * 17) % $all}) CREATE (a)-[:R {k: k}]->(b)",
			map[string]any{"from": from, "to": min(from+batch, nodes) - 1, "all": nodes})
	}
}

// keepWriting writes until its context ends.
func keepWriting(ctx context.Context, c *cluster.Cluster, k *cluster.Tenant) error {
	for i := 0; ctx.Err() == nil; i++ {
		if _, err := runQuery(ctx, k.Client, c.Nodes[i%len(c.Nodes)], cluster.Query{Text: "CREATE (:Busy {i: $i})", Parameters: map[string]any{"i": i}}); err != nil && ctx.Err() == nil {
			return fmt.Errorf("the other tenant: %w", err)
		}
	}
	return nil
}

func digestOf(t *testing.T, ctx context.Context, c *cluster.Cluster, tenantID string) string {
	t.Helper()
	digest, err := c.Agree(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range digest.Databases {
		if d.TenantID == tenantID {
			return d.Digest
		}
	}
	return "none"
}
