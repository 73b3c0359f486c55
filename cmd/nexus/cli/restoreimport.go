package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// tenantOptions say which tenant of a backup goes where, and as whom.
type tenantOptions struct {
	tenant, name, into, database                             string
	sameTenant, newKeys, reuseName, replace, fromOtherTenant bool
	swap                                                     swapOptions
}

const reuseNameHelp = "take a name that another tenant has had, although OAuth tokens name their tenants: that tenant's tokens have ended"

func (o *tenantOptions) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&o.tenant, "tenant", "", "the `TENANT` to take from a backup of a cluster, by name or id")
	flags.StringVar(&o.name, "name", "", "name of the copy (default: NAME-restored), or with --same-tenant of the tenant")
	flags.BoolVar(&o.sameTenant, "same-tenant", false, "bring in the tenant itself with its keys, if it is lost, deleted or from another service")
	flags.BoolVar(&o.newKeys, "new-keys", false, "with --same-tenant: revoke all its keys, and print a new one for each key of the file")
	flags.BoolVar(&o.reuseName, "reuse-name", false, reuseNameHelp)
	flags.StringVar(&o.into, "into", "", "give only the data to this `TENANT`, by name or id, which must be empty unless --replace is given")
	flags.BoolVar(&o.replace, "replace", false, "replace the data of the same tenant, or of --into; its keys, limits and usage stay")
	flags.BoolVar(&o.fromOtherTenant, "from-other-tenant", false, "with --into: accept the file of another tenant")
	flags.StringVar(&o.database, "database", "", "with --replace: replace only this database")
	o.swap.addFlags(command)
}

func (o *tenantOptions) check() error {
	_, intoID := explicitTenantID(o.into)
	switch dataOnly := !o.sameTenant && (o.replace || o.into != ""); {
	case o.sameTenant && o.replace:
		return usage("--same-tenant brings back a tenant that is gone, and --replace is for one that is served: use one of them")
	case o.sameTenant && o.into != "" && !intoID:
		return usage("with --same-tenant, --into takes only the id of a lost tenant, such as id:t7")
	case dataOnly && (o.name != "" || o.reuseName):
		return usage("--name and --reuse-name are for a new tenant, and cannot be used with --replace or --into")
	case o.newKeys && !o.sameTenant:
		return usage("--new-keys needs --same-tenant; a copy always gets new keys")
	case o.fromOtherTenant && (o.into == "" || o.sameTenant):
		return usage("--from-other-tenant needs --into, and cannot be used with --same-tenant")
	case !o.replace && (o.database != "" || o.swap.keep != 0):
		return usage("--database and --keep need --replace")
	}
	return nil
}

// checkSelectors refuses an empty value, as from a variable that is not set, since its absence means something else.
func (o *tenantOptions) checkSelectors(c *cobra.Command) error {
	for _, name := range []string{"database", "tenant", "into", "name", "to", "cluster-id"} {
		flag := c.Flags().Lookup(name)
		if empty := flag != nil && flag.Changed && strings.TrimSpace(flag.Value.String()) == ""; empty && o.replace {
			return usage("--%s is empty, and without it --replace could replace other data than you mean: give it a value, or leave it out", name)
		} else if empty && (name == "into" || name == "name") {
			return usage("--%s is empty: give it a value, or leave it out", name)
		}
	}
	return nil
}

const intentHelp = "An import is one of three things. Without a flag, or with --name, it is a copy with a new id and new keys. With --same-tenant\n" +
	"it is the tenant itself. With --replace or --into it gives only the data to a tenant that exists. Nothing of it is visible until it\n" +
	"is complete; to resume it, repeat the command."

func (p backupCommands) tenantImportCommand() *cobra.Command {
	var o sourceOptions
	var one tenantOptions
	command := &cobra.Command{
		Use: "import SOURCE", Short: "Create a tenant from an export or a backup, or replace a tenant's data", Long: intentHelp + "\n" + sourceHelp, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			o.path = arguments[0]
			if err := one.checkSelectors(c); err != nil {
				return err
			}
			return p.importTenant(c.Context(), &o, one)
		},
	}
	o.addFlags(command)
	one.addFlags(command)
	return command
}

