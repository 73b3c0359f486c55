package graph

// nodeSet tells which existing nodes have all of some labels.
type nodeSet struct {
	sets []*idSet // of the labels that not every node has
	flat []uint64 // a bit for each id; nil unless flatten has made it
}

func (g *Graph) nodesWith(labels []Label) (s nodeSet) {
	for _, l := range labels {
		if set := g.labelSets.at(uint64(l)); set == nil {
			s.sets = append(s.sets, &idSet{})
		} else if set.count != g.meta.Nodes {
			s.sets = append(s.sets, set)
		}
	}
	return s
}

// all reports whether every node is in the set.
func (s *nodeSet) all() bool { return len(s.sets) == 0 }

func (s *nodeSet) has(id NodeID) bool { return s.word(uint64(id)>>6)>>(id&63)&1 != 0 }

// word returns the bits of the 64 ids from 64 i on.
func (s *nodeSet) word(i uint64) uint64 {
	if s.flat != nil {
		return s.flat[i]
	}
	word := ^uint64(0)
	for _, set := range s.sets {
		p := set.pages.page(i / setWords)
		if p == nil {
			return 0
		}
		word &= p.words[i%setWords]
	}
	return word
}

// flatten prepares the set for very many questions about ids below next.
func (s *nodeSet) flatten(next uint64) {
	if s.all() {
		return
	}
	flat := make([]uint64, next/64+1)
	for i := range flat {
		flat[i] = s.word(uint64(i))
	}
	s.flat = flat
}

// count returns how many of a list's edges, from one position to another, lead into the set.
func (s *nodeSet) count(l edgeList, from, to int) (n uint64) {
	if s.all() || from == to {
		return uint64(to - from)
	}
	w := l.widths()
	shift, stride := shiftFor(w.other), w.stride()
	for at, last := l.offset(from+1), l.offset(to); at <= last; at += stride {
		other := l.idBefore(at, shift)
		if s.flat != nil {
			n += s.flat[other>>6] >> (other & 63) & 1
		} else {
			n += s.word(other>>6) >> (other & 63) & 1
		}
	}
	return n
}
