package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/internal/tenantbench"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// reportDelay is the longest that a node defers the work of reporting a request's usage.
	reportDelay = 30 * time.Second
	// turnRequests is how many requests a side gets at a time.
	turnRequests = 256
	// rateShare is the part of their rate that the tenants use at most. Only a few hundred tenants are slowed down by it.
	rateShare = 0.5
	// warmUp is how long a workload runs before it is measured; patience limits the retries of an operator's request.
	warmUp, patience = time.Second, 30 * time.Second
)

// measureQuotas compares the processor time of a request for many tenants with a plan's limits and without.
//
// Limits cause work long after a request, so each side is a cluster of its own, whose processor time is counted also
// while the other side has its turn. Both get the same number of requests in the same time, so what they use when idle
// weighs the same. Two equal clusters differ by more than limits cost, so the clusters change sides halfway, and a pair
// is the mean of one round from each half.
func measureQuotas(ctx context.Context, o options) (all []comparison, err error) {
	var fleets [2]*fleet
	for i := range fleets {
		if fleets[i], err = startFleet(ctx, o); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, fleets[i].cluster.Close()) }()
	}
	var group errgroup.Group
	for _, f := range fleets {
		group.Go(func() error { return f.populate(ctx, o) })
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for _, w := range o.workloads { // reads come first: the store goes on compacting long after writes
		for _, plan := range o.plans {
			var halves [2]series
			for i := range halves {
				if halves[i], err = measureHalf(ctx, o, fleets[i], fleets[1-i], plan, w); err != nil {
					return nil, fmt.Errorf("%s on the plan %s: %w", w.Name, plan, err)
				}
			}
			all = append(all, compare(fmt.Sprintf("%s, %d tenants, %s and no limits", w.Name, o.tenants, plan), halves[0], halves[1]))
			fleets[0], fleets[1] = fleets[1], fleets[0] // the next one begins with the cluster that has no limits now
		}
	}
	return all, nil
}

// series is the rounds of one workload in one half.
type series struct {
	rounds  []pair
	refused tenantbench.Tally // of both sides
}

// measureHalf measures a workload with one of the clusters on the plan.
func measureHalf(ctx context.Context, o options, without, with *fleet, plan string, w tenantbench.Workload) (series, error) {
	// Both at once: what the side that is prepared last defers would count against it.
	var group errgroup.Group
	group.Go(func() error { return without.prepare(ctx, tenancy.PlanUnlimited, w) })
	group.Go(func() error { return with.prepare(ctx, plan, w) })
	if err := group.Wait(); err != nil {
		return series{}, err
	}
	// The first rounds begin when the work of the preparation is over, and as much work is deferred into them as out of
	// the last ones.
	steady := time.Now().Add(reportDelay)
	if err := compareHeaders(ctx, o, without, with); err != nil {
		return series{}, err
	}
	return measureSeries(ctx, o, [2]*fleet{without, with}, w, steady)
}

// measureSeries sends a workload to both sides, and measures from the time steady on, for at least reportDelay.
func measureSeries(ctx context.Context, o options, fleets [2]*fleet, w tenantbench.Workload, steady time.Time) (s series, err error) {
	d := duel{fleets: fleets}
	for i, f := range fleets {
		if d.drivers[i], err = f.group.Connect(w, tenantbench.Uniform, w.Clients); err != nil {
			return s, err
		}
		defer d.drivers[i].Close()
	}
	if _, err := d.round(ctx, max(warmUp, time.Until(steady)), &tenantbench.Tally{}); err != nil {
		return s, err
	}
	for range max(o.runs, int((reportDelay+o.span-1)/o.span)) {
		one, err := d.round(ctx, o.span, &s.refused)
		if err != nil {
			return s, err
		}
		s.rounds = append(s.rounds, one)
	}
	if o.profile != "" {
		err = d.profile(ctx, filepath.Join(o.profile, "quotas-"+w.Name))
	}
	return s, err
}

