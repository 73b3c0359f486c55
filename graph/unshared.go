package graph

import "unsafe"

// Versions share the pages that no write between them has touched, so comparing two takes time in proportion to what differs.

// BytesBeyond estimates the memory that this version takes in addition to another one of its database: its own, by the part
// of its pages that the other does not share.
func (g *Graph) BytesBeyond(other *Graph) uint64 {
	all := int(g.nodes.pages) + int(g.relationships.pages) + int(g.edges.pages)
	own := pagesBeyond(&g.nodes, &other.nodes, all) + pagesBeyond(&g.relationships, &other.relationships, all) + pagesBeyond(&g.edges, &other.edges, all)
	return g.MemoryBytes() / uint64(max(all, 1)) * uint64(own)
}

// eachPageBeyond visits the pages that another spine does not have, until visit returns false. It returns whether all calls
// returned true.
func eachPageBeyond[P any, Page idPage[P]](s, other *spine[P], visit func(*P) bool) bool {
	return s.top().eachUnshared(&other.radix, func(p unsafe.Pointer) bool {
		first, _ := blocksOf(Page((*P)(p)))
		return other.find(first) == p || visit((*P)(p))
	})
}

// pagesBeyond counts the pages that another spine does not have, up to most.
func pagesBeyond[P any, Page idPage[P]](s, other *spine[P], most int) (count int) {
	eachPageBeyond[P, Page](s, other, func(*P) bool {
		count++
		return count < most
	})
	return count
}

// eachIDBeyond is eachPageBeyond for the ids on those pages.
func eachIDBeyond[P any, Page idPage[P]](s, other *spine[P], visit func(id uint64) bool) bool {
	var ids []uint64
	return eachPageBeyond[P, Page](s, other, func(p *P) bool {
		ids = Page(p).appendIDs(ids[:0])
		for _, id := range ids {
			if !visit(id) {
				return false
			}
		}
		return true
	})
}

// eachUnsharedNode visits each node once that may differ between two versions, as eachPageBeyond does pages.
func eachUnsharedNode(a, b *Graph, visit func(id NodeID) bool) bool {
	return eachIDBeyond(&a.nodes, &b.nodes, func(id uint64) bool { return visit(NodeID(id)) }) &&
		eachIDBeyond(&b.nodes, &a.nodes, func(id uint64) bool { return a.hasNode(NodeID(id)) || visit(NodeID(id)) })
}

// eachUnsharedRelationship is eachUnsharedNode for relationships.
func eachUnsharedRelationship(a, b *Graph, visit func(id RelationshipID) bool) bool {
	return eachIDBeyond(&a.relationships, &b.relationships, func(id uint64) bool { return visit(RelationshipID(id)) }) &&
		eachIDBeyond(&b.relationships, &a.relationships, func(id uint64) bool {
			return a.hasRelationship(RelationshipID(id)) || visit(RelationshipID(id))
		})
}
