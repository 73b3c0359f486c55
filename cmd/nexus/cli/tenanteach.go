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

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/eachtenant"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// maxParallelTenants is as many as the client keeps connections for.
const maxParallelTenants = 64

// tenantFilter selects tenants. An empty list selects all.
type tenantFilter struct{ plans, tenants []string }

// tenantJobs has the commands that work in every tenant.
type tenantJobs struct{ *program }

// eachFlags are the flags of those commands.
type eachFlags struct {
	tenantFilter
	options    eachtenant.Options
	parameters []string
}

func (f *eachFlags) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringSliceVar(&f.plans, "plan", nil, "only the tenants of these plans")
	flags.StringSliceVar(&f.tenants, "tenant", nil, "only these tenants, by name or id")
	flags.StringVar(&f.options.Database, "database", "", "database in each tenant (default: default)")
	flags.IntVar(&f.options.Parallel, "parallel", 8, "number of tenants at a time")
	flags.DurationVar(&f.options.Timeout, "timeout", 15*time.Minute, "time limit for a tenant; its key expires a minute later")
}

func (f *eachFlags) addParameterFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&f.parameters, "param", nil, "parameter as NAME=JSON, or NAME=@FILE for the JSON in a file; can be repeated")
}

func (p tenantJobs) eachCommand() *cobra.Command {
	var each eachFlags
	command := &cobra.Command{
		Use: "each FILE", Short: "Run a Cypher script in every tenant; - reads it from standard input", Args: cobra.ExactArgs(1),
		Long: "Each statement is a transaction. A tenant's script ends at its first failure, and the other tenants go on.\n" +
			"The output is a line of JSON for each tenant. The command creates a temporary key in each, so it needs\n" +
			"the permissions tenant.read and key.write. Tenants are billed, and their limits apply.\n" +
			"With --once, each database records its progress, and another run does only what is missing. For migrations,\n" +
			"which need an order, use \"nexus tenant migrations\".",
		RunE: func(c *cobra.Command, arguments []string) error {
			if err := p.checkEachFlags(c, &each); err != nil {
				return err
			}
			script, err := p.readScript(arguments[0])
			if err != nil {
				return usage("%s", err)
			}
			counts, err := p.runInTenants(c.Context(), &each, func(tenants []types.Tenant) (*eachtenant.Job, error) {
				return eachtenant.NewJob(script, tenants, each.options)
			})
			if err == nil && counts[eachtenant.Failed] > 0 {
				return &partlyDone{fmt.Sprintf("the script failed in %d tenants: their lines say why", counts[eachtenant.Failed])}
			}
			return err
		},
	}
	each.addFlags(command)
	each.addParameterFlag(command)
	command.Flags().StringVar(&each.options.Once, "once", "", "name of a migration, whose statements take effect once in each tenant")
	command.Flags().BoolVar(&each.options.DryRun, "dry-run", false, "check the script, and show how many statements would run in each tenant")
	return command
}

