package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"time"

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

type options struct {
	kuzu, falkordb, binary, only string
	scale                        float64
	limit                        time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.kuzu, "kuzu", "", "a node_modules folder with kuzu")
	flag.StringVar(&o.falkordb, "falkordb", "", "the folder with redis-server and falkordb.so")
	flag.StringVar(&o.binary, "binary", "", "the nexus to measure (default: built from this tree)")
	flag.StringVar(&o.only, "only", "", "a regular expression for the names of shapes")
	flag.Float64Var(&o.scale, "scale", 1, "the size of the graphs")
	flag.DurationVar(&o.limit, "limit", 20*time.Second, "the time limit of a query")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "shapes:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) (err error) {
	only, err := regexp.Compile(o.only)
	if err == nil && o.binary == "" {
		o.binary, err = cluster.Build(ctx, cluster.Variant{})
	}
	if err != nil {
		return err
	}
	starters := map[string]starter{nexusName: nexusAt(o.binary)}
	if o.kuzu != "" {
		starters[kuzuName] = kuzuAt(o.kuzu)
	}
	if o.falkordb != "" {
		starters[falkorName] = falkorAt(o.falkordb)
	}
	all := results{}
	defer func() { fmt.Print(all) }()
	for _, name := range slices.Sorted(maps.Keys(generators)) {
		chosen := slices.DeleteFunc(slices.Clone(shapes), func(s shape) bool { return s.graph != name || !only.MatchString(s.name) })
		if len(chosen) > 0 {
			if err := o.measureGraph(ctx, generate(name, o.scale), chosen, starters, all); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}

func (o options) measureGraph(ctx context.Context, d *dataset, chosen []shape, starters map[string]starter, all results) error {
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
func (o options) measure(ctx context.Context, e engine, name string, s shape) (r result) {
	for round, spent := 0, time.Duration(0); round < maxRounds && spent < slow && (round < 2 || spent < enough); round++ {
		sets, answers := s.parameters(round), ""
		before, err := cluster.CPUTimeOf(e.pid())
		for i := 0; i < len(sets) && err == nil; i++ {
			var rows [][]string
			rows, err = e.ask(ctx, s.textFor(name), sets[i], o.limit)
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
