package api

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// DefaultRestoreRetention is how long the databases that a restore in place replaces are kept, unless the swap says
// otherwise. MaxRestoreRetention is the most that it may say.
const (
	DefaultRestoreRetention = 7 * 24 * time.Hour
	MaxRestoreRetention     = fsm.MaxKeepMs * time.Millisecond
)

// RestorePlan announces the contents of a restore in place.
type RestorePlan struct {
	// Tenant is the tenant's id. Only is the name of the one database to replace, or "" for all.
	Tenant, Only string
	Databases    []fsm.RestoreDatabase
	// AsOfMs is the moment whose data is restored.
	AsOfMs int64
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
}

// RestoreID names a prepared or retained set of a tenant's databases.
type RestoreID struct {
	Tenant string
	Set    uint32
}

// RestorePiece is a piece of a copy for a prepared database. Piece is nil to ask for the database's state.
type RestorePiece struct {
	Restore  RestoreID
	Database string
	Piece    *ImportPiece
}

// RestoreSwap asks for a set to become the tenant's live databases.
type RestoreSwap struct {
	Restore RestoreID
	// Keep is how long the replaced databases are retained.
	Keep time.Duration
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
}

// RestoreInfo describes a prepared or retained set, with what its databases hold now.
type RestoreInfo struct {
	Set       fsm.DatabaseSet
	Databases []RestoreDatabaseInfo
}

// RestoreDatabaseInfo describes a database of a set.
type RestoreDatabaseInfo struct {
	Name  string
	State ImportState
}

// restoreOperations are the leader's operations for restores in place.
type restoreOperations struct {
	prepare operation.Operation[RestorePlan, RestoreInfo]
	fill    operation.Operation[RestorePiece, ImportState]
	swap    operation.Operation[RestoreSwap, RestoreInfo]
	discard operation.Operation[RestoreID, struct{}]
}

func (s *Service) addRestoreOperations(t *operation.Table) restoreOperations {
	return restoreOperations{
		prepare: operation.Add(t, "restore.prepare", tenancy.FunctionTenantWrite, s.prepareRestore),
		fill:    operation.Add(t, "restore.fill", tenancy.FunctionTenantWrite, s.fillRestore),
		swap:    operation.Add(t, "restore.swap", tenancy.FunctionTenantWrite, s.swapRestore),
		discard: operation.Add(t, "restore.discard", tenancy.FunctionTenantWrite, s.discardRestore),
	}
}

// doRestore runs an operation of a restore in place. The feature level is checked on this node, because a leader of an
// earlier release does not know the operation.
func doRestore[In, Out any](ctx context.Context, s *Service, o operation.Operation[In, Out], p tenancy.Principal, in In) (out Out, err error) {
	if s.machine.Features().CheckRestoreInPlace() != nil {
		if _, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantWrite); err != nil { // the level may just have been raised
			return out, err
		}
		if err := s.machine.Features().CheckRestoreInPlace(); err != nil {
			return out, s.Explain(err)
		}
	}
	return o.Do(ctx, p, in)
}

// PrepareRestore creates the empty databases of a restore in place, or returns those of an interrupted restore of the same
// contents. The tenant does not see them.
func (s *Service) PrepareRestore(ctx context.Context, p tenancy.Principal, plan RestorePlan) (RestoreInfo, error) {
	return doRestore(ctx, s, s.operations.restore.prepare, p, plan)
}

// FillRestore is ImportTenant for a prepared database. It yields to other requests, and the tenant's quotas do not apply.
func (s *Service) FillRestore(ctx context.Context, p tenancy.Principal, piece RestorePiece) (ImportState, error) {
	return doRestore(ctx, s, s.operations.restore.fill, p, piece)
}

// SwapRestore makes a prepared or retained set the tenant's live databases by one log entry, and returns the set that retains
// the replaced ones. A prepared set must have the announced digests. Repeating a swap has no effect.
func (s *Service) SwapRestore(ctx context.Context, p tenancy.Principal, swap RestoreSwap) (RestoreInfo, error) {
	return doRestore(ctx, s, s.operations.restore.swap, p, swap)
}

