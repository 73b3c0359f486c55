package cli

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// What the import of a tenant takes from its file.

// choose selects the tenant of the image that an argument names, and reports whether it is a name.
func (t *tenantImport) choose(argument string) (byName bool, _ error) {
	if argument == "" && t.image.Tenant != "" {
		argument = "id:" + t.image.Tenant
	}
	if argument == "" {
		return false, usage("this is a backup of a whole cluster: choose with --tenant")
	}
	accounts := t.image.Registry().Tenants()
	id, explicit := explicitTenantID(argument)
	at := slices.IndexFunc(accounts, func(a tenancy.Account) bool { return a.ID.String() == id })
	switch named := slices.IndexFunc(accounts, func(a tenancy.Account) bool { return a.Name == argument }); {
	case explicit || named < 0:
	case at >= 0 && at != named:
		return false, ambiguousTenant(argument, accounts[named].ID.String())
	default:
		at = named
	}
	if at < 0 {
		return false, &client.Problem{Code: apierror.NotFound, Detail: fmt.Sprintf(`there was no tenant %q at %s; "nexus backup verify" lists them, and --to chooses an earlier moment`, argument, restore.Format(t.image.Time))}
	}
	if t.account = accounts[at]; t.image.Registry().Incomplete(t.account.ID) {
		return false, &client.Problem{
			Code: apierror.Conflict, Status: http.StatusConflict, Detail: "nothing was changed: " + describeIncomplete(t.image, t.account.ID),
			Hint: "use a backup or export from before the tenant was lost, or from after its import",
		}
	}
	return !explicit, nil
}

func describeIncomplete(image *restore.Image, id tenancy.ID) string {
	return fmt.Sprintf("at %s tenant %s was lost, and its import was unfinished, so the source may have only a part of it", restore.Format(image.Time), id)
}

// noteIncomplete warns of each tenant that an image may have only in part. Only a backup of release 0.23.0 or earlier has any.
func noteIncomplete(printer *output.Printer, image *restore.Image) {
	for _, tenant := range image.Registry().Tenants() {
		if image.Registry().Incomplete(tenant.ID) {
			printer.Note("warning: %s", describeIncomplete(image, tenant.ID))
		}
	}
}

// describeData returns the databases to copy, and announces them in the request.
func (t *tenantImport) describeData(o tenantOptions) (*source, error) {
	from, plan := sourceOf(t.image.StateMachine, t.account.ID), &t.request.Plan
	plan.AsOfMs, plan.IgnoreLimits = t.image.Time.UnixMilli(), o.swap.ignoreLimits
	if o.database != "" {
		plan.Only = tenancy.CanonicalDatabase(o.database)
		from.databases = slices.DeleteFunc(from.databases, func(d fsm.Database) bool { return d.Name != plan.Only })
		if len(from.databases) == 0 {
			return nil, &client.Problem{Code: apierror.NotFound, Detail: fmt.Sprintf(`tenant %s had no database %q at %s; "nexus backup verify" lists them`,
				t.account.ID, o.database, restore.Format(t.image.Time))}
		}
	}
	for _, d := range from.databases {
		meta, err := from.machine.Meta(from.tenant, d.Number)
		if err != nil {
			return nil, err
		}
		plan.Databases = append(plan.Databases, command.RestoreDatabase{
			Name: d.Name, CreatedAtMs: d.CreatedAtMs, Digest: meta.Digest, Size: command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes},
		})
	}
	return from, nil
}

// describeKeys adds the keys to the request. The tenant itself gets the file's, with their revocations. A copy, and a tenant with
// --new-keys, gets a new key with the same rights for each that works. Derived keys are left out: their parents derive new ones.
// A key that HiveHub has generated gets no replacement, which would escape both the hub and hivehub.allow.
func (t *tenantImport) describeKeys() error {
	r, nowMs := &t.request, time.Now().UnixMilli()
	revoked, err := t.image.RevokedKeys(t.account.ID)
	if err != nil {
		return err
	}
	var keys []tenancy.KeyRecord
	for _, key := range t.image.Registry().KeysOf(t.account.ID) {
		if key.Narrowing.Parent != "" || key.Temporary() || key.ExpiresAtMs != 0 && key.ExpiresAtMs <= nowMs {
			continue
		}
		key = t.image.Withdrawn.Key(key, nowMs)
		if slices.Contains(revoked, tenancy.RouteOfKey(key.ID)) && (key.RevokedAtMs == 0 || key.GraceUntilMs != 0) {
			key = key.Revoked(nowMs)
		}
		if renewed, replaces := key, key.RevokedAtMs == 0 && (!r.SameTenant || r.NewKeys); replaces && key.Narrowing.HubID != "" {
			t.leftHubKeys = true
		} else if replaces {
			text, err := newSecretFor(&renewed)
			if err != nil {
				return err
			}
			keys, t.secrets[renewed.ID] = append(keys, renewed), text
		}
		if r.NewKeys {
			key = key.Revoked(nowMs)
		}
		if r.SameTenant {
			keys = append(keys, key)
		}
	}
	for i := range keys { // the service may add as many newer keys as a record has facts
		if surplus := len(keys) - len(r.Revoked) - (command.MaxImportedKeys - tenancy.MaxFacts); surplus > 0 && keys[i].RevokedAtMs != 0 && keys[i].GraceUntilMs <= nowMs {
			r.Revoked = append(r.Revoked, tenancy.RouteOfKey(keys[i].ID))
			continue
		}
		encoded, err := tenancy.EncodeKeyRecord(&keys[i])
		if err != nil {
			return err
		}
		r.Keys = append(r.Keys, encoded)
	}
	if r.SameTenant {
		r.Revoked = append(r.Revoked, revoked...)
	}
	return nil
}

// holds returns the suspensions that the file shows. A copy has those of its own moment, and the tenant itself the last one in the archive.
func (t *tenantImport) holds() ([]tenancy.Fact, error) {
	own, err := t.image.Holds(&t.account)
	if err != nil || !t.request.SameTenant {
		return own, err
	}
	later, changed := t.image.Withdrawn.LastHolds(t.image.Registry(), t.account.ID)
	if changed {
		return later, nil
	}
	return append(own, later...), nil
}
