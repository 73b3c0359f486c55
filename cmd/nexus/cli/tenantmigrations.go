package cli

import (
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/eachtenant"
)

func (p tenantJobs) migrationsCommand() *cobra.Command {
	command := &cobra.Command{
		Use: "migrations", Short: "Apply a directory of migrations to every tenant, once and in order", Args: cobra.NoArgs, RunE: needsSubcommand,
	}
	command.AddCommand(p.migrationsApplyCommand(), p.migrationsStatusCommand())
	return command
}

func (p tenantJobs) migrationsApplyCommand() *cobra.Command {
	var each eachFlags
	command := &cobra.Command{
		Use: "apply DIR", Short: "Apply the scripts that each tenant lacks", Args: cobra.ExactArgs(1),
		Long: "The scripts are the files such as 001-seed.cypher, in the order of their numbers. The output is a line of JSON for each\n" +
			"tenant, and the exit code is 8 if any is left with something pending. The command needs the permissions tenant.read\n" +
			"and key.write. Tenants are billed for the statements, and their limits apply.",
		RunE: func(c *cobra.Command, arguments []string) error {
			if each.options.Baseline != "" && len(each.tenants) == 0 {
				return usage("--baseline says what a tenant's data has had, which you must have checked: name each with --tenant")
			}
			return p.migrateTenants(c, arguments[0], &each)
		},
	}
	each.addMigrationFlags(command)
	each.addParameterFlag(command)
	command.Flags().StringVar(&each.options.Baseline, "baseline", "", "replace the record with the scripts up to the one of this `NAME`, and run nothing")
	command.Flags().BoolVar(&each.options.DryRun, "dry-run", false, "check the missing statements in each tenant, and change nothing")
	return command
}

func (p tenantJobs) migrationsStatusCommand() *cobra.Command {
	each := eachFlags{options: eachtenant.Options{DryRun: true, OnlyStatus: true}}
	command := &cobra.Command{
		Use: "status DIR", Short: "Show which scripts each tenant lacks", Args: cobra.ExactArgs(1),
		Long: "The output is a line of JSON for each tenant, and the exit code is 8 if any has something pending. The command needs\n" +
			"the permission tenant.read, and for a database with data but no record also key.write.",
		RunE: func(c *cobra.Command, arguments []string) error { return p.migrateTenants(c, arguments[0], &each) },
	}
	each.addMigrationFlags(command)
	return command
}

func (f *eachFlags) addMigrationFlags(command *cobra.Command) {
	f.addFlags(command)
	command.Flags().BoolVar(&f.options.SkipSuspended, "skip-suspended", false, "only list the suspended tenants that have something pending")
}

func (p tenantJobs) migrateTenants(c *cobra.Command, dir string, each *eachFlags) error {
	if err := p.checkEachFlags(c, each); err != nil {
		return err
	}
	scripts, err := eachtenant.ReadDirectory(dir)
	if err != nil {
		return usage("%s", err)
	}
	if below, _ := fs.Glob(os.DirFS(dir), "[^.]*/[0-9]*.c[qy]*"); len(below) > 0 {
		p.printer().Note("note: scripts in subdirectories do not run, such as %s", below[0])
	}
	counts, err := p.runInTenants(c.Context(), each, func(tenants []types.Tenant) (*eachtenant.Job, error) {
		return eachtenant.NewMigrations(scripts, tenants, each.options)
	})
	if left := counts[eachtenant.Failed] + counts[eachtenant.Pending]; err == nil && left > 0 {
		return &partlyDone{"migrations are not applied in " + countOfTenants(left) + ": the lines say which"}
	}
	return err
}
