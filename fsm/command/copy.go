package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// PrepareCopy is PrepareRestore for a tenant's own copy of one of its databases. It deletes the prepared set of an earlier copy, but
// not the prepared set of a restore. The result is a *fsm.DatabaseSet.
type PrepareCopy struct {
	Header
	Tenant tenancy.ID
	// Name is the target's name, and Size the source's size.
	Name string
	Size Size
}

func (*PrepareCopy) kind() kind { return kindPrepareCopy }

func (c *PrepareCopy) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Text(f, &c.Name, tenancy.MaxDatabaseName)
	f.Uint(&c.Size.Nodes)
	f.Uint(&c.Size.Relationships)
	f.Uint(&c.Size.Bytes)
}

// SwapCopy makes the database of a copy's prepared set live.
type SwapCopy struct {
	Header
	Tenant tenancy.ID
	Set    uint32
	// Verified is the version whose digest the leader has compared with the source's.
	Verified graph.VersionID
	// Replaces is the live database that must have the name, or nil if none may.
	Replaces    *tenancy.DatabaseID
	Idempotency *IdempotencyKey
}

func (*SwapCopy) kind() kind { return kindSwapCopy }

func (c *SwapCopy) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Uint32(&c.Set)
	Stamp(f, &c.Verified)
	fields.Optional(f, &c.Replaces, func(f *fields.Codec, n *tenancy.DatabaseID) { f.Uint32((*uint32)(n)) })
	fields.Optional(f, &c.Idempotency, idempotencyFields)
}

// ChangeDatabase is CreateDatabase or DropDatabase under a client's idempotency key. The Stats of its result and of its record are
// empty unless it has changed something.
type ChangeDatabase struct {
	Header
	Tenant tenancy.ID
	Name   string
	Action DatabaseAction
	// Lenient accepts that the database exists already, or is gone already.
	Lenient     bool
	Idempotency IdempotencyKey
	// Expected, unless it is nil, makes the command fail unless this database has the name.
	Expected *tenancy.DatabaseID
}

// CreateWithWrite is CreateDatabase with the first write to the new database, which no other write can precede. Its Stats are as those
// of ChangeDatabase.
type CreateWithWrite struct {
	Header
	Tenant      tenancy.ID
	Name        string
	Lenient     bool
	Idempotency *IdempotencyKey
	// Changes are made for the empty database.
	Changes graph.Changes
}

func (*CreateWithWrite) kind() kind { return kindCreateWithWrite }

func (c *CreateWithWrite) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Text(f, &c.Name, tenancy.MaxDatabaseName)
	f.Bool(&c.Lenient)
	fields.Optional(f, &c.Idempotency, idempotencyFields)
	changesFields(f, &c.Changes)
}

// DatabaseAction is what a ChangeDatabase does. Log entries contain the numbers.
type DatabaseAction uint8

// The actions.
const (
	ActionCreate DatabaseAction = iota
	ActionDrop
	// ActionNone only records that a copy has found its target.
	ActionNone
)

func (c *ChangeDatabase) kind() kind {
	if c.Expected != nil {
		return kindGuardedChange
	}
	return kindChangeDatabase
}

func (c *ChangeDatabase) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	fields.Text(f, &c.Name, tenancy.MaxDatabaseName)
	Small(f, &c.Action)
	f.Bool(&c.Lenient)
	idempotencyFields(f, &c.Idempotency)
	if c.Expected != nil {
		f.Uint32((*uint32)(c.Expected))
	}
}
