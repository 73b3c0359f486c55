package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	captureFully = "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'"

	waitingTenants, readersEach = 100, 40
	// waitingSpans is the length of that measurement, in units of -for.
	waitingSpans   = 20
	timedEvents    = 200
	captureClients = 16

	captureColumns = "nodes in a write: | processor time of three nodes: | with capture: | ratio:"
	waitingColumns = "waiting readers: | their node's share of a processor: | without them: | databases loaded: | from sending a write to its event at a follower, median: | p99:"
)

// measureChanges measures what capture adds to a write, and what readers cost while they wait.
func measureChanges(ctx context.Context, o options, r *report.Report) error {
	err := withCluster(ctx, o, func(n *nexus) error { return n.measureWaiting(ctx, o, r) })
	for _, shape := range []captureShape{{1, 4000}, {1000, 64}} {
		if err == nil {
			err = withCluster(ctx, o, func(plain *nexus) error {
				return withCluster(ctx, o, func(capturing *nexus) error { return measureCapture(ctx, o, r, shape, plain, capturing) })
			})
		}
	}
	return err
}

func withCluster(ctx context.Context, o options, use func(*nexus) error) error {
	n, err := startNexus(ctx, o, cluster.Options{})
	if err != nil {
		return err
	}
	return errors.Join(use(n), n.Close())
}

// captureShape says how many nodes a write creates, and how many writes a round has.
type captureShape struct{ nodes, writes int }

// measureCapture lets a cluster without capture and one with it take turns. A compaction pays for the writes of earlier rounds, and of
// all tenants. So the sides share no store, and all rounds are added up.
func measureCapture(ctx context.Context, o options, r *report.Report, shape captureShape, plain, capturing *nexus) (err error) {
	var tenants [2]*cluster.Tenant
	if tenants[0], err = plain.cluster.Tenant(ctx, "plain", nil); err != nil {
		return err
	}
	if tenants[1], _, err = capturing.addCapturing(ctx, "capturing"); err != nil {
		return err
	}
	create := fmt.Sprintf("UNWIND range(1, %d) AS id CREATE (:Order {id: id, customer: 'customer ' + id, total: 12.5})", shape.nodes)
	var each [2]float64
	for range o.runs {
		for side, n := range []*nexus{plain, capturing} {
			spent, err := n.spend(true, func() error { return n.repeat(ctx, tenants[side], create, shape.writes) })
			if err != nil {
				return err
			}
			each[side] += float64(spent.processor) / float64(shape.writes*o.runs)
		}
	}
	ratio := each[1] / each[0]
	r.Results.Row(captureColumns, report.Count(shape.nodes), report.Time(each[0]), report.Time(each[1]), report.Number(ratio))
	r.Target(fmt.Sprintf("capture in a write of %d", shape.nodes), report.Number(ratio)+" ×", "≤ 1.5 ×", ratio <= 1.5)
	return capturing.profile(ctx, o, fmt.Sprint("capture ", shape.nodes), o.span, func(span time.Duration) (err error) {
		for began := time.Now(); time.Since(began) < span && err == nil; {
			err = capturing.repeat(ctx, tenants[1], create, captureClients)
		}
		return err
	})
}

func (n *nexus) repeat(ctx context.Context, t *cluster.Tenant, text string, times int) error {
	var clients errgroup.Group
	clients.SetLimit(captureClients)
	for range times {
		clients.Go(func() error {
			_, err := n.ask(ctx, t, text)
			return err
		})
	}
	return clients.Wait()
}

// addCapturing returns a new tenant that has an event, and the cursor after that.
func (n *nexus) addCapturing(ctx context.Context, name string) (t *cluster.Tenant, cursor string, err error) {
	if t, err = n.cluster.Tenant(ctx, name, nil); err != nil {
		return nil, "", err
	}
	if _, err := n.ask(ctx, t, captureFully, "CREATE ()"); err != nil {
		return nil, "", err
	}
	cursor, err = awaitEvent(ctx, t, n.cluster.Nodes[0], "earliest")
	return t, cursor, err
}

