package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
)

const (
	ratioColumns  = "work | clients: | Nexus | per second: | against | ratio: median (min – max):"
	searchColumns = "what | Nexus: | FalkorDB: | ratio:"
	sideColumns   = "work | clients: | server | per second: median (min – max): | p50: | p99: | max: | processor time an operation: servers + client:"
)

// outcome is a pair of a contest after its rounds.
type outcome struct {
	contest
	own, other *entrant
	// figure is the median rate of the own side, or its memory.
	figure string
	ratio  load.Spread
}

func outcomeOf(c contest, own, other *entrant) outcome {
	shown, compared := sample.rate, sample.rate
	switch c.compares {
	case times:
		compared = sample.elapsed
	case memory:
		shown, compared = sample.memory, sample.memory
	}
	return outcome{c, own, other, report.Number(own.series(shown).Spread().Median), own.series(compared).Over(other.series(compared)).Spread()}
}

func measurePeers(ctx context.Context, o options, r *report.Report) error {
	var all []outcome
	err := compare(ctx, o, r, peerContests, func(x outcome) {
		all = append(all, x)
		x.reportRatio(r)
	})
	for _, h := range peerHeadlines {
		for _, x := range all {
			if x.name == h.contest && x.own.side == h.own && x.other.side == h.other {
				x.headline(r, h.measurement, cmp.Or(h.against, h.other.String()))
			}
		}
	}
	return err
}

func measureGrowth(ctx context.Context, o options, r *report.Report) error {
	return compare(ctx, o, r, growthContests, func(x outcome) { x.reportRatio(r) })
}

func measureSearches(ctx context.Context, o options, r *report.Report) error {
	return compare(ctx, o, r, searchContests, func(x outcome) { x.reportSearch(r) })
}

// compare runs the chosen contests of a table, and passes the outcome of each pair to show. It goes on after a failure.
func compare(ctx context.Context, o options, r *report.Report, table []contest, show func(outcome)) error {
	chosen, err := choose(table, o.only)
	if err != nil {
		return err
	}
	s := newStage(o, r)
	s.limits = map[string]any{"max_query_ms": 600_000}
	for _, c := range chosen {
		if c = c.with(o); len(c.pairs) == 0 || ctx.Err() != nil {
			continue
		}
		entrants, failed := s.hold(ctx, c)
		if failed != nil {
			r.Results.Note("**FAILED: %s.**", c)
			err = errors.Join(err, fmt.Errorf("%s: %w", c, failed), s.clear())
			continue
		}
		c.report(r, entrants, show)
	}
	return errors.Join(cmp.Or(err, ctx.Err()), s.clear())
}

// hold measures the sides of a contest that take part. Writes and searches get new servers.
func (s *stage) hold(ctx context.Context, c contest) (entrants []*entrant, err error) {
	s.size, s.candidates = c.size, c.candidates
	w, err := bench.NewWorkload(c.workload, s.size)
	if err == nil && (w.Writes() || w.Data.Index != nil || w.Data.Name != s.data) {
		err = s.clear()
	}
	if err != nil {
		return nil, err
	}
	for _, side := range c.sides() {
		if !s.takesPart(side.system) {
			continue
		}
		e, err := s.enter(ctx, w, side, c.clients)
		if err == nil {
			defer e.crowd.Close()
			err = s.prepare(ctx, c, e)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", side, err)
		}
		entrants = append(entrants, e)
	}
	// What a server does after its last answer counts as its processor time, and does not disturb the next side.
	rounds, err := load.RunPaired(s.runs, entrants, func(e *entrant) (sample, error) { return e.run(ctx, s.span, awaitQuiet) })
	for i := range rounds {
		entrants[i].rounds = rounds[i]
		err = errors.Join(err, entrants[i].examine(ctx, s.options, c.name, s.span))
	}
	return entrants, err
}

