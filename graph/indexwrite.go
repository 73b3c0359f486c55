package graph

import (
	"bytes"
	"fmt"

	"github.com/hivellm/nexus/graph/value"
)

// moveEntry updates an entity's entry in index i, and the size of the entries, from its old properties to its new ones.
// covered says whether the index covers the entity. While the index is being built only the size changes, because the
// build will catch up.
func (m *mutation) moveEntry(i int, id uint64, had fields, wasCovered bool, has fields, covered bool) {
	x := m.g.schema.at(i)
	if !wasCovered && !covered || m.leavesAlone(x) {
		return
	}
	if !x.whole() {
		before := x.coveredBytes(had, wasCovered)
		after := x.coveredBytes(has, covered)
		if before != after {
			m.g.schema.ownIndex(i, m.g.token).bytes += after - before
		}
		return
	}
	own := func() *Index { return m.g.schema.ownIndex(i, m.g.token) }
	if err := m.move(x, own, m.g.token, id, had, wasCovered, has, covered); err != nil {
		m.fallBehind(i, err)
	}
}

// move is moveEntry for an index with entries. It calls own to get a writable index if something changes. Only a search index
// fails, with the error of a pause.
func (m *mutation) move(x *Index, own func() *Index, token, id uint64, had fields, wasCovered bool, has fields, covered bool) error {
	if x.searched != nil {
		return m.moveSearched(x, own, token, id, had, wasCovered, has, covered)
	}
	var before, after uint64
	var was, is bool
	if wasCovered {
		if m.others, before, was = x.appendEntry(m.others[:0], had); !was {
			before = 0
		}
	}
	if covered {
		if m.values, after, is = x.appendEntry(m.values[:0], has); !is {
			after = 0
		}
	}
	same := was == is && (!is || bytes.Equal(m.others, m.values))
	if same && before == after {
		return nil
	}
	owned := own()
	owned.bytes += after - before
	if same {
		return nil
	}
	if was {
		owned.remove(m.others, id, token)
	}
	if is {
		owned.add(m.values, id, token)
	}
	return nil
}

// coveredBytes returns the storage size of an entity's entry, or 0 if it has none.
func (x *Index) coveredBytes(properties fields, covered bool) uint64 {
	if !covered {
		return 0
	}
	return x.entryBytes(properties)
}

// checkNode checks a node's new record against the uniqueness constraints, and records it if it lacks a required
// property.
func (m *mutation) checkNode(id NodeID, old, node fields) error {
	if node.record == nil {
		return nil
	}
	for _, i := range m.g.schema.onNode(nil, node.record) {
		if x := m.g.schema.at(i); x.constraint != "" && !(x.whole() && m.leavesAlone(x)) {
			var had fields
			if m.locking.locker != nil && x.coversNode(old) {
				had = old
			}
			m.lockEntry(x, had, node)
			if err := m.checkEntry(x, uint64(id), node); err != nil {
				return err
			}
		}
	}
	m.noteIncompleteNode(id, old.record, node)
	return nil
}

func (m *mutation) checkRelationship(id RelationshipID, t Type, properties fields) error {
	for _, i := range m.g.schema.onRelationship(t, nil, properties.properties) {
		if x := m.g.schema.at(i); x.constraint != "" {
			m.lockEntry(x, fields{}, properties)
			if err := m.checkEntry(x, uint64(id), properties); err != nil {
				return err
			}
		}
	}
	m.noteIncompleteRelationship(id, t, properties)
	return nil
}

// checkEntry checks that no other entity has the same values. NaN equals nothing. While the index is still being built
// on this node, a draft fails with ErrBuilding, but the log is applied unchecked, because the draft that made the
// changes has checked them.
func (m *mutation) checkEntry(x *Index, id uint64, properties fields) error {
	if !x.whole() {
		if m.decides {
			return fmt.Errorf("constraint `%s`: %w", x.constraint, ErrBuilding)
		}
		return nil
	}
	values, _, ok := x.appendEntry(m.values[:0], properties)
	m.values = values
	if !ok {
		return nil
	}
	existing, found := x.holder(values, id)
	if !found {
		return nil
	}
	list := make([]value.Value, len(x.keys))
	for i, k := range x.keys {
		raw := bytes.Clone(properties.find(k))
		list[i] = decodeProperty(raw)
		if value.Equal(list[i], list[i]) != value.True {
			return nil
		}
	}
	if m.g.reads != nil { // the error reveals the range
		m.g.reads.span(x, string(values), string(values)+"\xff")
		m.g.Schema().readDefinition(x.constraint)
	}
	return &UniqueViolation{
		Constraint: x.constraint, Entity: x.definition.Entity, Label: x.definition.LabelsOrTypes[0], Keys: x.definition.Properties, Values: list,
		Existing: NodeID(existing), Offending: NodeID(id),
	}
}
