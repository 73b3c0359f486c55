package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// MaxRestoreDatabases bounds the databases of one PrepareRestore.
const MaxRestoreDatabases = 16384

// PrepareRestore creates a set of empty databases that their tenant does not see. GraphWrite commands fill them. If the
// tenant has a prepared set for the same contents, that one is kept; any other is deleted. The result is a
// *fsm.DatabaseSet.
type PrepareRestore struct {
	Header
	Tenant tenancy.ID
	// Only is the name of the one database to replace, or "" to replace all of them.
	Only      string
	Databases []RestoreDatabase
	// AsOfMs is the moment whose data is restored, in Unix milliseconds. It is only shown to operators.
	AsOfMs int64
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
}

// RestoreDatabase describes a database as its backup has it.
type RestoreDatabase struct {
	Name        string
	CreatedAtMs int64
	Digest      graph.Digest
	Size        Size
}

func (*PrepareRestore) kind() kind { return kindPrepareRestore }

func (c *PrepareRestore) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Text(f, &c.Only, tenancy.MaxDatabaseName)
	fields.List(f, &c.Databases, MaxRestoreDatabases, func(f *fields.Codec, d *RestoreDatabase) {
		fields.Text(f, &d.Name, tenancy.MaxDatabaseName)
		f.Int(&d.CreatedAtMs)
		f.Fixed(d.Digest[:])
		f.Uint(&d.Size.Nodes)
		f.Uint(&d.Size.Relationships)
		f.Uint(&d.Size.Bytes)
	})
	f.Int(&c.AsOfMs)
	f.Bool(&c.IgnoreLimits)
}

// SwapRestore makes a prepared or retained set the tenant's live databases, and retains those that it replaces as a new
// set. The result is that *fsm.DatabaseSet.
type SwapRestore struct {
	Header
	Tenant tenancy.ID
	Set    uint32
	// Verified lists, for a prepared set, the versions of its databases whose digests the leader has compared with the
	// backup's. Apply does not read digests, because a node with a damaged copy would decide differently.
	Verified []graph.VersionID
	// KeepMs is how long the replaced databases are retained.
	KeepMs int64
	// IgnoreLimits accepts data that exceeds the tenant's limits.
	IgnoreLimits bool
	// Guard, unless it is nil, makes the swap fail if a database that it would replace has changed.
	Guard *SwapGuard
}

// SwapGuard lists the live databases that a swap may replace, by number.
type SwapGuard struct{ Replaces []DatabaseVersion }

// DatabaseVersion names a version of one of a tenant's databases.
type DatabaseVersion struct {
	Number tenancy.DatabaseID
	Stamp  graph.VersionID
}

func (c *SwapRestore) kind() kind {
	if c.Guard != nil {
		return kindGuardedSwap
	}
	return kindSwapRestore
}

func (c *SwapRestore) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Uint32(&c.Set)
	fields.List(f, &c.Verified, MaxRestoreDatabases, Stamp)
	f.Int(&c.KeepMs)
	f.Bool(&c.IgnoreLimits)
	if c.Guard != nil {
		fields.List(f, &c.Guard.Replaces, MaxRestoreDatabases, func(f *fields.Codec, v *DatabaseVersion) {
			f.Uint32((*uint32)(&v.Number))
			Stamp(f, &v.Stamp)
		})
	}
}

// DiscardRestore deletes a prepared or retained set with its data.
type DiscardRestore struct {
	Header
	Tenant tenancy.ID
	Set    uint32
}

func (*DiscardRestore) kind() kind { return kindDiscardRestore }

func (c *DiscardRestore) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Uint32(&c.Set)
}
