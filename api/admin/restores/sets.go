package restores

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// describeSet omits the databases of a set that has been deleted meanwhile.
func (a *Admin) describeSet(tenant tenancy.ID, set fsm.DatabaseSet) Info {
	info := Info{Set: set}
	for _, m := range set.Members {
		database, found := a.config.Machine.Registry().DatabaseAt(fsm.Place{Tenant: tenant, Database: m.Number})
		if meta, state, err := a.config.Machine.DatabaseState(fsm.Place{Tenant: tenant, Database: m.Number}); found && err == nil {
			info.Databases = append(info.Databases, DatabaseInfo{database.Name, importStateOf(meta), meta.Expiry.Rules, graph.HasRoles(state)})
		}
	}
	return info
}

// setsOf returns a tenant's sets, even if its user was deleted: they would keep its retained data from moving. An open import
// has one set.
func (a *Admin) setsOf(tenant string) (tenancy.ID, []fsm.DatabaseSet, error) {
	registry := a.config.Machine.Registry()
	if id, err := tenancy.ParseID(tenant); err == nil {
		if sets, deleted := registry.SetsOfDeletedUser(id); deleted {
			return id, sets, nil
		}
		if open, importing := registry.Import(id); importing {
			return id, []fsm.DatabaseSet{open.Set}, nil
		}
	}
	account, err := admission.FindTenant(a.config.Machine, tenant)
	if err != nil {
		return tenancy.ID{}, nil, err
	}
	return account.ID, registry.DatabaseSets(account.ID), nil
}

// findSet returns a tenant and one of its sets, or nil if it has no such set.
func (a *Admin) findSet(id ID) (tenancy.ID, *fsm.DatabaseSet, error) {
	tenant, sets, err := a.setsOf(id.Tenant)
	for _, set := range sets {
		if set.ID == id.Set {
			return tenant, &set, nil
		}
	}
	return tenant, nil, err
}

func (a *Admin) explainExcess(err error) error {
	refused := *a.config.Gate.Explain(err)
	refused.Hint = "nothing was changed: raise the tenant's limits, or accept the excess with --ignore-limits"
	return &refused
}

// commandSet proposes a command whose result is a set.
func (a *Admin) commandSet(ctx context.Context, tenant tenancy.ID, build func(command.Header) command.Command) (Info, uint64, error) {
	set, index, err := operation.Made[fsm.DatabaseSet](a.config.Leader.Command(ctx, build))
	if errors.As(err, new(*tenancy.QuotaError)) {
		err = a.explainExcess(err)
	}
	if err != nil {
		return Info{}, 0, err
	}
	return a.describeSet(tenant, set), index, nil
}

func (a *Admin) prepareRestore(ctx context.Context, _ tenancy.Principal, plan Plan) (Info, uint64, error) {
	account, err := admission.FindTenant(a.config.Machine, plan.Tenant)
	if err != nil {
		return Info{}, 0, err
	}
	if err := a.config.Node.CheckDisks(); err != nil {
		return Info{}, 0, err
	}
	return a.commandSet(ctx, account.ID, func(h command.Header) command.Command {
		return &command.PrepareRestore{
			Header: h, Tenant: account.ID, Only: plan.Only, Databases: plan.Databases, AsOfMs: plan.AsOfMs, IgnoreLimits: plan.IgnoreLimits,
		}
	})
}

// preparedPlace finds a database of a prepared set by name.
func (a *Admin) preparedPlace(id ID, name string) (fsm.Place, error) {
	tenant, set, err := a.findSet(id)
	switch {
	case err != nil:
		return fsm.Place{}, err
	case set == nil, set.Copy && !set.Retained():
		return fsm.Place{}, fsm.ErrSetUnknown
	case set.Retained():
		return fsm.Place{}, apierror.New(apierror.BadRequest, "Restore %d holds replaced databases, which cannot be changed", set.ID)
	}
	name = tenancy.CanonicalDatabase(name)
	for _, m := range set.Members {
		place := fsm.Place{Tenant: tenant, Database: m.Number}
		if database, _ := a.config.Machine.Registry().DatabaseAt(place); database.Name == name {
			return place, nil
		}
	}
	return fsm.Place{}, apierror.New(apierror.NotFound, "Restore %d has no database %q", set.ID, name)
}

