package graph

import (
	"slices"
	"sync"
)

// recordBuffers outlive a mutation, most of which write one node: with an embedding that takes several KiB.
var recordBuffers = sync.Pool{New: func() any { return new([]byte) }}

// createNode creates a node. labels may be unsorted and have duplicates. Both slices may be modified.
func (m *mutation) createNode(id NodeID, labels []Label, properties []property) error {
	if err := checkNewID(uint64(id), m.g.meta.NextNode); err != nil {
		return err
	}
	old, err := m.node(id)
	if err != nil {
		return err
	}
	if old != nil {
		return malformed("node %d already exists", id)
	}
	if err := m.sortProperties(properties); err != nil {
		return err
	}
	record := recordBuffers.Get().(*[]byte)
	defer recordBuffers.Put(record)
	*record = appendNodeRecord((*record)[:0], m.sortLabels(labels), properties)
	return m.writeNode(id, nil, *record)
}

// addLabels adds labels and returns how many of them the node did not have.
func (m *mutation) addLabels(id NodeID, labels []Label) (int, error) {
	return m.changeLabels(id, func(has []Label) []Label {
		return m.sortLabels(append(has, labels...))
	})
}

// removeLabels removes labels and returns how many of them the node had. labels may be modified.
func (m *mutation) removeLabels(id NodeID, labels []Label) (int, error) {
	slices.Sort(labels)
	n, err := m.changeLabels(id, func(has []Label) []Label {
		return slices.DeleteFunc(has, func(l Label) bool { _, found := slices.BinarySearch(labels, l); return found })
	})
	return -n, err
}

func (m *mutation) changeLabels(id NodeID, change func([]Label) []Label) (int, error) {
	old, err := m.existingNode(id)
	if err != nil {
		return 0, err
	}
	labels := m.labels[:0]
	s := scanLabels(old)
	for l, ok := s.next(); ok; l, ok = s.next() {
		labels = append(labels, l)
	}
	before := len(labels)
	labels = change(labels)
	m.labels = labels[:0]
	if len(labels) == before {
		return 0, nil
	}
	m.record = appendArray(append(m.record[:0], recordFormat, 0x92), len(labels))
	for _, l := range labels {
		m.record = appendUint(m.record, uint64(l))
	}
	m.record = append(m.record, s.rest...)
	return len(labels) - before, m.writeNode(id, old, m.record)
}

// deleteNode deletes a node without relationships. If the database is not in memory, it relies on the draft's check.
func (m *mutation) deleteNode(id NodeID) error {
	old, err := m.node(id)
	if err != nil {
		return err
	}
	if old == nil {
		return &NotFoundError{What: "node", ID: uint64(id)}
	}
	if m.cold == nil {
		m.link()
		if n := m.g.Degree(id, Both, nil); n > 0 {
			return &ConnectedError{Node: id, Relationships: n}
		}
	}
	if err := m.writeNode(id, old, nil); err != nil {
		return err
	}
	endPending(m.g, id)
	return nil
}

// writeNode replaces a node's record. old is nil for a new node, record for a deleted one. One call only adds or only
// removes labels, so equal counts mean equal sets.
func (m *mutation) writeNode(id NodeID, old, record []byte) error {
	if err := m.checkRecordSize(len(record)); err != nil {
		return err
	}
	had := nodeFields(old)
	has := nodeFields(record)
	if m.locking.all {
		m.lockNode(had, has)
	}
	if m.cold == nil {
		if err := m.reserveNodeEntries(had, has); err != nil {
			return err
		}
		if err := m.checkNode(id, had, has); err != nil {
			return err
		}
	}
	m.touchNode(id, old)
	switch {
	case old == nil:
		m.g.meta.Nodes++
		m.g.meta.NextNode = max(m.g.meta.NextNode, uint64(id)+1)
	case record == nil:
		m.g.meta.Nodes--
	}
	if m.cold != nil {
		m.cold.nodes[id] = slices.Clone(record)
		return nil
	}
	m.deriveNode(id, had, has)
	m.g.putNode(id, record)
	return nil
}

func (g *Graph) putNode(id NodeID, record []byte) {
	p, slot, holder := ownPage(&g.nodes, uint64(id), g.token)
	holder.edition = g.columns.editions.Add(1)
	g.nodes.bytes -= p.records.memory()
	if record == nil {
		p.live &^= 1 << slot
		p.records.remove(slot)
	} else {
		p.records.set(slot, record)
		p.live |= 1 << slot
		if slot == pageMask {
			p.records.seal()
		}
	}
	g.nodes.bytes += p.records.memory()
}

// deriveNode updates everything derived from a node's record: label sets, key counts and index entries.
func (m *mutation) deriveNode(id NodeID, had, has fields) {
	before := scanLabels(had.record)
	after := scanLabels(has.record)
	if before.left != after.left {
		// Both have the same order, and one contains the other.
		more := after
		fewer := before
		added := after.left > before.left
		if !added {
			more, fewer = before, after
		}
		shared, remains := fewer.next()
		for l, ok := more.next(); ok; l, ok = more.next() {
			if remains && l == shared {
				shared, remains = fewer.next()
			} else {
				m.toggle(NodeEntity, uint32(l), uint64(id), added)
			}
		}
	}
	m.countKeys(had.properties, has.properties)
	for _, i := range m.g.schema.onNode(had.record, has.record) {
		x := m.g.schema.at(i)
		m.moveEntry(i, uint64(id), had, x.coversNode(had), has, x.coversNode(has))
	}
}
