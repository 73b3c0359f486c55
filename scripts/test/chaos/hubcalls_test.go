//go:build system

package chaos

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// hubCallsMost is the maximum number of calls to HiveHub per 1000 requests.
	hubCallsMost = 1.0
	// hubPollLeast and hubUsageLeast are the shortest times between two polls, and between two usage reports of a
	// tenant, by default: 10 s and 60 s, each ±20 %.
	hubPollLeast, hubUsageLeast = 8 * time.Second, 48 * time.Second
)

// TestHubCalls counts the nodes' calls to the hub under load, with default intervals: users and keys at every poll, one
// report a minute, and no calls for single requests.
func TestHubCalls(t *testing.T) {
	c := cluster.New(t, cluster.Options{Hub: true})
	ctx := cluster.Within(t, 5*time.Minute)
	user, err := c.Hub.Register(ctx, "busy", "unlimited")
	if err != nil {
		t.Fatal(err)
	}
	_, k, err := user.Key(ctx)
	if err != nil {
		t.Fatal(err)
	}
	checkTakesEffect(t, ctx, c, "a key", func() error { return nil }, &k, "RETURN 1", "", 10*time.Second)
	span, clients := time.Duration(cluster.Size(4, 120))*time.Second, 4
	before := quietHub(t, ctx, c.Hub)
	began := time.Now()
	var answered atomic.Int64
	err = parallel(ctx, clients*len(c.Nodes), func(ctx context.Context, i int) error {
		for time.Since(began) < span {
			if _, err := runQuery(ctx, k, c.Nodes[i%len(c.Nodes)], cluster.Query{Text: "RETURN 1"}); err != nil {
				return err
			}
			answered.Add(1)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	took := time.Since(began)
	after, err := hubCalls(ctx, c.Hub)
	if err != nil {
		t.Fatal(err)
	}
	calls := after - before
	thousands := float64(answered.Load()) / 1000
	t.Logf("%d calls to the hub in %v, %.3f per 1000 requests at %.0f requests/s; less than %v from %.0f requests/s on", calls,
		took.Round(time.Second), float64(calls)/thousands, float64(answered.Load())/took.Seconds(), hubCallsMost, 1000*float64(calls)/took.Seconds()/hubCallsMost)
	if most := 2*(1+uint64(took/hubPollLeast)) + 1 + uint64(took/hubUsageLeast); calls > most {
		t.Errorf("the nodes called the hub %d times in %v, want at most %d", calls, took, most)
	}
	if cluster.Full() && float64(calls) >= hubCallsMost*thousands {
		t.Errorf("%d calls to the hub for %d requests, want less than %v per 1000", calls, answered.Load(), hubCallsMost)
	}
}

// hubCalls returns how often nodes have called the hub.
func hubCalls(ctx context.Context, hub *cluster.Hub) (total uint64, err error) {
	calls, err := hub.Calls(ctx)
	for route, n := range calls {
		if strings.Contains(route, "/api/internal/") || strings.HasSuffix(route, " /health") {
			total += n
		}
	}
	return total, err
}

// quietHub waits until the nodes have handled the hub's pushes, and returns the number of their calls so far.
func quietHub(t *testing.T, ctx context.Context, hub *cluster.Hub) (calls uint64) {
	t.Helper()
	since := time.Now()
	err := cluster.Until(ctx, "the nodes to fetch the key", func() (bool, error) {
		now, err := hubCalls(ctx, hub)
		if now != calls {
			calls, since = now, time.Now()
		}
		return time.Since(since) > time.Second, err
	})
	if err != nil {
		t.Fatal(err)
	}
	return calls
}
