package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
)

const breadthColumns = "work | size: | processor time: | baseline | its time: | ratio: | growth:"

const (
	// breadthPeople is the smaller size at -scale 1. The larger one is breadthFactor times as much.
	breadthPeople, breadthFactor = 4000, 10
	// maxGrowth is the most by which a row's time should grow between the two sizes.
	maxGrowth = 13
)

// task is work of a variable size. It prepares what it needs, and returns the processor time of the work alone.
type task struct {
	// name stands in the column of the baseline.
	name string
	run  func(r *rig, size int) time.Duration
	// isSingle is set if the task runs only once for each size, because each run leaves much data behind.
	isSingle bool
}

func (t *task) named(name string) *task {
	t.name = name
	return t
}

func (t *task) single() *task {
	t.isSingle = true
	return t
}

// breadthRow is a feature, and another way to the same result in Nexus or a part of the same work.
type breadthRow struct {
	name           string
	work, baseline *task
}

// breadthGroup is rows that share a cluster. Each group has a new one, so that it does not pay for the others.
type breadthGroup struct {
	// nodes is the size of the cluster. The sizes of the tasks are the number of people over divisor.
	nodes, divisor int
	rows           []breadthRow
}

// measureBreadth times the features that the other suites leave out, each at two sizes and beside a baseline.
func measureBreadth(ctx context.Context, o options, out *report.Report) error {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return err
	}
	b := breadth{options: o, out: out, settle: awaitIdle, growths: map[string]float64{}}
	return b.measure(ctx, only)
}

// breadth is a run of the suite.
type breadth struct {
	options
	out *report.Report
	// settle returns a server's usage once it has done the work that it has put off.
	settle  func(server) usage
	growths map[string]float64 // by the names of the rows
}

// awaitIdle is stricter than awaitQuiet, because what that overlooks would be most of the time of a small task.
func awaitIdle(s server) usage {
	return awaitBelow(s, time.Duration(len(s.Processes()))*time.Millisecond)
}

// measure goes on after a row that fails.
func (b *breadth) measure(ctx context.Context, only *regexp.Regexp) (err error) {
	for _, g := range breadthGroups() {
		g.rows = slices.DeleteFunc(g.rows, func(row breadthRow) bool { return !only.MatchString(row.name) })
		if len(g.rows) > 0 && ctx.Err() == nil {
			err = errors.Join(err, b.measureGroup(ctx, g))
		}
	}
	if len(b.growths) == 0 {
		return cmp.Or(err, ctx.Err(), fmt.Errorf("no row matches %q", only))
	}
	b.summarize()
	return cmp.Or(err, ctx.Err())
}

func (b *breadth) measureGroup(ctx context.Context, g breadthGroup) (err error) {
	r, err := startRig(ctx, b.options, g.nodes, b.settle)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	size := max(1, int(breadthPeople*b.scale)/g.divisor)
	for _, row := range g.rows {
		small := b.median(r, row.work, size)
		large := b.median(r, row.work, size*breadthFactor)
		baseline := b.median(r, row.baseline, size*breadthFactor)
		if ctx.Err() != nil {
			break
		}
		if r.err != nil {
			b.out.Results.Note("**FAILED: %s.**", row.name)
			err = errors.Join(err, fmt.Errorf("%s: %w", row.name, r.err))
			r.err = nil
			continue
		}
		b.growths[row.name] = large / small
		b.out.Results.Row(breadthColumns, row.name, report.Count(size*breadthFactor), report.Time(large),
			row.baseline.name, report.Time(baseline), report.Number(large/baseline), report.Number(large/small))
	}
	return err
}

// median returns nanoseconds. It leaves out a compaction or a collection that earlier tasks have caused.
func (b *breadth) median(r *rig, t *task, size int) float64 {
	return memoized(r, t, size, func() float64 {
		times := load.Series{float64(t.run(r, size))}
		for len(times) < b.runs && !t.isSingle && r.err == nil {
			times = append(times, float64(t.run(r, size)))
		}
		return times.Spread().Median
	})
}

// summarize reports the target for the row that grows most, and for every other row that misses it.
func (b *breadth) summarize() {
	names := slices.SortedFunc(maps.Keys(b.growths), func(x, y string) int { return cmp.Compare(b.growths[y], b.growths[x]) })
	b.out.Results.Note("Over %d rows, the largest growth is %s, for %s.", len(names), report.Number(b.growths[names[0]]), names[0])
	for i, name := range names {
		if growth := b.growths[name]; i == 0 || growth > maxGrowth {
			b.out.Target(name+": growth for ten times the size", report.Number(growth)+" ×", fmt.Sprintf("≤ %d ×", maxGrowth), growth <= maxGrowth)
		}
	}
}
