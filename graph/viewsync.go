package graph

import "bytes"

const (
	// A view is paced after this much work, in bytes of records. Each entity counts at least minStepBytes.
	paceBytes, minStepBytes = 8 << 10, 64
	// settleEvery is the number of writes after which the pages of a view are compacted, since its ids are often sparse.
	settleEvery = 4096
)

// worklist holds the ids that are still to be synced.
type worklist struct{ ids idSet }

func (w *worklist) include(id uint64) {
	const soleOwner = 1 // no version shares the pages
	if !w.ids.has(id) {
		w.ids.add(id, soleOwner)
	}
}

// cursor visits the ids in ascending order.
func (w *worklist) cursor() setCursor { return setCursor{set: &w.ids} }

// viewSync makes the next version of a view. It must be dropped after an error.
type viewSync struct {
	view   *View
	source *Graph
	filter *filter
	m      *mutation
	pace   ViewPace
	// relationships are those that finish must sync, when all nodes are final.
	relationships worklist
	// names has the view's ids for those of the source.
	names [nameKinds]map[uint32]uint32

	unpacedBytes, unsettled int
	// pacedBytes is the memory that was last reported to pace.
	pacedBytes uint64

	labels     []Label    // scratch
	properties []property // scratch
	record     []byte     // scratch
}

// newViewSync begins a version on top of base. next has the rules and the source, and gets that version from finish.
func newViewSync(next *View, base *Graph, pace ViewPace) *viewSync {
	g := *base
	g.token++
	g.meta.Stamp = next.source.meta.Stamp
	s := &viewSync{view: next, source: next.source, filter: newFilter(next.source, next.rules), m: newMutation(&g), pace: pace}
	s.m.suspects.complete = true
	s.pacedBytes = base.MemoryBytes()
	s.m.search.pacer.Pause = func() error { return s.pace(s.pacedBytes) }
	s.m.cost.reserver = s
	for kind := range s.names {
		s.names[kind] = map[uint32]uint32{}
	}
	return s
}

// Reserve implements Reserver, for the index entries of one entity.
func (s *viewSync) Reserve(bytes int64) error {
	s.pacedBytes += uint64(bytes)
	return s.pace(s.pacedBytes)
}

// step accounts for the work on one entity.
func (s *viewSync) step(recordBytes int) error {
	if err := s.m.search.interrupted; err != nil {
		return err
	}
	s.unpacedBytes += minStepBytes + recordBytes + s.filter.comparedBytes + s.m.cost.visited*minStepBytes + int(s.m.cost.changed)
	s.m.cost.visited = 0
	s.m.cost.changed = 0
	s.filter.comparedBytes = 0
	s.m.watch.unhashedNames += 1 + recordBytes // a name takes at least a byte
	hashingIsDue := s.m.watch.settlingIsDue(s.m.g)
	if s.unpacedBytes < paceBytes && !hashingIsDue {
		return nil
	}
	s.unpacedBytes = 0
	if s.unsettled >= settleEvery || hashingIsDue {
		s.unsettled = 0
		if err := s.m.settle(); err != nil {
			return err
		}
	}
	s.pacedBytes = s.m.g.MemoryBytes()
	return s.pace(s.pacedBytes)
}

// name returns the view's id for a name of the source, which it interns if necessary.
func (s *viewSync) name(kind nameKind, sourceID uint32) (id uint32, err error) {
	id, known := s.names[kind][sourceID]
	if !known {
		id, err = s.m.intern(kind, s.source.names[kind].name(sourceID))
		s.names[kind][sourceID] = id
	}
	return id, err
}

// strip sets s.properties to the visible ones of the entity that the filter has examined last. They stay sorted by name.
func (s *viewSync) strip(properties []byte) error {
	s.properties = s.properties[:0]
	all := scanProperties(properties)
	for p, more := all.next(); more; p, more = all.next() {
		if !s.filter.showsProperty(p.key) {
			continue
		}
		key, err := s.name(keyNames, uint32(p.key))
		if err != nil {
			return err
		}
		s.properties = append(s.properties, property{PropertyKey(key), p.value})
	}
	return nil
}

// node makes a node of the view equal to its stripped source.
func (s *viewSync) node(id NodeID) error {
	source := s.source.nodeRecord(id)
	old := s.m.g.nodeRecord(id)
	var err error
	switch {
	case s.filter.showsNode(source):
		err = s.showNode(id, source, old)
	case old != nil:
		err = s.hideNode(id, old)
	}
	if err != nil {
		return err
	}
	return s.step(max(len(source), len(old)))
}

