package graph

// A read set has two parts, so that a transaction can take back the reads of a statement that runs again: what was read before
// Seal, and what was read since.

// Seal adds what was read since the last call to the part that Forget keeps.
func (r *ReadSet) Seal() {
	if r.sealed == nil {
		first := *r
		r.sealed = &first
	} else {
		r.sealed.add(r)
	}
	r.Forget()
}

// Forget drops what was read since Seal.
func (r *ReadSet) Forget() {
	*r = ReadSet{names: r.names, next: r.next, beyond: noIDs, sealed: r.sealed}
}

// SealedDifference is Difference for what was read before Seal.
func (r *ReadSet) SealedDifference(base, current *Graph) string {
	if r.sealed == nil {
		return ""
	}
	return r.sealed.RecentDifference(base, current)
}

// add adds the reads of another set on the same base or a later one.
func (r *ReadSet) add(more *ReadSet) {
	r.addEntities(&r.nodes, &more.nodes)
	r.addEntities(&r.relationships, &more.relationships)
	r.addIDs(&r.labels, &more.labels)
	for i := range 2 {
		r.addIDs(&r.expanded[i], &more.expanded[i])
		r.addKeyed(&r.expandedTypes[i], &more.expandedTypes[i])
		r.addNames(&r.scans[i], &more.scans[i])
		r.addNames(&r.counts[i], &more.counts[i])
		r.beyond[i] = min(r.beyond[i], more.beyond[i])
	}
	for kind := range nameKinds {
		r.addNames(&r.absent[kind], &more.absent[kind])
		r.listed[kind] = r.listed[kind] || more.listed[kind]
	}
	for _, s := range more.spans.list {
		r.addSpan(s)
	}
	for _, of := range more.looks {
		for _, s := range of.spans {
			r.addLook(oneLook{of.label, of.key, s})
		}
	}
	for _, p := range more.pairs.list {
		r.addPair(p)
	}
	r.allNodes = r.allNodes || more.allNodes
	r.allRelationships = r.allRelationships || more.allRelationships
	r.totals = r.totals || more.totals
	r.everything = r.everything || more.everything
}

func (r *ReadSet) addEntities(to, from *entityReads) {
	r.addIDs(&to.existence, &from.existence)
	r.addIDs(&to.properties, &from.properties)
	r.addKeyed(&to.keys, &from.keys)
}

func (r *ReadSet) addKeyed(to, from *keyedReads) {
	from.each(func(name nameRef, ids *idReads) bool {
		r.addIDs(to.set(name), ids)
		return true
	})
}

func (r *ReadSet) addIDs(to, from *idReads) {
	from.each(func(id uint64) bool {
		r.bytes += to.mark(id)
		return true
	})
}

func (r *ReadSet) addNames(to, from *nameReads) {
	from.each(func(name nameRef) bool {
		r.noteName(to, name)
		return true
	})
}

// Rebase returns a draft with the same changes, limits, unused ids and read set on a later version of its base. The draft must be
// tracked, and nothing that it has read may differ in that version. What was read since Seal is dropped. The errors are those of
// Replay; the old draft stays valid then, and must not be used otherwise.
func (d *Draft) Rebase(later *Graph) (*Draft, error) {
	moved := NewDraft(later, later.meta.Stamp, d.limits)
	if moved.adjustNames(); !d.Empty() {
		if err := moved.Replay(d.Changes()); err != nil {
			return nil, err
		}
	}
	r := d.m.g.reads
	if r.names = new(*r.names); r.sealed != nil { // a copy does not keep the old base in memory
		r.sealed.names = r.names
	}
	r.next = [2]uint64{later.meta.NextNode, later.meta.NextRelationship}
	r.Forget()
	moved.blocks, moved.m.g.reads, moved.frozen = d.blocks, r, nil
	return moved, nil
}
