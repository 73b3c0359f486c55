package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// TenantOptions say what RunTenants measures.
type TenantOptions struct {
	GroupSpec
	// Hub has the service key of the cluster's development hub; nil creates the tenants through /admin.
	Hub *client.Client
	// Keep leaves the tenants in the cluster.
	Keep      bool
	Workloads []TenantWorkload
	Accesses  []Access
	// Span is how long each side runs in each of the Rounds.
	Span   time.Duration
	Rounds int
	// Clients is 0 for each workload's usual number.
	Clients int
	// Note reports progress.
	Note func(format string, args ...any)
}

// TenantResult is one side of a comparison. Rates and times are those of the requests that succeeded.
type TenantResult struct {
	Workload string `json:"workload"`
	Access   Access `json:"access"`
	Tenants  int    `json:"tenants"`
	Active   int    `json:"active"`
	Plan     string `json:"plan"`
	Clients  int    `json:"clients"`
	// PerSecond is the median of the rounds.
	PerSecond  float64 `json:"per_second"`
	SlowestRun float64 `json:"slowest_run"`
	FastestRun float64 `json:"fastest_run"`
	// Ratio is the median of each round's rate over that of the one tenant in the same round.
	Ratio        float64 `json:"ratio"`
	LowestRatio  float64 `json:"lowest_ratio"`
	HighestRatio float64 `json:"highest_ratio"`
	P50Ms        float64 `json:"p50_ms"`
	P99Ms        float64 `json:"p99_ms"`
	MaxMs        float64 `json:"max_ms"`
	// Succeeded, OverLimit and BelowLimit add up to the requests of all rounds. See [Tally].
	Succeeded        uint64   `json:"succeeded"`
	OverLimit        uint64   `json:"refused_over_limit"`
	BelowLimit       uint64   `json:"refused_below_limit"`
	OverLimitByCode  Refusals `json:"refused_over_limit_by_code,omitempty"`
	BelowLimitByCode Refusals `json:"refused_below_limit_by_code,omitempty"`
}

// RunTenants creates the tenants and one without limits, measures both, and removes them. For each access and workload it
// returns the result of the one tenant and then that of the many; with an error, the results so far.
func RunTenants(ctx context.Context, operator *client.Client, o TenantOptions) (results []TenantResult, err error) {
	population := newPopulation(operator, o.Hub)
	defer func() { err = errors.Join(preparationProblem(err), o.finish(ctx, population)) }()
	groups, err := o.prepare(ctx, population)
	if err != nil {
		return nil, err
	}
	for _, access := range o.Accesses {
		for _, w := range o.Workloads {
			one, many, err := o.compare(ctx, groups, w, access)
			if err != nil {
				return results, fmt.Errorf("%s, %s: %w", w.Name, access, err)
			}
			o.Note("%s, %s: %.0f a second, %.2f of one tenant's", w.Name, access, many.PerSecond, many.Ratio)
			for _, r := range []TenantResult{one, many} {
				if r.OverLimit+r.BelowLimit > 0 {
					o.Note("  refused on the plan %s: over its limits %s; below them %s", r.Plan, r.OverLimitByCode, r.BelowLimitByCode)
				}
			}
			results = append(results, one, many)
		}
	}
	return results, nil
}

// prepare returns the group of the one tenant and that of the many, filled and warm.
func (o TenantOptions) prepare(ctx context.Context, population *Population) (groups [2]*Group, err error) {
	o.Note("creating %d tenants on the plan %s, named %s…", o.Tenants, o.Plan, population.Prefix())
	started := time.Now()
	for i, spec := range []GroupSpec{{Plan: tenancy.PlanUnlimited, Tenants: 1, Active: 1, Local: o.Local}, o.GroupSpec} {
		if groups[i], err = population.Add(ctx, spec); err != nil {
			return groups, err
		}
	}
	o.Note("created in %.1f s; filling and warming up %d of them", time.Since(started).Seconds(), o.Active)
	for _, g := range groups {
		if err := g.Fill(ctx); err != nil {
			return groups, err
		}
		for _, w := range o.Workloads {
			if err := g.Warm(ctx, w); err != nil {
				return groups, err
			}
		}
	}
	o.Note("ready after %.1f s", time.Since(started).Seconds())
	return groups, nil
}

func (o TenantOptions) finish(ctx context.Context, population *Population) error {
	if o.Keep {
		o.Note("keeping the tenants named %s…", population.Prefix())
		return nil
	}
	o.Note("removing the tenants")
	return population.Remove(ctx)
}

// compare measures both groups in alternating rounds.
func (o TenantOptions) compare(ctx context.Context, groups [2]*Group, w TenantWorkload, access Access) (one, many TenantResult, err error) {
	clients := cmp.Or(o.Clients, w.Clients)
	var drivers [2]*Driver
	for i, g := range groups {
		if drivers[i], err = g.Connect(w, access, clients); err != nil {
			return one, many, err
		}
		defer drivers[i].Close()
		if _, err := drivers[i].RunFor(ctx, min(o.Span/4, time.Second)); err != nil {
			return one, many, err
		}
	}
	rounds, err := load.RunPaired(o.Rounds, drivers[:], func(d *Driver) (*Tally, error) { return d.RunFor(ctx, o.Span) })
	if err != nil {
		return one, many, err
	}
	one = TenantResult{Workload: w.Name, Access: access, Tenants: 1, Active: 1, Plan: tenancy.PlanUnlimited, Clients: clients}
	many = TenantResult{Workload: w.Name, Access: access, Tenants: o.Tenants, Active: o.Active, Plan: o.Plan, Clients: clients}
	one.summarize(rounds[0], rounds[0])
	many.summarize(rounds[1], rounds[0])
	return one, many, nil
}

// summarize fills in the figures of a side's rounds.
func (r *TenantResult) summarize(rounds, baseline []*Tally) {
	rates := load.SeriesOf(rounds, (*Tally).PerSecond)
	r.SlowestRun, r.PerSecond, r.FastestRun = rates.Spread().Rounded(1)
	r.LowestRatio, r.Ratio, r.HighestRatio = rates.Over(load.SeriesOf(baseline, (*Tally).PerSecond)).Spread().Rounded(3)
	var total Tally
	for _, round := range rounds {
		total.Add(round)
	}
	latencies := &total.Latencies
	r.P50Ms = ms(latencies.Quantile(0.5))
	r.P99Ms = ms(latencies.Quantile(0.99))
	r.MaxMs = ms(latencies.Max())
	r.Succeeded = latencies.Count()
	r.OverLimit = total.OverLimit.Total()
	r.BelowLimit = total.BelowLimit.Total()
	r.OverLimitByCode = total.OverLimit
	r.BelowLimitByCode = total.BelowLimit
}

// preparationProblem gives a refusal during the preparation the exit code that it has in other commands.
func preparationProblem(err error) error {
	if refused := refusalOf(err); refused != nil {
		return &client.Problem{Code: apierror.Code(refused.Code), Detail: err.Error()}
	}
	return err
}
