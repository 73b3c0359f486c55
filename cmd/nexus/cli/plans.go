package cli

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

func (p tenantCommands) planCommand() *cobra.Command {
	command := &cobra.Command{Use: "plan", Short: "Create, list, change and remove plans (operator key)", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(
		&cobra.Command{
			Use: "ls", Short: "List the plans with their limits and numbers of tenants", Args: cobra.NoArgs,
			RunE: func(c *cobra.Command, _ []string) error { return p.listPlans(c.Context()) },
		},
		p.planCreateCommand(),
		p.planSetCommand(),
		&cobra.Command{
			Use: "rm PLAN", Short: "Remove a plan that no tenant has", Args: cobra.ExactArgs(1),
			RunE: func(c *cobra.Command, arguments []string) error {
				if _, err := p.fetch(c.Context(), http.MethodDelete, planPath(arguments[0]), nil); err != nil {
					return err
				}
				p.printer().Note("removed plan %s", arguments[0])
				return nil
			},
		},
	)
	return command
}

func planPath(name string) string { return "/admin/plans/" + url.PathEscape(name) }

func (p tenantCommands) planCreateCommand() *cobra.Command {
	var request types.PlanRequest
	command := &cobra.Command{
		Use: "create NAME", Short: "Create a plan", Args: cobra.ExactArgs(1),
		Long: "A limit is a number, or none. Those that are not given are copied from another plan.",
		RunE: func(c *cobra.Command, arguments []string) error {
			request.Name = arguments[0]
			return p.printPlan(c.Context(), http.MethodPost, "/admin/plans", request)
		},
	}
	command.Flags().StringVar(&request.From, "from", "", "plan whose limits are copied (default: free)")
	addLimitFlags(command, &request.Limits)
	return command
}

func (p tenantCommands) planSetCommand() *cobra.Command {
	var change types.PlanChange
	command := &cobra.Command{
		Use: "set PLAN", Short: "Change limits of a plan, for all its tenants", Args: cobra.ExactArgs(1),
		Long: "A limit is a number, or none. Overrides, and limits that HiveHub sends, stay in force. A tenant above a lowered limit keeps\n" +
			"its data and stops growing.",
		RunE: func(c *cobra.Command, arguments []string) error {
			if change.Limits == (types.Limits{}) {
				return usage("name a limit to change, such as --max-nodes")
			}
			return p.printPlan(c.Context(), http.MethodPatch, planPath(arguments[0]), change)
		},
	}
	addLimitFlags(command, &change.Limits)
	return command
}

func addLimitFlags(command *cobra.Command, limits *types.Limits) {
	for _, f := range limitFlags(limits) {
		command.Flags().Var(f, f.name, f.help)
	}
}

func (p tenantCommands) printPlan(ctx context.Context, method, path string, body any) error {
	answer, err := p.fetch(ctx, method, path, body)
	if err != nil {
		return err
	}
	return p.printer().Data(answer, func() (output.Table, error) {
		var plan types.TenantPlan
		err := json.Unmarshal(answer, &plan)
		return plansTable(plan), err
	})
}

func (p tenantCommands) listPlans(ctx context.Context) error {
	answer, err := p.fetch(ctx, http.MethodGet, "/admin/plans", nil)
	if err != nil {
		return err
	}
	var list types.PlanList
	if err := json.Unmarshal(answer, &list); err != nil {
		return err
	}
	err = p.printer().Data(answer, func() (output.Table, error) { return plansTable(list.Plans...), nil })
	for _, plan := range list.UnknownPlans {
		p.printer().Note(`plan %q has tenants (%d), but is not defined: "nexus plan create" gives it limits`, plan.Name, plan.Tenants)
	}
	if list.PendingTenants > 0 {
		p.printer().Note("a change has yet to reach %d tenants", list.PendingTenants)
	}
	for _, cell := range list.MissingCells {
		p.printer().Note("cell %s did not answer: its tenants are not counted, and it may have older plans", cell)
	}
	return err
}

// plansTable has a column for each plan.
func plansTable(plans ...types.TenantPlan) output.Table {
	table := output.Table{Columns: []string{"plan"}, Rows: [][]string{{"tenants"}}}
	for _, f := range limitFlags(&types.Limits{}) {
		table.Rows = append(table.Rows, []string{f.field()})
	}
	for _, plan := range plans {
		table.Columns = append(table.Columns, plan.Name)
		table.Rows[0] = append(table.Rows[0], strconv.Itoa(plan.Tenants))
		for i, f := range limitFlags(&plan.Limits) {
			table.Rows[i+1] = append(table.Rows[i+1], f.String())
		}
	}
	return table
}
