package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Bounds of the commands of a move.
const (
	// MaxArrivingRecords bounds each list of an AddArrivingRecords.
	MaxArrivingRecords = 4096
	// MaxStepText bounds the label or reason of a step, in bytes.
	MaxStepText = 1024
)

// MoveTenant takes a step of a move that needs no data: any but tenancy.StepArrive and tenancy.StepSeal.
type MoveTenant struct {
	Header
	Tenant tenancy.ID
	Step   tenancy.Step
}

func (*MoveTenant) kind() kind { return kindMoveTenant }

func (c *MoveTenant) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	Small(f, &c.Step.Kind)
	f.Uint(&c.Step.Epoch)
	f.Uint32((*uint32)(&c.Step.Cell))
	fields.Text(f, &c.Step.Text, MaxStepText)
}

// Small encodes or decodes a number below 256.
func Small[T ~uint8](f *fields.Codec, v *T) {
	wide := uint64(*v)
	f.Uint(&wide)
	if wide > 255 {
		f.Fail(fields.Malformed("%d does not fit into 8 bits", wide))
	}
	if f.Reading() {
		*v = T(wide)
	}
}

// BeginArrival creates a tenant that nobody sees, with a prepared set of empty databases. GraphWrite commands fill them.
type BeginArrival struct {
	Header
	// From is where the tenant is, and Epoch that of the attempt.
	From      tenancy.Location
	Epoch     uint64
	Account   tenancy.Account
	Databases []ArrivingDatabase
}

// ArrivingDatabase names a database of a tenant that moves.
type ArrivingDatabase struct {
	Name        string
	CreatedAtMs int64
}

func (*BeginArrival) kind() kind { return kindBeginArrival }

func (c *BeginArrival) fields(f *fields.Codec) {
	Location(f, &c.From)
	f.Uint(&c.Epoch)
	fields.Encoded(f, &c.Account, maxRecordBytes, tenancy.EncodeAccount, tenancy.DecodeAccount)
	fields.List(f, &c.Databases, MaxRestoreDatabases, func(f *fields.Codec, d *ArrivingDatabase) {
		fields.Text(f, &d.Name, tenancy.MaxDatabaseName)
		f.Int(&d.CreatedAtMs)
	})
}

// StoredOutcome is an idempotency record with its name, both as the store has them.
type StoredOutcome struct{ Name, Record []byte }

// AddArrivingRecords adds to an arriving tenant what is neither its account nor a graph. Repeating it changes nothing.
type AddArrivingRecords struct {
	Header
	Tenant   tenancy.ID
	Epoch    uint64
	Keys     []tenancy.KeyRecord
	HubKeys  []hivehub.ValidatedKey
	Outcomes []StoredOutcome
}

func (*AddArrivingRecords) kind() kind { return kindAddArrivingRecords }

func (c *AddArrivingRecords) fields(f *fields.Codec) {
	TenantNumber(f, &c.Tenant)
	f.Uint(&c.Epoch)
	fields.List(f, &c.Keys, MaxArrivingRecords, keyRecord)
	fields.List(f, &c.HubKeys, MaxArrivingRecords, ValidatedKey)
	fields.List(f, &c.Outcomes, MaxArrivingRecords, func(f *fields.Codec, o *StoredOutcome) {
		f.Bytes(&o.Name, maxRecordBytes)
		f.Bytes(&o.Record, MaxBytes)
	})
}

// SealArrival completes an arriving tenant with the state that it had at the source's fence.
type SealArrival struct {
	Header
	Epoch   uint64
	Account tenancy.Account
	// Databases are in the order of BeginArrival.
	Databases []SealedDatabase
	// User is nil unless HiveHub has reported the tenant's user.
	User  *ArrivingUser
	Usage ledger.Carry
	// More is nil unless a database is paused or was replaced by a copy, or usage was reported.
	More *SealExtension
}

// SealExtension is what only some seals have.
type SealExtension struct {
	// Databases has an item for each database of the seal.
	Databases []SealedState
	// Reported is what HiveHub has of the user's usage; nil for nothing.
	Reported *hivehub.Reported
}

// SealedState is what a database has outside of its digest.
type SealedState struct {
	Pause graph.ExpiryPause
	// ReplacedAtMs and ExpiresAtMs say when a copy has replaced this retained set, and when it expires; 0 for a live database.
	ReplacedAtMs, ExpiresAtMs int64
}

// SealedDatabase is the final state of a database.
type SealedDatabase struct {
	// Digest is the source's. The target's leader compares it with that of the version Verified: Apply does not read digests.
	Digest                     graph.Digest
	Verified                   graph.VersionID
	NextNode, NextRelationship uint64
}

// ArrivingUser is the source's record of a HiveHub user, and when the hub confirmed it last.
type ArrivingUser struct {
	Row       hivehub.UserRow
	CheckedMs int64
}

func (c *SealArrival) kind() kind {
	if c.More != nil && c.More.Reported != nil {
		return kindReportedSeal
	}
	if c.More != nil {
		return kindExtendedSeal
	}
	return kindSealArrival
}

func (c *SealArrival) fields(f *fields.Codec) {
	f.Uint(&c.Epoch)
	fields.Encoded(f, &c.Account, maxRecordBytes, tenancy.EncodeAccount, tenancy.DecodeAccount)
	fields.List(f, &c.Databases, MaxRestoreDatabases, func(f *fields.Codec, d *SealedDatabase) {
		f.Fixed(d.Digest[:])
		Stamp(f, &d.Verified)
		f.Uint(&d.NextNode)
		f.Uint(&d.NextRelationship)
	})
	fields.Optional(f, &c.User, func(f *fields.Codec, u *ArrivingUser) {
		UserRow(f, &u.Row)
		f.Int(&u.CheckedMs)
	})
	f.Uint32((*uint32)(&c.Usage.Period))
	t, lost := &c.Usage.Totals, &c.Usage.Lost
	for _, count := range []*uint64{&t.Requests, &t.Writes, &t.Reads, &t.RowsOut, &t.BytesIn, &t.BytesOut, &t.ComputeMs, &lost.Requests, &lost.Writes} {
		f.Uint(count)
	}
	if c.More != nil {
		fields.List(f, &c.More.Databases, MaxRestoreDatabases, func(f *fields.Codec, d *SealedState) {
			Small(f, &d.Pause)
			if d.Pause > graph.PausedByMove {
				f.Fail(fields.Malformed("the pause %d", d.Pause))
			}
			f.Int(&d.ReplacedAtMs)
			f.Int(&d.ExpiresAtMs)
		})
		if c.More.Reported != nil {
			HubReported(f, c.More.Reported)
		}
	}
}
