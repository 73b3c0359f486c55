package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

const (
	costClients, costPeople = 4, 20_000
	// timeSlice is how long a side runs at a time: so short that a change in the machine's speed affects both sides.
	timeSlice = 20 * time.Millisecond
	// warmUp is how long a side runs before it is measured. patience bounds retries during a preparation.
	warmUp, patience = time.Second, 30 * time.Second
	// quotasTarget is the most that limits should cost, in percent.
	quotasTarget = 2

	costColumns = "what | without: | with: | more time: | more processor time:"
)

// costPart is a feature whose cost is measured by running with and without it.
type costPart struct {
	name    string
	measure func(context.Context, *stage) error
}

func (p costPart) String() string { return p.name }

var costParts = []costPart{
	{"admission", measureAdmission},
	{"tenant", measureTenantKeys},
	{"mode", served("cluster mode and standalone", 15, side{system: standalone}, single, "point", "hop2", "create")},
	{"instructions", countInstructions},
	{"busy", measureBusyTenant},
	{"audit", served("audit on and off", 0, side{system: unaudited}, single, "point", "create")},
	{"bolt", served("over HTTP and over Bolt", 0, single, singleBolt, "point", "hop2", "create")},
	{"bolt-stream", measureStream},
	{"noise", served("two equal nodes", 0, side{system: secondNode}, single, "point", "create")},
}

var requestNames = map[string]string{"point": "point read", "hop2": "two-hop read (5 × 5)", "create": "single create"}

func measureCost(ctx context.Context, o options, r *report.Report) (err error) {
	chosen, err := choose(costParts, o.only)
	if err := cmp.Or(err, checkUsageIsKnown()); err != nil {
		return err
	}
	for plan := range strings.SplitSeq(o.plans, ",") {
		if _, err := tenancy.LookupPlan(plan); err != nil {
			return fmt.Errorf("-plans: %w", err)
		}
	}
	release, err := keepToOneProcessor(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, release()) }()
	s := newStage(o, r)
	s.size = bench.DefaultSize()
	s.size.People = cmp.Or(o.size.People, costPeople)
	for _, p := range chosen {
		if err := errors.Join(p.measure(ctx, s), s.clear()); err != nil {
			return fmt.Errorf("%s: %w", p, err)
		}
	}
	return nil
}

// keepToOneProcessor confines this process, and those that it starts, until release. Waking another processor can take a virtual
// machine longer than a request.
func keepToOneProcessor(ctx context.Context) (release func() error, err error) {
	pid := strconv.Itoa(os.Getpid())
	shown, err := output(ctx, ".", nil, "taskset", "--cpu-list", "--pid", pid)
	if err != nil {
		return nil, err
	}
	allowed := shown[strings.LastIndexByte(shown, ' ')+1:] // such as 0-3,6
	confine := func(list string) error {
		_, err := output(context.WithoutCancel(ctx), ".", nil, "taskset", "--all-tasks", "--cpu-list", "--pid", list, pid)
		runtime.SetDefaultGOMAXPROCS()
		return err
	}
	first := strings.FieldsFunc(allowed, func(r rune) bool { return r == '-' || r == ',' })[0]
	return func() error { return confine(allowed) }, confine(first)
}

// overhead is two samples that were measured together.
type overhead struct{ without, with sample }

// moreTime and moreProcessor are in percent.
func (p overhead) moreTime() float64      { return 100 * (p.with.time/p.without.time - 1) }
func (p overhead) moreProcessor() float64 { return 100 * (p.with.server/p.without.server - 1) }

func mean(all ...overhead) (m overhead) {
	count := float64(len(all))
	for _, p := range all {
		m.without.time += p.without.time / count
		m.without.server += p.without.server / count
		m.with.time += p.with.time / count
		m.with.server += p.with.server / count
	}
	return m
}

// middleHalf returns the mean of the middle half of the pairs, which drops those that other work has disturbed.
func middleHalf(without, with []sample) overhead {
	all := make([]overhead, len(with))
	for i := range all {
		all[i] = overhead{without[i], with[i]}
	}
	slices.SortFunc(all, func(a, b overhead) int { return cmp.Compare(a.moreTime(), b.moreTime()) })
	return mean(all[len(all)/4 : len(all)-len(all)/4]...)
}

// reportCost adds a row that shows a figure of both sides. target bounds the figure's increase in percent; 0 is none.
func reportCost(r *report.Report, what string, target float64, figure func(sample) float64, runs ...overhead) {
	without := load.SeriesOf(runs, func(p overhead) float64 { return figure(p.without) })
	with := load.SeriesOf(runs, func(p overhead) float64 { return figure(p.with) })
	processor := "–"
	if runs[0].with.server > 0 {
		processor = report.Percent(load.SeriesOf(runs, overhead.moreProcessor).Spread())
	}
	r.Results.Row(costColumns, what, report.Time(without.Spread().Median), report.Time(with.Spread().Median),
		report.Percent(load.SeriesOf(runs, overhead.moreTime).Spread()), processor)
	if more := 100 * (with.Over(without).Spread().Median - 1); target > 0 {
		r.Target(what, fmt.Sprintf("%.1f %%", more), fmt.Sprintf("< %g %%", target), more < target)
	}
}

// requestTime is how long one of the clients waits for an answer.
func requestTime(s sample) float64 { return s.time * costClients }

