package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/internal/tenantbench"
)

// options are the flags, which scripts/bench/cost describes and has checked.
type options struct {
	runs, tenants int
	span          time.Duration
	plans         []string
	workloads     []tenantbench.Workload
	profile, dir  string
	rateHeaders   bool
}

// comparison is the rounds of one workload and plan, before and after the clusters changed sides.
type comparison struct {
	What   string
	Halves [2][]pair
}

// pair is one round: the figures without limits, and with them.
type pair [2]figure

// figure is what one request took.
type figure struct{ Time, Processor time.Duration }

func main() {
	var o options
	flag.IntVar(&o.runs, "runs", 10, "number of rounds in each half")
	flag.IntVar(&o.tenants, "tenants", 10_000, "number of tenants on each side")
	flag.DurationVar(&o.span, "for", time.Second, "length of a round")
	plans := flag.String("plans", "pro", "comma-separated plans to compare with no limits")
	flag.StringVar(&o.profile, "profile", "", "directory for CPU profiles")
	flag.StringVar(&o.dir, "dir", "", "directory for the clusters")
	flag.BoolVar(&o.rateHeaders, "rate-headers", false, "include the rate limit headers")
	reads := flag.Bool("reads", false, "measure only reads")
	flag.Parse()
	if o.workloads = tenantbench.Workloads(); *reads {
		o.workloads = o.workloads[:1]
	}
	o.plans = strings.Split(*plans, ",")
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	all, err := measureQuotas(ctx, o)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(all)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "quotacost:", err)
		os.Exit(1)
	}
}
