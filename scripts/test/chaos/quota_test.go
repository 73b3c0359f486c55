//go:build system

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// usage is a tenant's own usage report.
type usage struct {
	Storage struct {
		Used  uint64 `json:"used_bytes"`
		Limit uint64 `json:"limit_bytes"`
	} `json:"storage"`
	Period struct {
		Requests uint64 `json:"requests_used"`
	} `json:"period"`
	Usage struct {
		Requests uint64 `json:"requests"`
		Writes   uint64 `json:"writes"`
		Unknown  uint64 `json:"unknown_requests"`
	} `json:"usage"`
}

func usageOn(ctx context.Context, k *cluster.Client, n *cluster.Node) (u usage, err error) {
	return u, k.Call(ctx, http.MethodGet, n, "/cluster/stats/self", nil, &u)
}

// checkQuotas checks the monthly, rate and storage limits from outside, under kills.
func checkQuotas(t *testing.T, c *cluster.Cluster) {
	for _, check := range []struct {
		name string
		run  func(*testing.T, *cluster.Cluster)
	}{{"Month", checkMonth}, {"Rate", checkRate}, {"RateAnywhere", checkRateAnywhere}, {"Storage", checkStorage}} {
		t.Run(check.name, func(t *testing.T) { check.run(t, c) })
	}
}

// quotaClients counts the responses of a limited tenant's clients. Each waits for pace after a response, so that the
// month lasts until the kills.
type quotaClients struct {
	admitted, unanswered atomic.Int64
	pace                 time.Duration
}

// exhaust sends requests to a node until the month is used up. Without a response, it tries again.
func (y *quotaClients) exhaust(ctx context.Context, k *cluster.Client, n *cluster.Node) error {
	for ctx.Err() == nil {
		answer, outcome, err := k.Cypher(ctx, n, cluster.Query{Text: "RETURN 1", Consistency: "local"})
		wait := time.Duration(0)
		switch {
		case err != nil:
			if outcome != cluster.Refused {
				y.unanswered.Add(1)
			}
			wait = 50 * time.Millisecond
		case answer.Problem == nil:
			y.admitted.Add(1)
			wait = y.pace
		case answer.Problem.Code == "QUOTA_EXCEEDED":
			return nil
		case answer.Problem.Code == "RATE_LIMIT_EXCEEDED":
			wait = time.Second
		case answer.Problem.Status == http.StatusServiceUnavailable:
			wait = 50 * time.Millisecond
		default:
			return answer.Err()
		}
		if !pauseFor(ctx, wait) {
			break
		}
	}
	return context.Cause(ctx)
}

