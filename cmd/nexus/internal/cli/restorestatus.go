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
	inFile, err := t.statusInFile(to, o)
	if err != nil {
		return serve, err
	}
	inherited, err := t.inheritedStatus(ctx, to, o, inFile)
	if err != nil {
		return serve, err
	}
	status := cmp.Or(inherited, inFile.Status)
	if t.successor && !t.lost {
		if err := t.noteSuccessor(ctx, to); err != nil {
			return serve, err
		}
	}
	if t.lost { // its cell would take a change for the operator's newest
		if last := latestOf(t.line); last.Status != "" && !inFile.Supersedes(&last) { // it is a successor, whose own record may be lacking
			status, inFile = last.Status, last
		}
		if status == tenancy.StatusSuspended && to.ID != t.account.ID.String() && !t.last().Chosen { // whatever was noted at its moves
			_, err = t.cluster.API().Admin().SuspendTenant(ctx, to.ID)
		}
		serve.Suspended = status == tenancy.StatusSuspended
		serve.StatusEpoch = int64(inFile.Epoch)
		serve.StatusMs = inFile.RevisionMs
		return serve, err
	}
	if status == tenancy.StatusSuspended && !isSameTenant(to, &t.account) { // a new tenant is active
		if _, err = t.cluster.API().Admin().SuspendTenant(ctx, to.ID); err == nil {
			t.printer().Note("tenant %s is suspended, as %s was: \"nexus tenant resume id:%[1]s\" serves it", to.ID, t.account.ID)
		}
	}
	return serve, err
}

// statusInFile returns the last status that the source shows. A copy has the status at its own moment, whatever follows in the archive.
func (t *tenantImport) statusInFile(to types.Tenant, o tenantOptions) (command.TenantStatus, error) {
	status, err := t.image.StatusOf(&t.account)
	if later, timeMs := t.image.Withdrawn.LastStatus(t.image.Registry(), t.account.ID); later != "" && (!t.isCopy(to, o) || t.isOfSameUser(to)) {
		status.Status, status.RevisionMs = later, max(timeMs, status.RevisionMs+1)
	}
	return status, err
}

func (t *tenantImport) isOfSameUser(to types.Tenant) bool {
	return to.UserID != nil && *to.UserID == t.account.UserID
}

// inheritedStatus returns the last status of the image's tenant if that is gone, and another one takes its place: the new tenant of its
// HiveHub user, or one that the import creates under its name. That one's own suspension or resumption is later. It returns "" if the service knows neither.
func (t *tenantImport) inheritedStatus(ctx context.Context, to types.Tenant, o tenantOptions, inFile command.TenantStatus) (tenancy.AccountStatus, error) {
	sameUser := t.isOfSameUser(to)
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
	target, badTarget := t.recall(ctx, "id", to.ID)
	original, badOriginal := t.recall(ctx, "id", t.account.ID.String())
	if err := cmp.Or(badTarget, badOriginal); err != nil {
		return "", err
	}
	user, followed := t.image.Machine.Hub().User(t.account.UserID)
	hubDecides := sameUser && (followed && user.Status != tenancy.StatusActive || target.ByHub || original.ByHub)
	last := latestOf(append([]types.KnownTenant{original}, t.line...))
	switch {
	case target.Chosen && target.Status != "":
		return tenancy.AccountStatus(target.Status), nil
	case last.Status != "" && !inFile.Supersedes(&last): // the service may not have heard of the file's last change
		return last.Status, nil
	case hubDecides:
		return tenancy.StatusActive, nil // the user's new tenant follows the hub, which may have resumed it since
	case last.Status != "":
		return inFile.Status, nil
	}
	return "", nil
}

// latestOf returns the record of the first tenant of a line, or of the last tenant whose status an operator has set. Each successor
// has begun with the status of those before it.
func latestOf(line []types.KnownTenant) (last command.TenantStatus) {
	for i, one := range line {
		if one.Status != "" && (i == 0 || one.Chosen) {
			if last = (command.TenantStatus{Status: tenancy.AccountStatus(one.Status), RevisionMs: one.RevisionMs}); one.ID == line[0].ID {
				last.Epoch = one.Epoch // a successor's epoch says nothing about the file's
			}
		}
	}
	return last
}
