package graph

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// Versions share the pages that no write between them has touched, so comparing two takes time in proportion to what differs.

// BytesBeyond estimates the memory that this version takes in addition to another one of its database: that of the pages of nodes
// and relationships that the other does not share, and of everything else by the share of such pages.
func (g *Graph) BytesBeyond(other *Graph) (bytes uint64) {
	all := int(g.nodes.pages) + int(g.relationships.pages) + int(g.edges.pages)
	own := pagesBeyond(&g.edges, &other.edges, all)
	eachPageBeyond(&g.nodes, &other.nodes, func(p *nodePage) bool {
		own, bytes = own+1, bytes+pageBytes(p)-p.records.sharedBytes(func(slot uint64) []byte { return other.nodeRecord(NodeID(p.id(slot))) })
		return true
	})
	eachPageBeyond(&g.relationships, &other.relationships, func(p *relationshipPage) bool {
		own, bytes = own+1, bytes+pageBytes(p)
		if p.properties != nil {
			bytes -= p.properties.sharedBytes(func(slot uint64) []byte { return other.relationshipProperties(RelationshipID(p.id(slot))) })
		}
		return true
	})
	return bytes + (g.MemoryBytes()-g.nodes.bytes-g.relationships.bytes)/uint64(max(all, 1))*uint64(own)
}

// PageBytes estimates the memory of the pages that a draft without parts has written, and its room for more operations. Each index
// entry that it has changed may have copied a leaf, however close the entities are to each other.
func (d *Draft) PageBytes() uint64 {
	const leafBytes = 1 << 10
	return d.Graph().BytesBeyond(d.origin) + min(d.m.cost.entries*leafBytes, d.origin.Schema().schemaBytes()) + uint64(cap(d.ops)-len(d.ops))
}

// sharedBytes returns the memory of the large records that are the very same in another version.
func (p *packed) sharedBytes(other func(slot uint64) []byte) (bytes uint64) {
	var slab uint32
	for _, l := range p.large {
		switch {
		case unsafe.SliceData(other(uint64(l.slot))) != unsafe.SliceData(l.record()):
		case l.inSlab:
			slab = p.slabBytes
		default:
			bytes += inmemory.HeapSize(uint64(l.ownBytes()))
		}
	}
	return bytes + uint64(slab)
}

// eachPageBeyond visits the pages that another spine does not have, until visit returns false. It returns whether all calls
// returned true.
func eachPageBeyond[P any, Page idPage[P]](s, other *spine[P], visit func(*P) bool) bool {
	return rootOf(&s.radix).eachUnshared(&other.radix, func(p unsafe.Pointer) bool {
		first, _ := blocksOf(Page((*P)(p)))
		return findPage(&other.radix, first) == p || visit((*P)(p))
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

// eachUnsharedEntity is eachUnsharedNode or eachUnsharedRelationship.
func eachUnsharedEntity(a, b *Graph, kind EntityKind, visit func(id uint64) bool) bool {
	if kind == NodeEntity {
		return eachUnsharedNode(a, b, func(id NodeID) bool { return visit(uint64(id)) })
	}
	return eachUnsharedRelationship(a, b, func(id RelationshipID) bool { return visit(uint64(id)) })
}
