package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/benchtest"
	"github.com/hivellm/nexus/cmd/nexus/load/paired"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// quotasTarget is the most that limits should cost, in percent.
	quotasTarget = 2
	// reportDelay is the longest that a node defers the work of reporting a request's usage.
	reportDelay = 30 * time.Second
	// sliceRequests is how many requests a side gets at a time.
	sliceRequests = 256
	// rateShare is the part of their rate that the tenants use at most. Only a few hundred tenants are slowed down by it.
	rateShare = 0.5
)

// fleet is a cluster of three nodes with many tenants of one plan.
type fleet struct {
	*nexus
	population *benchtest.Population
	group      *benchtest.Group
	driver     *benchtest.Driver // of the workload that is being measured
}

// fleets are both sides: first the one without limits.
type fleets [2]*fleet

// measureQuotas compares the processor time of a request for many tenants with a plan's limits and without.
//
// Limits cause work long after a request, so each side is a cluster of its own, whose processor time is counted also
// while the other side runs. Both get the same number of requests in the same time, so what they use when idle weighs
// the same.
func measureQuotas(ctx context.Context, s *stage) (err error) {
	var both fleets
	for i := range both {
		both[i] = &fleet{}
		if both[i].nexus, err = startNexus(ctx, s.options, cluster.Options{Variant: cluster.Variant{NoRateHeaders: !s.rateHeaders}}); err != nil {
			return err
		}
		defer func(f *fleet) { err = errors.Join(err, f.Close()) }(both[i])
	}
	if err := both.atOnce(func(_ int, f *fleet) error { return f.populate(ctx, s.tenants) }); err != nil {
		return err
	}
	workloads := benchtest.Workloads() // reads come first: the store goes on compacting long after writes
	if s.reads {
		workloads = workloads[:1]
	}
	for _, w := range workloads {
		for plan := range strings.SplitSeq(s.plans, ",") {
			if err := both.compare(ctx, s, plan, w); err != nil {
				return fmt.Errorf("%s on the plan %s: %w", w.Name, plan, err)
			}
		}
	}
	return nil
}

func (both *fleets) atOnce(do func(i int, f *fleet) error) error {
	var group errgroup.Group
	for i, f := range both {
		group.Go(func() error { return do(i, f) })
	}
	return group.Wait()
}

// compare measures a workload on a plan. Two equal clusters differ by more than limits cost, so the clusters change
// sides halfway, and a pair is the mean of one round from each half.
func (both *fleets) compare(ctx context.Context, s *stage, plan string, w benchtest.Workload) error {
	var outcomes benchtest.Tally
	first, err := both.half(ctx, s.options, plan, w, &outcomes)
	if err != nil {
		return err
	}
	slices.Reverse(both[:])
	second, err := both.half(ctx, s.options, plan, w, &outcomes)
	if err != nil {
		return err
	}
	pairs := make([]overhead, len(first))
	for i := range pairs {
		pairs[i] = mean(first[i], second[i])
	}
	what := fmt.Sprintf("%s, %s tenants, `%s` and no limits", requestNames[w.Name], report.Count(s.tenants), plan)
	reportCost(s.report, fmt.Sprintf("%s: processor time, %d pairs", what, len(pairs)), quotasTarget, sample.serverTime, pairs...)
	// A median hides work that is done in few rounds.
	reportCost(s.report, "the same over the whole run", quotasTarget, sample.serverTime, mean(pairs...))
	s.report.Details.Note("%s: %.1f %% and %.1f %% in the halves; refused below the limits %v, over them %v.",
		what, mean(first...).moreProcessor(), mean(second...).moreProcessor(), outcomes.BelowLimit, outcomes.OverLimit)
	return nil
}

