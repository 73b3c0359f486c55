package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/bench/service"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// servicePerSecond leaves processors to spare, so that every release does the same work in a round.
	servicePerSecond = 500
	// serviceSpans is the length of a round, in units of -for: it must hold several garbage collections of a full node.
	serviceSpans = 20
	// budgetPerEntity makes memory.budget half of the data: 1 GiB for 10 000 tenants.
	budgetPerEntity = 255
	// The aims: the processor time against the previous release, and the followers' share of their own reads.
	serviceTarget, followerTarget = 0.6, 90

	serviceColumns = "release | processor time a request: | ratio: median (min – max): | p50: | p99: | leader's share: | followers' shares: | their reads that they ran:"
)

// measureService sends the same requests to this release and to the previous one, in alternating rounds.
func measureService(ctx context.Context, o options, r *report.Report) (err error) {
	previous := o
	if previous.binary, err = cluster.BuildNeighbour(ctx); err != nil {
		return err
	}
	previous.profile = ""
	population := service.NewPopulation(o.tenants, servicePerSecond)
	budgetMiB := max(16, int(math.Round(float64(population.Entities())*budgetPerEntity/(16<<20)))*16)
	var sides []*shops
	for _, release := range []options{o, previous}[:2-count(o.alone)] {
		s, failed := openShops(ctx, release, population, budgetMiB)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, s.Close()) }()
		sides = append(sides, s)
	}
	span := serviceSpans * o.span
	rounds, err := load.RunPaired(1+o.runs, sides, func(s *shops) (*serviceRound, error) { return s.run(ctx, span) })
	if err != nil {
		return err
	}
	var times []load.Series
	for i := range rounds {
		rounds[i] = rounds[i][1:] // the first one warms up
		times = append(times, load.SeriesOf(rounds[i], (*serviceRound).timePerRequest))
		fmt.Fprintf(os.Stderr, "nanoseconds a request, by round: %.0f\n", times[i])
	}
	for i, name := range []string{"this", "`" + cluster.NeighbourCommit()[:8] + "`"}[:len(sides)] {
		reportService(r, name, rounds[i], times[i].Over(times[len(sides)-1]).Spread())
	}
	if !o.alone {
		ratio := times[0].Mean() / times[1].Mean()
		r.Target("processor time against the previous release", report.Number(ratio)+" ×", fmt.Sprintf("≤ %g ×", serviceTarget), ratio <= serviceTarget)
	}
	r.Results.Note("%s tenants with %s entities, a `memory.budget` of %s MiB, and %d requests a second.",
		report.Count(o.tenants), report.Count(population.Entities()), report.Count(budgetMiB), servicePerSecond)
	return sides[0].examine(ctx, o, span)
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

func reportService(r *report.Report, release string, rounds []*serviceRound, ratio load.Spread) {
	var all serviceRound
	for _, round := range rounds {
		all.add(round)
	}
	var shares []string
	for _, used := range all.used {
		shares = append(shares, fmt.Sprintf("%.0f %%", 100*float64(used)/float64(all.total())))
	}
	own := 100 * float64(all.ranOwn) / float64(all.sampled)
	r.Results.Row(serviceColumns, release, report.Time(all.timePerRequest()), report.Range(ratio), report.Time(float64(all.latencies.Quantile(0.5))),
		report.Time(float64(all.latencies.Quantile(0.99))), shares[0], strings.Join(shares[1:], ", "), fmt.Sprintf("%.0f %%", own))
	r.Target(release+": reads that followers ran", fmt.Sprintf("%.0f %%", own), fmt.Sprintf("≥ %d %%", followerTarget), own >= followerTarget)
}
