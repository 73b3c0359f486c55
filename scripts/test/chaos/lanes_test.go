//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	writeQueueFactor = 2 // limits the p99 of single creates alongside a long write elsewhere, relative to alone
	heavyQuery       = "UNWIND range(1, $n) AS a UNWIND range(1, 1000) AS b WITH sum(a * b % 7) AS s CREATE (:Heavy {s: s})"
	// writeQueueFloor is the shortest p99 that is compared; below it, scheduling on a busy core decides.
	writeQueueFloor = 5 * time.Millisecond
)

// checkWriteQueues measures single creates alone, and alongside a long write of another tenant and in another database of the
// tenant.
func checkWriteQueues(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 3*time.Minute)
	if err := writeQueues(ctx, t.Logf, c, "lanes", time.Duration(cluster.Size(1, 5))*time.Second); err != nil {
		t.Error(err)
	}
}

func writeQueues(ctx context.Context, logf func(string, ...any), c *cluster.Cluster, name string, heavyFor time.Duration) error {
	leader, err := c.Leader(ctx)
	if err != nil {
		return err
	}
	light, err := c.Tenant(ctx, name+"-light", nil)
	if err != nil {
		return err
	}
	heavy, err := c.Tenant(ctx, name+"-heavy", nil)
	if err != nil {
		return err
	}
	if err := c.CreateDatabase(ctx, light, "second"); err != nil {
		return err
	}
	rows, err := calibrate(ctx, heavy.Client, leader, heavyFor)
	if err != nil {
		return err
	}
	if _, err := timeCreates(ctx, light.Client, leader, time.Second); err != nil { // warm
		return err
	}
	alone, err := timeCreates(ctx, light.Client, leader, heavyFor)
	if err != nil {
		return err
	}
	logf("alone: %s", alone)
	for _, other := range []long{
		{"another tenant's long write", heavy.Client, "default"},
		{"a long write in the tenant's other database", light.Client, "second"},
	} {
		loaded, took, err := other.run(ctx, light.Client, leader, rows)
		if err != nil {
			return err
		}
		logf("alongside %s of %v: %s", other.name, took.Round(time.Millisecond), loaded)
		if loaded.longest > took/2 {
			return violation("alongside %s of %v a single create took %v: it waited for the long write", other.name, took, loaded.longest)
		}
		if cluster.Full() && loaded.p99 > writeQueueFactor*max(alone.p99, writeQueueFloor) { // quick runs share the machine with other tests
			return violation("alongside %s: p99 of single creates %v, want at most %d × %v", other.name, loaded.p99, writeQueueFactor, alone.p99)
		}
	}
	return nil
}

// long is a long write in another database.
type long struct {
	name     string
	k        *cluster.Client
	database string
}

// run measures single creates during the long write.
func (l long) run(ctx context.Context, light *cluster.Client, n *cluster.Node, rows int) (latencies, time.Duration, error) {
	running, finished := context.WithCancel(ctx)
	ended := make(chan error, 1)
	started := time.Now()
	go func() {
		defer finished()
		_, err := runQuery(ctx, l.k, n, cluster.Query{
			Text: heavyQuery, Parameters: map[string]any{"n": rows}, Database: l.database, TimeoutMs: 60_000,
		})
		ended <- err
	}()
	loaded, err := timeCreatesUntil(ctx, running, light, n)
	return loaded, time.Since(started), errors.Join(err, <-ended)
}

// calibrate returns the number of rows with which the heavy query takes about the wanted time.
func calibrate(ctx context.Context, k *cluster.Client, n *cluster.Node, want time.Duration) (int, error) {
	for rows := 100; ; rows *= 4 {
		started := time.Now()
		_, err := runQuery(ctx, k, n, cluster.Query{Text: heavyQuery, Parameters: map[string]any{"n": rows}, TimeoutMs: 60_000})
		took := time.Since(started)
		if err != nil || took >= want/10 {
			return int(float64(rows) * float64(want) / float64(took)), err
		}
	}
}

// latencies summarises how long requests took.
type latencies struct {
	count             int
	p50, p99, longest time.Duration
}

func (l latencies) String() string {
	return fmt.Sprintf("%d requests, p50 %v, p99 %v, longest %v", l.count, l.p50, l.p99, l.longest)
}

func timeCreates(ctx context.Context, k *cluster.Client, n *cluster.Node, span time.Duration) (latencies, error) {
	running, stop := context.WithTimeout(ctx, span)
	defer stop()
	return timeCreatesUntil(ctx, running, k, n)
}

// timeCreatesUntil creates one node after another with one client until running is done.
func timeCreatesUntil(ctx, running context.Context, k *cluster.Client, n *cluster.Node) (latencies, error) {
	var took []time.Duration
	for running.Err() == nil {
		started := time.Now()
		if _, err := runQuery(ctx, k, n, cluster.Query{Text: "CREATE (:Single {i: $i})", Parameters: map[string]any{"i": len(took)}}); err != nil {
			return latencies{}, err
		}
		took = append(took, time.Since(started))
	}
	if len(took) == 0 {
		return latencies{}, violation("no single create succeeded meanwhile")
	}
	return latenciesOf(took), nil
}

// latenciesOf summarises latencies; the result is zero without any.
func latenciesOf(took []time.Duration) latencies {
	if len(took) == 0 {
		return latencies{}
	}
	slices.Sort(took)
	at := func(part float64) time.Duration {
		return took[min(len(took)-1, int(part*float64(len(took))))].Round(10 * time.Microsecond)
	}
	return latencies{count: len(took), p50: at(0.5), p99: at(0.99), longest: at(1)}
}
