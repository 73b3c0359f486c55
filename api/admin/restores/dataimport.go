package restores

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// An import that brings only data is a restore in place, after a check of who gets whose data. The identity and the user of an id never
// change, so that check holds until the swap.

// findTarget returns the tenant that may get the file's data.
func (a *Admin) findTarget(id tenancy.ID, r *TenantImport) (*tenancy.Account, error) {
	file, err := r.fileAccount()
	if err != nil {
		return nil, err
	}
	if _, lost, err := a.config.Machine.Directory().Lost(id); err != nil {
		return nil, err
	} else if lost {
		return nil, cells.ErrLostTarget(id)
	}
	target, err := admission.FindTenant(a.config.Machine, id.String())
	switch {
	case err != nil:
		return nil, err
	case tenancy.IdentityOf(target) == tenancy.IdentityOf(file) && !a.mayBeNamesakes(target, file):
		return target, nil
	case target.UserID != file.UserID && target.UserID != "" && file.UserID != "":
		return nil, apierror.New(apierror.AlreadyExists, "The file is that of HiveHub's user %s, and tenant %s belongs to user %s", file.UserID, id, target.UserID)
	case !r.FromOtherTenant:
		return nil, apierror.New(apierror.BadRequest, "The file is that of another tenant (%q) than %s (%q). If the keys of %[2]s may read its data, say --into id:%[2]s --from-other-tenant", file.Name, id, target.Name)
	}
	return target, nil
}

// mayBeNamesakes reports whether two tenants of one user id may be two customers. Without a hub, each service chooses its own user ids.
func (a *Admin) mayBeNamesakes(target, file *tenancy.Account) bool {
	return file.UserID != "" && a.config.Control == nil && file.CreatedAtMs != target.CreatedAtMs
}

// RefuseUnadmitted refuses the plain swap of prepared data once tenants have identities: nothing has said whose data that is.
func (a *Admin) RefuseUnadmitted(id ID) error {
	_, set, _ := a.findSet(id) // the swap reports a missing one
	if set == nil || set.Retained() || set.Copy || a.config.Machine.FeatureLevel() < command.LevelIdentities {
		return nil
	}
	return apierror.New(apierror.Conflict, `Restore %d is only prepared: "nexus tenant import" of release 0.24.0 or later finishes it, after comparing its file with the tenant`, set.ID)
}

// guardEmpty returns the versions of a tenant's databases if a swap would erase nothing of them.
func (a *Admin) guardEmpty(id tenancy.ID, r *TenantImport) (*command.SwapGuard, error) {
	guard := &command.SwapGuard{}
	for _, live := range a.config.Machine.Registry().Databases(id) {
		meta, err := a.config.Machine.Meta(id, live.Number)
		if err != nil {
			return nil, err
		}
		inFile := slices.ContainsFunc(r.Plan.Databases, func(d command.RestoreDatabase) bool { return d.Name == live.Name })
		if !inFile || meta.Digest != (graph.Digest{}) {
			return nil, apierror.New(apierror.AlreadyExists, "Tenant %s is not empty, as it uses its database %q: --replace replaces its data, and keeps that for an undo", id, live.Name)
		}
		guard.Replaces = append(guard.Replaces, command.DatabaseVersion{Number: live.Number, Stamp: meta.Stamp})
	}
	slices.SortFunc(guard.Replaces, func(a, b command.DatabaseVersion) int { return cmp.Compare(a.Number, b.Number) })
	return guard, nil
}

func (a *Admin) beginData(ctx context.Context, p tenancy.Principal, r *TenantImport) (Begun, uint64, error) {
	if r.Name != "" || r.NewKeys || len(r.Keys) > 0 || !r.Replace && r.Plan.Only != "" {
		return Begun{}, 0, apierror.New(apierror.BadRequest, "An import into an existing tenant brings no name and no keys, and replaces one database only with --replace")
	}
	id, err := a.config.Importer.FindTarget(ctx, r.Source)
	if err == nil {
		_, err = a.findTarget(id, r)
	}
	if err == nil && !r.Replace {
		_, err = a.guardEmpty(id, r)
	}
	if err != nil {
		return Begun{}, 0, err
	}
	plan := r.Plan
	plan.Tenant = id.String()
	info, index, err := a.prepareRestore(ctx, p, plan)
	return Begun{Tenant: id, Info: info}, index, err
}

// emptyRetention is for the empty databases that an import replaces. They are discarded at once, or else expire.
const emptyRetention = time.Minute

func (a *Admin) admitData(ctx context.Context, id tenancy.ID, c *Completion) (Admitted, uint64, error) {
	r := &c.Request
	target, err := a.findTarget(id, r)
	if err != nil {
		return Admitted{}, 0, err
	}
	if !r.Replace && a.config.Machine.Registry().MadeLive(id, c.Restore.Set) {
		return Admitted{Account: *target}, a.config.Machine.Applied(), nil
	}
	swap := command.SwapRestore{Tenant: id, Set: c.Restore.Set, KeepMs: cmp.Or(r.Keep, DefaultRetention).Milliseconds(), IgnoreLimits: r.Plan.IgnoreLimits}
	_, set, err := a.findSet(c.Restore)
	if err == nil && set != nil { // Apply knows whether a missing set was swapped in before
		swap.Verified, err = a.verifyImport(ctx, id, set, r)
	}
	if err == nil && !r.Replace {
		swap.KeepMs = emptyRetention.Milliseconds()
		swap.Guard, err = a.guardEmpty(id, r)
	}
	if err != nil {
		return Admitted{}, 0, err
	}
	replaced, index, err := a.commandSet(ctx, id, func(h command.Header) command.Command {
		swap.Header = h
		return &swap
	})
	if err != nil || r.Replace {
		return Admitted{*target, &replaced}, index, err
	}
	if _, discarded, err := a.discardRestore(ctx, tenancy.Principal{}, ID{id.String(), replaced.Set.ID}); err == nil {
		index = discarded
	}
	return Admitted{Account: *target}, index, nil
}
