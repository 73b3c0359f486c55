package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// limitFlag is the flag of one limit. It implements pflag.Value.
type limitFlag struct {
	name, help string
	limit      *types.Limit
}

func limitFlags(l *types.Limits) []limitFlag {
	return []limitFlag{
		{"max-nodes", "nodes in all databases", &l.MaxNodes},
		{"max-relationships", "relationships in all databases", &l.MaxRelationships},
		{"max-storage-bytes", "size of all databases, such as 2GiB", &l.MaxStorageBytes},
		{"max-databases", "number of databases", &l.MaxDatabases},
		{"requests-per-second", "rate of requests in the whole cluster", &l.RequestsPerSecond},
		{"burst", "requests that may arrive at once", &l.Burst},
		{"requests-per-month", "monthly quota of requests", &l.RequestsPerMonth},
		{"writes-per-month", "monthly quota of writes", &l.WritesPerMonth},
		{"max-query-ms", "time of one query, in milliseconds", &l.MaxQueryMs},
		{"max-result-rows", "rows that one query returns", &l.MaxResultRows},
		{"max-query-memory-bytes", "memory of one query, such as 256MiB", &l.MaxQueryMemoryBytes},
		{"max-derived-keys", "derived keys at a time", &l.MaxDerivedKeys},
	}
}

// field returns the name of the limit in JSON.
func (f limitFlag) field() string { return strings.ReplaceAll(f.name, "-", "_") }

func (f limitFlag) Type() string {
	if strings.HasSuffix(f.name, "-bytes") {
		return "SIZE"
	}
	return "N"
}

func (f limitFlag) String() string {
	if f.limit.IsZero() {
		return ""
	}
	return f.limit.String()
}

func (f limitFlag) Set(text string) error {
	switch number, err := strconv.ParseUint(text, 10, 63); {
	case text == "none":
		*f.limit = types.NoLimit()
	case err == nil:
		*f.limit = types.LimitOf(number)
	case f.Type() == "N":
		return errors.New("use an integer of at least 0, or none")
	default:
		bytes, err := config.ParseSize(text)
		if err != nil {
			return fmt.Errorf("%w, or none", err)
		}
		*f.limit = types.LimitOf(uint64(bytes))
	}
	return nil
}

// overrideFlag is the flag of a tenant's limit, which can also be handed back to the plan.
type overrideFlag struct {
	limitFlag
	reset *[]string
}

func (f overrideFlag) Set(text string) error {
	if text != "plan" {
		return f.limitFlag.Set(text)
	}
	*f.reset = append(*f.reset, f.field())
	return nil
}

const (
	cypherHelp    = `the form of element ids: "nexus" for n:0, or "neo4j" for 4:nexus:0`
	isolationHelp = `"serializable" or "read-committed": what transactions see of each other`
)

func (p tenantCommands) tenantSetCommand() *cobra.Command {
	var name, plan, cypher, isolation string
	var limits types.Limits
	var reset []string
	var reuseName bool
	command := &cobra.Command{
		Use: "set TENANT", Short: "Change a tenant's plan, limits, name or settings", Args: cobra.ExactArgs(1),
		Long: "A limit is a number, or none. It overrides the plan's, also after a change of plan, until it is given as the word plan.\n" +
			"The change applies on all nodes at once. A tenant above a lowered limit keeps its data and stops growing. The limits that HiveHub\n" +
			"sends for a user are set at the hub, and in the extended contract the plan too.",
		RunE: func(c *cobra.Command, arguments []string) error {
			var change types.TenantChange
			if c.Flags().Changed("name") {
				change.Name = &name
				change.ReuseName = reuseName
			} else if reuseName {
				return usage("--reuse-name needs --name")
			}
			if c.Flags().Changed("plan") {
				change.Plan = &plan
			}
			if c.Flags().Changed("cypher") {
				change.Cypher = &cypher
			}
			if c.Flags().Changed("isolation") {
				change.Isolation = &isolation
			}
			if limits != (types.Limits{}) {
				change.Limits = &limits
			}
			if reset != nil {
				change.ResetLimits = &reset
			}
			switch {
			case change == types.TenantChange{}:
				return usage("name what to change: --plan, --name, --cypher, --isolation, or a limit such as --max-nodes")
			case change.Plan != nil && plan == "": // the route would take it for unlimited
				return usage("--plan must not be empty")
			}
			id, err := p.tenantID(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			if err := checkSettingCypher(c.Context(), p.program, id, change.Cypher); err != nil {
				return err
			}
			answer, err := p.fetch(c.Context(), http.MethodPatch, "/admin/tenants/"+id, change)
			if err != nil {
				return err
			}
			return p.printer().Data(answer, func() (output.Table, error) { return tenantSettingsTable(answer) })
		},
	}
	flags := command.Flags()
	flags.StringVar(&plan, "plan", "", `name of a plan (see "nexus plan ls")`)
	flags.StringVar(&name, "name", "", "new name of the tenant")
	flags.BoolVar(&reuseName, "reuse-name", false, reuseNameHelp)
	flags.StringVar(&cypher, "cypher", "", cypherHelp)
	flags.StringVar(&isolation, "isolation", "", isolationHelp)
	for _, f := range limitFlags(&limits) {
		flags.Var(overrideFlag{f, &reset}, f.name, f.help)
	}
	return command
}

// tenantSettingsTable lists a tenant's name, plan and effective limits.
func tenantSettingsTable(answer []byte) (output.Table, error) {
	var tenant types.Tenant
	err := json.Unmarshal(answer, &tenant)
	table := output.Table{Columns: []string{"setting", "value"}, Rows: [][]string{{"id", tenant.ID}, {"name", tenant.Name}, {"plan", tenant.Plan}}}
	for _, f := range limitFlags(&tenant.Limits) {
		table.Rows = append(table.Rows, []string{f.field(), f.String()})
	}
	table.Rows = append(table.Rows, []string{"cypher", tenant.Cypher}, []string{"isolation", tenant.Isolation})
	return table, err
}

// checkSettingCypher is tenantcopy.CheckIDFormChange if a tenant is to get another form. form may be nil.
func checkSettingCypher(ctx context.Context, p *program, id string, form *string) error {
	if form == nil {
		return nil
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	refused := tenantcopy.CheckIDFormChange(ctx, cluster)
	if refused == nil {
		return nil
	}
	if tenant, err := cluster.API().Admin().Tenant(ctx, id); err == nil && tenant.Cypher == *form {
		return nil
	}
	return refused
}
