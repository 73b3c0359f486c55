// Package recordkey has the parts of a record's key that a graph chooses: its kind and its suffix. Package store puts the tenant and
// the database before them, and exports these names. They are apart so that the graph and Cypher do not depend on Pebble.
package recordkey

import (
	"encoding/binary"
	"fmt"
)

// Kind is the kind of a record of a tenant's database.
type Kind byte

// The kinds of records (docs/specs/storage-format.md).
const (
	Node         Kind = 'n'
	Relationship Kind = 'r'
	Name         Kind = 'i'
	Schema       Kind = 's'
	Meta         Kind = 'm'
	State        Kind = 't'
	// Event holds records of a change stream. Its suffix is the last one's number, as AppendID writes it.
	Event Kind = 'e'
	// NodeValue and RelationshipValue are large values that are stored apart. Their suffixes begin with the entity's id.
	NodeValue         Kind = 'v'
	RelationshipValue Kind = 'w'
)

// AppendID appends the key suffix of a node or relationship: its id in big endian, so that keys sort by id.
func AppendID(dst []byte, id uint64) []byte { return binary.BigEndian.AppendUint64(dst, id) }

// DecodeID decodes the result of AppendID.
func DecodeID(suffix []byte) (uint64, error) {
	if len(suffix) != 8 {
		return 0, fmt.Errorf("an id has %d bytes instead of 8", len(suffix))
	}
	return binary.BigEndian.Uint64(suffix), nil
}
