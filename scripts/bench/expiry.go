package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	typeSessions = "CREATE CONSTRAINT FOR (s:Session) REQUIRE s.seen IS :: ZONED DATETIME"
	indexOfSeen  = "CREATE INDEX FOR (s:Session) ON (s.seen)"
	sessionRule  = indexOfSeen + " OPTIONS {indexConfig: {`expiry.after`: duration('P30D')}}"

	// idleSpans and neighbourSpans are lengths of measurements, in units of -for.
	idleSpans, neighbourSpans = 60, 20
	// neighbourPerSecond is the rate of the neighbour's requests, of which every fifth is a write.
	neighbourPerSecond          = 200
	idleTarget, neighbourTarget = 1.1, 2

	idleColumns    = "idle tenants: | their index | processor time of three nodes: | log entries: | databases loaded:"
	backlogColumns = "overdue nodes: | deleted in: | a neighbour's p99 before and after: | meanwhile: | ratio:"
)

// measureExpiry measures what rules cost while nothing is due, and what a backlog costs a neighbour.
func measureExpiry(ctx context.Context, o options, r *report.Report) error {
	if err := measureIdleRules(ctx, o, r); err != nil {
		return err
	}
	return measureBacklog(ctx, o, r)
}

// measureIdleRules watches two clusters in the same minute. Their tenants have an index with a rule, or the same one without.
func measureIdleRules(ctx context.Context, o options, r *report.Report) (err error) {
	var sides []*nexus
	for _, index := range []string{sessionRule, indexOfSeen} {
		n, failed := startNexus(ctx, o, cluster.Options{})
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, n.Close()) }()
		if err := n.addIdleTenants(ctx, o.tenants, index); err != nil {
			return err
		}
		sides = append(sides, n)
	}
	time.Sleep(idleSpans * o.span / 2) // for the work that follows a start
	var spent [2]time.Duration
	var entries, loaded [2]uint64
	var both errgroup.Group
	for i, n := range sides {
		both.Go(func() (err error) {
			spent[i], entries[i], loaded[i], err = n.watchIdle(ctx, idleSpans*o.span)
			return err
		})
	}
	if err := both.Wait(); err != nil {
		return err
	}
	for i, name := range []string{"with a rule", "without"} {
		r.Results.Row(idleColumns, report.Count(o.tenants), name, report.Time(float64(spent[i])), fmt.Sprint(entries[i]), fmt.Sprint(loaded[i]))
	}
	ratio := float64(spent[0]) / float64(spent[1])
	r.Target("idle processor time with rules", report.Number(ratio)+" ×", fmt.Sprintf("≤ %g ×", idleTarget), ratio <= idleTarget && loaded[0] == 0)
	return nil
}

func (n *nexus) addIdleTenants(ctx context.Context, tenants int, index string) error {
	var group errgroup.Group
	group.SetLimit(32)
	for i := range tenants {
		group.Go(func() error {
			t, err := n.cluster.Tenant(ctx, fmt.Sprint("idle", i), nil)
			if err == nil {
				_, err = n.ask(ctx, t, typeSessions, index, "CREATE (:Session {seen: datetime()})")
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return n.restart(ctx)
}

// watchIdle returns the nodes' processor time and log entries in a span, and how many databases they have loaded since their start.
func (n *nexus) watchIdle(ctx context.Context, span time.Duration) (spent time.Duration, entries, loaded uint64, err error) {
	first, err := n.cluster.Status(ctx, n.cluster.Nodes[0])
	if err != nil {
		return 0, 0, 0, err
	}
	before := serverUsage(n)
	time.Sleep(span)
	spent = serverUsage(n).since(before)
	last, err := n.cluster.Status(ctx, n.cluster.Nodes[0])
	for _, node := range n.cluster.Nodes {
		count, failed := n.metric(ctx, node, "nexus_cache_loads_total")
		loaded, err = loaded+uint64(count), errors.Join(err, failed)
	}
	return spent, last.CommitIndex - first.CommitIndex, loaded, err
}

func measureBacklog(ctx context.Context, o options, r *report.Report) (err error) {
	overdue := int(1_000_000 * o.scale)
	n, err := startNexus(ctx, o, cluster.Options{Env: []string{"NEXUS_MEMORY_BUDGET=1GiB"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	neighbour, err := n.addBacklog(ctx, overdue)
	if err != nil {
		return err
	}
	var alone, beside load.Histogram
	quietly := func() error {
		awaitQuiet(n)
		end := time.Now().Add(neighbourSpans * o.span)
		return n.serve(ctx, neighbour, &alone, func() (bool, error) { return time.Now().After(end), nil })
	}
	if err := quietly(); err != nil {
		return err
	}
	began := time.Now()
	if _, err := n.ask(ctx, n.tenant, "CALL db.expiry.resume()"); err != nil {
		return err
	}
	err = n.serve(ctx, neighbour, &beside, func() (bool, error) {
		answer, err := n.ask(ctx, n.tenant, "MATCH (s:Session) RETURN count(s)")
		return err == nil && string(answer.RawRows) == "[[0]]", err
	})
	took := time.Since(began)
	if err := errors.Join(err, quietly()); err != nil {
		return err
	}
	before, during := float64(alone.Quantile(0.99)), float64(beside.Quantile(0.99))
	r.Results.Row(backlogColumns, report.Count(overdue), report.Time(float64(took)), report.Time(before), report.Time(during), report.Number(during/before))
	r.Target("the neighbour's p99", report.Number(during/before)+" ×", fmt.Sprintf("≤ %d ×", neighbourTarget), during/before <= neighbourTarget)
	return nil
}

// addBacklog gives a new tenant overdue nodes under a paused rule, and returns a second tenant.
func (n *nexus) addBacklog(ctx context.Context, overdue int) (neighbour *cluster.Tenant, err error) {
	if n.tenant, err = n.cluster.Tenant(ctx, "backlog", nil); err != nil {
		return nil, err
	}
	if neighbour, err = n.cluster.Tenant(ctx, "neighbour", nil); err != nil {
		return nil, err
	}
	_, own := n.ask(ctx, n.tenant, typeSessions, sessionRule, "CALL db.expiry.pause()")
	_, other := n.ask(ctx, neighbour, "CREATE (:Counter {n: 0})")
	const create = "UNWIND range(%d, %d) AS id CREATE (:Session {id: id, seen: datetime() - duration({days: 31, seconds: id})})"
	return neighbour, errors.Join(own, other, n.askInBatches(ctx, create, overdue, 10_000))
}

// serve sends a tenant's requests at a steady rate. It asks every second whether it is done.
func (n *nexus) serve(ctx context.Context, t *cluster.Tenant, latencies *load.Histogram, done func() (bool, error)) error {
	for {
		for i := range neighbourPerSecond {
			text, began := "MATCH (c:Counter) RETURN c.n", time.Now()
			if i%5 == 0 {
				text = "MATCH (c:Counter) SET c.n = c.n + 1"
			}
			if _, err := n.ask(ctx, t, text); err != nil {
				return err
			}
			latencies.Add(time.Since(began))
			time.Sleep(time.Second/neighbourPerSecond - time.Since(began))
		}
		if over, err := done(); over || err != nil {
			return err
		}
	}
}
