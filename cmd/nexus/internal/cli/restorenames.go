package cli

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/restore"
	"github.com/hivellm/nexus/tenancy"
)

// Which tenants the arguments of a restore mean, in the backup and now.

// choose selects the tenant of the image that an argument names.
func (t *tenantImport) choose(name string) error {
	if name == "" {
		return usage("this is a backup of a whole cluster: choose with --tenant")
	}
	accounts := t.image.Registry().Tenants()
	id, explicit := explicitTenantID(name)
	at := slices.IndexFunc(accounts, func(a tenancy.Account) bool { return a.ID.String() == id })
	switch named := slices.IndexFunc(accounts, func(a tenancy.Account) bool { return a.Name == name }); {
	case explicit || named < 0:
	case at >= 0 && at != named:
		return ambiguousTenant(name, accounts[named].ID.String())
	default:
		at = named
	}
	if at < 0 {
		return &client.Problem{Code: refusal.NotFound, Detail: fmt.Sprintf(`there was no tenant %q at %s; "nexus backup verify" lists them`, name, restore.Format(t.image.Time))}
	}
	t.account = accounts[at]
	if t.image.Registry().Incomplete(t.account.ID) {
		return &client.Problem{
			Code: refusal.Conflict, Status: http.StatusConflict, Detail: "nothing was changed: " + describeIncomplete(t.image, t.account.ID),
			Hint: "use a backup or export from before the tenant was lost, or from after its import",
		}
	}
	return nil
}

func describeIncomplete(image *restore.Image, id tenancy.ID) string {
	return fmt.Sprintf("at %s tenant %s was lost, and its import was unfinished, so the source may have only a part of it", restore.Format(image.Time), id)
}

// noteIncomplete warns of each tenant that an image may have only in part.
func noteIncomplete(printer *output.Printer, image *restore.Image) {
	for _, tenant := range image.Registry().Tenants() {
		if image.Registry().Incomplete(tenant.ID) {
			printer.Note("warning: %s", describeIncomplete(image, tenant.ID))
		}
	}
}

// checkNames refuses a name that has passed to another tenant. The ids of an unrelated service say nothing about this one's tenants.
func (t *tenantImport) checkNames(ctx context.Context, o tenantOptions) error {
	if t.origin == originStranger {
		return nil
	}
	if err := t.checkName(ctx, "--tenant", o.tenant); err != nil {
		return err
	}
	if err := t.checkName(ctx, "--into", o.into); err != nil {
		return err
	}
	return t.checkReusedID(ctx, o)
}

// checkReusedID refuses a target that has the id and the name of the image's tenant, but neither its time of creation nor one of its
// keys. Two restores of one backup give out the same ids.
func (t *tenantImport) checkReusedID(ctx context.Context, o tenantOptions) error {
	implied := o.into == t.account.Name || o.into == "" && o.replace
	if !implied || t.origin != originMissing && t.origin != originRelative || len(t.image.Registry().KeysOf(t.account.ID)) == 0 {
		return nil
	}
	to, err := found(t.service.API().Admin().Tenant(ctx, t.account.ID.String()))
	if to == nil || to.Name != t.account.Name {
		return err
	}
	keys, err := t.cluster.InCell(to.Cell).API().Admin().Keys(ctx)
	if err != nil {
		return fmt.Errorf("compare the keys of %s with the backup's (--into id:%[1]s needs no comparison): %w", to.ID, err)
	}
	keys = slices.DeleteFunc(keys, func(key types.Key) bool { return key.TenantID == nil || *key.TenantID != to.ID })
	shared := slices.ContainsFunc(keys, func(key types.Key) bool {
		_, had := t.image.Registry().Key(key.KeyID)
		return had
	})
	if shared || len(keys) == 0 {
		return nil
	}
	return usage("nothing was changed: %q has the id %s in the backup and now, but other keys and another time of creation; they may be two customers. If they are one, use --into id:%[2]s", to.Name, to.ID)
}

// checkName refuses a name that means one tenant in the image and another one now.
func (t *tenantImport) checkName(ctx context.Context, flag, name string) error {
	then, had := t.image.Registry().AccountNamed(name)
	if _, byID := explicitTenantID(name); byID {
		return nil
	}
	if !had && name == t.account.ID.String() { // it has chosen by id, and may be a name now
		then, had = &t.account, true
	}
	if !had {
		return nil
	}
	now, err := t.holderOf(ctx, name)
	switch {
	case err != nil:
		return fmt.Errorf("look up %q, which is %s in the backup (%s id:%[2]s needs no lookup): %[4]w", name, then.ID, flag, err)
	case now != "" && now != then.ID.String():
		succeeds, err := t.succeeds(ctx, now, then.ID)
		if err != nil || succeeds {
			return err
		}
		advice := "use --into id:%[2]s or --into id:%[3]s"
		if flag == "--tenant" {
			advice = "they may be two customers. Use --tenant id:%[2]s for the earlier one's data, or --tenant id:%[3]s for the present one's, if the backup has it"
		}
		return usage("nothing was changed: %[1]q is tenant %[2]s in the backup, and tenant %[3]s now; "+advice, name, then.ID, now)
	}
	return nil
}

// succeeds reports whether a present tenant has taken the place of the chosen one, and so is the same customer.
func (t *tenantImport) succeeds(ctx context.Context, now string, then tenancy.ID) (bool, error) {
	if t.origin < originMissing || then != t.account.ID {
		return false, nil
	}
	if isIn(t.line, now) {
		return true, nil
	}
	return t.anyKeyHolder(ctx, func(holder string) bool { return holder == now })
}

// holderOf returns the id of the tenant that has a name now, even if it is lost or its cell is down; "" if there is none.
func (t *tenantImport) holderOf(ctx context.Context, name string) (string, error) {
	known, err := t.recall(ctx, "named", name)
	return known.ID, err
}

// recall asks what the service knows of a tenant.
func (t *tenantImport) recall(ctx context.Context, parameter, value string) (known types.KnownTenant, err error) {
	err = t.service.Into(ctx, http.MethodGet, "/admin/restore/tenants?"+parameter+"="+url.QueryEscape(value), nil, &known)
	return known, err
}