// half measures for at least reportDelay with the second cluster on the plan.
func (both *fleets) half(ctx context.Context, o options, plan string, w benchtest.Workload, outcomes *benchtest.Tally) (rounds []overhead, err error) {
	// Both at once: what the side that is prepared last defers would count against it.
	err = both.atOnce(func(i int, f *fleet) error {
		if err := f.population.ChangePlan(ctx, f.group, []string{tenancy.PlanUnlimited, plan}[i]); err != nil {
			return err
		}
		return f.group.Warm(ctx, w)
	})
	if err == nil && !o.rateHeaders {
		err = both.compareHeaders(ctx)
	}
	if err != nil {
		return nil, err
	}
	for _, f := range both {
		if f.driver, err = f.group.Connect(w, benchtest.Uniform, w.Clients); err != nil {
			return nil, err
		}
		defer f.driver.Close()
	}
	unmeasured := func(span time.Duration) error {
		_, err := both.round(ctx, span, &benchtest.Tally{})
		return err
	}
	// After this the work of the preparation is over, and as much work is deferred into the rounds as out of them.
	if err := unmeasured(reportDelay); err != nil {
		return nil, err
	}
	rounds = make([]overhead, max(o.runs, int((reportDelay+o.span-1)/o.span)))
	for i := range rounds {
		if rounds[i], err = both.round(ctx, o.span, outcomes); err != nil {
			return nil, err
		}
	}
	return rounds, both[0].profile(ctx, o, "quotas "+w.Name+" without", reportDelay, func(span time.Duration) error {
		return both[1].profile(ctx, o, "quotas "+w.Name+" with", span, unmeasured)
	})
}

// round alternates between the sides for a span, and adds what their requests got to outcomes.
func (both *fleets) round(ctx context.Context, span time.Duration, outcomes *benchtest.Tally) (overhead, error) {
	const orders = 2 // each side begins once
	before := [2]usage{serverUsage(both[0]), serverUsage(both[1])}
	var totals [2]benchtest.Tally
	for end := time.Now().Add(span); time.Now().Before(end); {
		began := time.Now()
		tallies, err := paired.Run(orders, both[:], func(f *fleet) (*benchtest.Tally, error) { return f.driver.RunCount(ctx, sliceRequests) })
		if err != nil {
			return overhead{}, err
		}
		for i := range totals {
			for _, tally := range tallies[i] {
				totals[i].Add(tally)
			}
		}
		if rate, limited := both[1].group.Rate(); limited && rate > 0 {
			time.Sleep(time.Duration(orders*sliceRequests/(rateShare*rate)*float64(time.Second)) - time.Since(began))
		}
	}
	var samples [2]sample
	for i, f := range both {
		succeeded := float64(totals[i].Latencies.Count())
		if succeeded == 0 {
			return overhead{}, fmt.Errorf("all requests were refused: %v %v", totals[i].BelowLimit, totals[i].OverLimit)
		}
		samples[i] = sample{time: float64(totals[i].Elapsed) / succeeded, server: float64(serverUsage(f).since(before[i])) / succeeded}
		outcomes.Add(&totals[i])
	}
	return overhead{samples[0], samples[1]}, nil
}

// compareHeaders checks that responses have the same headers on both sides.
func (both *fleets) compareHeaders(ctx context.Context) error {
	without, errWithout := both[0].headerNames(ctx)
	with, errWith := both[1].headerNames(ctx)
	if err := errors.Join(errWithout, errWith); err != nil || slices.Equal(without, with) {
		return err
	}
	return fmt.Errorf("responses have the headers %v without limits and %v with them", without, with)
}

// populate creates and fills the tenants, without limits.
func (f *fleet) populate(ctx context.Context, tenants int) error {
	operator, err := f.operator()
	if err != nil {
		return err
	}
	f.population = benchtest.NewPopulation(operator, nil)
	spec := benchtest.GroupSpec{Plan: tenancy.PlanUnlimited, Tenants: tenants, Active: tenants, Local: true}
	if f.group, err = f.population.Add(ctx, spec); err != nil {
		return err
	}
	return f.group.Fill(ctx)
}

// headerNames returns the sorted names of the headers in the response to a tenant's query.
func (f *fleet) headerNames(ctx context.Context) ([]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+f.cluster.Nodes[0].HTTP+"/cypher", strings.NewReader(`{"query":"RETURN 1"}`))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+f.group.FirstKey().Reveal())
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("read the headers of a response: the status is %s", response.Status)
	}
	return slices.Sorted(maps.Keys(response.Header)), nil
}
