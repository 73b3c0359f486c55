package graph

import "bytes"

// applyProperties applies an operation that sets or removes properties. It writes the entity once, and returns 1 if it has changed.
func (m *mutation) applyProperties(t *stringTable, o *op, entity EntityKind) (int, error) {
	var old, had []byte
	var link Relationship
	var err error
	if entity == NodeEntity {
		old, err = m.existingNode(NodeID(o.id))
		had = nodeProperties(old)
	} else {
		link, had, err = m.existingRelationship(RelationshipID(o.id))
	}
	if err != nil {
		return 0, err
	}
	writes, err := m.resolveProperties(t, o)
	if err != nil {
		return 0, err
	}
	merged, err := m.mergeProperties(had, writes)
	if err != nil || merged.changed == 0 {
		return 0, err
	}
	buffer := recordBuffers.Get().(*[]byte)
	defer recordBuffers.Put(buffer)
	var has []byte
	if entity == NodeEntity {
		labels := old[:len(old)-len(had)]
		*buffer = appendProperties(append((*buffer)[:0], labels...), merged.list)
		has, err = (*buffer)[len(labels):], m.writeNode(NodeID(o.id), old, *buffer)
	} else {
		if len(merged.list) > 0 {
			*buffer = appendProperties((*buffer)[:0], merged.list)
			has = *buffer
		}
		err = m.writeRelationship(RelationshipID(o.id), link, had, has, true, true)
	}
	if err == nil && m.cold == nil && merged.added > 0 && merged.added == merged.removed { // which countKeys cannot see
		m.recountKeys(had, has)
	}
	return 1, err
}

// mergedProperties are an entity's properties after an operation.
type mergedProperties struct {
	list                    []property // valid until the next operation
	changed, added, removed int
}

// mergeProperties lays writes, which must be sorted by name, over encoded properties. Null removes a property.
func (m *mutation) mergeProperties(had []byte, writes []property) (mergedProperties, error) {
	merged, s := mergedProperties{list: m.properties[:0]}, scanProperties(had)
	old, remains := s.next()
	previous := ""
	for i, w := range writes {
		name := m.g.PropertyKeyName(w.key)
		if i > 0 && name <= previous {
			return merged, malformed("properties that are not sorted by name")
		}
		if previous = name; len(w.value) > MaxPropertyBytes {
			return merged, &LimitError{Limit: "property bytes", Max: MaxPropertyBytes, Found: uint64(len(w.value))}
		}
		for ; remains && old.key != w.key && m.g.PropertyKeyName(old.key) < name; old, remains = s.next() {
			merged.list = append(merged.list, old)
		}
		var before []byte
		if remains && old.key == w.key {
			before = old.value
			old, remains = s.next()
		}
		merged.write(before, w)
	}
	for ; remains; old, remains = s.next() {
		merged.list = append(merged.list, old)
	}
	m.properties = merged.list[:0]
	return merged, nil
}

// write adds the result of one write. before is the property's old value, nil for none.
func (p *mergedProperties) write(before []byte, w property) {
	if w.value[0] == encodedNull {
		if before != nil {
			p.changed, p.removed = p.changed+1, p.removed+1
		}
		return
	}
	if p.list = append(p.list, w); before == nil {
		p.added++
	}
	if !bytes.Equal(before, w.value) {
		p.changed++
	}
}

// countKeys updates the counts of property keys if an entity's number of properties has changed.
func (m *mutation) countKeys(had, has []byte) {
	if scanProperties(had).left != scanProperties(has).left {
		m.recountKeys(had, has)
	}
}

func (m *mutation) recountKeys(had, has []byte) {
	g, before, after := m.g, scanProperties(had), scanProperties(has)
	for p, ok := after.next(); ok; p, ok = after.next() {
		*ownItem(&g.keyUses, uint64(p.key), g.token)++
	}
	for p, ok := before.next(); ok; p, ok = before.next() {
		uses := ownItem(&g.keyUses, uint64(p.key), g.token)
		if *uses--; *uses == 0 {
			m.suspects.add(keyNames, uint32(p.key))
		}
	}
}
