package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

type migrateOptions struct {
	from, tenant string
	dryRun       bool
}

func (p backupCommands) migrateCommand() *cobra.Command {
	var o migrateOptions
	command := &cobra.Command{
		Use:   "migrate --from DIR --tenant TENANT",
		Short: "Copy a standalone node's databases to a tenant of a running cluster (operator key)",
		Long: "The standalone node must be stopped; its data is not changed. Each database is copied, including ids, to one with the same\n" +
			"name, which must be empty or missing. To continue an interrupted migration, run the same command again. At the end, the\n" +
			"digests of both databases are compared.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.migrate(c.Context(), o) },
	}
	flags := command.Flags()
	flags.StringVar(&o.from, "from", "", "data directory of the standalone node")
	flags.StringVar(&o.tenant, "tenant", "", "target `TENANT`, by name or id")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only show what would be copied, and whether it fits the tenant's limits")
	return command
}

func (p backupCommands) migrate(ctx context.Context, o migrateOptions) (err error) {
	if o.from == "" || o.tenant == "" {
		return usage("--from and --tenant are required: see nexus migrate --help")
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	target, err := findTarget(ctx, cluster, o.tenant)
	if err != nil {
		return err
	}
	switch id, err := provision.StandaloneID(o.from); {
	case err != nil:
		return err
	case id == "":
		return usage("%s is not the data directory of a standalone node", o.from)
	}
	if id, err := provision.ReadNodeID(o.from); id == "" { // it would be read as a folder of backups
		return errors.Join(usage("%s lacks the id of its node", o.from), err)
	}
	image, err := restore.Open(ctx, restore.Source{Path: o.from}, "") // no node starts on the directory, since that would raise its level
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, image.Close()) }()
	if image.Warning != "" {
		p.printer().Note("warning: %s", image.Warning)
	}
	tenant, err := standaloneTenant(o.from, image.Registry())
	if err != nil {
		return err
	}
	from := tenantcopy.NewSource(image, tenant, copyConsole{p.program})
	list, err := from.Migrate(ctx, cluster, target, o.dryRun)
	if err == nil && !o.dryRun {
		p.notePausedRules(from)
	}
	return errors.Join(err, p.printMigrated(list, o.dryRun))
}

// standaloneTenant returns the tenant that a standalone node serves: that of its default key, which survives a change of its name.
func standaloneTenant(dir string, registry *fsm.Registry) (tenancy.ID, error) {
	text, err := provision.ReadKey(filepath.Join(dir, provision.FileDefaultKey))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return tenancy.ID{}, err
	}
	if parsed, err := tenancy.ParseKey(text.Reveal()); err == nil {
		if key, known := registry.Key(parsed.ID); known && key.RevokedAtMs == 0 {
			return key.Tenant, nil
		}
	}
	for _, account := range registry.Tenants() {
		if account.Name == node.StandaloneTenant && account.Status != tenancy.StatusDeleted {
			return account.ID, nil
		}
	}
	return tenancy.ID{}, fmt.Errorf("%s has no tenant %q", dir, node.StandaloneTenant)
}

func (p backupCommands) printMigrated(list []tenantcopy.Database, dryRun bool) error {
	if len(list) == 0 {
		return nil
	}
	columns := []string{"database", "nodes", "relationships", "bytes", "digest", "state"}
	return p.printValue(map[string]any{"databases": list, "dry_run": dryRun}, "databases", columns)
}

// findTarget returns the tenant that receives the databases, by name or id.
func findTarget(ctx context.Context, cluster *client.Client, argument string) (types.Tenant, error) {
	admin := cluster.API().Admin()
	id, err := resolveTenant(ctx, admin, argument)
	if err != nil {
		return types.Tenant{}, err
	}
	return admin.Tenant(ctx, id)
}
