package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/versioned"
)

// pendingEnds are the ends of relationships at the nodes of one page: a relationship's id, and above it the node's slot and the
// direction.
type pendingEnds struct {
	count int
	ends  []uint64
}

const endBins = 2 * pageSize

// buildEdges returns the edges of all relationships, each page as one base. While it runs it takes 16 bytes for a relationship.
func (g *Graph) buildEdges() (edges spine[edgePage]) {
	var pages table[pendingEnds]
	g.eachEnd(func(node NodeID, _ uint64) { pages.own(uint64(node)>>pageBits, g.token).count++ })
	g.eachEnd(func(node NodeID, end uint64) {
		p := pages.at(uint64(node) >> pageBits)
		p.ends = append(slices.Grow(p.ends, p.count-len(p.ends)), end)
	})
	b := pageBuilder{graph: g}
	for at, part := pages.pages.next(0); part != nil; at, part = pages.pages.next(at + 1) {
		for i := range part.items {
			if ends := part.items[i].ends; ends != nil {
				number := at<<tableBits + uint64(i)
				setEdgePage(&edges, number, b.build(NodeID(number<<pageBits), ends))
				part.items[i].ends = nil
			}
		}
	}
	return edges
}

// setEdgePage stores a page that a load has made.
func setEdgePage(edges *spine[edgePage], number uint64, p *edgePage) {
	*edges.slot(number, p.token) = p
	edges.bytes += versioned.AllocatedFor[edgePage]() + p.memory()
}

// eachEnd visits both ends of the relationships, by type and then by id.
func (g *Graph) eachEnd(visit func(node NodeID, end uint64)) {
	for t := range g.names[typeNames].count {
		c := setCursor{set: g.typeSets.at(t)}
		for id, ok := c.next(); ok; id, ok = c.next() {
			r, _ := g.relationshipAt(RelationshipID(id))
			visit(r.Start, (uint64(r.Start&pageMask)<<1|uint64(Outgoing))<<48|id)
			visit(r.End, (uint64(r.End&pageMask)<<1|uint64(Incoming))<<48|id)
		}
	}
}

// pageBuilder has the scratch memory of buildEdges.
type pageBuilder struct {
	graph *Graph
	edges []edge
	base  []byte
}

// build makes the page that begins with the node first. Sorting its ends by node and direction keeps their order otherwise.
func (b *pageBuilder) build(first NodeID, ends []uint64) *edgePage {
	var starts [endBins + 1]int
	for _, end := range ends {
		starts[end>>48+1]++
	}
	for bin := range endBins {
		starts[bin+1] += starts[bin]
	}
	b.edges = slices.Grow(b.edges[:0], len(ends))[:len(ends)]
	next := starts
	for _, end := range ends {
		id, bin := RelationshipID(end&(maxID-1)), end>>48
		r, _ := b.graph.relationshipAt(id)
		b.edges[next[bin]] = edge{groupOf(Direction(bin&1), r.Type), id, [...]NodeID{Outgoing: r.End, Incoming: r.Start}[bin&1]}
		next[bin]++
	}
	p := &edgePage{token: b.graph.token}
	b.base = appendBase(b.base[:0], func(dst []byte, slot uint) []byte {
		edges, self := b.edges[starts[2*slot]:starts[2*slot+2]], first+NodeID(slot)
		if len(edges) > maxListed {
			p.addHub(slot, newHub(edges, self, p.token))
			return dst
		}
		return appendList(dst, edges, self, widths{})
	})
	p.setBase(slices.Clone(b.base))
	return p
}
