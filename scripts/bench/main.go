package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/peer"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/bench/shapes"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// suite is a set of measurements with one report.
type suite struct {
	name    string
	measure func(context.Context, options, *report.Report) error
	// flags are the names of the flags that apply, with spaces between them.
	flags string
	// runs is the default of -runs.
	runs int
	// anchor is the section of docs/BENCHMARKS.md that the suite's rows in the README link to; "" if it has none.
	// A suite without one has its results in docs/reference/benchmarks.md.
	anchor string
	// isLong is set if that section has only the summary, and the reference has the tables.
	isLong bool
	// isTest is set if `go test` does the work, and so takes the machine's lock itself.
	isTest bool
}

const contestFlags = "for runs only binary profile "

var suites = []suite{
	{name: "peers", measure: measurePeers, runs: 3, flags: contestFlags + "people alone falkordb postgres etcd",
		anchor: "compared-with-other-databases"},
	{name: "neo4j", measure: measureNeo4j, runs: 3, flags: "runs only binary", anchor: "compared-with-neo4j", isLong: true},
	{name: "shapes", measure: measureShapes, flags: "only binary scale limit falkordb kuzu ladybug", anchor: "query-shapes", isLong: true},
	{name: "searches", measure: measureSearches, runs: 5, flags: contestFlags + "documents dimensions candidates alone falkordb",
		anchor: "searches-compared-with-falkordb"},
	{name: "tenants", measure: adminTenants.measure, runs: 7, flags: "for runs binary tenants", anchor: "many-small-tenants"},
	{name: "failures", measure: measureFailures, isTest: true, anchor: "failures"},
	{name: "tck", measure: measureTCK, isTest: true, anchor: "correctness"},
	{name: "service", measure: measureService, runs: 4, flags: "for runs binary profile tenants alone"},
	{name: "cold", measure: measureCold, runs: 3, flags: "runs binary documents dimensions"},
	{name: "copies", measure: measureCopies, flags: "binary scale"},
	{name: "expiry", measure: measureExpiry, flags: "for binary tenants scale"},
	{name: "changes", measure: measureChanges, runs: 5, flags: "for runs binary profile"},
	{name: "batches", measure: measureBatches, runs: 3, flags: "runs only binary alone falkordb"},
	{name: "loading", measure: measureLoading, runs: 3, flags: "runs binary scale kuzu"},
	{name: "breadth", measure: measureBreadth, runs: 3, flags: "runs only binary scale"},
	{name: "growth", measure: measureGrowth, runs: 3, flags: contestFlags + "people"},
	{name: "serial", measure: measureSerial, flags: "only binary"},
	{name: "hub", measure: hubTenants.measure, runs: 7, flags: "for runs binary tenants"},
	{name: "cost", measure: measureCost, runs: 10, flags: "for runs only profile people plans reads"},
}

func (s suite) String() string { return s.name }

func (s suite) takes(flag string) bool { return slices.Contains(strings.Fields(s.flags), flag) }

// peerPrograms are the peers that run as this program, by their first argument.
var peerPrograms = map[string]func(arguments []string) error{peer.RaftMemberCommand: peer.RaftMember, peer.EmptyServerCommand: peer.EmptyServer}

func main() {
	var err error
	switch {
	case len(os.Args) < 2 || strings.HasPrefix(os.Args[1], "-"):
		err = fmt.Errorf("the first argument must be figures, or some of %v with commas between them", suites)
	case peerPrograms[os.Args[1]] != nil:
		err = peerPrograms[os.Args[1]](os.Args[2:])
	default:
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		err = run(ctx, os.Args[1], os.Args[2:])
		stop()
	}
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, names string, arguments []string) error {
	o, err := parseFlags(arguments)
	if err != nil {
		return err
	}
	if names == "figures" {
		return writeFigures(ctx, o)
	}
	chosen, err := choose(suites, names)
	if err := cmp.Or(err, o.appliesTo(chosen)); err != nil {
		return err
	}
	return runSuites(ctx, o, chosen, func(suite, *report.Report) error { return nil })
}

// runSuites prints the report of each suite, and passes a complete one to done. It goes on after a suite that fails.
func runSuites(ctx context.Context, o options, chosen []suite, done func(suite, *report.Report) error) (failed error) {
	for _, s := range chosen {
		r := report.New(os.Stderr)
		err := s.run(ctx, o, r)
		fmt.Printf("## %s\n\n`%s` on %s\n\n%s%s", s, o.command(s), load.Machine(), &r.Results, &r.Details)
		if err == nil {
			err = done(s, r)
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", s, err))
		}
		if ctx.Err() != nil {
			return cmp.Or(failed, ctx.Err())
		}
	}
	return failed
}

func (s suite) run(ctx context.Context, o options, r *report.Report) error {
	if !s.isTest {
		release, err := cluster.Alone(ctx)
		if err != nil {
			return err
		}
		defer release()
	}
	o.runs = cmp.Or(o.runs, s.runs)
	return s.measure(ctx, o, r)
}

func measureShapes(ctx context.Context, o options, r *report.Report) error {
	return shapes.Run(ctx, shapes.Options{Kuzu: o.kuzu, Ladybug: o.ladybug, FalkorDB: o.falkordb, Binary: o.binary, Only: o.only, Scale: o.scale, Limit: o.limit}, r)
}

func measureLoading(ctx context.Context, o options, r *report.Report) error {
	return shapes.MeasureLoading(ctx, shapes.Options{Kuzu: o.kuzu, Binary: o.binary, Scale: o.scale}, o.runs, r)
}

// choose returns the rows that a comma-separated list names, in the order of the table; all for "". The part of a name
// before a dash stands for all that begin with it.
func choose[Row fmt.Stringer](table []Row, list string) ([]Row, error) {
	if list == "" {
		return slices.Clone(table), nil
	}
	names := strings.Split(list, ",")
	matches := func(r Row, name string) bool { return strings.HasPrefix(r.String()+"-", name+"-") }
	for _, name := range names {
		if !slices.ContainsFunc(table, func(r Row) bool { return matches(r, name) }) {
			return nil, fmt.Errorf("%q is none of %v", name, table)
		}
	}
	return slices.DeleteFunc(slices.Clone(table), func(r Row) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return matches(r, name) })
	}), nil
}
