package graph

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// The memory that a version takes. Every spine keeps the total of its own parts, its pages and their content, which
// writes update. Names and indexes are estimated from the number of entries. Pages shared by several versions count for
// each of them: the figure is what would remain if this were the only one.

// MemoryBytes returns the heap memory that this version takes, in bytes. It takes a few microseconds at most, and is
// within a third of a measured value.
func (g *Graph) MemoryBytes() uint64 {
	total := uint64(unsafe.Sizeof(*g)) + g.nodes.bytes + g.relationships.bytes + g.edges.bytes + g.setBytes +
		g.labelSets.pages.bytes + g.typeSets.pages.bytes + g.keyUses.pages.bytes
	for i := range g.names {
		n := &g.names[i]
		total += n.byID.pages.bytes + btree.Bytes(&n.byName, sizeOfKey)
	}
	return total + g.Schema().schemaBytes() + g.state.memoryBytes()
}

// RequiredMemory returns MemoryBytes without the vector and full-text indexes, which a version can be used without.
func RequiredMemory(g *Graph) uint64 {
	total := g.MemoryBytes()
	for _, x := range g.schema.indexes {
		switch {
		case x.searched == nil:
		case x.whole():
			total -= x.builtBytes()
		default:
			total -= g.Schema().unbuiltBytes(x)
		}
	}
	return total
}

// UnmeasuredMemory estimates the search indexes that are being built again after a load, which MemoryBytes leaves out.
func UnmeasuredMemory(g *Graph) (total uint64) {
	for x := range g.schema.unbuilt {
		if x.searched != nil && x.awaited() && !x.progress.reserves {
			total += x.bytes
		}
	}
	return total
}

// unbuiltBytes estimates the memory of an incomplete index. It counts as if it were built, because it soon will be. The estimate of a
// search index can be several times too high, so it decides only whether one is created: after a load or a failure, it is 0.
func (g Schema) unbuiltBytes(x *Index) uint64 {
	if last := x.progress.resume.Load(); last != nil {
		return last.index.searched.memory()
	}
	if x.searched != nil && (x.failed() || !x.progress.reserves) {
		return 0
	}
	if x.searched != nil || x.bytes == 0 {
		return x.bytes
	}
	entries := min(g.coveredCount(x), x.bytes/(indexEntryBytes+1))
	if entries == 0 {
		return 0
	}
	key := x.bytes/entries - indexEntryBytes + entryIDBytes
	return btree.BytesOf[string, struct{}](entries) + entries*inmemory.HeapSize(key)
}

// The memory of an entity, in addition to the bytes of its record, as EstimateMemory assumes it: its share of pages and
// sets, and for a relationship its two edges, which take estimatedEdgeBytes.
const (
	estimatedNodeBytes         = 24
	estimatedRelationshipBytes = 16
	estimatedEdgeBytes         = 12
	estimatedBaseBytes         = 4 << 10
)

// EstimateMemory estimates how much memory a database will take once it is loaded, from its figures alone. For
// databases with typical entities it is between half and twice MemoryBytes.
func EstimateMemory(m Meta) uint64 {
	return estimatedBaseBytes + m.Nodes*estimatedNodeBytes + m.Relationships*estimatedRelationshipBytes + m.Bytes + m.Bytes/4
}

// memory returns the memory of a page's records.
func (p *packed) memory() uint64 {
	total := inmemory.HeapSize(uint64(cap(p.arena))) + uint64(p.slabBytes)
	if len(p.large) > 0 {
		total += inmemory.HeapSize(uint64(cap(p.large)) * uint64(unsafe.Sizeof(largeRecord{})))
		for i := range p.large {
			total += inmemory.HeapSize(uint64(p.large[i].ownBytes()))
		}
	}
	return total
}

func (l edgeList) memory() uint64 { return inmemory.HeapSize(uint64(cap(l))) }

func (h *hub) memory() uint64 {
	return inmemory.HeapSizeFor[hub]() + h.leafBytes + btree.Bytes(&h.leaves[Outgoing], nil) + btree.Bytes(&h.leaves[Incoming], nil) + btree.Bytes(&h.counts, nil)
}

// memory returns what the page holds besides itself.
func (p *edgePage) memory() uint64 {
	return p.held + uint64(cap(p.delta))*uint64(unsafe.Sizeof(edgeList{})) + uint64(len(p.hubs))*uint64(unsafe.Sizeof(&hub{}))
}

func sizeOfKey(k string) uint64 { return inmemory.HeapSize(uint64(len(k))) }

// memoryCheckInterval and memoryCheckBytes bound the records between two checks of the memory limit. Indexes can multiply
// their size.
const memoryCheckInterval, memoryCheckBytes = 256, 64 << 10

// boundedReader ends a scan once the version that is being loaded takes too much memory. Its edges are not built yet.
type boundedReader struct {
	Reader
	g        *Graph
	maxBytes uint64
	// records and bytes count what was read since the last check.
	records, bytes int
}

// Scan implements Reader.
func (b *boundedReader) Scan(kind recordkey.Kind, from []byte, fn func(suffix, value []byte) error) error {
	return b.Reader.Scan(kind, from, func(suffix, value []byte) error {
		b.records++
		b.bytes += len(value)
		if b.records >= memoryCheckInterval || b.bytes >= memoryCheckBytes {
			b.records, b.bytes = 0, 0
			if found := b.g.MemoryBytes() + b.g.meta.Relationships*estimatedEdgeBytes; found > b.maxBytes {
				return &TooLargeError{MaxBytes: b.maxBytes, FoundBytes: found}
			}
		}
		return fn(suffix, value)
	})
}
