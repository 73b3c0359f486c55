package graph

import "cmp"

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
	*r = ReadSet{names: r.names, next: r.next, beyond: noIDs, indexes: r.indexes, sealed: r.sealed}
}

// SealedDifference is Difference for what was read before Seal.
func (r *ReadSet) SealedDifference(base, current *Graph, pause func() error) (string, error) {
	if r.sealed == nil {
		return "", nil
	}
	return r.sealed.RecentDifference(base, current, pause)
}

// add adds the reads of another set on the same base or a later one.
func (r *ReadSet) add(more *ReadSet) {
	r.addEntities(&r.nodes, &more.nodes)
	r.addEntities(&r.relationships, &more.relationships)
	r.addIDs(&r.labels, &more.labels)
	for i := range 2 {
		r.addNames(&r.counts[i], &more.counts[i])
		r.beyond[i] = min(r.beyond[i], more.beyond[i])
	}
	for kind := range nameKinds {
		r.addNames(&r.absent[kind], &more.absent[kind])
		r.listed[kind] = r.listed[kind] || more.listed[kind]
	}
	r.addSearches(&r.searchReads, &more.searchReads)
	r.addMerges(more.merges)
	r.addNames(&r.schema.named, &more.schema.named)
	r.stream = cmp.Or(r.stream, more.stream)
	r.schema.all = r.schema.all || more.schema.all
	r.schema.pause = r.schema.pause || more.schema.pause
	r.allNodes = r.allNodes || more.allNodes
	r.allRelationships = r.allRelationships || more.allRelationships
	r.totals = r.totals || more.totals
	r.everything = r.everything || more.everything
}

func (r *ReadSet) addSearches(to, from *searchReads) {
	for i := range 2 {
		r.addIDs(&to.expanded[i], &from.expanded[i])
		r.addKeyed(&to.expandedTypes[i], &from.expandedTypes[i])
		r.addNames(&to.scans[i], &from.scans[i])
	}
	for _, s := range from.spans.list {
		r.addSpan(to, s)
	}
	for _, of := range from.looks {
		for _, s := range of.spans {
			r.addLook(to, oneLook{of.label, of.key, s})
		}
	}
	for _, p := range from.pairs.list {
		r.addPair(to, p)
	}
}

func (r *ReadSet) addMerges(from *mergeReads) {
	if from == nil {
		return
	}
	if r.merges == nil {
		r.merges = new(mergeReads)
	}
	to := &r.merges.patterns
	r.addSearches(&r.merges.searchReads, &from.searchReads)
	to.any = to.any || from.patterns.any
	for _, s := range from.patterns.shapes {
		for _, hash := range s.values.list {
			r.bytes += to.add(s.entity, s.name, s.keys, hash)
		}
	}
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

// rebase prepares the set for a later base, and drops what was read since Seal.
func (r *ReadSet) rebase(later *Graph) {
	r.names = new(*r.names)
	if r.sealed != nil { // a copy does not keep the old base in memory
		r.sealed.names = r.names
		if r.sealed.merges != nil {
			r.sealed.merges.rebased = true
		}
	}
	r.next = [2]uint64{later.meta.NextNode, later.meta.NextRelationship}
	r.Forget()
}
