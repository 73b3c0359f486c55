package graph

import "slices"

// Between records that somebody looks for the relationships between two nodes, in a direction as seen from the first. It returns
// the same version for that search, which records nothing: the other relationships of both nodes decide nothing.
func (g *Graph) Between(from, to NodeID, d Direction, types []Type) *Graph {
	r := g.reads
	if r == nil {
		return g
	}
	if r.far(ofNodes, uint64(from)) || r.far(ofNodes, uint64(to)) {
		return g
	}
	if d != Incoming {
		r.pair(g, from, to, types)
	}
	if d != Outgoing {
		r.pair(g, to, from, types)
	}
	return g.Untracked()
}

// pairRead is a search for the relationships from one node to another.
type pairRead struct {
	start, end NodeID
	anyType    bool
	typ        nameRef
}

// pairBytes is the memory of a pairRead in its list and in the map.
const pairBytes = 128

func (r *ReadSet) pair(g *Graph, start, end NodeID, types []Type) {
	if types == nil {
		r.addPair(r.searches(), pairRead{start: start, end: end, anyType: true})
	}
	for _, t := range types {
		if name, ok := r.ref(g, typeNames, uint32(t)); ok {
			r.addPair(r.searches(), pairRead{start: start, end: end, typ: name})
		}
	}
}

// maxReadPairs bounds the pairs that are recorded; above it, all outgoing relationships of the start are.
const maxReadPairs = 1 << 12

func (r *ReadSet) addPair(to *searchReads, p pairRead) {
	switch {
	case hasDistinct(&to.pairs, p):
	case len(to.pairs.list) < maxReadPairs:
		addDistinct(&to.pairs, p)
		r.bytes += pairBytes
	case p.anyType:
		r.bytes += to.expanded[Outgoing].mark(uint64(p.start))
	default:
		r.bytes += to.expandedTypes[Outgoing].set(p.typ).mark(uint64(p.start))
	}
}

// paired compares the relationships between pairs of nodes.
func (c *comparison) paired(r *searchReads) bool {
	for _, p := range r.pairs.list {
		if c.base.adjacencyOf(p.start).same(c.current.adjacencyOf(p.start)) || c.base.adjacencyOf(p.end).same(c.current.adjacencyOf(p.end)) {
			continue
		}
		if !c.stepEdges(c.current.adjacencyOf(p.start), Outgoing) {
			return false
		}
		var inBase, inCurrent []Type
		if !p.anyType {
			was, is := c.resolve(typeNames, p.typ)
			inBase = typeList(was)
			inCurrent = typeList(is)
		}
		if !slices.Equal(c.base.between(p, inBase), slices.DeleteFunc(c.current.between(p, inCurrent), c.ignoresRelationship)) {
			return c.differs("the relationships from node %d to node %d", p.start, p.end)
		}
	}
	return true
}

// typeList returns the list of one type, which is empty but not nil for an unknown one.
func typeList(id uint32) []Type {
	if id == unknownName {
		return []Type{}
	}
	return []Type{Type(id)}
}

// between returns the relationships of a pair, sorted by type and id. It searches from the node that has fewer.
func (g *Graph) between(p pairRead, types []Type) (found []RelationshipID) {
	from := p.start
	other := p.end
	d := Outgoing
	if g.Degree(p.end, Incoming, types) < g.Degree(p.start, Outgoing, types) {
		from = p.end
		other = p.start
		d = Incoming
	}
	e := g.Expand(from, d, types)
	for e.Next() {
		if e.Other() == other {
			found = append(found, e.Relationship())
		}
	}
	return found
}
