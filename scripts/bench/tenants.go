package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// population is a run of `nexus bench --tenants` on a new cluster.
type population struct {
	plan string
	// hub creates the tenants at a development hub, instead of through /admin.
	hub bool
	// idle is the number of idle tenants for each active one.
	idle   int
	access bench.Access
}

type populations []population

var (
	adminTenants = populations{{plan: "pro", access: bench.Uniform}, {plan: "pro", access: bench.Zipf}}
	hubTenants   = populations{
		{plan: "free", hub: true, access: bench.Uniform},
		{plan: "pro", hub: true, idle: 9, access: bench.Uniform},
	}
)

// zipfRate replaces the plan's rate under Zipf's law. The busiest tenants would otherwise wait for tokens, and hold the connections.
const zipfRate = 10_000

const tenantColumns = "tenants: | active: | plan | access | `local` point reads a second: | ratio: | creates a second: | ratio:"

func (all populations) measure(ctx context.Context, o options, r *report.Report) error {
	refused := 0
	for _, p := range all {
		results, err := p.run(ctx, o)
		if err != nil {
			return err
		}
		for four := range slices.Chunk(results, 4) { // reads and creates, each of the one tenant and of the many
			reportTenants(r, four[1], four[3])
		}
		for _, result := range results {
			refused += int(result.BelowLimit)
		}
	}
	r.Results.Note("Requests refused below their limits: %s.", report.Count(refused))
	return nil
}

func (p population) run(ctx context.Context, o options) (_ []bench.TenantResult, err error) {
	n, err := startNexus(ctx, o, cluster.Options{Hub: p.hub})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	operator, err := n.operator()
	if err != nil {
		return nil, err
	}
	if p.access == bench.Zipf {
		change := map[string]any{"limits": map[string]int{"requests_per_second": zipfRate, "burst": 2 * zipfRate}}
		if _, err := operator.Do(ctx, http.MethodPatch, "/admin/plans/"+p.plan, change); err != nil {
			return nil, err
		}
	}
	run := bench.TenantOptions{
		GroupSpec: bench.GroupSpec{Plan: p.plan, Tenants: (1 + p.idle) * o.tenants, Active: o.tenants, Local: true},
		Keep:      true, Workloads: bench.TenantWorkloads(), Accesses: []bench.Access{p.access}, Span: o.span, Rounds: o.runs,
		Note: func(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) },
	}
	if hub := n.cluster.Hub; hub != nil {
		key, err := provision.ReadKey(filepath.Join(hub.Dir, "service.key"))
		if err != nil {
			return nil, err
		}
		if run.Hub, err = client.New(client.Options{Addresses: []string{hub.HTTP}, Key: key}); err != nil {
			return nil, err
		}
	}
	return bench.RunTenants(ctx, operator, run)
}

func reportTenants(r *report.Report, reads, creates bench.TenantResult) {
	access := "in turn"
	if reads.Access == bench.Zipf {
		access = "Zipf"
	}
	readRatio, createRatio := report.Number(reads.Ratio), report.Number(creates.Ratio)
	r.Results.Row(tenantColumns, report.Count(reads.Tenants), report.Count(reads.Active), "`"+reads.Plan+"`", access,
		report.Number(reads.PerSecond), readRatio, report.Number(creates.PerSecond), createRatio)
	if reads.Access != bench.Zipf {
		r.Headline(report.Count(reads.Tenants)+" tenants with limits, in rotation",
			fmt.Sprintf("reads %s ×, creates %s × one tenant without limits", readRatio, createRatio), report.Speed(reads.Ratio, creates.Ratio))
	}
}
