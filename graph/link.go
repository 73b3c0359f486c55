package graph

import (
	"math/bits"
	"slices"
	"sync"
)

// New relationships are added to their nodes in batches, sorted by node: a page is then rewritten once for all its new edges,
// and pages are visited in their order. Whoever reads the edges of a mutation's version calls link first.

// unlinkedBits is log2 of the most ends in a batch. Their positions fit beside a node's id in one word.
const unlinkedBits = 16

// nodeEnd is an edge with the node that has it.
type nodeEnd struct {
	self NodeID
	edge
}

// linker has the scratch memory of a batch.
type linker struct {
	ends         []nodeEnd
	order, spare []uint64 // the node above the position of each end
	edges        []edge   // the new ones of one node
	// lists has the new lists of a page, and steps those on the way to one.
	lists []byte
	steps [2][]byte
}

var linkers = sync.Pool{New: func() any { return new(linker) }}

// changeEnds adds a relationship to its nodes, at the latest in link, or removes it from them.
func (m *mutation) changeEnds(id RelationshipID, r Relationship, exists bool) {
	out, in := nodeEnd{r.Start, edge{groupOf(Outgoing, r.Type), id, r.End}}, nodeEnd{r.End, edge{groupOf(Incoming, r.Type), id, r.Start}}
	if !exists {
		m.link()
		m.g.changeEnd(out, false)
		m.g.changeEnd(in, false)
		return
	}
	if m.linker == nil && len(m.unlinked) > 0 {
		m.linker = linkers.Get().(*linker)
		m.unlinked = append(m.linker.ends[:0], m.unlinked...)
	}
	m.unlinked = append(m.unlinked, out, in)
	if m.peeked || len(m.unlinked) == 1<<unlinkedBits {
		m.link()
	}
}

// link adds the waiting ends to their nodes.
func (m *mutation) link() {
	ends, k := m.unlinked, m.linker
	m.unlinked = m.buffers.ends[:0]
	m.linker = nil
	if k == nil {
		for _, end := range ends {
			m.g.changeEnd(end, true)
		}
		return
	}
	defer linkers.Put(k)
	k.ends = ends
	k.order = k.order[:0]
	for i, end := range ends {
		k.order = append(k.order, uint64(end.self)<<unlinkedBits|uint64(i))
	}
	k.sort()
	for rest := k.order; len(rest) > 0; {
		p, _, _ := ownPage(&m.g.edges, rest[0]>>unlinkedBits, m.g.token)
		n := sharing(rest, unlinkedBits)
		for n < len(rest) && p.slot(rest[n]>>unlinkedBits) < pageSize {
			n++
		}
		k.linkPage(m.g, p, ends, rest[:n])
		rest = rest[n:]
	}
}

// minRadixSorted is the number of ends from which sorting by digits is quicker than by comparing.
const minRadixSorted = 512

// sort sorts order, which is in the order of positions.
func (k *linker) sort() {
	if len(k.order) < minRadixSorted {
		slices.Sort(k.order)
		return
	}
	const digitBits, digits = 10, 1 << 10
	var differing uint64
	for _, word := range k.order {
		differing |= word ^ k.order[0]
	}
	for shift := unlinkedBits; differing>>shift != 0; shift += digitBits {
		var starts [digits + 1]int32
		for _, word := range k.order {
			starts[word>>shift%digits+1]++
		}
		for digit := range digits {
			starts[digit+1] += starts[digit]
		}
		k.spare = slices.Grow(k.spare[:0], len(k.order))[:len(k.order)]
		for _, word := range k.order {
			k.spare[starts[word>>shift%digits]] = word
			starts[word>>shift%digits]++
		}
		k.order, k.spare = k.spare, k.order
	}
}

// sharing returns how many of the first words are equal above their lowest bits.
func sharing(words []uint64, lowest int) (n int) {
	for n < len(words) && words[n]>>lowest == words[0]>>lowest {
		n++
	}
	return n
}

// linkPage adds the ends at the nodes of one page.
func (k *linker) linkPage(g *Graph, p *edgePage, ends []nodeEnd, order []uint64) {
	g.edges.bytes -= p.memory()
	var changed uint32
	var bounds [pageSize][2]int
	for k.lists = k.lists[:0]; len(order) > 0; {
		run := order[:sharing(order, unlinkedBits)]
		order = order[len(run):]
		self := NodeID(run[0] >> unlinkedBits)
		k.edges = k.edges[:0]
		for _, word := range run {
			k.edges = append(k.edges, ends[word&(1<<unlinkedBits-1)].edge)
		}
		slot := uint(p.slot(uint64(self)))
		if a := p.at(slot); a.hub != nil || a.list.len()+len(run) > maxListed {
			p.addToHub(slot, self, k.edges...)
		} else {
			from := len(k.lists)
			k.extend(a.list, self)
			changed |= 1 << slot
			bounds[slot] = [2]int{from, len(k.lists)}
		}
	}
	list := func(slot uint) edgeList {
		if changed>>slot&1 == 0 {
			return p.list(slot)
		}
		return k.lists[bounds[slot][0]:bounds[slot][1]]
	}
	if bits.OnesCount32(p.inDelta|changed) > maxDelta {
		p.rebase(list)
	} else {
		for rest := changed; rest != 0; rest &= rest - 1 {
			slot := uint(bits.TrailingZeros32(rest))
			p.setList(slot, slices.Clone(list(slot)))
		}
	}
	g.edges.bytes += p.memory()
}

// extend appends to k.lists a node's list with k.edges.
func (k *linker) extend(list edgeList, self NodeID) {
	for edges, step := k.edges, 0; ; step ^= 1 {
		n := list.adjoining(edges)
		if n == len(edges) {
			k.lists, _ = list.appendWith(k.lists, self, edges)
			return
		}
		k.steps[step], _ = list.appendWith(k.steps[step][:0], self, edges[:n])
		list, edges = k.steps[step], edges[n:]
	}
}

// changeEnd adds one end of a relationship to its node, or removes it.
func (g *Graph) changeEnd(end nodeEnd, exists bool) {
	p, slot, _ := ownPage(&g.edges, uint64(end.self), g.token)
	g.edges.bytes -= p.memory()
	p.change(uint(slot), end, exists)
	g.edges.bytes += p.memory()
}
