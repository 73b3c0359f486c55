package graph

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// maxDelta is how many lists of a page may differ from its base. More make a write cheaper, and leave more unused bytes in the base.
const maxDelta = 12

// edgePage holds the edges of up to pageSize nodes, as an immutable base and a small delta (see doc.go). A node's list is
// whole in one of them, so readers never combine the two, and cannot tell whether a page was merged.
type edgePage struct {
	layout
	// base is empty, or offsets of 4 bytes, one more than there are slots, followed by the lists between them.
	base []byte
	// inDelta and inHubs have a bit for each slot in delta and hubs, which are in the order of the slots. A hub's list is empty.
	inDelta, inHubs uint32
	delta           []edgeList
	hubs            []*hub
	// held is the memory of the base, of the delta's lists and of the hubs.
	held   uint64
	token  uint64
	shrunk bool // an edge was removed
}

func (p *edgePage) baseHeaderBytes() int { return 4 * int(p.slots(pageBits)+1) }

// adjacency is the edges of one node: a list, or a hub. The zero value has none.
type adjacency struct {
	list edgeList
	hub  *hub
}

func (g *Graph) adjacencyOf(id NodeID) adjacency {
	if p := pageAt(&g.edges, uint64(id)>>pageBits); p != nil {
		if slot := p.slot(uint64(id)); slot < pageSize {
			return p.at(uint(slot))
		}
	}
	return adjacency{}
}

// rank returns the number of bits below that of a slot.
func rank(set uint32, slot uint) int { return bits.OnesCount32(set & (1<<(slot&pageMask) - 1)) }

func (p *edgePage) at(slot uint) adjacency {
	if p.inHubs>>(slot&pageMask)&1 != 0 {
		return adjacency{hub: p.hubs[rank(p.inHubs, slot)]}
	}
	return adjacency{list: p.list(slot)}
}

func (p *edgePage) list(slot uint) edgeList {
	switch {
	case p.inDelta>>(slot&pageMask)&1 != 0:
		return p.delta[rank(p.inDelta, slot)]
	case len(p.base) == 0:
		return nil
	}
	bounds := binary.LittleEndian.Uint64(p.base[4*slot:])
	return p.base[uint32(bounds) : bounds>>32]
}

// live returns a bit for each slot with edges.
func (p *edgePage) live() uint32 {
	live := p.inHubs
	for slot := range uint(p.slots(pageBits)) {
		if len(p.list(slot)) > 0 {
			live |= 1 << slot
		}
	}
	return live
}

func (p *edgePage) blockBits() uint8           { return pageBits }
func (p *edgePage) header() (*layout, *uint64) { return &p.layout, &p.token }
func (p *edgePage) load() int                  { return bits.OnesCount32(p.live()) }

func (p *edgePage) appendIDs(ids []uint64) []uint64 { return p.appendMarked(ids, 0, uint64(p.live())) }

func (p *edgePage) empty() bool {
	return !slices.ContainsFunc(p.delta, func(l edgeList) bool { return len(l) > 0 }) && p.live() == 0
}

func (p *edgePage) share() {
	p.hubs = slices.Clone(p.hubs)
	p.delta = append(make([]edgeList, 0, min(len(p.delta)+1, maxDelta)), p.delta...)
}

// trim merges a page from which edges were removed, if that frees a quarter of its memory.
func (p *edgePage) trim() {
	if !p.shrunk {
		return
	}
	held := p.memory()
	for _, h := range p.hubs {
		held -= h.memory()
	}
	if 3*held > 4*inmemory.HeapSize(uint64(p.baseBytes(p.list))) {
		p.merge()
	}
}

func (p *edgePage) fill(_ []uint64, pages []*edgePage) {
	if len(pages) == 0 {
		return
	}
	var lists [pageSize]edgeList
	for _, q := range pages {
		q.eachMoved(q.live(), &p.layout, func(from, to uint64) {
			a := q.at(uint(from))
			lists[to] = a.list
			if a.hub != nil {
				p.addHub(uint(to), a.hub)
			}
		})
	}
	p.rebase(func(slot uint) edgeList { return lists[slot] })
}

// change adds one end of a relationship to a node of the page, or removes it.
func (p *edgePage) change(slot uint, end nodeEnd, exists bool) {
	p.shrunk = p.shrunk || !exists
	switch a := p.at(slot); {
	case !exists && a.hub != nil:
		p.removeFromHub(slot, end.self, end.edge)
	case !exists:
		p.setList(slot, a.list.without(end.edge))
	case a.hub == nil && a.list.len() < maxListed:
		list, _ := a.list.with(end.self, end.edge)
		p.setList(slot, list)
	default:
		p.addToHub(slot, end.self, end.edge)
	}
}

func (p *edgePage) setList(slot uint, list edgeList) {
	if p.inDelta>>slot&1 == 0 {
		if len(p.delta) == maxDelta {
			p.merge()
		}
		p.delta = slices.Insert(p.delta, rank(p.inDelta, slot), nil)
		p.inDelta |= 1 << slot
	}
	at := &p.delta[rank(p.inDelta, slot)]
	p.held += list.memory() - at.memory()
	*at = list
}

