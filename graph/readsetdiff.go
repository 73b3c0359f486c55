package graph

// eachUnshared calls same for the ids on pages that the versions do not share, until it returns false. It returns whether
// all calls returned true.
func eachUnshared(ids *idReads, shared func(page uint64) bool, same func(id uint64) bool) bool {
	page, skip := ^uint64(0), false
	return ids.each(func(id uint64) bool {
		if id>>pageBits != page {
			page = id >> pageBits
			skip = shared(page)
		}
		return skip || same(id)
	})
}

// sameSpine calls same for the pages that two tables do not share, until it returns false. A missing page is nil.
func sameSpine[P any](a, b *spine[P], same func(page uint64, p, q *P) bool) bool {
	for t := range max(len(a.top), len(b.top)) {
		p, q := a.part(t), b.part(t)
		if p == q {
			continue
		}
		for k := range fan {
			if !sameBranch(uint64(t*fan+k)<<fanBits, p.part(k), q.part(k), same) {
				return false
			}
		}
	}
	return true
}

func sameBranch[P any](first uint64, a, b *branch[P], same func(page uint64, p, q *P) bool) bool {
	if a == b {
		return true
	}
	for i := range fan {
		var p, q *P
		if a != nil {
			p = a.pages[i]
		}
		if b != nil {
			q = b.pages[i]
		}
		if p != q && !same(first+uint64(i), p, q) {
			return false
		}
	}
	return true
}

func (s *spine[P]) part(t int) *middle[P] {
	if t >= len(s.top) {
		return nil
	}
	return s.top[t]
}

func (m *middle[P]) part(k int) *branch[P] {
	if m == nil {
		return nil
	}
	return m.branches[k]
}

// sameSet compares two sets of ids. Nil is an empty set.
func sameSet(a, b *idSet) bool {
	if a == nil {
		a = &idSet{}
	}
	if b == nil {
		b = &idSet{}
	}
	if a.count != b.count {
		return false
	}
	return sameSpine(&a.pages, &b.pages, func(_ uint64, p, q *bitPage) bool { return bitsOf(p) == bitsOf(q) })
}

func bitsOf(p *bitPage) (words [setWords]uint64) {
	if p != nil {
		words = p.words
	}
	return words
}

// sameEdges compares the relationships of a node in two versions, in one direction, of some types or, for nil, of all.
func sameEdges(a, b adjacency, d Direction, types []Type) bool {
	if a.count(d, types) != b.count(d, types) {
		return false
	}
	var p, q Expansion
	p.begin(a, 0, d, types) // the node matters only for Both
	q.begin(b, 0, d, types)
	for p.Next() && q.Next() {
		if &p.list[0] == &q.list[0] && p.at == q.at { // a leaf that both share
			p.at, q.at = p.limit, q.limit
		} else if p.Relationship() != q.Relationship() || p.Other() != q.Other() || p.Type() != q.Type() {
			return false
		}
	}
	return true
}