func (s *viewSync) showNode(id NodeID, source, old []byte) error {
	s.labels = s.labels[:0]
	labels := scanLabels(source)
	for l, more := labels.next(); more; l, more = labels.next() {
		own, err := s.name(labelNames, uint32(l))
		if err != nil {
			return err
		}
		s.labels = append(s.labels, Label(own))
	}
	if err := s.strip(nodeProperties(source)); err != nil {
		return err
	}
	s.record = appendNodeRecord(s.record[:0], s.labels, s.properties)
	if bytes.Equal(old, s.record) {
		return nil
	}
	s.unsettled++
	if old != nil {
		return s.replaceNode(id, old)
	}
	if err := s.m.writeNode(id, nil, s.record); err != nil {
		return err
	}
	return s.noteRelationships(id)
}

// replaceNode gives an existing node s.record. One write may only add or only remove labels, so other labels take two.
func (s *viewSync) replaceNode(id NodeID, old []byte) error {
	had := nodeProperties(old)
	has := nodeProperties(s.record)
	if !bytes.Equal(old[:len(old)-len(had)], s.record[:len(s.record)-len(has)]) {
		if _, err := s.m.changeLabels(id, func(labels []Label) []Label { return labels[:0] }); err != nil {
			return err
		}
		old = s.m.g.nodeRecord(id)
	}
	if err := s.m.writeNode(id, old, s.record); err != nil {
		return err
	}
	s.recountEqualNumber(had, has)
	return nil
}

// recountEqualNumber updates the counts of keys in the one case that a write does not: the number of properties has stayed.
func (s *viewSync) recountEqualNumber(had, has []byte) {
	if scanProperties(had).left == scanProperties(has).left {
		s.m.recountKeys(had, has)
	}
}

// noteRelationships lists the relationships between a node that has just appeared and the view's other nodes.
func (s *viewSync) noteRelationships(id NodeID) error {
	for around := s.source.Expand(id, Both, nil); around.Next(); {
		if s.m.g.hasNode(around.Other()) {
			s.relationships.include(uint64(around.Relationship()))
		}
		if err := s.step(0); err != nil {
			return err
		}
	}
	return nil
}

func (s *viewSync) hideNode(id NodeID, old []byte) error {
	s.m.link()
	var relationships []RelationshipID
	for around := s.m.g.Expand(id, Both, nil); around.Next(); {
		relationships = append(relationships, around.Relationship())
	}
	for _, r := range relationships {
		s.unsettled++
		if err := s.m.deleteRelationship(r); err != nil {
			return err
		}
		if err := s.step(0); err != nil {
			return err
		}
	}
	s.unsettled++
	return s.m.writeNode(id, old, nil)
}

// relationship makes a relationship of the view equal to its stripped source. The view's nodes must be final.
func (s *viewSync) relationship(id RelationshipID) error {
	g := s.m.g
	r, exists := s.source.relationshipAt(id)
	existed := g.hasRelationship(id)
	if !exists || !g.hasNode(r.Start) || !g.hasNode(r.End) || !s.filter.showsType(r.Type) {
		if !existed {
			return nil
		}
		s.unsettled++
		return s.m.deleteRelationship(id)
	}
	own, err := s.name(typeNames, uint32(r.Type))
	if err != nil {
		return err
	}
	r.Type = Type(own)
	if err := s.strip(s.source.relationshipProperties(id)); err != nil {
		return err
	}
	var has []byte
	if len(s.properties) > 0 {
		s.record = appendProperties(s.record[:0], s.properties)
		has = s.record
	}
	had := g.relationshipProperties(id)
	if existed && bytes.Equal(had, has) {
		return nil
	}
	s.unsettled++
	if err := s.m.writeRelationship(id, r, had, has, existed, true); err != nil {
		return err
	}
	s.recountEqualNumber(had, has)
	return nil
}

// finish syncs the relationships, frees the names that are no longer used, and returns the view.
func (s *viewSync) finish() (*View, error) {
	ids := s.relationships.cursor()
	for id, more := ids.next(); more; id, more = ids.next() {
		size := max(len(s.source.relationshipProperties(RelationshipID(id))), len(s.m.g.relationshipProperties(RelationshipID(id))))
		if err := s.relationship(RelationshipID(id)); err != nil {
			return nil, err
		}
		if err := s.step(size); err != nil {
			return nil, err
		}
	}
	g := s.m.g
	for _, name := range s.m.unusedNames() { // not by freeName: a new database remembers no names
		g.meta.Bytes -= nameBytes(g.names[name.kind].name(name.id))
		g.names[name.kind].remove(name.id, g.token)
	}
	if err := s.m.settle(); err != nil {
		return nil, err
	}
	g.namesUsed = true
	s.view.graph = g
	return s.view, s.pace(g.MemoryBytes())
}
