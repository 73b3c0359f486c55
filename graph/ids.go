package graph

import (
	"encoding/hex"
	"fmt"

	"github.com/hivellm/nexus/graph/value"
)

// NodeID identifies a node within a database. Ids start at 0, are below 2^48 and are never reused.
type NodeID = value.NodeID

// RelationshipID identifies a relationship within a database. Ids start at 0, are below 2^48 and are never reused.
type RelationshipID = value.RelationshipID

// Label is the interned id of a label, private to one database.
type Label uint32

// Type is the interned id of a relationship type, private to one database.
type Type uint32

// PropertyKey is the interned id of a property key, private to one database.
type PropertyKey uint32

// maxID is above all ids of nodes and relationships.
const maxID = 1 << 48

// maxIDGap bounds how far a new id may be above the next unused one: ids come in blocks.
const maxIDGap = 1 << 24

// VersionID identifies a version of a database: the Raft term and the write queue's sequence number in it. Stamps only increase
// and are never reused. A stamp means nothing without its database.
type VersionID struct{ Term, Sequence uint64 }

// String returns term.sequence.
func (s VersionID) String() string { return fmt.Sprintf("%d.%d", s.Term, s.Sequence) }

// Digest is a hash over all records of a database, independent of their order (R18), big endian.
type Digest [16]byte

// String returns 32 hexadecimal digits.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// After reports whether s is the stamp of a later version than other.
func (s VersionID) After(other VersionID) bool {
	return s.Term > other.Term || s.Term == other.Term && s.Sequence > other.Sequence
}

// Meta has the figures of a version. They are exact and updated with every write.
type Meta struct {
	Stamp            VersionID
	NextNode         uint64 // above every id that a node ever had
	NextRelationship uint64 // above every id that a relationship ever had
	NextSchema       uint64 // above every id that an index or constraint ever had
	Nodes            uint64
	Relationships    uint64
	Bytes            uint64 // storage bytes (docs/specs/records.md)
	Digest           Digest
	SchemaVersion    uint64 // increases whenever an index or constraint is created or dropped
	Expiry           Expiry
	Capture          Capture
}

// Direction selects relationships of a node.
type Direction uint8

// The directions, as seen from the node.
const (
	Outgoing Direction = iota
	Incoming
	Both
)

// Opposite returns the direction as seen from the other end.
func (d Direction) Opposite() Direction {
	switch d {
	case Outgoing:
		return Incoming
	case Incoming:
		return Outgoing
	}
	return d
}

// Relationship is a relationship without its properties.
type Relationship struct {
	Type       Type
	Start, End NodeID
}

// Limits of one database and of one record (R7).
const (
	MaxPropertyBytes = 1 << 20
	MaxRecordBytes   = 2 << 20
	MaxNames         = 65_536
	MaxNameBytes     = 16 << 10
)
