package graph

// eachRead calls same for the ids on pages that the versions do not share, until it returns false. It returns whether
// all calls returned true.
func (c *comparison) eachRead(ids *idReads, shared func(page uint64) bool, same func(id uint64) bool) bool {
	page, skip := ^uint64(0), false
	return ids.each(func(id uint64) bool {
		if id>>pageBits != page {
			page = id >> pageBits
			skip = shared(page)
			if !c.step(0) {
				return false
			}
		}
		return skip || same(id)
	})
}

// sameSet compares two sets of ids. Nil is an empty set.
func (c *comparison) sameSet(a, b *idSet) bool {
	a, b = orEmpty(a), orEmpty(b)
	return a.count == b.count && eachIDBeyond(&a.pages, &b.pages, func(id uint64) bool { return c.step(0) && b.has(id) })
}

func orEmpty(s *idSet) *idSet {
	if s == nil {
		return &idSet{}
	}
	return s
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
