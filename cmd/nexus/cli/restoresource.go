package cli

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/tenancy"
)

// choose selects the tenant of the image that an argument names, and reports whether it is a name.
func (t *tenantImport) choose(argument string) (byName bool, _ error) {
	if argument == "" && t.Image.Tenant != "" {
		argument = "id:" + t.Image.Tenant
	}
	if argument == "" {
		return false, usage("this is a backup of a whole cluster: choose with --tenant")
	}
	accounts := t.Image.Registry().Tenants()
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
		return false, &client.Problem{Code: apierror.NotFound, Detail: fmt.Sprintf(`there was no tenant %q at %s; "nexus backup verify" lists them, and --to chooses an earlier moment`, argument, restore.Format(t.Image.Time))}
	}
	t.Account = accounts[at]
	if t.Image.Registry().Incomplete(t.Account.ID) {
		return false, &client.Problem{
			Code: apierror.Conflict, Status: http.StatusConflict, Detail: "nothing was changed: " + describeIncomplete(t.Image, t.Account.ID),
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
