package graph

import (
	"encoding/binary"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// indexEntryBytes is the storage size of an index entry in addition to its encoded values (docs/specs/records.md).
const indexEntryBytes = 16

// entryIDBytes is the size of the id at the end of an entry's key.
const entryIDBytes = 8

// Index is an index of one version. It is as immutable as its version. A range index has entries sorted by their values,
// then by id. Versions return only complete indexes; one that is being built is only in the schema.
type Index struct {
	token      uint64
	definition IndexDefinition
	constraint string   // the constraint that owns it, or ""
	names      []uint32 // the interned labels or types
	keys       []PropertyKey
	entries    btree.Tree[string, struct{}]
	distinct   uint64
	searched   searched // the content of a vector or full-text index; nil for a range index
	// bytes is the storage size of the entries, including those that are not built yet.
	bytes uint64
	// progress is that of a build that is pending or running; nil once the index is complete.
	progress *progress
	// reads records what is read from an index of a tracked version; nil for all others, and in every schema.
	reads *ReadSet
	// nextDue remembers ExpiryRule.NextDueMs plus one, once the entries are final; 0 until then. It is nil unless the index is a rule.
	nextDue *atomic.Int64
}

// Definition returns the definition of the index. Its Properties must not be changed.
func (x *Index) Definition() IndexDefinition { return x.definition }

// IsUnique reports whether a constraint keeps the values unique.
func (x *Index) IsUnique() bool { return x.constraint != "" }

// Len returns the number of entries.
func (x *Index) Len() uint64 { return btree.Len(&x.entries) }

// DistinctEstimate returns the number of different combinations of values. It is currently exact.
func (x *Index) DistinctEstimate() uint64 { return x.distinct }

// IndexSubset returns an empty index like a range index of this version, and a function that copies the entry of an existing entity
// into it and returns the memory for that. Reads of the subset are not tracked.
func (g Schema) IndexSubset(x *Index) (subset *Index, add func(id uint64) (bytes int64)) {
	subset = &Index{definition: x.definition, names: x.names, keys: x.keys}
	return subset, func(id uint64) int64 {
		var buffer [64]byte
		values, _, ok := x.appendEntry(buffer[:0], fieldsOf(g.Graph, x.definition.Entity, id))
		if !ok {
			return 0
		}
		subset.add(values, id, g.token)
		return int64(len(values)) + entryOverheadBytes
	}
}

// appendEntry appends the values of an entity's properties to dst. It returns false if one of them is missing. size is
// the storage size of the entry.
func (x *Index) appendEntry(dst []byte, properties fields) (key []byte, size uint64, ok bool) {
	if len(x.keys) > 1 && x.entryBytes(properties) == 0 { // before a long value is encoded in vain
		return dst, 0, false
	}
	size = indexEntryBytes
	for _, k := range x.keys {
		raw := properties.find(k)
		if !x.holds(properties, k, raw) {
			return dst, 0, false
		}
		size += uint64(len(raw))
		dst = properties.appendOrdered(dst, k, raw)
	}
	return dst, size, true
}

// entryBytes returns the storage size of an entity's entry, or 0 if it has none.
func (x *Index) entryBytes(properties fields) uint64 {
	if x.searched != nil {
		return x.searchedBytes(properties)
	}
	size := uint64(indexEntryBytes)
	for _, k := range x.keys {
		raw := properties.find(k)
		if !x.holds(properties, k, raw) {
			return 0
		}
		size += uint64(len(raw))
	}
	return size
}

// entryBytes returns the storage size of an entity's entries in the indexes at some positions.
func (s *schema) entryBytes(indexes []int, entity fields) (size uint64) {
	for _, i := range indexes {
		size += s.at(i).entryBytes(entity)
	}
	return size
}

// holder returns an entity other than id with the same values.
func (x *Index) holder(values []byte, id uint64) (uint64, bool) {
	prefix := string(values)
	walk := btree.From(&x.entries, prefix)
	for key, _, ok := btree.Next(&walk); ok && strings.HasPrefix(key, prefix); key, _, ok = btree.Next(&walk) {
		if found := entryID(key); found != id {
			return found, true
		}
	}
	return 0, false
}

// whole reports whether the index is complete.
func (x *Index) whole() bool { return x.progress == nil }

// coversNode reports whether this is an index of nodes that covers a node with this record.
func (x *Index) coversNode(node fields) bool {
	return node.record != nil && x.definition.Entity == NodeEntity && node.hasAnyLabel(x.names)
}

func (x *Index) coversType(t Type) bool { return x.covers(RelationshipEntity, uint32(t)) }

// covers reports whether the index covers the entities with a label or type, given by its interned id.
func (x *Index) covers(entity EntityKind, name uint32) bool {
	return x.definition.Entity == entity && slices.Contains(x.names, name)
}

// add adds an entity with its values.
func (x *Index) add(values []byte, id, token uint64) {
	key := string(binary.BigEndian.AppendUint64(values, id))
	if before, after := btree.SetBetween(&x.entries, key, struct{}{}, token); !sharesValues(key, before, after) {
		x.distinct++
	}
}

// remove removes an entity.
func (x *Index) remove(values []byte, id, token uint64) {
	key := string(binary.BigEndian.AppendUint64(values, id))
	if !btree.Remove(&x.entries, key, token) {
		panic("graph: an index does not have the entity to remove")
	}
	if before, after := btree.Around(&x.entries, key); !sharesValues(key, before, after) {
		x.distinct--
	}
}

// sharesValues reports whether one of the entries next to an entry has the same values.
func sharesValues(key, before, after string) bool {
	return strings.HasPrefix(before, entryValues(key)) || strings.HasPrefix(after, entryValues(key))
}
