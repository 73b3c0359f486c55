package graph

import (
	"slices"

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

// ownAdjacency returns a node's adjacency for writing. token must own the page.
func ownAdjacency(p *nodePage, id NodeID, token uint64) *adjacency {
	at := &p.adjacency[id&pageMask]
	switch a := *at; {
	case a == nil:
		*at = &adjacency{token: token}
	case a.token != token:
		owned := *a
		owned.token = token
		owned.small = a.small[:len(a.small):len(a.small)]
		if a.large == nil {
			owned.small = append(make([]edge, 0, len(a.small)+1), a.small...)
		} else {
			large := *a.large
			owned.large = &large
		}
		*at = &owned
	}
	return *at
}

// add adds one end of a relationship to the node self.
func (a *adjacency) add(d Direction, e edge, self NodeID) {
	if e.other == self && d == Outgoing {
		a.loops++
	}
	if a.large == nil && len(a.small) >= smallEdges {
		a.grow(self)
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

// grow moves the slice into trees.
func (a *adjacency) grow(self NodeID) {
	large := &largeAdjacency{}
	for i, e := range a.small {
		d := Outgoing
		if i >= a.out {
			d = Incoming
		}
		large.add(d, e, e.other == self, a.token)
	}
	a.large, a.small, a.out = large, nil, 0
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