func pauseFor(ctx context.Context, wait time.Duration) bool {
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// checkMonth has many clients use up a month on three nodes that are killed in between: never more than the limit is
// admitted, and at least 99 % of it.
func checkMonth(t *testing.T, c *cluster.Cluster) {
	limit, clients, kills := cluster.Size(1500, 5000), cluster.Size(8, 64), cluster.Size(2, 5)
	ctx := cluster.Within(t, 4*time.Minute)
	k, err := c.Tenant(ctx, "a month", map[string]any{"requests_per_month": limit})
	if err != nil {
		t.Fatal(err)
	}
	random := seed.Rand(t)
	seen := quotaClients{pace: time.Duration(cluster.Size(40, 400)) * time.Millisecond}
	done := make(chan error, 1)
	go func() {
		done <- parallel(ctx, clients*len(c.Nodes), func(ctx context.Context, i int) error { return seen.exhaust(ctx, k.Client, c.Nodes[i%len(c.Nodes)]) })
	}()
	killed := 0
	for ; killed < kills; killed++ {
		part := seen.admitted.Load() + int64(limit/(4*kills))
		err := cluster.Until(ctx, "requests between kills", func() (bool, error) { return seen.admitted.Load() >= part || len(done) > 0, nil })
		if err != nil {
			t.Fatal(err)
		}
		if len(done) > 0 {
			break // the month is used up
		}
		if err := killOne(ctx, c, random, killed%2 == 0); err != nil {
			t.Fatal(err)
		}
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	u := settledMonth(t, ctx, c, k.Client)
	admitted, unanswered := uint64(seen.admitted.Load()), uint64(seen.unanswered.Load())
	t.Logf("limit %d: %d admitted, %d without a response, %d settled, %d unknown, %d kills", limit, admitted, unanswered, u.Usage.Requests, u.Usage.Unknown, killed)
	switch {
	case killed == 0:
		t.Error("the month was used up before a node was killed")
	case admitted > uint64(limit) || u.Period.Requests > uint64(limit):
		t.Errorf("%d requests were admitted and %d counted, want at most %d", admitted, u.Period.Requests, limit)
	case u.Usage.Requests < admitted || u.Usage.Requests > admitted+unanswered:
		t.Errorf("%d requests are billed, want %d to %d", u.Usage.Requests, admitted, admitted+unanswered)
	case u.Usage.Requests*100 < uint64(limit)*99:
		t.Errorf("only %d of %d requests could be used, want at least 99 %%", u.Usage.Requests, limit)
	case u.Usage.Unknown != 0:
		t.Errorf("%d requests are unknown, want 0 without a power loss", u.Usage.Unknown)
	}
}

// killOne kills any node, or the leader, restarts it and waits until all nodes are ready.
func killOne(ctx context.Context, c *cluster.Cluster, random *rand.Rand, leader bool) error {
	n := c.Nodes[random.IntN(len(c.Nodes))]
	if leader {
		found, err := c.Leader(ctx)
		if err != nil {
			return err
		}
		n = found
	}
	if err := n.Kill(); err != nil {
		return err
	}
	if err := n.Start(); err != nil {
		return err
	}
	return c.Ready(ctx)
}

// settledMonth waits until all nodes report the same usage.
func settledMonth(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Client) (last usage) {
	t.Helper()
	var since time.Time
	err := cluster.Until(ctx, "the month to be settled", func() (bool, error) {
		var all []usage
		for _, n := range c.Nodes {
			u, err := usageOn(ctx, k, n)
			if err != nil {
				return false, ctx.Err()
			}
			all = append(all, u)
		}
		if slices.ContainsFunc(all, func(u usage) bool { return u != all[0] }) || all[0] != last {
			last, since = all[0], time.Now()
		}
		return time.Since(since) > 3*time.Second, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return last
}

// checkStorage has clients write up to the storage limit while leaders are killed: it is never exceeded, all nodes
// report the same usage, also after a restart, and deleting data frees it.
func checkStorage(t *testing.T, c *cluster.Cluster) {
	const limit = 600_000
	clients, kills := cluster.Size(4, 64), cluster.Size(1, 4)
	ctx := cluster.Within(t, 4*time.Minute)
	k, err := c.Tenant(ctx, "storage", map[string]any{"max_storage_bytes": limit})
	if err != nil {
		t.Fatal(err)
	}
	random := seed.Rand(t)
	var refused atomic.Int64
	done := make(chan error, 1)
	go func() {
		done <- parallel(ctx, clients*len(c.Nodes), func(ctx context.Context, i int) error {
			for mine := 0; mine < 3; {
				answer, _, err := k.Cypher(ctx, c.Nodes[i%len(c.Nodes)], cluster.Query{
					Text: "UNWIND range(1, 10) AS i CREATE (:Full {text: $text})", Parameters: map[string]any{"text": fmt.Sprintf("%0200d", i)}, TimeoutMs: writeTimeoutMs,
				})
				switch {
				case ctx.Err() != nil:
					return context.Cause(ctx)
				case err != nil || answer.Problem != nil && (answer.Problem.Status == http.StatusServiceUnavailable || answer.Problem.Status == http.StatusConflict):
					pauseFor(ctx, 50*time.Millisecond)
				case answer.Problem == nil:
				case answer.Problem.Code == "QUERY_LIMIT_EXCEEDED": // it timed out while waiting for a leader
				case answer.Problem.Code == "STORAGE_QUOTA_EXCEEDED":
					mine++
					refused.Add(1)
				default:
					return answer.Err()
				}
			}
			return nil
		})
	}()
	for range kills {
		if err := killOne(ctx, c, random, true); err != nil {
			t.Fatal(err)
		}
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	full := sameStorage(t, ctx, c, k.Client)
	if full > limit || full < limit-3_500 {
		t.Errorf("%d bytes are in use, want %d to %d", full, limit-3_500, limit)
	}
	for _, n := range c.Nodes {
		if err := n.Kill(); err != nil {
			t.Fatal(err)
		}
	}
	for _, n := range c.Nodes {
		if err := n.Start(); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	agree(t, c, k.ID)
	count := cluster.AskInt(t, ctx, k.Client, c.Nodes[0], cluster.Query{Text: "MATCH (n:Full) RETURN count(n)"})
	checkStrongRead(t, ctx, c, k.Client, "MATCH (n:Full) RETURN count(n)", count) // each node loads its records, and checks their size and digest
	if again := sameStorage(t, ctx, c, k.Client); again != full {
		t.Errorf("%d bytes are in use after a restart of all nodes, want %d as before", again, full)
	}
	if _, err := runQuery(ctx, k.Client, c.Nodes[1], cluster.Query{Text: "MATCH (n:Full) DELETE n"}); err != nil {
		t.Fatal(err)
	}
	if left := sameStorage(t, ctx, c, k.Client); left > 100 { // the names of the label and the property stay
		t.Errorf("%d bytes are in use after everything was deleted, want at most 100", left)
	}
	t.Logf("limit %d: %d bytes in %d nodes, %d writes refused, %d leaders killed", limit, full, count, refused.Load(), kills)
}

// sameStorage checks that all nodes report the same storage usage, and returns it.
func sameStorage(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Client) uint64 {
	t.Helper()
	var held []uint64
	for _, n := range c.Nodes {
		u, err := usageOn(ctx, k, n)
		if err != nil {
			t.Fatal(err)
		}
		held = append(held, u.Storage.Used)
	}
	if slices.ContainsFunc(held, func(b uint64) bool { return b != held[0] }) {
		t.Errorf("the nodes report %v bytes, want the same on each", held)
	}
	return held[0]
}
