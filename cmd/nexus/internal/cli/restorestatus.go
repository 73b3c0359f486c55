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
			serve.BackupMs = t.image.Time.UnixMilli()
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
	target, _, badTarget := t.recall(ctx, "id", to.ID)
	original, _, badOriginal := t.recall(ctx, "id", t.account.ID.String())
	inImage, badImage := t.image.Directory().Status(t.account.ID)
	if err := cmp.Or(badTarget, badOriginal, badImage); err != nil {
		return "", err
	}
	user, followed := t.image.Machine.Hub().User(t.account.UserID)
	hubDecides := sameUser && (followed && user.Status != tenancy.StatusActive || target.ByHub || original.ByHub)
	// The image may have a change that the service has not heard of. A copy of a backup is newer than its contents, so only a stamp
	// ends a suspension.
	last := tenancy.AccountStatus(original.Status)
	outdated := original.RevisionMs != 0 && (last != inImage.Status && original.RevisionMs < inImage.RevisionMs ||
		last == tenancy.StatusActive && original.RevisionMs < t.image.Time.UnixMilli())
	switch {
	case target.Chosen && target.Status != "":
		return tenancy.AccountStatus(target.Status), nil
	case t.suspendedSince:
		return tenancy.StatusSuspended, nil
	case last != "" && !outdated:
		return last, nil
	case !hubDecides:
		return "", nil
	}
	return tenancy.StatusActive, nil // the user's new tenant follows the hub, which may have resumed it since
}
