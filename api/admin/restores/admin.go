package restores

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// DefaultRetention is how long the databases that a restore in place replaces are kept, unless the swap says
// otherwise. MaxRetention is the longest that a swap may ask for.
const (
	DefaultRetention = 7 * 24 * time.Hour
	MaxRetention     = fsm.MaxKeepMs * time.Millisecond
)

// Plan announces the contents of a restore in place.
type Plan struct {
	// Tenant is the tenant's id. Only is the name of the one database to replace, or "" for all.
	Tenant, Only string
	Databases    []command.RestoreDatabase
	// AsOfMs is the moment whose data is restored.
	AsOfMs int64
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
}

// ID names a prepared or retained set of a tenant's databases.
type ID struct {
	Tenant string
	Set    uint32
}

// Piece is a piece of a copy for a prepared database. Piece is nil to ask for the database's state.
type Piece struct {
	Restore  ID
	Database string
	Piece    *ImportPiece
}

// Swap asks for a set to become the tenant's live databases.
type Swap struct {
	Restore ID
	// Keep is how long the replaced databases are retained.
	Keep time.Duration
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
	Terms        SwapTerms `msgpack:"-"`
}

// SwapTerms say what a swap may do to the data that it replaces.
type SwapTerms struct {
	// IfDigest, unless it is nil, is the digest that the one database which the set replaces must have; zero if it is empty or missing.
	IfDigest *graph.Digest
	// ExactKeep is for a leader of 0.23.0, which otherwise retains one database for a week if Keep is a minute and limits are ignored.
	ExactKeep bool
}

// Extension implements peer.Extended.
func (s *Swap) Extension() any { return &s.Terms }

// Info describes a prepared or retained set, with what its databases hold now.
type Info struct {
	Set       fsm.DatabaseSet
	Databases []DatabaseInfo
}

// DatabaseInfo describes a database of a set.
type DatabaseInfo struct {
	Name  string
	State ImportState
	// ExpiryRules and HasRoles are set only by List.
	ExpiryRules uint32 `msgpack:"-"`
	HasRoles    bool   `msgpack:"-"`
}

// Config holds what an Admin depends on. All fields but Control are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	Gate        *admission.Gate
	WriteQueues *writequeue.Set
	Catalog     *plans.Catalog
	Cells       *cells.Admin
	Importer    *cells.Importer
	Control     *control.Plane // nil if no hub is configured
}

// Admin serves restores and imports on any node. It is safe for concurrent use, and its errors are *apierror.Error.
type Admin struct {
	config Config

	importInto operation.Operation[Import, ImportState]
	prepare    operation.Operation[Plan, Info]
	fill       operation.Operation[Piece, ImportState]
	swap       operation.Operation[Swap, Info]
	discard    operation.Operation[ID, struct{}]
	begin      operation.Operation[TenantImport, Begun]
	admit      operation.Operation[Completion, Admitted]
}

// NewAdmin adds the operations of restores and imports to a table.
func NewAdmin(c Config, t *operation.Table) *Admin {
	a := &Admin{config: c}
	a.importInto = operation.Add(t, "tenant.import", tenancy.PermissionTenantWrite, a.importTenant)
	a.prepare = operation.Add(t, "restore.prepare", tenancy.PermissionTenantWrite, a.prepareRestore)
	a.fill = operation.Add(t, "restore.fill", tenancy.PermissionTenantWrite, a.fillRestore)
	a.swap = operation.Add(t, "restore.swap", tenancy.PermissionTenantWrite, a.swapRestore)
	a.discard = operation.Add(t, "restore.discard", tenancy.PermissionTenantWrite, a.discardRestore)
	a.begin = operation.Add(t, "import.begin", tenancy.PermissionTenantWrite, a.beginImport)
	a.admit = operation.Add(t, "import.admit", tenancy.PermissionTenantWrite, a.admitImport)
	return a
}

// Prepare creates the empty databases of a restore in place, or returns the databases of an interrupted restore of the same
// contents. The tenant does not see them.
func (a *Admin) Prepare(ctx context.Context, p tenancy.Principal, plan Plan) (Info, error) {
	return a.prepare.Do(ctx, p, plan)
}

// Fill is Import for a prepared database. It yields to other requests, and the tenant's quotas do not apply.
func (a *Admin) Fill(ctx context.Context, p tenancy.Principal, piece Piece) (ImportState, error) {
	return a.fill.Do(ctx, p, piece)
}

// Swap makes a prepared or retained set the tenant's live databases by one log entry, and returns the set that retains
// the replaced ones. A prepared set must have the announced digests. Repeating a swap has no effect.
func (a *Admin) Swap(ctx context.Context, p tenancy.Principal, swap Swap) (Info, error) {
	return a.swap.Do(ctx, p, swap)
}

// Discard deletes a prepared or retained set.
func (a *Admin) Discard(ctx context.Context, p tenancy.Principal, id ID) error {
	_, err := a.discard.Do(ctx, p, id)
	return err
}

// List lists a tenant's prepared and retained sets, oldest first, as a strong read sees them. The sets of its own copies come before all
// others.
func (a *Admin) List(ctx context.Context, p tenancy.Principal, tenant string) ([]Info, error) {
	if _, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionTenantRead); err != nil {
		return nil, err
	}
	id, sets, err := a.setsOf(tenant)
	if err != nil {
		return nil, a.config.Gate.Explain(err)
	}
	var list []Info
	for _, copies := range []bool{true, false} {
		for _, set := range sets {
			if set.Copy == copies {
				list = append(list, a.describeSet(id, set))
			}
		}
	}
	return list, nil
}
