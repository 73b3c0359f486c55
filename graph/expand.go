package graph

import "github.com/hivellm/nexus/graph/internal/btree"

// Expansion iterates over the relationships of one node: outgoing before incoming, then by type, then by id. It is a
// plain value without allocations, valid as long as its version is held. With Both, a relationship from the node to
// itself is returned once.
type Expansion struct {
	// list is the node's list, or the current leaf of its hub. The current edge ends at the offset at, and the last one of its
	// span before limit. Up to quick, Next need not look at an edge.
	list                          edgeList
	at, limit, quick, stride      int
	otherShift, relationshipShift uint8
	otherBytes                    uint8

	d, last Direction // the direction of the current groups, and the one to end with
	// hidesLoops says that incoming loops were already returned as outgoing ones.
	hidesLoops bool
	group      group // of the current span
	// The groups from low to below high are wanted now. span is the next one of list, and passed counts the edges before it.
	low, high    group
	span, passed int

	types    []Type
	nextType int
	self     NodeID
	hub      *hub
	leaves   btree.Cursor[uint64, edgeList]
}

// Expand returns the relationships of a node. If types is nil, all types are included; a type should be listed only
// once. An unknown node has no relationships.
func (g *Graph) Expand(id NodeID, d Direction, types []Type) (e Expansion) {
	if g.reads != nil {
		g.reads.expand(g, id, d, types)
	}
	e.begin(g.adjacencyOf(id), id, d, types)
	return e
}

// begin prepares the zero Expansion.
func (e *Expansion) begin(a adjacency, self NodeID, d Direction, types []Type) {
	if a.empty() || types != nil && len(types) == 0 {
		return
	}
	e.list = a.list
	e.hub = a.hub
	e.self = self
	e.types = types
	e.d = d
	e.last = d
	if d == Both {
		e.d = Outgoing
		e.last = Incoming
		e.hidesLoops = a.mayLoop()
	}
	e.beginGroups()
}

// Next moves to the next relationship and reports whether there is one.
func (e *Expansion) Next() bool {
	e.at += e.stride
	return e.at < e.quick || e.advance()
}

// advance is Next at the end of a span, and wherever a loop may have to be left out.
func (e *Expansion) advance() bool {
	for {
		for ; e.at < e.limit; e.at += e.stride {
			if e.quick > 0 || e.Other() != e.self {
				return true
			}
		}
		if !e.nextSpan() {
			return false
		}
	}
}

// nextSpan moves to the first edge of the next span that is wanted.
func (e *Expansion) nextSpan() bool {
	for e.low < e.high {
		if e.span < e.list.spans() {
			g, end := e.list.span(e.span)
			from := e.passed
			e.span, e.passed = e.span+1, end
			if g < e.low {
				continue
			} else if g < e.high {
				e.open(g, from, end)
				return true
			}
		} else if _, leaf, ok := btree.Next(&e.leaves); ok {
			e.list = leaf
			e.span = 0
			e.passed = 0
			continue
		}
		if e.nextType == max(len(e.types), 1) {
			if e.d == e.last {
				break
			}
			e.d, e.nextType = e.last, 0
		}
		e.beginGroups()
	}
	e.high = 0
	e.quick = 0
	e.limit = 0
	return false
}

// beginGroups asks for the next type of the current direction, or for all of them.
func (e *Expansion) beginGroups() {
	first := Type(0)
	last := Type(lastType)
	if e.types != nil {
		first, last = e.types[e.nextType], e.types[e.nextType]
	}
	e.nextType++
	e.low = groupOf(e.d, first)
	e.high = groupOf(e.d, last) + 1
	e.span = 0
	e.passed = 0
	if e.hub != nil {
		e.list, e.leaves = nil, btree.From(&e.hub.leaves[e.d], leafKey(first, 0))
	}
}

func (e *Expansion) open(g group, from, to int) {
	w := e.list.widths()
	first := e.list.offset(0)
	e.group, e.stride = g, w.stride()
	e.otherBytes = uint8(w.other)
	e.otherShift = shiftFor(w.other)
	e.relationshipShift = shiftFor(w.relationship)
	e.at = first + (from+1)*e.stride
	e.limit = first + to*e.stride + 1
	e.quick = e.limit
	if e.hidesLoops && e.d == Incoming {
		e.quick = 0
	}
}

// Relationship returns the current relationship.
func (e *Expansion) Relationship() RelationshipID {
	return RelationshipID(e.list.idBefore(e.at-int(e.otherBytes), e.relationshipShift))
}

// Other returns the node at the other end.
func (e *Expansion) Other() NodeID { return NodeID(e.list.idBefore(e.at, e.otherShift)) }

// MaxRun is the most relationships that Expansion.Run returns.
const MaxRun = maxListed

// Run returns the number of relationships, from the current one on, that lie together, and moves to the last of them. It stores
// their other nodes, and their ids unless relationships is nil.
func (e *Expansion) Run(others, relationships *[MaxRun]uint64) (n int) {
	list := e.list
	at := e.at
	end := max(e.quick, e.at+1)
	stride := e.stride
	shift := e.otherShift
	for ; at < end; at, n = at+stride, n+1 {
		others[n] = list.idBefore(at, shift)
		if relationships != nil {
			relationships[n] = list.idBefore(at-int(e.otherBytes), e.relationshipShift)
		}
	}
	e.at = at - stride
	return n
}

// Type returns the type of the current relationship.
func (e *Expansion) Type() Type { return e.group.typ() }

// Outgoing reports whether the current relationship starts at the expanded node.
func (e *Expansion) Outgoing() bool { return e.d == Outgoing }

// Degree returns the number of relationships that Expand would visit, without visiting them. It takes constant time, or
// time proportional to the number of types.
func (g *Graph) Degree(id NodeID, d Direction, types []Type) uint64 {
	if g.reads != nil {
		g.reads.expand(g, id, d, types)
	}
	a := g.adjacencyOf(id)
	if d != Both {
		return a.count(d, types)
	}
	return a.count(Outgoing, types) + a.count(Incoming, types) - a.loops(id, types)
}
