package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// GraphWrite changes one database.
type GraphWrite struct {
	Header
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	// Idempotency is set if the client sent an idempotency key.
	Idempotency *IdempotencyKey
	Changes     graph.Changes
	// Stats is the encoded query summary, which the state machine does not interpret. A node that forwarded the write
	// uses it to answer its client.
	Stats []byte
	// Rows is the encoded result, which the state machine does not interpret. It is included only if it is small and
	// another node may need it.
	Rows []byte
	// Refusal is the encoded error of a write with an idempotency key that failed, for example on a constraint. Changes
	// then has no operations. The state machine stores it without interpreting it.
	Refusal []byte
	// Size is the database's size after the write, as the leader computed it in its dry run; nil below
	// LevelSizedWrites. A node whose copy of the database is damaged uses this value, so that all nodes make the same
	// quota decisions for the tenant's other databases.
	Size *Size
	// Part is set for a part of a write that is too large for one command. Size is then set too.
	Part *Part
}

// Part is the position of a command in a write of several parts. Nothing of the write is visible before the last part
// is applied. It has no effect at all if a part is missing, or if the term ends before the last one.
type Part struct {
	Number uint32
	Last   bool
}

// Size is the size of a database.
type Size struct{ Nodes, Relationships, Bytes uint64 }

// IdempotencyKey is a client's key for a write. The state machine records the write's outcome under it, so that a retry
// is not applied twice (R10).
type IdempotencyKey struct {
	// Key is the client's key, or the id of a transaction: 1 to 255 bytes of visible ASCII.
	Key string
	// Hash is the hash of the request. The same key with another hash is refused.
	Hash [32]byte
	// ArrivedMs is when the request arrived, as fsm.Time.Arrival returns it.
	ArrivedMs int64
	// Part numbers the commands of one request from 0. Only the last one writes the record of the request itself.
	Part uint32
	Last bool
}

func (c *GraphWrite) kind() kind {
	if c.Part != nil {
		return kindWritePart
	}
	if c.Size != nil {
		return kindSizedWrite
	}
	return kindGraphWrite
}

func (c *GraphWrite) fields(f *fields.Codec) {
	place(f, &c.Tenant, &c.Database)
	fields.Optional(f, &c.Idempotency, idempotencyFields)
	changesFields(f, &c.Changes)
	f.Bytes(&c.Stats, MaxBytes)
	f.Bytes(&c.Rows, MaxBytes)
	f.Bytes(&c.Refusal, MaxBytes)
	if c.Size != nil {
		f.Uint(&c.Size.Nodes)
		f.Uint(&c.Size.Relationships)
		f.Uint(&c.Size.Bytes)
	}
	if c.Part != nil {
		f.Uint32(&c.Part.Number)
		f.Bool(&c.Part.Last)
	}
}

func changesFields(f *fields.Codec, c *graph.Changes) {
	Stamp(f, &c.Base)
	Stamp(f, &c.Stamp)
	fields.List(f, &c.Strings, MaxBytes, func(f *fields.Codec, s *string) { fields.Text(f, s, MaxTextBytes) })
	count := uint32(c.Count)
	f.Uint32(&count)
	if f.Reading() {
		c.Count = int(count)
	}
	f.Shared(&c.Ops, MaxBytes)
}

// GiveUpWrite aborts a write that was proposed in parts, and rolls back the parts already applied.
type GiveUpWrite struct {
	Header
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
}

func (*GiveUpWrite) kind() kind { return kindGiveUpWrite }

func (c *GiveUpWrite) fields(f *fields.Codec) { place(f, &c.Tenant, &c.Database) }

func idempotencyFields(f *fields.Codec, k *IdempotencyKey) {
	fields.Text(f, &k.Key, MaxIdempotencyKey)
	f.Fixed(k.Hash[:])
	f.Int(&k.ArrivedMs)
	f.Uint32(&k.Part)
	f.Bool(&k.Last)
}
