package graph

import "slices"

// nodeSet tells which existing nodes have all of some labels.
type nodeSet struct {
	sets    []*idSet // of the labels that not every node has
	flat    []uint64 // a bit for each id from 64 × skipped on; nil unless flatten has made it
	skipped uint64
}

func (g *Graph) nodesWith(labels []Label) (s nodeSet) {
	for _, l := range labels {
		if set := itemAt(&g.labelSets, uint64(l)); set == nil {
			s.sets = append(s.sets, &idSet{})
		} else if set.count != g.meta.Nodes && !slices.Contains(s.sets, set) {
			s.sets = append(s.sets, set)
		}
	}
	return s
}

// all reports whether every node is in the set.
func (s *nodeSet) all() bool { return len(s.sets) == 0 }

func (s *nodeSet) has(id NodeID) bool {
	if s.flat != nil {
		return s.from(uint64(id))&1 != 0
	}
	for _, set := range s.sets {
		if !set.has(uint64(id)) {
			return false
		}
	}
	return true
}

// from returns the bits of a flat set from an id to the end of its word.
func (s *nodeSet) from(id uint64) uint64 {
	if at := id>>6 - s.skipped; at < uint64(len(s.flat)) {
		return s.flat[at] >> (id & 63)
	}
	return 0
}

// slots returns a bit for each slot of a page whose node is in the set.
func (s *nodeSet) slots(page *layout) (in uint32) {
	switch {
	case s.all():
		return 1<<page.slots(pageBits) - 1
	case s.flat != nil && page.dense():
		return uint32(s.from(page.first))
	}
	for slot := range page.slots(pageBits) {
		in |= uint32(oneIf(s.has(NodeID(page.id(slot))))) << slot
	}
	return in
}

// maxFlatWordsPerNode bounds a flat set by the nodes that exist, however many ids were used.
const maxFlatWordsPerNode = 2

// flatWords returns the range of words that a flat set of the version's nodes needs. It is empty if their ids are too sparse for one.
func (g *Graph) flatWords() (skipped, words uint64) {
	p, _ := pageFrom(&g.nodes, 0)
	if p == nil {
		return 0, 0
	}
	skipped = p.first / setSize * setWords
	words = g.meta.NextNode/setSize*setWords - skipped
	if words > maxFlatWordsPerNode*g.meta.Nodes {
		return 0, 0
	}
	return skipped, words + setWords
}

// flatten prepares the set for very many questions. It takes the results of flatWords.
func (s *nodeSet) flatten(skipped, words uint64) {
	if s.all() || words == 0 {
		return
	}
	s.flat = s.sets[0].flatten(make([]uint64, words), skipped)
	s.skipped = skipped
	if len(s.sets) > 1 {
		other := make([]uint64, words)
		for _, set := range s.sets[1:] {
			for i, word := range set.flatten(other, skipped) {
				s.flat[i], other[i] = s.flat[i]&word, 0
			}
		}
	}
}

// flatten sets the bit of each member in words that are zero, and returns them.
func (s *idSet) flatten(flat []uint64, skipped uint64) []uint64 {
	var ids [setSize]uint64
	for p, after := pageFrom(&s.pages, 0); p != nil; p, after = pageFrom(&s.pages, after) {
		if p.dense() && !p.empty() {
			copy(flat[p.first>>6-skipped:], p.words[:])
			continue
		}
		for _, id := range p.appendIDs(ids[:0]) {
			flat[id>>6-skipped] |= 1 << (id & 63)
		}
	}
	return flat
}

// count returns how many of a list's edges, from one position to another, lead into the set.
func (s *nodeSet) count(l edgeList, from, to int) (n uint64) {
	if s.all() || from == to {
		return uint64(to - from)
	}
	w := l.widths()
	shift := shiftFor(w.other)
	stride := w.stride()
	for at, last := l.offset(from+1), l.offset(to); at <= last; at += stride {
		other := l.idBefore(at, shift)
		if s.flat != nil {
			n += s.from(other) & 1
		} else {
			n += oneIf(s.has(NodeID(other)))
		}
	}
	return n
}
