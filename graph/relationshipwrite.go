package graph

import "slices"

// createRelationship creates a relationship between two existing nodes.
func (m *mutation) createRelationship(id RelationshipID, r Relationship, properties []property) error {
	if err := checkNewID(uint64(id), m.g.meta.NextRelationship); err != nil {
		return err
	}
	if _, _, found, err := m.relationship(id); err != nil || found {
		if err == nil {
			err = malformed("relationship %d already exists", id)
		}
		return err
	}
	for _, end := range [...]NodeID{r.Start, r.End} {
		if m.cold != nil || m.g.pending != nil || !m.g.hasNode(end) {
			if _, err := m.existingNode(end); err != nil {
				return err
			}
		}
	}
	if err := m.sortProperties(properties); err != nil {
		return err
	}
	var has []byte
	if len(properties) > 0 {
		m.packed = appendProperties(m.packed[:0], properties)
		has = m.packed
	}
	return m.writeRelationship(id, r, nil, has, false, true)
}

// deleteRelationship deletes a relationship.
func (m *mutation) deleteRelationship(id RelationshipID) error {
	r, had, err := m.existingRelationship(id)
	if err != nil {
		return err
	}
	return m.writeRelationship(id, r, had, nil, true, false)
}

// writeRelationship creates or deletes a relationship, or replaces its properties.
func (m *mutation) writeRelationship(id RelationshipID, r Relationship, had, has []byte, existed, exists bool) error {
	before := propertyFields(had)
	after := propertyFields(has)
	if m.locking.all {
		m.lockRelationship(r.Type, before, after)
	}
	if exists {
		m.record = appendRelationshipRecord(m.record[:0], r, has)
		if err := m.checkRecordSize(len(m.record)); err != nil {
			return err
		}
	}
	if indexes := m.g.schema.onRelationship(r.Type, had, has); indexes != nil {
		err := m.reserveEntries(indexes, before, after, func(*Index) (was, is bool) { return existed, exists })
		if err != nil {
			return err
		}
	}
	if exists && m.cold == nil {
		if err := m.checkRelationship(id, r.Type, after); err != nil {
			return err
		}
	}
	m.touchRelationship(id, r, had, existed)
	switch {
	case !existed:
		m.g.meta.Relationships++
		m.g.meta.NextRelationship = max(m.g.meta.NextRelationship, uint64(id)+1)
	case !exists:
		m.g.meta.Relationships--
	}
	if m.cold != nil {
		m.cold.relationships[id] = coldRelationship{r, slices.Clone(has), exists}
		return nil
	}
	m.putRelationship(id, r, had, has, existed, exists)
	if existed != exists {
		m.changeEnds(id, r, exists)
	}
	return nil
}

// putRelationship changes a relationship in its page, its type's set, the counts of keys and the indexes, but not at its nodes.
func (m *mutation) putRelationship(id RelationshipID, r Relationship, had, has []byte, existed, exists bool) {
	g := m.g
	m.countKeys(had, has)
	before := propertyFields(had)
	after := propertyFields(has)
	for _, i := range g.schema.onRelationship(r.Type, had, has) {
		m.moveEntry(i, uint64(id), before, existed, after, exists)
	}
	p, slot, _ := ownPage(&g.relationships, uint64(id), g.token)
	g.relationships.bytes -= p.memory()
	p.setProperties(slot, has)
	p.setLink(slot, r)
	g.relationships.bytes += p.memory()
	if existed != exists {
		p.live ^= 1 << slot
		m.toggle(RelationshipEntity, uint32(r.Type), uint64(id), exists)
	}
}

// toggle adds an id to the set of a label or type, or removes it.
func (m *mutation) toggle(entity EntityKind, name uint32, id uint64, in bool) {
	g := m.g
	s := ownItem(g.Schema().covered(entity), uint64(name), g.token)
	g.setBytes -= s.pages.bytes
	if in {
		s.add(id, g.token)
	} else {
		s.remove(id, g.token)
		if s.count == 0 {
			m.suspects.add(entity.names(), name)
		}
	}
	g.setBytes += s.pages.bytes
}