// duel is both sides under one workload: first the one without limits.
type duel struct {
	fleets  [2]*fleet
	drivers [2]*tenantbench.Driver
	turns   int
}

// round gives both sides turns for a span, and adds their outcomes to a tally.
func (d *duel) round(ctx context.Context, span time.Duration, outcomes *tenantbench.Tally) (pair, error) {
	before, err := d.processorTimes()
	if err != nil {
		return pair{}, err
	}
	var tallies [2]tenantbench.Tally
	for started := time.Now(); time.Since(started) < span; {
		if err := d.turn(ctx, &tallies); err != nil {
			return pair{}, err
		}
	}
	after, err := d.processorTimes()
	if err != nil {
		return pair{}, err
	}
	var figures [2]figure
	for i := range tallies {
		succeeded := time.Duration(tallies[i].Latencies.Count())
		if succeeded == 0 {
			return pair{}, fmt.Errorf("all requests were refused: %v %v", tallies[i].BelowLimit, tallies[i].OverLimit)
		}
		figures[i] = figure{Time: tallies[i].Elapsed / succeeded, Processor: (after[i] - before[i]) / succeeded}
		outcomes.Add(&tallies[i])
	}
	return pair{figures[0], figures[1]}, nil
}

// turn sends turnRequests to each side, in alternating order, and waits if the tenants would come near their rate.
func (d *duel) turn(ctx context.Context, tallies *[2]tenantbench.Tally) error {
	started := time.Now()
	d.turns++
	for i := range d.drivers {
		side := (d.turns + i) % len(d.drivers)
		tally, err := d.drivers[side].RunCount(ctx, turnRequests)
		if err != nil {
			return err
		}
		tallies[side].Add(tally)
	}
	if rate, limited := d.fleets[1].group.Rate(); limited && rate > 0 {
		time.Sleep(time.Duration(turnRequests/(rateShare*rate)*float64(time.Second)) - time.Since(started))
	}
	return nil
}

func (d *duel) processorTimes() (used [2]time.Duration, err error) {
	for i, f := range d.fleets {
		if used[i], err = f.cluster.CPUTime(); err != nil {
			return used, err
		}
	}
	return used, nil
}

// profile writes a CPU profile of every node under load, to files whose names begin with prefix.
func (d *duel) profile(ctx context.Context, prefix string) error {
	var group errgroup.Group
	for i, name := range []string{"without", "with"} {
		for _, n := range d.fleets[i].cluster.Nodes {
			group.Go(func() error { return n.Profile(ctx, fmt.Sprintf("%s-%s-%s.pprof", prefix, name, n.Name), reportDelay) })
		}
	}
	_, err := d.round(ctx, reportDelay, &tenantbench.Tally{})
	return errors.Join(err, group.Wait())
}

// compare joins the halves of a workload, and tells of refused requests on standard error.
func compare(what string, first, second series) comparison {
	first.refused.Add(&second.refused)
	if refused := &first.refused; refused.BelowLimit.Total()+refused.OverLimit.Total() > 0 {
		fmt.Fprintf(os.Stderr, "%s: %d requests succeeded; refused below the limits %v, over them %v\n",
			what, refused.Latencies.Count(), refused.BelowLimit, refused.OverLimit)
	}
	return comparison{What: what, Halves: [2][]pair{first.rounds, second.rounds}}
}

// compareHeaders checks that responses have the same headers on both sides, unless the options ask for the real ones.
func compareHeaders(ctx context.Context, o options, without, with *fleet) error {
	if o.rateHeaders {
		return nil
	}
	a, errA := without.headerNames(ctx)
	b, errB := with.headerNames(ctx)
	if err := errors.Join(errA, errB); err != nil {
		return err
	}
	if !slices.Equal(a, b) {
		return fmt.Errorf("responses have the headers %v without limits and %v with them", a, b)
	}
	return nil
}
