package shapes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// engine is a running database with one graph.
type engine interface {
	// ask returns errTimeLimit if the query takes longer than the limit.
	ask(ctx context.Context, text string, set parameters, limit time.Duration) ([][]string, error)
	pid() int
	close()
}

// starter starts an engine in an empty folder, and loads a dataset whose tables are in files as CSV.
type starter func(ctx context.Context, folder string, d *dataset, files string) (engine, error)

var errTimeLimit = errors.New("the query has reached the time limit")

// loadLimit is the time limit while an engine is loaded.
const loadLimit = time.Hour

// Options say what Run measures.
type Options struct {
	// Kuzu and Ladybug are node_modules directories with kuzu and @ladybugdb/core; FalkorDB has redis-server and
	// falkordb.so. "" leaves the peer out.
	Kuzu, Ladybug, FalkorDB string
	// Binary is "" to build Nexus from this tree.
	Binary string
	// Only is a regular expression for the names of shapes.
	Only string
	// Scale is 1 for the graphs of the manual.
	Scale float64
	// Limit is the time limit of a query.
	Limit time.Duration
}

// Run measures the shapes, and reports those that it has measured even after an error.
func Run(ctx context.Context, o Options, out *report.Report) (err error) {
	only, err := regexp.Compile(o.Only)
	if err == nil && o.Binary == "" {
		o.Binary, err = cluster.Build(ctx, cluster.Variant{})
	}
	if err != nil {
		return err
	}
	starters := map[string]starter{nexusName: nexusAt(o.Binary)}
	if o.Kuzu != "" {
		starters[kuzuName] = kuzuAt(kuzuName, o.Kuzu)
	}
	if o.Ladybug != "" {
		starters[ladybugName] = kuzuAt(ladybugName, o.Ladybug)
	}
	if o.FalkorDB != "" {
		starters[falkorName] = falkorAt(o.FalkorDB)
	}
	all := results{}
	defer func() { err = errors.Join(err, all.report(out)) }()
	for _, name := range slices.Sorted(maps.Keys(generators)) {
		chosen := slices.DeleteFunc(slices.Clone(shapes), func(s shape) bool { return s.graph != name || !only.MatchString(s.name) })
		if len(chosen) > 0 {
			if err := o.measureGraph(ctx, generate(name, o.Scale), chosen, starters, all, out); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	if len(all) == 0 {
		return fmt.Errorf("no shape matches %q", o.Only)
	}
	return nil
}

func (o Options) measureGraph(ctx context.Context, d *dataset, chosen []shape, starters map[string]starter, all results, out *report.Report) error {
	files, err := os.MkdirTemp("", "nexus-shapes-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(files)
	if err := d.writeCSV(files); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(starters)) {
		folder, err := os.MkdirTemp(files, name)
		if err != nil {
			return err
		}
		e, err := starters[name](ctx, folder, d, files)
		if err != nil {
			return fmt.Errorf("load %s: %w", name, err)
		}
		if peer, ok := e.(interface{ version() string }); ok {
			out.Results.Peer(peer.version())
		}
		for _, s := range chosen {
			r := o.measure(ctx, e, name, s)
			all[[2]string{s.name, name}] = r
			fmt.Fprintln(os.Stderr, name, s.name, r, r.err)
			if f, isFalkor := e.(*falkor); isFalkor {
				if err := f.restart(ctx); err != nil {
					e.close()
					return err
				}
			}
		}
		if e.close(); ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}

// A shape is run up to maxRounds times, until it has had enough processor time. A slow one has a single round.
const (
	maxRounds    = 4
	enough, slow = 400 * time.Millisecond, 1200 * time.Millisecond
)

// measure returns the mean over a shape's parameters in its best round.
func (o Options) measure(ctx context.Context, e engine, name string, s shape) (r result) {
	for round, spent := 0, time.Duration(0); round < maxRounds && spent < slow && (round < 2 || spent < enough); round++ {
		sets, answers := s.parameters(round), ""
		before, err := cluster.CPUTimeOf(e.pid())
		for i := 0; i < len(sets) && err == nil; i++ {
			var rows [][]string
			rows, err = e.ask(ctx, s.textFor(name), sets[i], o.Limit)
			answers += fmt.Sprintln(rows)
		}
		after, cpuErr := cluster.CPUTimeOf(e.pid())
		each := (after - before) / time.Duration(len(sets))
		switch {
		case errors.Is(err, errTimeLimit) && cpuErr == nil && round > 0:
			return r
		case errors.Is(err, errTimeLimit) && cpuErr == nil:
			return result{time: each, capped: true}
		case err != nil || cpuErr != nil:
			return result{err: errors.Join(err, cpuErr)}
		case round == 0:
			r = result{time: each, answers: answers}
		}
		r.time, spent = min(r.time, each), spent+after-before
	}
	return r
}

// plain writes a value alike for all protocols: FalkorDB sends floats as text.
func plain(v any) string {
	text := fmt.Sprint(v)
	if number, err := strconv.ParseFloat(text, 64); err == nil {
		return strconv.FormatFloat(number, 'g', 12, 64)
	}
	if v == nil {
		return ""
	}
	return text
}

func plainRows[T any](rows [][]T) [][]string {
	out := make([][]string, len(rows))
	for i, row := range rows {
		for _, v := range row {
			out[i] = append(out[i], plain(v))
		}
	}
	return out
}
