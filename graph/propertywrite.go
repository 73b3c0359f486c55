package graph

import (
	"bytes"
	"slices"
	"strings"
)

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
	buffer := recordBuffers.Get().(*[]byte)
	defer recordBuffers.Put(buffer)
	labels := old[:max(len(old)-len(had), 0)]
	merged, err := m.mergeProperties(append((*buffer)[:0], labels...), had, writes)
	*buffer = merged.record
	if err != nil || merged.changed == 0 {
		return 0, err
	}
	has := merged.record[len(labels):]
	m.written = writes
	if entity == NodeEntity {
		err = m.writeNode(NodeID(o.id), old, merged.record)
	} else {
		m.cost.rewrite(had)
		if len(has) == 1 { // the empty map
			has = nil
		}
		err = m.writeRelationship(RelationshipID(o.id), link, had, has, true, true)
	}
	m.written = nil
	if err == nil && m.cold == nil && merged.added > 0 && merged.added == merged.removed { // which countKeys cannot see
		m.recountKeys(had, has)
	}
	return 1, err
}

// leavesAlone reports whether the current operation is known to write only properties that an index does not have.
func (m *mutation) leavesAlone(x *Index) bool {
	if len(m.written) > scansBeforeTable { // comparing the values is then faster
		return false
	}
	return m.written != nil && !slices.ContainsFunc(m.written, func(p property) bool { return slices.Contains(x.keys, p.key) })
}

// mergedProperties is the result of mergeProperties.
type mergedProperties struct {
	record                  []byte
	changed, added, removed int
}

// mergeProperties appends encoded properties to dst, with writes laid over them. The writes must be sorted by name, and null removes
// a property. What lies between two writes is copied in one piece.
func (m *mutation) mergeProperties(dst, had []byte, writes []property) (mergedProperties, error) {
	s := scanProperties(had)
	previous := ""
	merged := mergedProperties{record: appendMap(dst, s.left)}
	count := s.left
	headerEnd := len(merged.record)
	for i, w := range writes {
		name := m.g.PropertyKeyName(w.key)
		if i > 0 && name <= previous {
			return merged, malformed("properties that are not sorted by name")
		}
		previous = name
		if len(w.value) > MaxPropertyBytes {
			return merged, &LimitError{Limit: "property bytes", Max: MaxPropertyBytes, Found: uint64(len(w.value))}
		}
		passed, before := s.seek(m.g, name)
		merged.record = append(merged.record, passed...)
		merged.write(before, w)
	}
	if merged.changed > 0 {
		var header [5]byte
		merged.record = append(slices.Replace(merged.record, len(dst), headerEnd, appendMap(header[:0], count+merged.added-merged.removed)...), s.rest...)
	}
	return merged, nil
}

// seek moves past the properties up to a name. It returns the bytes of those before it, and its value, nil if it is missing.
func (s *propertyScan) seek(g *Graph, name string) (passed, raw []byte) {
	from := s.rest
	for s.left > 0 {
		key, _ := readUint(s.rest)
		order := strings.Compare(g.PropertyKeyName(PropertyKey(key)), name)
		if order > 0 {
			break
		}
		passed = from[:len(from)-len(s.rest)]
		if p, _ := s.next(); order == 0 {
			return passed, p.value
		}
	}
	return from[:len(from)-len(s.rest)], nil
}

// write adds the result of one write. before is the property's old value, nil for none.
func (p *mergedProperties) write(before []byte, w property) {
	if w.value[0] == encodedNull {
		if before != nil {
			p.changed++
			p.removed++
		}
		return
	}
	p.record = append(appendUint(p.record, uint64(w.key)), w.value...)
	if before == nil {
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
	g := m.g
	before := scanProperties(had)
	after := scanProperties(has)
	for p, ok := after.next(); ok; p, ok = after.next() {
		*ownItem(&g.keyUses, uint64(p.key), g.token)++
	}
	for p, ok := before.next(); ok; p, ok = before.next() {
		uses := ownItem(&g.keyUses, uint64(p.key), g.token)
		*uses--
		if *uses == 0 {
			m.suspects.add(keyNames, uint32(p.key))
		}
	}
}
