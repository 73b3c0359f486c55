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
	e.list, e.hub, e.self, e.types, e.d, e.last = a.list, a.hub, self, types, d, d
	if d == Both {
		e.d, e.last, e.hidesLoops = Outgoing, Incoming, a.mayLoop()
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
			if e.span, e.passed = e.span+1, end; g < e.low {
				continue
			} else if g < e.high {
				e.open(g, from, end)
				return true
			}
		} else if _, leaf, ok := btree.Next(&e.leaves); ok {
			e.list, e.span, e.passed = leaf, 0, 0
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
	e.high, e.quick, e.limit = 0, 0, 0
	return false
}

// beginGroups asks for the next type of the current direction, or for all of them.
func (e *Expansion) beginGroups() {
	first, last := Type(0), Type(lastType)
	if e.types != nil {
		first, last = e.types[e.nextType], e.types[e.nextType]
	}
	e.nextType++
	e.low, e.high, e.span, e.passed = groupOf(e.d, first), groupOf(e.d, last)+1, 0, 0
	if e.hub != nil {
		e.list, e.leaves = nil, btree.From(&e.hub.leaves[e.d], leafKey(first, 0))
	}
}

func (e *Expansion) open(g group, from, to int) {
	w, first := e.list.widths(), e.list.offset(0)
	e.group, e.stride = g, w.stride()
	e.otherBytes, e.otherShift, e.relationshipShift = uint8(w.other), shiftFor(w.other), shiftFor(w.relationship)
	e.at, e.limit = first+(from+1)*e.stride, first+to*e.stride+1
	if e.quick = e.limit; e.hidesLoops && e.d == Incoming {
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
	list, at, end, stride, shift := e.list, e.at, max(e.quick, e.at+1), e.stride, e.otherShift
	for ; at < end; at, n = at+stride, n+1 {
		if others[n] = list.idBefore(at, shift); relationships != nil {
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
