package graph

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// A load sorts the ends of relationships in two passes: into buckets of consecutive nodes, then each bucket by bin. A bin is one
// direction of one node. Each pass writes to fewer places at a time than a single one would, and so misses the processor's caches less.
const (
	bucketBits = 9
	bucketSize = 1 << bucketBits
	endBinBits = bucketBits + 1
	endBins    = 1 << endBinBits
)

// bucket has the ends of relationships at bucketSize nodes, in an endFormat.
type bucket struct {
	count int
	ends  []byte
}

// endFormat has the widths in bytes of an end's three little-endian fields: its type above its bin, its relationship, and the other
// node. An end has all of its edge, since looking the relationship up would miss the processor's caches in a large graph.
type endFormat struct {
	head int
	widths
}

// endPadding follows the last end, so that every field can be read and written as a word.
const endPadding = 8

func (g loader) endFormat() endFormat {
	largest := edge{relationship: RelationshipID(g.meta.NextRelationship), other: NodeID(g.meta.NextNode)}
	return endFormat{(bits.Len64(g.names[typeNames].end) + endBinBits + 7) / 8, widths{}.covering(largest)}
}

func (f endFormat) size() int { return f.head + f.stride() }

// append adds an edge of a node. ends must have the capacity for it and for endPadding.
func (f endFormat) append(ends []byte, node NodeID, e edge) []byte {
	end := ends[len(ends):cap(ends)]
	binary.LittleEndian.PutUint64(end, uint64(e.group.typ())<<endBinBits|uint64(node%bucketSize)<<1|uint64(e.group.direction()))
	binary.LittleEndian.PutUint64(end[f.head:], uint64(e.relationship))
	binary.LittleEndian.PutUint64(end[f.head+f.relationship:], uint64(e.other))
	return ends[:len(ends)+f.size()]
}

// binAt returns the bin of the end that begins at an offset.
func binAt(ends []byte, at int) int { return int(binary.LittleEndian.Uint16(ends[at:]) % endBins) }

// edgeAt returns the edge of the end that begins at an offset.
func (f endFormat) edgeAt(ends []byte, at int) edge {
	field := func(offset, width int) uint64 {
		return binary.LittleEndian.Uint64(ends[at+offset:cap(ends)]) & (1<<(8*width) - 1)
	}
	head := field(0, f.head)
	return edge{groupOf(Direction(head&1), Type(head>>endBinBits)),
		RelationshipID(field(f.head, f.relationship)), NodeID(field(f.head+f.relationship, f.other))}
}

// buildEdges returns the edges of all relationships, each page as one base, or a *NotFoundError if one ends at a missing node. While
// it runs it takes two ends for a relationship: 16 bytes with up to 16 million ids and 63 types. The scratch memory of
// pageBuilder adds 8 bytes for each end in the fullest bucket, and 24 for each at the node with the most.
func (g loader) buildEdges() (spine[edgePage], error) {
	var buckets table[bucket]
	b := pageBuilder{graph: g.Graph, format: g.endFormat()}
	g.eachEnd(func(node NodeID, _ edge) { ownItem(&buckets, uint64(node)>>bucketBits, g.token).count++ })
	g.eachEnd(func(node NodeID, e edge) {
		k := itemAt(&buckets, uint64(node)>>bucketBits)
		if k.ends == nil {
			k.ends = make([]byte, 0, k.count*b.format.size()+endPadding)
		}
		k.ends = b.format.append(k.ends, node, e)
	})
	for part, after := pageFrom(&buckets.pages, 0); part != nil; part, after = pageFrom(&buckets.pages, after) {
		for i, k := range part.items {
			if k.count == 0 {
				continue
			}
			if err := b.addBucket(NodeID((after-1)<<tableBits+uint64(i))<<bucketBits, k); err != nil {
				return spine[edgePage]{}, err
			}
			part.items[i].ends = nil
		}
		compactSpine(&b.pages, g.token, g.compactor().sparseIDs(NodeEntity))
	}
	return b.pages, nil
}

// eachEnd visits both ends of the relationships, by type and then by id.
func (g loader) eachEnd(visit func(node NodeID, e edge)) {
	for t := range g.names[typeNames].ids {
		c := setCursor{set: itemAt(&g.typeSets, t)}
		for id, ok := c.next(); ok; id, ok = c.next() {
			r, _ := g.relationshipAt(RelationshipID(id))
			visit(r.Start, edge{groupOf(Outgoing, r.Type), RelationshipID(id), r.End})
			visit(r.End, edge{groupOf(Incoming, r.Type), RelationshipID(id), r.Start})
		}
	}
}

// pageBuilder has the result and the scratch memory of buildEdges.
type pageBuilder struct {
	graph   *Graph
	format  endFormat
	pages   spine[edgePage]
	offsets []int // of a bucket's ends, sorted by bin
	edges   []edge
	base    []byte
}

// addBucket makes the pages of the bucket that begins with the node first. Sorting its ends by bin keeps their order otherwise.
func (b *pageBuilder) addBucket(first NodeID, k bucket) error {
	var starts [endBins + 1]int
	size := b.format.size()
	for at := 0; at < len(k.ends); at += size {
		starts[binAt(k.ends, at)+1]++
	}
	for bin := range endBins {
		starts[bin+1] += starts[bin]
	}
	b.offsets = slices.Grow(b.offsets[:0], k.count)[:k.count]
	next := starts
	for at := 0; at < len(k.ends); at += size {
		bin := binAt(k.ends, at)
		b.offsets[next[bin]] = at
		next[bin]++
	}
	for node := 0; node < bucketSize; node += pageSize {
		if err := b.addPage(first+NodeID(node), k.ends, starts[2*node:][:2*pageSize+1]); err != nil {
			return err
		}
	}
	return nil
}

// addPage makes the page that begins with the node first, if it has edges. starts says where each of its bins begins in offsets.
func (b *pageBuilder) addPage(first NodeID, ends []byte, starts []int) (err error) {
	if starts[0] == starts[2*pageSize] {
		return nil
	}
	p := &edgePage{layout: layout{first: uint64(first)}, token: b.graph.token}
	b.base = p.appendBase(b.base[:0], func(dst []byte, slot uint) []byte {
		offsets := b.offsets[starts[2*slot]:starts[2*slot+2]]
		self := first + NodeID(slot)
		if len(offsets) > 0 && !b.graph.hasNode(self) {
			err = &NotFoundError{What: "node", ID: uint64(self)}
		}
		b.edges = slices.Grow(b.edges[:0], len(offsets))
		for _, at := range offsets {
			b.edges = append(b.edges, b.format.edgeAt(ends, at))
		}
		if len(b.edges) > maxListed {
			p.addHub(slot, newHub(b.edges, self, p.token))
			return dst
		}
		return appendList(dst, b.edges, self, widths{})
	})
	p.setBase(slices.Clone(b.base))
	addPage(&b.pages, p)
	return err
}
