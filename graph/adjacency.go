package graph

import (
	"slices"
	"unsafe"

	"github.com/hivellm/nexus/graph/versioned"
)

// smallEdges is the maximum number of relationships, of both directions together, that a node keeps in one slice.
const smallEdges = 64

// edge is a relationship as seen from one of its nodes. Keys sort by type, then by relationship. Both fit into one key,
// because types are below 2^16 and ids below 2^48.
type edge struct {
	key   uint64
	other NodeID
}

func edgeKey(t Type, r RelationshipID) uint64 { return uint64(t)<<48 | uint64(r) }

func keyType(key uint64) Type { return Type(key >> 48) }

func keyRelationship(key uint64) RelationshipID { return RelationshipID(key & (maxID - 1)) }

// adjacency holds the relationships of one node, by direction and type. A few are kept in one slice, outgoing ones
// first; many are kept in persistent trees, where adding one is cheap however many there are.
type adjacency struct {
	token uint64
	out   int // number of outgoing ones in small
	small []edge
	large *largeAdjacency
	loops uint64 // relationships from the node to itself
}

type largeAdjacency struct {
	trees  [2]versioned.Tree[uint64, NodeID] // by Outgoing, Incoming
	counts [2]versioned.Tree[uint64, uint64] // by type
	loops  versioned.Tree[uint64, uint64]    // by type
}

// ownAdjacency returns a node's adjacency for writing, if it grows with room for another edge. token must own the page.
func ownAdjacency(p *nodePage, id NodeID, token uint64, grows bool) *adjacency {
	var old adjacency
	if a := p.adjacency[id&pageMask]; a != nil {
		old = *a
	}
	room := len(old.small)
	if grows && old.large == nil {
		room++
	}
	if old.token == token && room <= cap(old.small) {
		return p.adjacency[id&pageMask]
	}
	var a *adjacency
	if room > smallEdges {
		a = &adjacency{large: old.trees(id, token)}
	} else {
		a = newAdjacency(room)
		a.out, a.small = old.out, append(a.small, old.small...)
	}
	if a.token, a.loops = token, old.loops; old.large != nil {
		a.large = new(*old.large)
	}
	p.adjacency[id&pageMask] = a
	return a
}

// roomy is an adjacency in one piece of memory with its edges, which saves every reader a wait for memory, and the garbage
// collector an object.
type roomy[Edges any] struct {
	adjacency
	edges Edges
}

func withRoom[Edges any]() *adjacency {
	r := new(roomy[Edges])
	r.small = unsafe.Slice((*edge)(unsafe.Pointer(&r.edges)), unsafe.Sizeof(r.edges)/unsafe.Sizeof(edge{}))[:0]
	return &r.adjacency
}

// rooms are the numbers of edges that fill the allocator's sizes.
var rooms = [...]struct {
	edges int
	make  func() *adjacency
}{
	{0, func() *adjacency { return new(adjacency) }},
	{1, withRoom[[1]edge]}, {2, withRoom[[2]edge]}, {4, withRoom[[4]edge]}, {6, withRoom[[6]edge]}, {9, withRoom[[9]edge]},
	{12, withRoom[[12]edge]}, {16, withRoom[[16]edge]}, {22, withRoom[[22]edge]}, {28, withRoom[[28]edge]},
	{36, withRoom[[36]edge]}, {44, withRoom[[44]edge]}, {52, withRoom[[52]edge]}, {smallEdges, withRoom[[smallEdges]edge]},
}

// newAdjacency returns an empty adjacency with room for at least so many edges, up to smallEdges.
func newAdjacency(edges int) *adjacency {
	at := 0
	for rooms[at].edges < edges {
		at++
	}
	return rooms[at].make()
}