// checkEachFlags checks the flags, and reads the parameters. It refuses empty values too: an unset variable of a shell script must
// not select all tenants, or repeat a migration.
func (p tenantJobs) checkEachFlags(c *cobra.Command, f *eachFlags) error {
	o := &f.options
	for name, values := range map[string][]string{"plan": f.plans, "tenant": f.tenants, "once": {o.Once}, "database": {o.Database}, "baseline": {o.Baseline}} {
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
	given, err := parseParameters(f.parameters)
	o.Parameters = apiclient.Params{}
	for name, value := range given {
		o.Parameters[name] = value
	}
	return err
}

func (p tenantJobs) readScript(path string) (eachtenant.Script, error) {
	if path == "-" {
		return eachtenant.ReadScript("", p.in)
	}
	file, err := os.Open(path)
	if err != nil {
		return eachtenant.Script{}, err
	}
	defer file.Close()
	return eachtenant.ReadScript("", file)
}

// runInTenants runs a job in the selected tenants, prints a line for each, and counts them by their status.
func (p tenantJobs) runInTenants(ctx context.Context, f *eachFlags, newJob func([]types.Tenant) (*eachtenant.Job, error)) (counts map[string]int, err error) {
	cluster, err := p.client()
	if err != nil {
		return nil, err
	}
	tenants, lost, unlisted := client.ListTenants(ctx, cluster, func(t types.Tenant) string { return t.ID })
	if tenants == nil {
		return nil, unlisted
	}
	if unlisted == nil && lost > 0 {
		unlisted = &partlyDone{describeLost(lost)}
	}
	tenants, err = f.apply(ctx, cluster, tenants)
	if unlisted != nil && hasCode(err, apierror.NotFound) { // the tenant may be in the part that the list lacks
		return nil, unlisted
	} else if err != nil {
		return nil, errors.Join(err, unlisted)
	}
	if len(f.tenants) > 0 { // all were found
		unlisted = nil
	}
	job, err := newJob(tenants)
	if err != nil {
		return nil, usage("%s", err)
	}
	bar := p.progress("tenants")
	lines := json.NewEncoder(p.out)
	lines.SetEscapeHTML(false)
	counts = map[string]int{}
	reported := 0
	// --cell only selects the tenants: one may move before its turn.
	err = job.Run(ctx, cluster.InCell(""), func(r *eachtenant.Report) error {
		counts[r.Status]++
		reported++
		bar.erase()
		defer bar.update(uint64(reported), uint64(len(tenants)))
		return lines.Encode(r)
	})
	bar.end()
	summary := fmt.Sprintf("%d of %d tenants", reported, len(tenants))
	for _, status := range []string{eachtenant.Done, eachtenant.Unchanged, eachtenant.Pending, eachtenant.Suspended, eachtenant.Deleted, eachtenant.Failed} {
		if counts[status] > 0 {
			summary += fmt.Sprintf(", %d %s", counts[status], status)
		}
	}
	p.printer().Note("%s", summary)
	if err == nil && unlisted != nil {
		err = &partlyDone{unlisted.Error()}
	}
	return counts, err
}

// listTenants is listAll for tenants, with a note on the lost ones.
func (p tenantJobs) listTenants(ctx context.Context) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	items, lost, missing := client.ListTenants(ctx, cluster, valueOfColumn("id"))
	if lost > 0 {
		p.printer().Note("warning: %s", describeLost(lost))
	}
	return p.printAll(items, missing, "tenants", tenantColumns)
}

func describeLost(count int) string {
	return fmt.Sprintf(`the service lacks %s that a cell has lost: "nexus doctor" says what to do`, countOfTenants(count))
}

func countOfTenants(n int) string {
	if n == 1 {
		return "1 tenant"
	}
	return fmt.Sprintf("%d tenants", n)
}

// apply returns the selected tenants. A plan or a tenant that does not exist is an error.
func (f tenantFilter) apply(ctx context.Context, cluster *client.Client, all []types.Tenant) ([]types.Tenant, error) {
	for _, plan := range f.plans {
		if slices.ContainsFunc(all, func(t types.Tenant) bool { return strings.EqualFold(t.Plan, plan) }) {
			continue
		}
		if list, err := cluster.API().Admin().Plans(ctx); err != nil {
			return nil, err
		} else if !slices.ContainsFunc(list.Plans, func(p types.TenantPlan) bool { return strings.EqualFold(p.Name, plan) }) {
			return nil, usage(`there is no plan %q: "nexus plan ls" lists them`, plan)
		}
	}
	byName := map[string]string{}
	exists := map[string]bool{}
	chosen := map[string]bool{}
	for _, t := range all {
		byName[t.Name] = t.ID
		exists[t.ID] = true
	}
	for _, argument := range f.tenants {
		id, explicit := explicitTenantID(argument)
		if named, found := byName[argument]; found && !explicit {
			id = named
			if exists[argument] && named != argument {
				return nil, ambiguousTenant(argument, named)
			}
		} else if !exists[id] {
			return nil, unknownTenant(argument)
		}
		chosen[id] = true
	}
	return slices.DeleteFunc(all, func(t types.Tenant) bool {
		hasPlan := slices.ContainsFunc(f.plans, func(plan string) bool { return strings.EqualFold(plan, t.Plan) })
		return len(f.plans) > 0 && !hasPlan || len(f.tenants) > 0 && !chosen[t.ID]
	}), nil
}
