package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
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

// tenantImport sends one tenant of an image to a running cluster, which decides all else.
type tenantImport struct {
	*program
	image   *restore.Image
	account tenancy.Account
	request restores.TenantImport
	// secrets has the texts of the new keys by their ids.
	secrets map[string]string
	// tookIDForm says that the command has changed the setting cypher of its target.
	tookIDForm bool
	// leftHubKeys says that a key which works gets no replacement, since HiveHub has generated it.
	leftHubKeys bool
}

func (p backupCommands) importTenant(ctx context.Context, from *sourceOptions, o tenantOptions) error {
	if err := o.check(); err != nil {
		return err
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	t := tenantImport{program: p.program, secrets: map[string]string{}}
	t.request = restores.TenantImport{
		Replace: o.replace, FromOtherTenant: o.fromOtherTenant, Name: o.name, ReuseName: o.reuseName, NewKeys: o.newKeys, Keep: time.Duration(o.swap.keep),
	}
	t.request.SameTenant = o.sameTenant
	rand.Read(t.request.Nonce[:]) // never fails
	if err := t.findTarget(ctx, cluster.InCell(""), o.into); err != nil {
		return err
	}
	return p.withImage(ctx, from, func(image *restore.Image) error {
		t.image = image
		data, err := t.describe(o)
		if err != nil {
			return err
		}
		return t.run(ctx, cluster, data)
	})
}

// findTarget resolves --into. It also lets a wrong address or key fail before the file is read.
func (t *tenantImport) findTarget(ctx context.Context, cluster *client.Client, into string) error {
	if _, err := cluster.API().Admin().Plans(ctx); err != nil || into == "" {
		return err
	}
	id, err := resolveTenant(ctx, cluster.API().Admin(), into)
	if err == nil {
		t.request.Into, err = tenancy.ParseID(id)
	}
	return err
}

// describe completes the request from the image, and returns the databases to copy.
func (t *tenantImport) describe(o tenantOptions) (*source, error) {
	byName, err := t.choose(o.tenant)
	if err != nil {
		return nil, err
	}
	r := &t.request
	if r.Service, r.ClusterID = t.image.Service(), t.image.ClusterID(); byName {
		r.ChosenAs = o.tenant
	}
	if r.Account, err = tenancy.EncodeAccount(&t.account); err != nil {
		return nil, err
	}
	if !r.DataOnly() {
		if r.Holds, err = t.holds(); err != nil {
			return nil, err
		}
		if err := t.describeKeys(); err != nil {
			return nil, err
		}
	}
	return t.describeData(o)
}

// run begins the import, fills it, and has it admitted.
func (t *tenantImport) run(ctx context.Context, cluster *client.Client, data *source) error {
	body, err := restores.EncodeTenantImport(&t.request)
	if err != nil {
		return err
	}
	var begun types.TenantImport
	if err := t.post(ctx, cluster, "/admin/imports", body, &begun); err != nil {
		return err
	}
	cluster, path := cluster.InCell(begun.Cell), fmt.Sprintf("%s/%d", restoresPath(begun.TenantID), begun.Restore.ID)
	if t.request.DataOnly() {
		if err := t.takeIDForm(ctx, cluster, data, begun.TenantID); err != nil {
			_, _ = cluster.Do(ctx, http.MethodDelete, path, nil) // otherwise it expires
			return err
		}
	}
	var databases []migratedDatabase
	for _, d := range data.databases {
		copied, err := data.migrateDatabase(ctx, t.program, importTarget{cluster, path, d.Name}, d, false)
		if err != nil {
			t.noteUnfinished(begun)
			return fmt.Errorf("database %s: %w", d.Name, err)
		}
		databases = append(databases, copied)
	}
	t.request.Version = begun.Version
	if body, err = restores.EncodeTenantImport(&t.request); err != nil {
		return err
	}
	var done types.ImportedTenant
	switch err := t.post(ctx, cluster, path+"/admit", body, &done); {
	case errors.As(err, new(*restore.UnknownOutcome)), err != nil && ctx.Err() != nil:
		t.noteUnknown(begun)
		return err
	case err != nil:
		t.noteUnfinished(begun)
		return err
	}
	data.noteRules(t.program)
	return t.report(done, databases)
}

// post repeats a request while the service is not ready for it, and says once what it waits for.
func (t *tenantImport) post(ctx context.Context, cluster *client.Client, path string, body []byte, into any) error {
	noted := false
	return untilKnown(ctx, func() error {
		err := cluster.Into(ctx, http.MethodPost, path, client.Raw(body), into)
		if problem, refused := errors.AsType[*client.Problem](err); refused && problem.Status == http.StatusServiceUnavailable && !noted {
			t.printer().Note("trying again: %s", problem.Detail)
			noted = true
		}
		return err
	})
}

func (t *tenantImport) noteUnfinished(begun types.TenantImport) {
	discard := fmt.Sprintf("nexus tenant restores discard id:%s %d --yes", begun.TenantID, begun.Restore.ID)
	if begun.Cell != "" {
		discard += " --cell " + begun.Cell
	}
	changed := "no tenant"
	if t.tookIDForm {
		changed = "only the tenant's setting cypher"
	}
	t.printer().Note("this command has changed %s. Repeating it resumes the import; what was copied is deleted after 24 hours, or by %q", changed, discard)
}

func (t *tenantImport) noteUnknown(begun types.TenantImport) {
	if t.request.DataOnly() {
		t.printer().Note(`restore %d may have been swapped in: if so, "nexus tenant restores ls id:%s" no longer lists it`, begun.Restore.ID, begun.TenantID)
		return
	}
	t.printer().Note("the import may have been admitted as tenant %s, or may still be: repeating the command finishes it, or says that the tenant exists", begun.TenantID)
	if len(t.secrets) > 0 {
		t.printer().Note(`its new keys were not printed: if it exists, "nexus key rotate" replaces them`)
	}
}

func (t *tenantImport) report(done types.ImportedTenant, databases []migratedDatabase) error {
	to, moment := done.Tenant, restore.Format(t.image.Time)
	what := fmt.Sprintf("tenant %s (%s)", to.ID, to.Name)
	if t.request.Plan.Only != "" {
		what = fmt.Sprintf("database %s of %s", t.request.Plan.Only, what)
	}
	t.noteIsolation(to)
	t.printer().Note("%s holds what %s held at %s; the digests are equal", what, t.account.ID, moment)
	result := map[string]any{"id": to.ID, "name": to.Name, "time": moment, "databases": databases}
	if done.Replaced != nil {
		t.printer().Note("%s", undoHint(to.ID, *done.Replaced))
		result["replaced"] = done.Replaced
		return t.printValue(result, "databases", []string{"database", "nodes", "relationships", "bytes", "digest"})
	}
	if to.Status == string(tenancy.StatusSuspended) && !t.request.DataOnly() {
		t.printer().Note(`tenant %s is suspended, since its file or this service has a suspension that may last. "nexus tenant resume id:%[1]s" ends it, unless it is HiveHub's`, to.ID)
	}
	if t.request.SameTenant && !t.request.NewKeys && len(done.Keys) > 0 {
		t.printer().Note("the listed keys work. Revoke any that was revoked elsewhere after the file was made")
	}
	if t.request.NewKeys {
		t.printer().Note("all former keys are revoked. The listed ones replace those that worked at %s: revoke any that is no longer wanted, and create later ones again", moment)
	}
	if t.leftHubKeys {
		t.printer().Note(`keys that HiveHub has generated are not replaced: "nexus key create" makes new ones, with --hub for a HiveHub user`)
	}
	if !t.request.DataOnly() && len(done.Keys) == 0 {
		t.printer().Note(`it has no key that works: "nexus key create --tenant id:%s" makes one`, to.ID)
	}
	for i, key := range done.Keys {
		done.Keys[i].Key = t.secrets[key.KeyID]
	}
	result["keys"] = done.Keys
	return t.printValue(result, "keys", []string{"tenant_id", "key_id", "name", "key"})
}

// takeIDForm gives an existing tenant the source's form of element ids.
func (t *tenantImport) takeIDForm(ctx context.Context, cluster *client.Client, data *source, id string) error {
	to, err := cluster.API().Admin().Tenant(ctx, id)
	if err != nil {
		return err
	}
	err = data.giveIDForm(ctx, t.program, cluster, to, false)
	t.tookIDForm = err == nil && to.Cypher != t.account.Cypher.String()
	return err
}

// noteIsolation warns if the filled tenant has another isolation level than the source. A tenant that existed keeps its own, as it
// keeps its limits.
func (t *tenantImport) noteIsolation(to types.Tenant) {
	if had := t.account.Isolation.String(); to.Isolation != had {
		t.printer().Note(`warning: tenant %s keeps its own isolation level: "nexus tenant set id:%[1]s --isolation %s" gives it that of the source`, to.ID, had)
	}
}