func (a *Admin) fillRestore(ctx context.Context, _ tenancy.Principal, in Piece) (ImportState, uint64, error) {
	place, err := a.preparedPlace(in.Restore, in.Database)
	if err != nil {
		return ImportState{}, 0, err
	}
	if in.Piece == nil {
		meta, err := a.config.Machine.Meta(place.Tenant, place.Database)
		return importStateOf(meta), a.config.Machine.Applied(), err
	}
	state, index, err := a.writePiece(ctx, place, true, func(on *graph.Graph, draft *graph.Draft) error {
		if _, err := a.preparedPlace(in.Restore, in.Database); err != nil { // the set may have been swapped in while the piece waited
			return err
		}
		return importPiece(on, draft, in.Piece)
	})
	return state, index, explainRestoreMemory(err)
}

// explainRestoreMemory makes a lack of memory final, since sending the request again cannot help.
func explainRestoreMemory(err error) error {
	big, ok := errors.AsType[*fsm.TooBigError](err)
	if !ok {
		return err
	}
	refused := apierror.New(apierror.StorageQuotaExceeded,
		"The restored data does not fit into the leader's memory.budget of %d bytes beside the tenant's live databases", big.BudgetBytes)
	refused.Hint = "nothing was replaced: raise memory.budget on the nodes, or restore one database at a time with --database"
	refused.Quota = string(tenancy.QuotaResidentBytes)
	refused.Limit = big.BudgetBytes
	refused.Used = big.SizeBytes
	return refused
}

func (a *Admin) swapRestore(ctx context.Context, _ tenancy.Principal, in Swap) (Info, uint64, error) {
	tenant, set, err := a.findSet(in.Restore)
	if err != nil {
		return Info{}, 0, err
	}
	var verified []graph.VersionID
	var guard *command.SwapGuard
	if set != nil && !set.Retained() && !set.Copy { // Apply knows whether a missing set was swapped in before
		if verified, err = a.verifySet(ctx, tenant, set); err != nil {
			return Info{}, 0, explainRestoreMemory(err)
		}
	}
	if set != nil && in.Terms.IfDigest != nil {
		if guard, err = a.guardOf(tenant, set, *in.Terms.IfDigest); err != nil {
			return Info{}, 0, err
		}
	}
	return a.commandSet(ctx, tenant, func(h command.Header) command.Command {
		return &command.SwapRestore{
			Header: h, Tenant: tenant, Set: in.Restore.Set, Verified: verified, KeepMs: in.Keep.Milliseconds(), IgnoreLimits: in.IgnoreLimits, Guard: guard,
		}
	})
}

// verifySet compares the databases of a prepared set with the digests of their backup, and returns the versions that it has
// compared. It waits for their indexes, so that the first queries after the swap do not have to.
func (a *Admin) verifySet(ctx context.Context, tenant tenancy.ID, set *fsm.DatabaseSet) ([]graph.VersionID, error) {
	stamps := make([]graph.VersionID, 0, len(set.Members))
	for _, m := range set.Members {
		pinned, err := a.config.Machine.Writable(ctx, tenant, m.Number, graph.NeedAll)
		if err != nil {
			return nil, err
		}
		meta := pinned.Graph.Meta()
		pinned.Release()
		if meta.Digest != m.Digest {
			database, _ := a.config.Machine.Registry().DatabaseAt(fsm.Place{Tenant: tenant, Database: m.Number})
			return nil, apierror.New(apierror.BadRequest, "Restore %d is incomplete: its database %q has the digest %s instead of %s. Run the restore again",
				set.ID, database.Name, meta.Digest, m.Digest)
		}
		stamps = append(stamps, meta.Stamp)
	}
	return stamps, nil
}

func (a *Admin) discardRestore(ctx context.Context, _ tenancy.Principal, id ID) (struct{}, uint64, error) {
	tenant, _, err := a.setsOf(id.Tenant)
	if err != nil {
		return struct{}{}, 0, err
	}
	result, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.DiscardRestore{Header: h, Tenant: tenant, Set: id.Set}
	})
	return struct{}{}, result.Index, err
}