// DiscardRestore deletes a prepared or retained set.
func (s *Service) DiscardRestore(ctx context.Context, p tenancy.Principal, id RestoreID) error {
	_, err := doRestore(ctx, s, s.operations.restore.discard, p, id)
	return err
}

// Restores lists a tenant's prepared and retained sets, oldest first, as a strong read sees them.
func (s *Service) Restores(ctx context.Context, p tenancy.Principal, tenant string) ([]RestoreInfo, error) {
	registry, err := s.gate.Registry(ctx, p, tenancy.FunctionTenantRead)
	if err != nil {
		return nil, err
	}
	account, err := admission.FindTenant(registry, tenant)
	if err != nil {
		return nil, s.Explain(err)
	}
	var list []RestoreInfo
	for _, set := range registry.DatabaseSets(account.ID) {
		list = append(list, s.describeSet(account.ID, set))
	}
	return list, nil
}

// describeSet omits the databases of a set that has been deleted meanwhile.
func (s *Service) describeSet(tenant tenancy.ID, set fsm.DatabaseSet) RestoreInfo {
	info := RestoreInfo{Set: set}
	for _, m := range set.Members {
		database, found := s.machine.Registry().DatabaseAt(fsm.Place{Tenant: tenant, Database: m.Number})
		if meta, err := s.machine.Meta(tenant, m.Number); found && err == nil {
			info.Databases = append(info.Databases, RestoreDatabaseInfo{database.Name, importStateOf(meta)})
		}
	}
	return info
}

// findSet returns a tenant and one of its sets, or nil if it has no such set.
func (s *Service) findSet(id RestoreID) (tenancy.ID, *fsm.DatabaseSet, error) {
	registry := s.machine.Registry()
	account, err := admission.FindTenant(registry, id.Tenant)
	if err != nil {
		return tenancy.ID{}, nil, err
	}
	for _, set := range registry.DatabaseSets(account.ID) {
		if set.ID == id.Set {
			return account.ID, &set, nil
		}
	}
	return account.ID, nil, nil
}

// commandSet proposes a command whose result is a set.
func (s *Service) commandSet(ctx context.Context, tenant tenancy.ID, command func(fsm.Header) fsm.Command) (RestoreInfo, uint64, error) {
	set, index, err := operation.Made[fsm.DatabaseSet](s.leader.Command(ctx, command))
	if errors.As(err, new(*tenancy.QuotaError)) {
		refused := *s.Explain(err)
		refused.Hint = "nothing was replaced: raise the tenant's limits, or accept the excess with --ignore-limits"
		err = &refused
	}
	if err != nil {
		return RestoreInfo{}, 0, err
	}
	return s.describeSet(tenant, set), index, nil
}

func (s *Service) prepareRestore(ctx context.Context, _ tenancy.Principal, plan RestorePlan) (RestoreInfo, uint64, error) {
	account, err := admission.FindTenant(s.machine.Registry(), plan.Tenant)
	if err != nil {
		return RestoreInfo{}, 0, err
	}
	if err := s.node.CheckDisks(); err != nil {
		return RestoreInfo{}, 0, err
	}
	return s.commandSet(ctx, account.ID, func(h fsm.Header) fsm.Command {
		return &fsm.PrepareRestore{
			Header: h, Tenant: account.ID, Only: plan.Only, Databases: plan.Databases, AsOfMs: plan.AsOfMs, IgnoreLimits: plan.IgnoreLimits,
		}
	})
}

