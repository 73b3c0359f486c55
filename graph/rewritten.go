package graph

import (
	"bytes"
	"slices"
)

// RewrittenBytes returns how much the store writes again of nodes and relationships that the version before had. A change of a few
// bytes rewrites a whole record but for its unchanged large values, and the old record stays on disk until a compaction.
func (o *Output) RewrittenBytes(before Meta) (uint64, error) {
	var ids [8]uint64 // most writes need no allocation
	var total uint64
	for _, id := range existing(ids[:0], o.log.nodes, before.NextNode) {
		record, err := o.made.node(NodeID(id))
		if err != nil {
			return 0, err
		}
		if record != nil {
			total += uint64(len(record) - o.unchangedValueBytes(NodeEntity, id, nodeProperties(record)))
		}
	}
	for _, id := range existing(ids[:0], o.log.relationships, before.NextRelationship) {
		_, properties, found, err := o.made.relationship(RelationshipID(id))
		if err != nil {
			return 0, err
		}
		if found {
			total += uint64(relationshipHeadBytes + len(properties) - o.unchangedValueBytes(RelationshipEntity, id, properties))
		}
	}
	return total, nil
}

// relationshipHeadBytes is about what a relationship's type and ends take in its record.
const relationshipHeadBytes = 12

// existing appends each of the ids below next once.
func existing(dst, ids []uint64, next uint64) []uint64 {
	for _, id := range ids {
		if id < next {
			dst = append(dst, id)
		}
	}
	slices.Sort(dst)
	return slices.Compact(dst)
}

// unchangedValueBytes returns the size of an entity's large values that the store need not write again.
func (o *Output) unchangedValueBytes(entity EntityKind, id uint64, properties []byte) (total int) {
	if len(properties) <= maxUnsplitBytes {
		return 0
	}
	had := o.formerValues(nil, entity, id)
	has := o.made.largeValues(nil, entity, id, properties)
	all := len(had) > 0 && o.keepsLargeValues(entity, id, had, has)
	for _, v := range has {
		if all || slices.ContainsFunc(had, func(old largeValue) bool { return old.key == v.key && bytes.Equal(old.value, v.value) }) {
			total += len(v.value)
		}
	}
	return total
}
