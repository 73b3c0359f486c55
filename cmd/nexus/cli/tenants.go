package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
)

// tenantColumns are the columns of a tenant in tables.
var tenantColumns = []string{"id", "name", "status", "plan", "user_id", "created_at"}

// tenantCommands manage tenants and their plans.
type tenantCommands struct{ *program }

func (p *program) tenants() tenantCommands { return tenantCommands{p} }

func (p tenantCommands) tenantCommand() *cobra.Command {
	command := &cobra.Command{Use: "tenant", Short: "Create, list, change and delete tenants (operator key)", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(
		&cobra.Command{
			Use: "ls", Short: "List all tenants", Args: cobra.NoArgs,
			RunE: func(c *cobra.Command, _ []string) error {
				return tenantJobs(p).listTenants(c.Context())
			},
		},
		p.tenantCreateCommand(),
		p.tenantAction("show TENANT", "Show a tenant", http.MethodGet, ""),
		p.tenantAction("suspend TENANT", "Reject all requests of a tenant until it is resumed", http.MethodPost, "/suspend"),
		p.tenantAction("resume TENANT", "Reactivate a suspended tenant", http.MethodPost, "/resume"),
		p.tenantSetCommand(),
		p.cells().tenantMoveCommand(),
		p.tenantUsageCommand(),
		p.tenantTopCommand(),
		tenantJobs(p).eachCommand(),
		tenantJobs(p).migrationsCommand(),
		p.tenantDeleteCommand(),
		p.backups().tenantExportCommand(),
		p.backups().tenantImportCommand(),
		p.backups().tenantRestoresCommand(),
	)
	return command
}

func (p tenantCommands) tenantCreateCommand() *cobra.Command {
	var plan, user, cypher, isolation string
	var reuseName bool
	command := &cobra.Command{
		Use: "create NAME", Short: "Create a tenant", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			body := types.TenantRequest{Name: arguments[0], Plan: plan, UserID: user, Cypher: cypher, Isolation: isolation, ReuseName: reuseName}
			return p.printObject(c.Context(), http.MethodPost, "/admin/tenants", body, tenantColumns)
		},
	}
	command.Flags().StringVar(&plan, "plan", "", "plan with the tenant's limits (default: unlimited)")
	command.Flags().StringVar(&cypher, "cypher", "", cypherHelp+" (default: the node's compatibility.cypher)")
	command.Flags().StringVar(&isolation, "isolation", "", isolationHelp+" (default: the node's compatibility.isolation)")
	command.Flags().BoolVar(&reuseName, "reuse-name", false, reuseNameHelp)
	command.Flags().StringVar(&user, "user-id", "", "id of the tenant's user at HiveHub (default: none)")
	return command
}

func (p tenantCommands) tenantAction(use, short, method, action string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			id, err := p.tenantID(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			return p.printObject(c.Context(), method, "/admin/tenants/"+id+action, nil, tenantColumns)
		},
	}
}

// usageColumns are the columns of a month's usage in tables.
var usageColumns = []string{"period", "requests", "reads", "writes", "rows_out", "bytes_in", "bytes_out", "compute_ms", "storage_peak_bytes", "storage_mean_bytes"}

func (p tenantCommands) tenantUsageCommand() *cobra.Command {
	return &cobra.Command{
		Use: "usage TENANT", Short: "Show a tenant's usage by month (with -o json also its limits)", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			id, err := p.tenantID(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			return p.list(c.Context(), "/admin/tenants/"+id+"/usage", "periods", usageColumns)
		},
	}
}

func (p tenantCommands) tenantDeleteCommand() *cobra.Command {
	var confirmed bool
	command := &cobra.Command{
		Use: "delete TENANT --yes", Short: "Delete a tenant and all its data", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if !confirmed {
				return usage("this deletes all data of tenant %s: confirm with --yes", arguments[0])
			}
			id, err := p.tenantID(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			if _, err := p.fetch(c.Context(), http.MethodDelete, "/admin/tenants/"+id, nil); err != nil {
				return err
			}
			p.printer().Note("deleted tenant %s", id)
			return nil
		},
	}
	command.Flags().BoolVar(&confirmed, "yes", false, "confirm the deletion")
	return command
}
