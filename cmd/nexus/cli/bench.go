package cli

import (
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/bench"
)

// maxBenchClients is as many requests as a node takes at once.
const maxBenchClients = 2048

var benchColumns = []string{"workload", "protocol", "clients", "per_second", "slowest_run", "fastest_run", "p50_ms", "p99_ms", "max_ms"}

func (p *program) benchCommand() *cobra.Command {
	o := bench.Options{Size: bench.DefaultSize()}
	consistency := ""
	var tenants tenantBenchFlags
	command := &cobra.Command{
		Use:   "bench",
		Short: "Measure a running cluster, in a temporary database",
		Long: "Measure a running cluster, in a temporary database.\n\n" +
			"The clients are spread over all of --addr. Their requests and data count against the tenant's limits and bill:\n" +
			"use a tenant of its own, on the plan unlimited.\n\nWorkloads: " + strings.Join(bench.WorkloadNames(), ", ") + "\n\n" +
			"With --tenants and an operator's key, it creates that many tenants and one without limits, measures both in turn,\n" +
			"and removes them. The defaults are then --only point,create --consistency local --for 1s --runs 7.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := checkBenchFlags(c.Flags().Changed); err != nil {
				return err
			}
			if err := checkBench(o, consistency); err != nil {
				return err
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			o.Local, o.Note = consistency == "local", p.printer().Note
			if c.Flags().Changed("tenants") {
				return p.benchTenants(c, cluster, &tenants, o)
			}
			results, err := bench.Run(c.Context(), cluster, o)
			if len(results) == 0 {
				return err
			}
			return errors.Join(err, p.printValue(map[string]any{"results": results}, "results", benchColumns))
		},
	}
	flags := command.Flags()
	flags.StringSliceVar(&o.Workloads, "only", []string{"point", "hop1", "hop2", "hop3", "group", "paths", "create", "unwind"}, "workloads to run")
	flags.StringSliceVar(&o.Bolt, "bolt", nil, "host:port of the nodes' Bolt ports, to measure over Bolt too; with TLS if --addr has https")
	flags.DurationVar(&o.Span, "for", 2*time.Second, "duration of one run")
	flags.IntVar(&o.Runs, "runs", 3, "number of runs of each workload")
	flags.IntVar(&o.Clients, "clients", 0, "number of concurrent clients (default: 4 to 64, by workload)")
	flags.StringVar(&consistency, "consistency", "strong", "strong or local, for reads over HTTP")
	flags.IntVar(&o.Size.People, "people", o.Size.People, "nodes of the graph for reads, with five relationships each")
	flags.IntVar(&o.Size.Documents, "documents", o.Size.Documents, "vectors and texts to search in")
	flags.IntVar(&o.Size.Dimensions, "dimensions", o.Size.Dimensions, "dimensions of those vectors")
	tenants.register(command)
	return command
}

func checkBench(o bench.Options, consistency string) error {
	for _, name := range o.Workloads {
		if !slices.Contains(bench.WorkloadNames(), name) {
			return usage("--only has %q: the workloads are %s", name, strings.Join(bench.WorkloadNames(), ", "))
		}
	}
	for _, address := range o.Bolt {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return usage("--bolt has %q, which is not host:port", address)
		}
	}
	switch err := o.Size.Check(); {
	case err != nil:
		return usage("%s", err)
	case len(o.Workloads) == 0:
		return usage("--only names no workload")
	case o.Span <= 0 || o.Runs < 1:
		return usage("--for and --runs must be more than 0")
	case o.Clients < 0 || o.Clients > maxBenchClients:
		return usage("--clients must be between 1 and %d", maxBenchClients)
	case consistency != "strong" && consistency != "local":
		return usage("--consistency must be strong or local")
	}
	return nil
}
