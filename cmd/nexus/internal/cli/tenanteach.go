package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/internal/eachtenant"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// maxParallelTenants is as many as the client keeps connections for.
const maxParallelTenants = 64

// tenantFilter selects tenants. An empty list selects all.
type tenantFilter struct{ plans, tenants []string }

func (p *program) tenantEachCommand() *cobra.Command {
	var (
		options    eachtenant.Options
		filter     tenantFilter
		parameters []string
	)
	command := &cobra.Command{
		Use: "each FILE", Short: "Run a Cypher script in every tenant; - reads it from standard input", Args: cobra.ExactArgs(1),
		Long: "Each statement is a transaction. A tenant's script ends at its first failure, and the other tenants go on.\n" +
			"The output is a line of JSON for each tenant. The command creates a temporary key in each, so it needs\n" +
			"the permissions tenant.read and key.write. Tenants are billed, and their limits apply.\n" +
			"With --once, each database records its progress, and another run does only what is missing.",
		RunE: func(c *cobra.Command, arguments []string) (err error) {
			if err := p.checkEachFlags(c, options, filter); err != nil {
				return err
			}
			given, err := parseParameters(parameters)
			if err != nil {
				return err
			}
			options.Parameters = apiclient.Params{}
			for name, value := range given {
				options.Parameters[name] = value
			}
			script, err := p.readScript(arguments[0])
			if err != nil {
				return usage("%s", err)
			}
			return p.runInTenants(c.Context(), script, filter, options)
		},
	}
	flags := command.Flags()
	flags.StringVar(&options.Once, "once", "", "name of a migration, whose statements take effect once in each tenant")
	flags.StringSliceVar(&filter.plans, "plan", nil, "only the tenants of these plans")
	flags.StringSliceVar(&filter.tenants, "tenant", nil, "only these tenants, by name or id")
	flags.StringVar(&options.Database, "database", "", "database in each tenant (default: default)")
	flags.StringArrayVar(&parameters, "param", nil, "parameter as NAME=JSON, or NAME=@FILE for the JSON in a file; can be repeated")
	flags.IntVar(&options.Parallel, "parallel", 8, "number of tenants at a time")
	flags.DurationVar(&options.Timeout, "timeout", 15*time.Minute, "time limit for a tenant; its key expires a minute later")
	flags.BoolVar(&options.DryRun, "dry-run", false, "check the script, and show how many statements would run in each tenant")
	return command
}

// checkEachFlags refuses empty values too: an unset variable of a shell script must not select all tenants, or repeat a migration.
func (p *program) checkEachFlags(c *cobra.Command, o eachtenant.Options, filter tenantFilter) error {
	for name, values := range map[string][]string{"plan": filter.plans, "tenant": filter.tenants, "once": {o.Once}, "database": {o.Database}} {
		if c.Flags().Changed(name) && (len(values) == 0 || slices.ContainsFunc(values, func(v string) bool { return strings.TrimSpace(v) == "" })) {
			return usage("--%s is empty", name)
		}
	}
	switch {
	case o.Parallel < 1 || o.Parallel > maxParallelTenants:
		return usage("--parallel must be from 1 to %d", maxParallelTenants)
	case o.Timeout < time.Second:
		return usage("--timeout must be at least 1s")
	case p.format != "" && p.format != output.FormatJSON:
		return usage("the output is a line of JSON for each tenant: leave out -o")
	}
	return nil
}

func (p *program) readScript(path string) (eachtenant.Script, error) {
	if path == "-" {
		return eachtenant.ReadScript(p.in)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return eachtenant.ReadScript(file)
}

func (p *program) runInTenants(ctx context.Context, script eachtenant.Script, filter tenantFilter, options eachtenant.Options) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	tenants, unlisted := cluster.Tenants(ctx)
	if tenants == nil {
		return unlisted
	}
	if tenants, err = filter.apply(ctx, cluster, tenants); err != nil {
		return errors.Join(err, unlisted)
	}
	job, err := eachtenant.NewJob(script, tenants, options)
	if err != nil {
		return usage("%s", err)
	}
	bar, lines := p.progress("tenants"), json.NewEncoder(p.out)
	lines.SetEscapeHTML(false)
	counts, reported := map[string]int{}, 0
	err = job.Run(ctx, cluster, func(r *eachtenant.Report) error {
		counts[r.Status]++
		reported++
		bar.erase()
		defer bar.update(uint64(reported), uint64(len(tenants)))
		return lines.Encode(r)
	})
	bar.end()
	summary := fmt.Sprintf("%d of %d tenants", reported, len(tenants))
	for _, status := range []string{eachtenant.Done, eachtenant.Unchanged, eachtenant.Pending, eachtenant.Failed} {
		if counts[status] > 0 {
			summary += fmt.Sprintf(", %d %s", counts[status], status)
		}
	}
	switch p.printer().Note("%s", summary); {
	case err != nil:
		return err
	case unlisted != nil:
		return &partlyDone{unlisted.Error()}
	case counts[eachtenant.Failed] > 0:
		return &partlyDone{fmt.Sprintf("the script failed in %d tenants: their lines say why", counts[eachtenant.Failed])}
	}
	return nil
}

// apply returns the selected tenants. A plan or a tenant that does not exist is an error.
func (f tenantFilter) apply(ctx context.Context, cluster *client.Client, all []types.Tenant) ([]types.Tenant, error) {
	for _, plan := range f.plans {
		if slices.ContainsFunc(all, func(t types.Tenant) bool { return t.Plan == plan }) {
			continue
		}
		if list, err := cluster.API().Admin().Plans(ctx); err != nil {
			return nil, err
		} else if !slices.ContainsFunc(list.Plans, func(p types.TenantPlan) bool { return p.Name == plan }) {
			return nil, usage(`there is no plan %q: "nexus plan ls" lists them`, plan)
		}
	}
	byName, exists, chosen := map[string]string{}, map[string]bool{}, map[string]bool{}
	for _, t := range all {
		byName[t.Name], exists[t.ID] = t.ID, true
	}
	for _, argument := range f.tenants {
		id, explicit := explicitTenantID(argument)
		if named, found := byName[argument]; found && !explicit {
			if id = named; exists[argument] && named != argument {
				return nil, ambiguousTenant(argument, named)
			}
		} else if !exists[id] {
			return nil, unknownTenant(argument)
		}
		chosen[id] = true
	}
	return slices.DeleteFunc(all, func(t types.Tenant) bool {
		return len(f.plans) > 0 && !slices.Contains(f.plans, t.Plan) || len(f.tenants) > 0 && !chosen[t.ID]
	}), nil
}