// add adds one end of a relationship to the node self. ownAdjacency has made room for it.
func (a *adjacency) add(d Direction, e edge, self NodeID) {
	if e.other == self && d == Outgoing {
		a.loops++
	}
	if a.large != nil {
		a.large.add(d, e, e.other == self, a.token)
		return
	}
	from, to := a.span(d)
	i, _ := slices.BinarySearchFunc(a.small[from:to], e.key, compareEdge)
	a.small = slices.Insert(a.small, from+i, e)
	if d == Outgoing {
		a.out++
	}
}

// remove removes one end of a relationship.
func (a *adjacency) remove(d Direction, key uint64, loop bool) {
	if loop && d == Outgoing {
		a.loops--
	}
	if a.large != nil {
		a.large.remove(d, key, loop, a.token)
		return
	}
	from, to := a.span(d)
	i, found := slices.BinarySearchFunc(a.small[from:to], key, compareEdge)
	if !found {
		panic("graph: a node does not have the relationship to remove")
	}
	a.small = slices.Delete(a.small, from+i, from+i+1)
	if d == Outgoing {
		a.out--
	}
}

func compareEdge(e edge, key uint64) int {
	switch {
	case e.key < key:
		return -1
	case e.key > key:
		return 1
	}
	return 0
}

// span returns the part of small for a direction.
func (a *adjacency) span(d Direction) (from, to int) {
	if d == Outgoing {
		return 0, a.out
	}
	return a.out, len(a.small)
}

// trees returns the edges of small in trees.
func (a *adjacency) trees(self NodeID, token uint64) *largeAdjacency {
	large := &largeAdjacency{}
	for i, e := range a.small {
		d := Outgoing
		if i >= a.out {
			d = Incoming
		}
		large.add(d, e, e.other == self, token)
	}
	return large
}

func (l *largeAdjacency) add(d Direction, e edge, loop bool, token uint64) {
	l.trees[d].Set(e.key, e.other, token)
	count(&l.counts[d], keyType(e.key), 1, token)
	if loop && d == Outgoing {
		count(&l.loops, keyType(e.key), 1, token)
	}
}

func (l *largeAdjacency) remove(d Direction, key uint64, loop bool, token uint64) {
	if !l.trees[d].Remove(key, token) {
		panic("graph: a node does not have the relationship to remove")
	}
	count(&l.counts[d], keyType(key), -1, token)
	if loop && d == Outgoing {
		count(&l.loops, keyType(key), -1, token)
	}
}

// count changes the count of a type, and removes it at zero.
func count(counts *versioned.Tree[uint64, uint64], t Type, by int, token uint64) {
	n, _ := counts.Get(uint64(t))
	if n += uint64(by); n == 0 {
		counts.Remove(uint64(t), token)
	} else {
		counts.Set(uint64(t), n, token)
	}
}

// degree counts the relationships of one direction, of all types or one.
func (a *adjacency) degree(d Direction, t Type, all bool) uint64 {
	if a.large != nil {
		if all {
			return a.large.trees[d].Len()
		}
		n, _ := a.large.counts[d].Get(uint64(t))
		return n
	}
	from, to := a.span(d)
	if !all {
		return uint64(len(ofType(a.small[from:to], t)))
	}
	return uint64(to - from)
}

// ofType narrows the few edges of one direction to one type.
func ofType(edges []edge, t Type) []edge {
	from, to := 0, len(edges)
	for from < to && keyType(edges[from].key) < t {
		from++
	}
	for from < to && keyType(edges[to-1].key) > t {
		to--
	}
	return edges[from:to]
}

// loopDegree counts the relationships from the node to itself, of all types or one.
func (a *adjacency) loopDegree(self NodeID, t Type, all bool) uint64 {
	switch {
	case all || a.loops == 0:
		return a.loops
	case a.large != nil:
		n, _ := a.large.loops.Get(uint64(t))
		return n
	}
	loops := uint64(0)
	for _, e := range ofType(a.small[:a.out], t) {
		if e.other == self {
			loops++
		}
	}
	return loops
}
