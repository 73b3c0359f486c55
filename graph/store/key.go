package store

import (
	"encoding/binary"
	"fmt"

	"github.com/hivellm/nexus/graph/internal/recordkey"
	"github.com/hivellm/nexus/tenancy"
)

// The first byte of every key is the part of the store that it belongs to.
const (
	partSystem byte = 0x01
	partTenant byte = 0x10
)

// Kind is the kind of a record of a tenant's database.
type Kind = recordkey.Kind

// The kinds of records (docs/specs/storage-format.md).
const (
	Node              = recordkey.Node
	Relationship      = recordkey.Relationship
	Name              = recordkey.Name
	Schema            = recordkey.Schema
	Meta              = recordkey.Meta
	State             = recordkey.State
	Event             = recordkey.Event
	NodeValue         = recordkey.NodeValue
	RelationshipValue = recordkey.RelationshipValue
)

// entityKinds are the kinds whose suffixes begin with the id of a node or relationship.
var entityKinds = [...]Kind{Node, Relationship, NodeValue, RelationshipValue}

// SystemKind is the kind of a record of the system space.
type SystemKind byte

// The kinds of the system space. Their writers define the content.
const (
	systemApplied      SystemKind = 'a'
	systemFormat       SystemKind = 'f'
	Cluster            SystemKind = 'c'
	Tenants            SystemKind = 't'
	Keys               SystemKind = 'k'
	Databases          SystemKind = 'd'
	IdempotencyRecords SystemKind = 'q'
	IdempotencyExpiry  SystemKind = 'o'
	Members            SystemKind = 'm'
	Ledger             SystemKind = 'l'
	Outbox             SystemKind = 'x'
	Audit              SystemKind = 'h'
	Hub                SystemKind = 'u'
	Layers             SystemKind = 's'
	Cells              SystemKind = 'g'
	Directory          SystemKind = 'p'
	Streams            SystemKind = 'e'
)

const (
	tenantPrefixSize = 1 + 8
	spacePrefixSize  = tenantPrefixSize + 4
	// KeyOverhead is the number of bytes of a key that name its tenant and database. They do not count towards storage
	// limits.
	KeyOverhead = spacePrefixSize
)

// tenantPrefix returns the first bytes of every key of a tenant.
func tenantPrefix(t tenancy.ID) [tenantPrefixSize]byte {
	if t.IsZero() {
		panic("graph/store: no tenant for a space")
	}
	var p [tenantPrefixSize]byte
	p[0] = partTenant
	binary.BigEndian.PutUint64(p[1:], t.Number())
	return p
}

// spacePrefix returns the first bytes of every key of one tenant's database.
func spacePrefix(t tenancy.ID, db tenancy.DatabaseID) [spacePrefixSize]byte {
	var p [spacePrefixSize]byte
	tenant := tenantPrefix(t)
	copy(p[:], tenant[:])
	binary.BigEndian.PutUint32(p[tenantPrefixSize:], uint32(db))
	return p
}

// appendID appends the key suffix of a node or relationship: its id in big endian, so that keys sort by id.
func appendID(dst []byte, id uint64) []byte { return recordkey.AppendID(dst, id) }

// decodeID decodes the result of appendID.
func decodeID(suffix []byte) (uint64, error) { return recordkey.DecodeID(suffix) }

// DecodedKey is a complete key split into its parts, for tests and tools that read a store from outside.
type DecodedKey struct {
	System     bool
	SystemKind SystemKind
	Tenant     tenancy.ID
	Database   tenancy.DatabaseID
	Kind       Kind
	Suffix     []byte
}

// DecodeKey splits a complete key into its parts. Suffix shares memory with key.
func DecodeKey(key []byte) (DecodedKey, error) {
	switch {
	case len(key) >= 2 && key[0] == partSystem:
		return DecodedKey{System: true, SystemKind: SystemKind(key[1]), Suffix: key[2:]}, nil
	case len(key) > spacePrefixSize && key[0] == partTenant:
		tenant := tenancy.IDFromNumber(binary.BigEndian.Uint64(key[1:]))
		if tenant.IsZero() {
			return DecodedKey{}, fmt.Errorf("a key has tenant 0")
		}
		return DecodedKey{
			Tenant:   tenant,
			Database: tenancy.DatabaseID(binary.BigEndian.Uint32(key[tenantPrefixSize:])),
			Kind:     Kind(key[spacePrefixSize]),
			Suffix:   key[spacePrefixSize+1:],
		}, nil
	}
	return DecodedKey{}, fmt.Errorf("a key of %d bytes belongs to no part of the store", len(key))
}

// after returns the first key after all those that begin with prefix.
func after(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		end[i]++
		if end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