// merge replaces base and delta by a new base.
func (p *edgePage) merge() { p.rebase(p.list) }

// rebase replaces base and delta by a base of the given lists.
func (p *edgePage) rebase(list func(slot uint) edgeList) {
	var base []byte
	if size := p.baseBytes(list); size > p.baseHeaderBytes() {
		base = p.appendBase(make([]byte, 0, size), func(dst []byte, slot uint) []byte { return append(dst, list(slot)...) })
	}
	for _, list := range p.delta {
		p.held -= list.memory()
	}
	p.delta, p.inDelta = nil, 0
	p.setBase(base)
}

// baseBytes returns the size of a base of the given lists.
func (p *edgePage) baseBytes(list func(slot uint) edgeList) int {
	size := p.baseHeaderBytes()
	for slot := range uint(p.slots(pageBits)) {
		size += len(list(slot))
	}
	return size
}

// appendBase fills an empty buffer with a base, whose lists appendList appends.
func (p *edgePage) appendBase(base []byte, appendList func(dst []byte, slot uint) []byte) []byte {
	base = append(base, make([]byte, p.baseHeaderBytes())...)
	binary.LittleEndian.PutUint32(base, uint32(len(base)))
	for slot := range uint(p.slots(pageBits)) {
		base = appendList(base, slot)
		binary.LittleEndian.PutUint32(base[4*(slot+1):], uint32(len(base)))
	}
	return base
}

func (p *edgePage) setBase(base []byte) {
	p.held += edgeList(base).memory() - edgeList(p.base).memory()
	p.base = base
}

func (p *edgePage) addHub(slot uint, h *hub) {
	p.hubs = slices.Insert(p.hubs, rank(p.inHubs, slot), h)
	p.inHubs |= 1 << slot
	p.held += h.memory()
}

// ownHub returns a node's hub for writing. The caller adds its memory to held again.
func (p *edgePage) ownHub(slot uint) *hub {
	at := rank(p.inHubs, slot)
	h := p.hubs[at]
	p.held -= h.memory()
	if h.token != p.token {
		h = new(*h)
		p.hubs[at], h.token = h, p.token
	}
	return h
}

// addToHub adds edges to a node that is a hub, or becomes one by them.
func (p *edgePage) addToHub(slot uint, self NodeID, edges ...edge) {
	if a := p.at(slot); a.hub == nil {
		p.setList(slot, nil)
		p.addHub(slot, newHub(a.list.appendEdges(nil), self, p.token))
	}
	h := p.ownHub(slot)
	h.add(self, edges)
	p.held += h.memory()
}

func (p *edgePage) removeFromHub(slot uint, self NodeID, e edge) {
	h := p.ownHub(slot)
	h.remove(e, self)
	if h.len() <= maxLeafEdges {
		at := rank(p.inHubs, slot)
		p.hubs = slices.Delete(p.hubs, at, at+1)
		p.inHubs = p.inHubs &^ (1 << slot)
		p.setList(slot, h.list(self))
		return
	}
	p.held += h.memory()
}

func (a adjacency) empty() bool { return len(a.list) == 0 && a.hub == nil }

// same reports whether two versions surely have the same edges.
func (a adjacency) same(b adjacency) bool { return a.hub == b.hub && bytes.Equal(a.list, b.list) }

// degree counts the edges of one direction and type.
func (a adjacency) degree(d Direction, t Type) uint64 {
	if a.hub != nil {
		n, _ := btree.Get(&a.hub.counts, groupOf(d, t))
		return n
	}
	_, from, to := a.list.find(groupOf(d, t))
	return uint64(to - from)
}

// total counts the edges of one direction.
func (a adjacency) total(d Direction) uint64 {
	if a.hub != nil {
		return a.hub.totals[d]
	}
	from, to := a.list.toward(d)
	return uint64(to - from)
}

func (a adjacency) mayLoop() bool {
	return a.list.mayLoop() || a.hub != nil && a.hub.totals[looping] > 0
}

// loops counts the relationships from the node to itself, of some types or, for nil, of all.
func (a adjacency) loops(self NodeID, types []Type) (n uint64) {
	switch {
	case !a.mayLoop():
		return 0
	case a.hub != nil:
		return a.count(looping, types)
	case types == nil:
		from, to := a.list.toward(Outgoing)
		return a.list.loops(from, to, self)
	}
	for _, t := range types {
		_, from, to := a.list.find(groupOf(Outgoing, t))
		n += a.list.loops(from, to, self)
	}
	return n
}

// count counts the edges of one direction, of some types or, for nil, of all.
func (a adjacency) count(d Direction, types []Type) (n uint64) {
	if types == nil {
		return a.total(d)
	}
	for _, t := range types {
		n += a.degree(d, t)
	}
	return n
}