// preparedPlace finds a database of a prepared set by name.
func (s *Service) preparedPlace(id RestoreID, name string) (fsm.Place, error) {
	tenant, set, err := s.findSet(id)
	switch {
	case err != nil:
		return fsm.Place{}, err
	case set == nil:
		return fsm.Place{}, fsm.ErrSetUnknown
	case set.Retained():
		return fsm.Place{}, refusal.New(refusal.BadRequest, "Restore %d holds replaced databases, which cannot be changed", set.ID)
	}
	name = tenancy.CanonicalDatabase(name)
	for _, m := range set.Members {
		place := fsm.Place{Tenant: tenant, Database: m.Number}
		if database, _ := s.machine.Registry().DatabaseAt(place); database.Name == name {
			return place, nil
		}
	}
	return fsm.Place{}, refusal.New(refusal.NotFound, "Restore %d has no database %q", set.ID, name)
}

func (s *Service) fillRestore(ctx context.Context, _ tenancy.Principal, in RestorePiece) (ImportState, uint64, error) {
	place, err := s.preparedPlace(in.Restore, in.Database)
	if err != nil {
		return ImportState{}, 0, err
	}
	if in.Piece == nil {
		meta, err := s.machine.Meta(place.Tenant, place.Database)
		return importStateOf(meta), s.machine.Applied(), err
	}
	state, index, err := s.writePiece(ctx, place, true, func(on *graph.Graph, draft *graph.Draft) error {
		if _, err := s.preparedPlace(in.Restore, in.Database); err != nil { // it may have been swapped in while the piece waited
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
	refused := refusal.New(refusal.StorageQuotaExceeded,
		"The restored data does not fit into the leader's memory.budget of %d bytes beside the tenant's live databases", big.BudgetBytes)
	refused.Hint = "nothing was replaced: raise memory.budget on the nodes, or restore one database at a time with --database"
	refused.Quota, refused.Limit, refused.Used = string(tenancy.QuotaResidentBytes), big.BudgetBytes, big.SizeBytes
	return refused
}

func (s *Service) swapRestore(ctx context.Context, _ tenancy.Principal, in RestoreSwap) (RestoreInfo, uint64, error) {
	tenant, set, err := s.findSet(in.Restore)
	if err != nil {
		return RestoreInfo{}, 0, err
	}
	var verified []graph.Stamp
	if set != nil && !set.Retained() { // Apply knows whether a missing set was swapped in before
		if verified, err = s.verifySet(ctx, tenant, set); err != nil {
			return RestoreInfo{}, 0, explainRestoreMemory(err)
		}
	}
	return s.commandSet(ctx, tenant, func(h fsm.Header) fsm.Command {
		return &fsm.SwapRestore{
			Header: h, Tenant: tenant, Set: in.Restore.Set, Verified: verified, KeepMs: in.Keep.Milliseconds(), IgnoreLimits: in.IgnoreLimits,
		}
	})
}

// verifySet compares the databases of a prepared set with the digests of their backup, and returns the versions that it has
// compared. It waits for their indexes, so that the first queries after the swap do not have to.
func (s *Service) verifySet(ctx context.Context, tenant tenancy.ID, set *fsm.DatabaseSet) ([]graph.Stamp, error) {
	stamps := make([]graph.Stamp, 0, len(set.Members))
	for _, m := range set.Members {
		pinned, err := s.machine.Writable(ctx, tenant, m.Number, graph.NeedAll)
		if err != nil {
			return nil, err
		}
		meta := pinned.Graph.Meta()
		pinned.Release()
		if meta.Digest != m.Digest {
			database, _ := s.machine.Registry().DatabaseAt(fsm.Place{Tenant: tenant, Database: m.Number})
			return nil, refusal.New(refusal.BadRequest, "Restore %d is incomplete: its database %q has the digest %s instead of %s. Run the restore again",
				set.ID, database.Name, meta.Digest, m.Digest)
		}
		stamps = append(stamps, meta.Stamp)
	}
	return stamps, nil
}

func (s *Service) discardRestore(ctx context.Context, _ tenancy.Principal, id RestoreID) (struct{}, uint64, error) {
	account, err := admission.FindTenant(s.machine.Registry(), id.Tenant)
	if err != nil {
		return struct{}{}, 0, err
	}
	result, err := s.leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.DiscardRestore{Header: h, Tenant: account.ID, Set: id.Set}
	})
	return struct{}{}, result.Index, err
}
