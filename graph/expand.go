package graph

import "github.com/hivellm/nexus/graph/versioned"

// Expansion iterates over the relationships of one node: outgoing before incoming, then by type, then by id. It is a
// plain value without allocations, valid as long as its version is held. With Both, a relationship from the node to
// itself is returned once.
type Expansion struct {
	a       *adjacency
	self    NodeID
	types   []Type
	at      int // index of the next type
	d       Direction
	last    Direction // the direction to end with
	both    bool
	started bool
	small   []edge // the rest of the current span
	walk    versioned.Cursor[uint64, NodeID]
	until   uint64 // the key at which the walk ends
	current edge
}

// Expand returns the relationships of a node. If types is nil, all types are included; a type should be listed only
// once. An unknown node has no relationships.
func (g *Graph) Expand(id NodeID, d Direction, types []Type) Expansion {
	if g.reads != nil {
		g.reads.expand(g, id, d, types)
	}
	a := g.adjacencyOf(id)
	if a == nil {
		return Expansion{}
	}
	e := Expansion{a: a, self: id, types: types, d: d, last: d}
	if d == Both {
		e.d, e.last, e.both = Outgoing, Incoming, true
	}
	return e
}

func (g *Graph) adjacencyOf(id NodeID) *adjacency {
	p := g.nodes.page(uint64(id) >> pageBits)
	if p == nil {
		return nil
	}
	return p.adjacency[id&pageMask]
}

// Next moves to the next relationship and reports whether there is one.
func (e *Expansion) Next() bool {
	if e.a == nil {
		return false
	}
	for {
		if len(e.small) > 0 {
			e.current, e.small = e.small[0], e.small[1:]
		} else if key, other, ok := e.walkNext(); ok {
			e.current = edge{key, other}
		} else if e.nextSpan() {
			continue
		} else {
			e.a = nil
			return false
		}
		if e.both && e.d == Incoming && e.current.other == e.self {
			continue
		}
		return true
	}
}

func (e *Expansion) walkNext() (uint64, NodeID, bool) {
	if e.a.large == nil {
		return 0, 0, false
	}
	key, other, ok := e.walk.Next()
	if !ok || key >= e.until {
		e.walk.End()
		return 0, 0, false
	}
	return key, other, true
}

// nextSpan moves to the next type or direction.
func (e *Expansion) nextSpan() bool {
	if e.types == nil {
		if e.started {
			if e.d == e.last {
				return false
			}
			e.d = e.last
		}
		e.started = true
		e.open(0, 0, true)
		return true
	}
	if e.at == len(e.types) {
		if e.d == e.last {
			return false
		}
		e.d, e.at = e.last, 0
		if len(e.types) == 0 {
			return false
		}
	}
	t := e.types[e.at]
	e.at++
	e.open(t, t+1, false)
	return true
}

// open starts with the types from t to below end in the current direction.
func (e *Expansion) open(t, end Type, all bool) {
	if e.a.large == nil {
		from, to := e.a.span(e.d)
		if e.small = e.a.small[from:to]; !all {
			e.small = ofType(e.small, t)
		}
		return
	}
	e.until = uint64(end) << 48
	if all || end >= 1<<16 {
		e.until = ^uint64(0)
	}
	e.walk = e.a.large.trees[e.d].From(edgeKey(t, 0))
}

// Relationship returns the current relationship.
func (e *Expansion) Relationship() RelationshipID { return keyRelationship(e.current.key) }

// Other returns the node at the other end.
func (e *Expansion) Other() NodeID { return e.current.other }

// Type returns the type of the current relationship.
func (e *Expansion) Type() Type { return keyType(e.current.key) }

// Outgoing reports whether the current relationship starts at the expanded node.
func (e *Expansion) Outgoing() bool { return e.d == Outgoing }

// Degree returns the number of relationships that Expand would visit, without visiting them. It takes constant time, or
// time proportional to the number of types.
func (g *Graph) Degree(id NodeID, d Direction, types []Type) uint64 {
	if g.reads != nil {
		g.reads.expand(g, id, d, types)
	}
	a := g.adjacencyOf(id)
	if a == nil {
		return 0
	}
	if types == nil {
		return a.degreeOf(id, d, 0, true)
	}
	n := uint64(0)
	for _, t := range types {
		n += a.degreeOf(id, d, t, false)
	}
	return n
}

func (a *adjacency) degreeOf(self NodeID, d Direction, t Type, all bool) uint64 {
	if d != Both {
		return a.degree(d, t, all)
	}
	return a.degree(Outgoing, t, all) + a.degree(Incoming, t, all) - a.loopDegree(self, t, all)
}