// served returns a part in which two sides answer the same workloads, all on the data of the first.
func served(what string, target float64, without, with side, workloads ...string) func(context.Context, *stage) error {
	return func(ctx context.Context, s *stage) error {
		for _, name := range workloads {
			w, err := bench.NewWorkload(name, s.size)
			if err != nil {
				return err
			}
			runs, err := alternate(ctx, s.options, name+" "+what, func(i int) (*entrant, error) {
				return s.enter(ctx, w, []side{without, with}[i], costClients)
			})
			if err != nil {
				return err
			}
			reportCost(s.report, requestNames[name]+", "+what, target, requestTime, runs...)
		}
		return nil
	}
}

// alternate measures the entrants 0 (without) and 1 (with) in time slices, and returns the overhead of each run.
func alternate(ctx context.Context, o options, name string, enter func(i int) (*entrant, error)) (runs []overhead, err error) {
	both := make([]*entrant, 2)
	for i := range both {
		if both[i], err = enter(i); err != nil {
			return nil, err
		}
		defer both[i].crowd.Close()
		if err := awaitSteady(ctx, both[i]); err != nil {
			return nil, err
		}
	}
	for range o.runs {
		samples, err := load.RunPaired(max(1, int(o.span/timeSlice)), both, func(e *entrant) (sample, error) { return e.run(ctx, timeSlice, serverUsage) })
		if err != nil {
			return nil, err
		}
		runs = append(runs, middleHalf(samples[0], samples[1]))
	}
	return runs, errors.Join(both[0].examine(ctx, o, name+" without", 5*o.span), both[1].examine(ctx, o, name+" with", 5*o.span))
}

// awaitSteady verifies a side and warms it up. It retries refusals, as a tenant may wait for the first share of its rate.
func awaitSteady(ctx context.Context, e *entrant) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var last error
	err := cluster.Until(ctx, e.side.String()+" to answer without a refusal", func() (bool, error) {
		if _, last = e.crowd.Verify(ctx); last == nil {
			_, last = e.crowd.Run(ctx, warmUp)
		}
		_, refused := errors.AsType[*load.Refusal](last)
		return !refused, nil
	})
	return errors.Join(err, last)
}

// busyLimits are no limits, and those of a large plan, which no load on one machine reaches.
var busyLimits = [2]map[string]any{
	{"requests_per_second": nil, "burst": nil, "requests_per_month": nil, "writes_per_month": nil},
	{"requests_per_second": 100_000, "burst": 200_000, "requests_per_month": 1_000_000_000, "writes_per_month": 1_000_000_000},
}

// measureBusyTenant compares a tenant with limits and one without on the same node, since two nodes differ by more than
// limits cost. Each run has its own node, so that the result does not depend on one start.
func measureBusyTenant(ctx context.Context, s *stage) error {
	o, names, runs := s.options, []string{"point", "create"}, map[string][]overhead{}
	o.runs, o.span = 1, 2*o.span
	for range s.runs {
		for _, name := range names {
			run, err := s.swapLimits(ctx, o, name)
			if err != nil {
				return err
			}
			runs[name] = append(runs[name], run)
		}
		if err := s.clear(); err != nil {
			return err
		}
		o.profile = "" // only the first run is profiled
	}
	for _, name := range names {
		reportCost(s.report, requestNames[name]+", one busy tenant, quotas and their headers on and off", quotasTarget, requestTime, runs[name]...)
	}
	return nil
}

// swapLimits gives each of two tenants limits for half of the time, as even equal tenants differ by up to a percent.
func (s *stage) swapLimits(ctx context.Context, o options, name string) (overhead, error) {
	w, err := bench.NewWorkload(name, s.size)
	if err != nil {
		return overhead{}, err
	}
	var halves []overhead
	for _, order := range [][2]system{{oneNode, secondTenant}, {secondTenant, oneNode}} {
		half, err := alternate(ctx, o, name+" busy", func(i int) (*entrant, error) {
			server, err := s.server(ctx, order[i], w.Data)
			if err == nil {
				err = server.(*nexus).setLimits(ctx, busyLimits[i])
			}
			if err != nil {
				return nil, err
			}
			return connect(ctx, server, single, w, costClients)
		})
		if err != nil {
			return overhead{}, err
		}
		halves = append(halves, half...)
	}
	return mean(halves...), nil
}

const (
	streamedRows = 500_000
	tenColumns   = "UNWIND range(1, $rows) AS i RETURN i, i AS b, i AS c, i AS d, i AS e, 'text' AS f, 'text' AS g, 1.5 AS h, true AS j, $id AS k"
)

// measureStream measures how many rows a node sends over Bolt for each second of its processor time.
func measureStream(ctx context.Context, s *stage) error {
	server, err := s.server(ctx, oneNode, bench.Data{})
	if err != nil {
		return err
	}
	conn, err := server.(*nexus).dialOne(ctx, singleBolt)
	if err != nil {
		return err
	}
	defer conn.Close()
	request, err := conn.Prepare(load.Statement{Text: tenColumns, Parameters: map[string]any{"rows": streamedRows, "id": load.FirstNumber}})
	if err != nil {
		return err
	}
	rates, err := load.RunPaired(s.runs, []*load.Target{{Conn: conn, Request: request}}, func(t *load.Target) (float64, error) {
		before := serverUsage(server)
		result, err := load.Run(ctx, []*load.Target{t}, &load.Numbers{}, 0)
		return float64(streamedRows*result.Latencies.Count()) / serverUsage(server).since(before).Seconds(), err
	})
	if err == nil {
		s.report.Results.Note("Rows of ten columns over Bolt, for each second of the node's processor time: %s.", report.Range(load.Series(rates[0]).Spread()))
	}
	return err
}
