package tenants

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// checkNewTenant refuses to create a tenant through /admin if that is up to HiveHub, or while HiveHub cannot be reached.
func (a *Admin) checkNewTenant(userID string) error {
	switch {
	case a.config.Control == nil:
		return nil
	case userID != "":
		return apierror.New(apierror.Conflict, "HiveHub creates the tenants of its users: leave out user_id")
	case !a.config.Control.NewTenants():
		return apierror.New(apierror.ControlPlaneExpired, "HiveHub is unreachable: tenants cannot be created until contact is restored")
	}
	return nil
}

func checkHubTenantSpec(spec Spec) error {
	if spec.Plan != "" || spec.Limits != (tenancy.Limits{}) {
		return apierror.New(apierror.Conflict, `HiveHub decides the plan and limits of its users: leave them out. Afterwards "nexus tenant set" can change what it does not send`)
	}
	if err := cmp.Or(tenancy.CheckNewAccountName(spec.Name), hivehub.CheckPublishedUserID(spec.UserID)); err != nil {
		return apierror.New(apierror.BadRequest, "%s", err)
	}
	return nil
}

// createHubTenant creates the tenant of a user whom the hub confirms, in the published contract.
func (a *Admin) createHubTenant(ctx context.Context, spec Spec) (none tenancy.Account, _ uint64, _ error) {
	if tenant := a.config.Machine.Hub().Tenant(spec.UserID); !tenant.IsZero() {
		return none, 0, apierror.New(apierror.AlreadyExists, "User %s already has the tenant %s", spec.UserID, tenant)
	}
	row, record, err := a.config.Control.ConfirmUser(ctx, spec.UserID)
	switch {
	case errors.Is(err, control.ErrUnknownUser):
		return none, 0, apierror.New(apierror.NotFound, "HiveHub does not know the user %s", spec.UserID)
	case errors.Is(err, control.ErrNotAsked):
		return none, 0, apierror.New(apierror.NotReady, "%s", err)
	case err != nil:
		return none, 0, err
	}
	account, _, err := operation.Made[tenancy.Account](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.CreateTenant{Header: h, Name: spec.Name, UserID: spec.UserID, Plan: row.Plan, Explicit: row.Explicit, Limits: row.Limits, Settings: spec.Settings}
	}))
	if err != nil {
		return none, 0, err
	}
	if err := record(); err != nil { // the tenant exists, and its first request has the hub asked again
		a.config.Logger.Warn("the hub's confirmation of a new tenant was not recorded", "tenant", account.ID, "error", err)
	}
	return account, a.config.Machine.Applied(), nil
}

// checkNotHubs refuses a change that is up to HiveHub.
func (a *Admin) checkNotHubs(account *tenancy.Account, what string) error {
	if a.config.Control == nil || !a.config.Control.Owns(account) {
		return nil
	}
	return apierror.New(apierror.Conflict, "Tenant %s belongs to a HiveHub user: %s at HiveHub", account.ID, what)
}

// checkLeftOpen refuses a change of limits that HiveHub sends. In the extended contract it decides all of them, and the plan.
func (a *Admin) checkLeftOpen(account *tenancy.Account, change Change) error {
	if a.config.Control == nil || !a.config.Control.Polls() || !a.config.Control.Owns(account) {
		return a.checkNotHubs(account, "change its plan and limits")
	}
	row, _ := a.config.Machine.Hub().User(account.UserID)
	for _, name := range append(cmp.Or(change.Limits, &tenancy.Limits{}).Names(), *cmp.Or(change.ResetLimits, new([]string))...) {
		if slices.Contains(row.Explicit.Names(), name) {
			return apierror.New(apierror.Conflict, "HiveHub sends %s for tenant %s: change it there", name, account.ID)
		}
	}
	return nil
}

// hubAllowsActive reports whether HiveHub allows the tenant to be active. A tenant that HiveHub does not own may be. In the published
// contract the hub is asked now, since no poll records a 404 for a tenant that the operator has suspended.
func (a *Admin) hubAllowsActive(ctx context.Context, account *tenancy.Account) bool {
	if a.config.Control == nil || !a.config.Control.Owns(account) {
		return true
	}
	if a.config.Control.Polls() && account.Status == tenancy.StatusSuspended {
		if err := a.config.Control.RereadUser(ctx, account.UserID); errors.Is(err, hivehub.ErrNotFound) { // after another error, the user's row counts
			return false
		}
	}
	row, ok := a.config.Machine.Hub().User(account.UserID)
	return !ok || row.Status == tenancy.StatusActive
}
