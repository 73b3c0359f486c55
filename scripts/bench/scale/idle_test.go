//go:build system

package scale

import (
	"context"
	"testing"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	idleTenants, idleUsed = 100_000, 10_000
	// idleSettle is how long a cluster may take to report the last requests, idleSpan how long it is measured then.
	idleSettle, idleSpan = 45 * time.Second, time.Minute
	idleMostPercent      = 8.0
	// quietFor is how long tenants have been idle when their first request is measured.
	quietFor = 10 * time.Minute
	// firstSamples is the number of tenants whose first request is measured.
	firstSamples = 600
)

// TestIdle compares an idle cluster with ten tenants and with very many, then measures first requests.
func TestIdle(t *testing.T) {
	cluster.NeedsLinux(t)
	c := start(t, cluster.Options{})
	ctx := cluster.Within(t, 40*time.Minute)
	use := func(clients []*cluster.Client) {
		each(t, len(clients), func(i int) error { return once(ctx, clients[i], c.Nodes[i%3], create) })
		for _, n := range c.Nodes { // so that they are resident
			each(t, len(clients), func(i int) error { return once(ctx, clients[i], n, read) })
		}
	}
	use(adminTenants(t, ctx, c, "few-", "pro", 10))
	fewPercent, fewEntries := measureIdle(t, ctx, c)
	many := adminTenants(t, ctx, c, "many-", "pro", idleTenants)[:idleUsed]
	use(many)
	used := time.Now()
	percent, entries := measureIdle(t, ctx, c)
	t.Logf("idle for %v: with 10 tenants %.1f %% of a core and %d log entries, with %d of which %d were used %.1f %% and %d",
		idleSpan, fewPercent, fewEntries, idleTenants, idleUsed, percent, entries)
	if percent > idleMostPercent || entries > fewEntries+1 { // a periodic entry may fall into one span and not the other
		t.Errorf("want at most %.0f %% of a core, and no more entries than with ten tenants", idleMostPercent)
	}
	<-time.After(quietFor - time.Since(used))
	for i, q := range []cluster.Query{read, create} {
		checkFirstRequests(t, ctx, c, many[i*firstSamples:][:firstSamples], q)
	}
}

func measureIdle(t *testing.T, ctx context.Context, c *cluster.Cluster) (percent float64, entries uint64) {
	t.Helper()
	sample := func() (time.Duration, uint64) {
		status, err := c.Status(ctx, c.Nodes[0])
		if err != nil {
			t.Fatal(err)
		}
		used, err := c.CPUTime()
		if err != nil {
			t.Fatal(err)
		}
		return used, status.CommitIndex
	}
	<-time.After(idleSettle)
	used, index := sample()
	<-time.After(idleSpan) // the measured time
	usedAfter, indexAfter := sample()
	return 100 * (usedAfter - used).Seconds() / idleSpan.Seconds(), indexAfter - index
}

// checkFirstRequests compares each tenant's first request with its second one, at the nodes in turn.
func checkFirstRequests(t *testing.T, ctx context.Context, c *cluster.Cluster, clients []*cluster.Client, q cluster.Query) {
	t.Helper()
	var took [2]load.Histogram
	for i, k := range clients {
		for turn := range took {
			began := time.Now()
			if err := once(ctx, k, c.Nodes[i%3], q); err != nil {
				t.Fatal(err)
			}
			took[turn].Add(time.Since(began))
		}
	}
	first, usual := took[0].Quantile(0.5), took[1].Quantile(0.5)
	t.Logf("%s after %v: median %v, p99 %v; the next request %v, p99 %v", q.Text, quietFor, first, took[0].Quantile(0.99), usual, took[1].Quantile(0.99))
	if first > 2*usual {
		t.Errorf("%s: the first request takes %.1f times as long as the next, want at most 2", q.Text, float64(first)/float64(usual))
	}
}
