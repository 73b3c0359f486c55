package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

// options are the flags.
type options struct {
	runs    int
	span    time.Duration
	profile string
	points  int
	dir     string // the folder of this run
	// Of the part quotas.
	tenants            int
	plans              []string
	rateHeaders, reads bool
}

// parts holds what can be measured by itself, in the order of the table.
var parts = []struct {
	name string
	run  func(context.Context, options) error
}{
	{"admission", measureAdmission},
	{"tenant", measureTenant},
	{"mode", measureMode},
	{"quotas", measureQuotas},
	{"busy", measureBusyTenant},
	{"audit", measureAudit},
	{"bolt", measureBolt},
	{"noise", measureNoise},
}

func main() {
	var o options
	var names []string
	for _, p := range parts {
		names = append(names, p.name)
	}
	flag.IntVar(&o.runs, "runs", 10, "number of pairs in each comparison")
	flag.DurationVar(&o.span, "for", time.Second, "measure each side of a pair for this long")
	only := flag.String("only", "", "comma-separated parts to run: "+strings.Join(names, ", ")+" (default all)")
	flag.StringVar(&o.profile, "profile", "", "write a CPU profile of each side and request to this folder")
	flag.IntVar(&o.points, "points", 20_000, "number of nodes in the graph (with five relationships each)")
	flag.IntVar(&o.tenants, "tenants", 10_000, "quotas: number of tenants on each side")
	plans := flag.String("plans", "pro", "quotas: comma-separated plans to compare with no limits")
	flag.BoolVar(&o.rateHeaders, "rate-headers", false, "quotas: include the rate limit headers, which only tenants with limits get")
	flag.BoolVar(&o.reads, "reads", false, "quotas: measure only reads")
	flag.Parse()
	o.plans = strings.Split(*plans, ",")
	if *only != "" {
		names = strings.Split(*only, ",")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, o, names); err != nil {
		fmt.Fprintln(os.Stderr, "cost:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, names []string) (err error) {
	if o.runs < 1 || o.tenants < 1 || o.span <= 0 {
		return errors.New("-runs, -tenants and -for must be more than 0")
	}
	for _, plan := range o.plans {
		if _, err := tenancy.LookupPlan(plan); err != nil {
			return fmt.Errorf("-plans: %w", err)
		}
	}
	if o.dir, err = os.MkdirTemp("", "nexus-cost-"); err != nil {
		return fmt.Errorf("create a temporary folder: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
	release, err := cluster.Alone(ctx)
	if err != nil {
		return err
	}
	defer release()
	fmt.Printf("%s; median (min – max) of %d pairs\n\n%s", load.Machine(), o.runs, tableHead)
	known := 0
	for _, p := range parts {
		if !slices.Contains(names, p.name) {
			continue
		}
		known++
		if err := p.run(ctx, o); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
	}
	if known != len(names) {
		return fmt.Errorf("unknown part in %s", strings.Join(names, ", "))
	}
	return nil
}