// prepare verifies a side's answers and warms it up.
func (s *stage) prepare(ctx context.Context, c contest, e *entrant) (err error) {
	switch e.recall, err = e.crowd.Verify(ctx); {
	case errors.Is(err, bench.ErrWrong) && e.side == empty:
	case errors.Is(err, bench.ErrWrong) && c.excuses(e.side):
		s.report.Results.Note("%s returns a wrong %s.", e.side, c.what)
	case err != nil:
		return err
	case c.compares == memory && e.side.system.isNexus():
		s.report.Results.Note("An empty node takes %s MiB.", report.Number(s.emptyMiB))
	case e.indexTime > 0:
		s.report.Details.Note("%s, %s: recall %.3f, index built in %s.", c, e.side, e.recall, report.Time(float64(e.indexTime)))
	}
	err = e.crowd.WarmUp(ctx, s.span)
	awaitQuiet(e.server)
	return err
}

// report adds the figures of each side, and shows each pair of which both sides took part.
func (c contest) report(r *report.Report, entrants []*entrant, show func(outcome)) {
	bySide := map[side]*entrant{}
	for _, e := range entrants {
		if bySide[e.side] = e; c.compares == memory {
			r.Details.Note("%s, %s: %s MiB of private memory.", c.what, e.side.system, report.Range(e.series(sample.memory).Spread()))
			continue
		}
		latency := func(part float64) string { return report.Time(float64(e.latencies.Quantile(part))) }
		r.Details.Row(sideColumns, c.what, strconv.Itoa(c.clients), e.side.String(), report.Range(e.series(sample.rate).Spread()),
			latency(0.5), latency(0.99), latency(1),
			report.Time(e.series(sample.serverTime).Mean())+" + "+report.Time(e.series(sample.clientTime).Mean()))
	}
	for _, p := range c.pairs {
		if bySide[p.own] == nil || bySide[p.other] == nil {
			continue
		}
		x := outcomeOf(c, bySide[p.own], bySide[p.other])
		show(x)
		bound, met := "≥", x.ratio.Median >= p.wanted
		if c.compares != rates {
			bound, met = "≤", x.ratio.Median <= p.wanted
		}
		if p.wanted > 0 {
			r.Target(fmt.Sprintf("%s: %s against %s", c, p.own, p.other), report.Number(x.ratio.Median)+" ×", fmt.Sprintf("%s %g ×", bound, p.wanted), met)
		}
	}
}

func (x outcome) reportRatio(r *report.Report) {
	switch {
	case x.compares == memory:
		r.Results.Note("After loading and grouping, the largest of three nodes takes %s MiB of private memory, %s × as much as %s.",
			x.figure, report.Range(x.ratio), x.other.side)
	case x.own.side == empty:
		r.Results.Row("three HTTP servers that do nothing, in the rounds of | per second: | ratio to FalkorDB:", x.what, x.figure, report.Range(x.ratio))
	default:
		r.Results.Row(ratioColumns, x.what, strconv.Itoa(x.clients), x.own.side.String(), x.figure, x.other.side.String(), report.Range(x.ratio))
	}
}

func (x outcome) reportSearch(r *report.Report) {
	what := fmt.Sprintf("%s in %s texts", x.what, report.Count(x.size.Documents))
	own, other := x.figure+"/s", report.Number(x.other.series(sample.rate).Spread().Median)+"/s"
	if x.workload == "vectors" {
		what = fmt.Sprintf("%s of %d numbers over %s, %d candidates", x.what, x.size.Dimensions, report.Count(x.size.Documents), x.candidates)
		own, other = fmt.Sprintf("%s, recall %.3f", own, x.own.recall), fmt.Sprintf("%s, recall %.3f", other, x.other.recall)
	}
	r.Results.Row(searchColumns, what, own, other, report.Number(x.ratio.Median)+" ×")
	ownBuild, otherBuild := float64(x.own.indexTime), float64(x.other.indexTime)
	r.Results.Row(searchColumns, "building that index", report.Time(ownBuild), report.Time(otherBuild), report.Number(otherBuild/ownBuild)+" ×")
	if x.name == "vectors-long" {
		x.headline(r, fmt.Sprintf("vector search, %d dimensions", x.size.Dimensions), x.other.side.String())
	}
}

func (x outcome) headline(r *report.Report, measurement, against string) {
	unit, verdict := "/s", report.Speed(x.ratio.Median)
	if x.compares == memory {
		unit, verdict = " MiB", report.Size(x.ratio.Median)
	}
	r.Headline(measurement, fmt.Sprintf("%s%s, %s × %s", x.figure, unit, report.Number(x.ratio.Median), against), verdict)
}