// tenantImport resolves the arguments of an import, and prints its result.
type tenantImport struct {
	*program
	*tenantcopy.Import
}

func (p backupCommands) importTenant(ctx context.Context, from *sourceOptions, o tenantOptions) error {
	if err := o.check(); err != nil {
		return err
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	t := tenantImport{p.program, &tenantcopy.Import{Console: copyConsole{p.program}}}
	t.Request = restores.TenantImport{
		Replace: o.replace, FromOtherTenant: o.fromOtherTenant, Name: o.name, ReuseName: o.reuseName, NewKeys: o.newKeys, Keep: time.Duration(o.swap.keep),
	}
	t.Request.SameTenant = o.sameTenant
	t.Request.Plan.IgnoreLimits = o.swap.ignoreLimits
	if err := t.findTarget(ctx, cluster.InCell(""), o.into); err != nil {
		return err
	}
	from.loadsDatabases = true
	return p.withImage(ctx, from, func(image *restore.Image) error {
		t.Image = image
		byName, err := t.choose(o.tenant)
		if err != nil {
			return err
		}
		if byName {
			t.Request.ChosenAs = o.tenant
		}
		done, err := t.Run(ctx, cluster, o.database)
		if err != nil {
			return err
		}
		p.notePausedRules(done.Source)
		return t.report(done)
	})
}

// findTarget resolves --into. It also lets a wrong address or key fail before the file is read.
func (t *tenantImport) findTarget(ctx context.Context, cluster *client.Client, into string) error {
	if _, err := cluster.API().Admin().Plans(ctx); err != nil || into == "" {
		return err
	}
	id, err := resolveTenant(ctx, cluster.API().Admin(), into)
	if err == nil {
		t.Request.Into, err = tenancy.ParseID(id)
	}
	return err
}

func (t *tenantImport) report(done tenantcopy.Result) error {
	to, moment := done.Tenant, restore.Format(t.Image.Time)
	what := fmt.Sprintf("tenant %s (%s)", to.ID, to.Name)
	if t.Request.Plan.Only != "" {
		what = fmt.Sprintf("database %s of %s", t.Request.Plan.Only, what)
	}
	t.noteIsolation(to)
	t.printer().Note("%s holds what %s held at %s; the digests are equal", what, t.Account.ID, moment)
	result := map[string]any{"id": to.ID, "name": to.Name, "time": moment, "databases": done.Databases}
	if done.Replaced != nil {
		t.printer().Note("%s", undoHint(to.ID, *done.Replaced))
		result["replaced"] = done.Replaced
		return t.printValue(result, "databases", []string{"database", "nodes", "relationships", "bytes", "digest"})
	}
	if to.Status == string(tenancy.StatusSuspended) && !t.Request.DataOnly() {
		t.printer().Note(`tenant %s is suspended, since its file or this service has a suspension that may last. "nexus tenant resume id:%[1]s" ends it, unless it is HiveHub's`, to.ID)
	}
	if t.Request.SameTenant && !t.Request.NewKeys && len(done.Keys) > 0 {
		t.printer().Note("the listed keys work. Revoke any that was revoked elsewhere after the file was made")
	}
	if t.Request.NewKeys {
		t.printer().Note("no former key reaches this tenant. The listed ones replace those that worked at %s and were not revoked here since: revoke any that is no longer wanted, and create later ones again", moment)
	}
	if t.LeftHubKeys {
		t.printer().Note(`keys that HiveHub has generated are not replaced: "nexus key create" makes new ones, with --hub for a HiveHub user`)
	}
	if !t.Request.DataOnly() && len(done.Keys) == 0 {
		t.printer().Note(`it has no key that works: "nexus key create --tenant id:%s" makes one`, to.ID)
	}
	result["keys"] = done.Keys
	return t.printValue(result, "keys", []string{"tenant_id", "key_id", "name", "key"})
}

// noteIsolation warns if the filled tenant has another isolation level than the source. A tenant that existed keeps its own, as it
// keeps its limits.
func (t *tenantImport) noteIsolation(to types.Tenant) {
	if had := t.Account.Isolation.String(); to.Isolation != had {
		t.printer().Note(`warning: tenant %s keeps its own isolation level: "nexus tenant set id:%[1]s --isolation %s" gives it that of the source`, to.ID, had)
	}
}
