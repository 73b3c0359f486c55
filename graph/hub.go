package graph

import (
	"math"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// maxLeafEdges bounds what a write to a hub copies. A hub with no more edges than that becomes a list again.
const maxLeafEdges = 128

// looping stands beside the two directions where a hub counts its loops.
const looping = Both

// hub holds the edges of a node that has too many for one list, so that a write is cheap however many there are.
type hub struct {
	token uint64
	// leaves are the edges of each direction. A leaf's key is at least the leafKey of its edges, and below those of the next.
	leaves    [2]btree.Tree[uint64, edgeList]
	leafBytes uint64
	counts    btree.Tree[group, uint64] // also for looping
	totals    [3]uint64
}

// leafKey sorts the edges of one direction. Ids are below 2^48.
func leafKey(t Type, r RelationshipID) uint64 { return uint64(t)<<48 | uint64(r) }

func (e edge) leafKey() uint64 { return leafKey(e.group.typ(), e.relationship) }

// newHub returns a hub with the sorted edges of the node self.
func newHub(edges []edge, self NodeID, token uint64) *hub {
	h := &hub{token: token}
	for len(edges) > 0 {
		n := 1
		for n < min(len(edges), maxLeafEdges) && edges[n].group.direction() == edges[0].group.direction() {
			n++
		}
		key := uint64(math.MaxUint64)
		if n < len(edges) && edges[n].group.direction() == edges[0].group.direction() {
			key = edges[n-1].leafKey()
		}
		h.addLeaf(key, newList(edges[:n], self, widths{}), self)
		edges = edges[n:]
	}
	return h
}

// addLeaf adds and counts a leaf whose key is new.
func (h *hub) addLeaf(key uint64, leaf edgeList, self NodeID) {
	from := 0
	for span := range leaf.spans() {
		g, end := leaf.span(span)
		h.count(g, int64(end-from), int64(leaf.loops(from, end, self)))
		from = end
	}
	g, _ := leaf.span(0)
	h.replace(g.direction(), key, nil, leaf)
}

// replace stores a leaf, or removes an empty one.
func (h *hub) replace(d Direction, key uint64, old, leaf edgeList) {
	h.leafBytes += leaf.memory() - old.memory()
	if len(leaf) == 0 {
		btree.Remove(&h.leaves[d], key, h.token)
	} else {
		btree.Set(&h.leaves[d], key, leaf, h.token)
	}
}

// count changes the numbers of edges and of loops in a group. A loop counts where it is outgoing.
func (h *hub) count(g group, edges, loops int64) {
	change := func(g group, by int64) {
		h.totals[g.direction()] += uint64(by)
		if n, _ := btree.Get(&h.counts, g); n+uint64(by) == 0 {
			btree.Remove(&h.counts, g, h.token)
		} else {
			btree.Set(&h.counts, g, n+uint64(by), h.token)
		}
	}
	change(g, edges)
	if loops != 0 && g.direction() == Outgoing {
		change(groupOf(looping, g.typ()), loops)
	}
}

// leafOf returns the leaf that has an edge or would get it, which may be a new, empty one.
func (h *hub) leafOf(e edge) (uint64, edgeList) {
	if key, leaf, ok := btree.AtLeast(&h.leaves[e.group.direction()], e.leafKey()); ok {
		return key, leaf
	}
	return math.MaxUint64, nil
}

// add adds edges of the node self. It copies a leaf once for all that adjoin in it.
func (h *hub) add(self NodeID, edges []edge) {
	for len(edges) > 0 {
		key, old := h.leafOf(edges[0])
		n := old.adjoining(edges[:min(len(edges), max(1, maxLeafEdges-old.len()))])
		for edges[n-1].leafKey() > key {
			n--
		}
		h.addToLeaf(key, old, self, edges[:n])
		edges = edges[n:]
	}
}

// addToLeaf adds adjoining edges to a leaf that has room for them, or one edge to a full leaf, which it splits.
func (h *hub) addToLeaf(key uint64, old edgeList, self NodeID, added []edge) {
	g := added[0].group
	leaf, at := old.with(self, added...)
	loops := leaf.loops(at, at+len(added), self)
	if leaf.len() > maxLeafEdges {
		// The next new edge will follow this one, so the leaf before it stays full.
		edges := leaf.appendEdges(nil)
		cut := max(at, maxLeafEdges/2)
		h.replace(g.direction(), edges[cut-1].leafKey(), nil, newList(edges[:cut], self, widths{}))
		leaf = newList(edges[cut:], self, widths{})
	}
	h.replace(g.direction(), key, old, leaf)
	h.count(g, int64(len(added)), int64(loops))
}

func (h *hub) remove(e edge, self NodeID) {
	key, old := h.leafOf(e)
	d := e.group.direction()
	leaf := old.without(e)
	h.replace(d, key, old, leaf)
	if leaf.len() > 0 && leaf.len() < maxLeafEdges/2 {
		before, hasBefore := btree.Before(&h.leaves[d], key)
		if after, ok := btree.After(&h.leaves[d], key); !(ok && h.join(d, key, after, self)) && hasBefore {
			h.join(d, before, key, self)
		}
	}
	h.count(e.group, -1, -int64(oneIf(e.other == self)))
}

// join merges the leaves with two consecutive keys, and reports whether they were small enough.
func (h *hub) join(d Direction, first, second uint64, self NodeID) bool {
	a, _ := btree.Get(&h.leaves[d], first)
	b, _ := btree.Get(&h.leaves[d], second)
	if a.len()+b.len() > maxLeafEdges*3/4 {
		return false
	}
	var edges [maxLeafEdges]edge
	h.replace(d, first, a, nil)
	h.replace(d, second, b, newList(b.appendEdges(a.appendEdges(edges[:0])), self, widths{}))
	return true
}

func (h *hub) len() uint64 { return h.totals[Outgoing] + h.totals[Incoming] }

// eachLeaf visits the leaves in their order.
func (h *hub) eachLeaf(visit func(key uint64, leaf edgeList)) {
	for d := range h.leaves {
		c := btree.From(&h.leaves[d], 0)
		for key, leaf, ok := btree.Next(&c); ok; key, leaf, ok = btree.Next(&c) {
			visit(key, leaf)
		}
	}
}

// list returns the edges of a hub that has few.
func (h *hub) list(self NodeID) edgeList {
	edges := make([]edge, 0, h.len())
	h.eachLeaf(func(_ uint64, leaf edgeList) { edges = leaf.appendEdges(edges) })
	return newList(edges, self, widths{})
}
