package cli

import (
	"cmp"
	"context"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// copyStatus suspends the tenant if it was suspended in the image. Unless it is a copy, a later change in the archive holds, and the
// original keeps its own status. The result ends the loss of a lost tenant.
func (t *tenantImport) copyStatus(ctx context.Context, to types.Tenant, o tenantOptions) (serve types.Resolution, err error) {
	serve.Action = types.ResolveServe
	status := t.account.Status
	if later, changed := t.image.Withdrawn.Statuses(t.image.Registry())[t.account.ID]; changed && !t.isCopy(to, o) {
		status = later
	}
	inherited, err := t.inheritedStatus(ctx, to, o)
	if err != nil {
		return serve, err
	}
	status = cmp.Or(inherited, status)
	if t.lost && status == tenancy.StatusSuspended { // its cell would take a suspension for the operator's newest
		cell, err := t.cluster.InCell(to.Cell).API().Cluster().Status(ctx)
		if serve.Suspended = cell.FeatureLevel >= command.LevelLastingRevocations; err != nil || serve.Suspended {
			return serve, err
		}
	}
	switch admin := t.cluster.API().Admin(); {
	case !t.lost && isSameTenant(to, &t.account):
	case status == tenancy.StatusSuspended:
		_, err = admin.SuspendTenant(ctx, to.ID)
	case status != t.account.Status && o.into == "" && !t.lost: // the new tenant has the status of the image
		_, err = admin.ResumeTenant(ctx, to.ID)
	}
	return serve, err
}

// inheritedStatus returns the last status of the image's tenant if that is gone, and another one takes its place: the new tenant of its
// HiveHub user, or one that the import creates under its name. That one's own suspension or resumption is later. It returns "" if neither is known.
func (t *tenantImport) inheritedStatus(ctx context.Context, to types.Tenant, o tenantOptions) (tenancy.AccountStatus, error) {
	sameUser := to.UserID != nil && *to.UserID == t.account.UserID
	if !t.origin.isOwn() || t.lost || isSameTenant(to, &t.account) {
		return "", nil
	}
	if !sameUser && t.isCopy(to, o) {
		if !t.successor {
			return "", nil
		}
		if original, err := found(t.service.API().Admin().Tenant(ctx, t.account.ID.String())); original != nil || err != nil {
			return "", err
		}
	}
	var statuses [2]string
	user, followed := t.image.Machine.Hub().User(t.account.UserID)
	hubDecides := followed && user.Status != tenancy.StatusActive
	for i, id := range []string{to.ID, t.account.ID.String()} {
		known, _, err := t.recall(ctx, "id", id)
		if statuses[i] = known.Status; err != nil {
			return "", err
		}
		hubDecides = hubDecides || known.ByHub
	}
	if last := cmp.Or(statuses[:]...); last != "" || !sameUser || !hubDecides {
		return tenancy.AccountStatus(last), nil
	}
	return tenancy.StatusActive, nil // the user's new tenant follows the hub, which may have resumed it since
}
