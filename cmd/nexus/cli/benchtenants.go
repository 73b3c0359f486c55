package cli

import (
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

const (
	maxBenchTenants = 1_000_000
	// With --tenants, runs are shorter and more by default, as each is compared with its neighbour.
	tenantBenchSpan   = time.Second
	tenantBenchRounds = 7
)

var (
	tenantBenchColumns = []string{
		"workload", "access", "tenants", "active", "plan", "per_second", "ratio", "p50_ms", "p99_ms", "max_ms", "refused_over_limit", "refused_below_limit",
	}
	// The flags of "nexus bench" that apply only with --tenants, and only without.
	flagsWithTenants    = []string{"plan", "active", "access", "hub", "hub-key-file", "keep"}
	flagsWithoutTenants = []string{"bolt", "people", "documents", "dimensions"}
)

// tenantBenchFlags are the flags of "nexus bench --tenants".
type tenantBenchFlags struct {
	bench.GroupSpec
	accesses        []string
	hub, hubKeyFile string
	keep            bool
}

func (f *tenantBenchFlags) register(c *cobra.Command) {
	flags := c.Flags()
	flags.IntVar(&f.Tenants, "tenants", 0, "create this many tenants and measure them beside one without limits; needs an operator's key")
	flags.StringVar(&f.Plan, "plan", "free", "plan of the tenants")
	flags.IntVar(&f.Active, "active", 0, "how many of the tenants get requests (default: all)")
	flags.StringSliceVar(&f.accesses, "access", []string{string(bench.Uniform), string(bench.Zipf)}, "how requests are spread over the tenants")
	flags.StringVar(&f.hub, "hub", "", "URL of the cluster's development hub, to create the tenants there instead of through /admin")
	flags.StringVar(&f.hubKeyFile, "hub-key-file", "", "file with the service key of --hub")
	flags.BoolVar(&f.keep, "keep", false, "do not remove the tenants at the end")
}

// checkBenchFlags refuses flags that do not apply together.
func checkBenchFlags(given func(flag string) bool) error {
	misplaced, why := flagsWithTenants, "applies only with --tenants"
	if given("tenants") {
		misplaced, why = flagsWithoutTenants, "does not apply with --tenants"
	}
	if i := slices.IndexFunc(misplaced, given); i >= 0 {
		return usage("--%s %s", misplaced[i], why)
	}
	return nil
}

// options checks the flags and combines them with those that "nexus bench" always has.
func (f *tenantBenchFlags) options(given func(flag string) bool, common bench.Options) (o bench.TenantOptions, err error) {
	o = bench.TenantOptions{GroupSpec: f.GroupSpec, Keep: f.keep, Span: tenantBenchSpan, Rounds: tenantBenchRounds, Clients: common.Clients, Note: common.Note}
	o.Local = common.Local || !given("consistency")
	if !given("active") {
		o.Active = o.Tenants
	}
	if given("for") {
		o.Span = common.Span
	}
	if given("runs") {
		o.Rounds = common.Runs
	}
	switch {
	case o.Tenants < 1 || o.Tenants > maxBenchTenants:
		return o, usage("--tenants must be between 1 and %d", maxBenchTenants)
	case o.Active < 1 || o.Active > o.Tenants:
		return o, usage("--active must be between 1 and --tenants")
	case o.Plan == "":
		return o, usage("--plan names no plan")
	case len(f.accesses) == 0:
		return o, usage("--access must be uniform, zipf or both")
	case given("hub") != given("hub-key-file"):
		return o, usage("--hub and --hub-key-file must be given together")
	}
	for _, name := range f.accesses {
		access := bench.Access(name)
		if access != bench.Uniform && access != bench.Zipf {
			return o, usage("--access has %q: it must be uniform, zipf or both", name)
		}
		o.Accesses = append(o.Accesses, access)
	}
	o.Workloads = bench.TenantWorkloads()
	if given("only") {
		o.Workloads, err = tenantWorkloads(common.Workloads)
	}
	return o, err
}

func tenantWorkloads(names []string) (chosen []bench.TenantWorkload, err error) {
	all := bench.TenantWorkloads()
	for _, name := range names {
		i := slices.IndexFunc(all, func(w bench.TenantWorkload) bool { return w.Name == name })
		if i < 0 {
			return nil, usage("--only has %q: with --tenants the workloads are point and create", name)
		}
		chosen = append(chosen, all[i])
	}
	return chosen, nil
}

func (f *tenantBenchFlags) hubClient() (*client.Client, error) {
	key, err := provision.ReadKey(f.hubKeyFile)
	if err != nil {
		return nil, usage("--hub-key-file: %s", err)
	}
	hub, err := client.New(client.Options{Addresses: []string{f.hub}, Key: key})
	if err != nil {
		return nil, usage("--hub: %s", err)
	}
	return hub, nil
}

func (p *program) benchTenants(c *cobra.Command, operator *client.Client, f *tenantBenchFlags, common bench.Options) error {
	o, err := f.options(c.Flags().Changed, common)
	if err == nil && c.Flags().Changed("hub") {
		o.Hub, err = f.hubClient()
	}
	if err != nil {
		return err
	}
	results, err := bench.RunTenants(c.Context(), operator, o)
	if len(results) == 0 {
		return err
	}
	return errors.Join(err, p.printValue(map[string]any{"results": results}, "results", tenantBenchColumns))
}