// awaitEvent waits for one event, and returns the cursor after it.
func awaitEvent(ctx context.Context, t *cluster.Tenant, node *cluster.Node, after string) (string, error) {
	var page struct {
		Events []any
		Next   string
	}
	err := t.Call(ctx, http.MethodPost, node, "/changes", map[string]any{"after": after, "wait_ms": 300_000}, &page)
	if err == nil && len(page.Events) != 1 {
		err = fmt.Errorf("%s has got %d events, want 1", t.Name, len(page.Events))
	}
	return page.Next, err
}

// measureWaiting lets readers of cold databases wait at a follower. At the end, each must get the event of a write.
func (n *nexus) measureWaiting(ctx context.Context, o options, r *report.Report) error {
	cursors := map[*cluster.Tenant]string{}
	for i := range waitingTenants {
		t, cursor, err := n.addCapturing(ctx, fmt.Sprint("waiting", i))
		if err != nil {
			return err
		}
		cursors[t] = cursor
	}
	if err := n.restart(ctx); err != nil {
		return err
	}
	node := n.cluster.Nodes[slices.IndexFunc(n.cluster.Nodes, func(node *cluster.Node) bool { return !n.cluster.Leads(ctx, node) })]
	awaitQuiet(n)
	idle := percentUsed(node, waitingSpans*o.span)
	readers, waiting := errgroup.WithContext(ctx)
	for t, cursor := range cursors {
		for range readersEach {
			readers.Go(func() error {
				_, err := awaitEvent(waiting, t, node, cursor)
				return err
			})
		}
		awaitQuiet(n)
	}
	percent := percentUsed(node, waitingSpans*o.span)
	loaded, err := n.metric(ctx, node, "nexus_cache_loads_total")
	for t := range cursors {
		if err == nil {
			_, err = n.ask(waiting, t, "CREATE ()")
		}
	}
	if err != nil {
		return errors.Join(err, context.Cause(waiting))
	}
	if err := readers.Wait(); err != nil {
		return err
	}
	delays, err := n.timeEvents(ctx, node)
	if err != nil {
		return err
	}
	median := delays.Quantile(0.5)
	r.Results.Row(waitingColumns, report.Count(waitingTenants*readersEach), report.Number(percent)+" %", report.Number(idle)+" %", fmt.Sprint(loaded),
		report.Time(float64(median)), report.Time(float64(delays.Quantile(0.99))))
	r.Target("what waiting readers add", fmt.Sprintf("%.2f %%", percent-idle), "< 1 %", percent-idle < 1 && loaded == 0)
	r.Target("an event at a follower", report.Time(float64(median)), "≤ 20 ms", median <= 20*time.Millisecond)
	return nil
}

// percentUsed returns a node's share of a processor in the next span.
func percentUsed(node *cluster.Node, span time.Duration) float64 {
	before := usageOf([]int{node.PID()})
	time.Sleep(span)
	return 100 * float64(usageOf([]int{node.PID()}).since(before)) / float64(span)
}

// timeEvents sends single writes to a quiet cluster, each while a reader waits at node.
func (n *nexus) timeEvents(ctx context.Context, node *cluster.Node) (*load.Histogram, error) {
	t, cursor, err := n.addCapturing(ctx, "timed")
	delays := &load.Histogram{}
	for i := 0; i < timedEvents && err == nil; i++ {
		var reader errgroup.Group
		var arrived time.Time
		reader.Go(func() (err error) {
			cursor, err = awaitEvent(ctx, t, node, cursor)
			arrived = time.Now()
			return err
		})
		awaitQuiet(n)
		sent := time.Now()
		if _, err := n.ask(ctx, t, "CREATE ()"); err != nil {
			return nil, err
		}
		err = reader.Wait()
		delays.Add(arrived.Sub(sent))
	}
	return delays, err
}
