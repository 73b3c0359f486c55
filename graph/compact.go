package graph

import (
	"math/bits"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// Before a version is frozen, the pages that were written are compacted (docs/specs/reclaiming.md). The work depends only on what
// was written. It changes neither ids nor the order of any read.

// compactor gives back the memory of deleted entities in a private version.
type compactor struct{ *Graph }

func (g *Graph) compactor() compactor { return compactor{g} }

// compact frees the memory that the writes since its last call have left unused.
func (g compactor) compact() {
	sparseNodes := g.sparseIDs(NodeEntity)
	sparseRelationships := g.sparseIDs(RelationshipEntity)
	// Sets and adjacency follow their entities. Among dense ids they stay dense, which is quicker to read and to add to.
	for _, p := range compactSpine(&g.nodes, g.token, true) {
		sparseNodes = true
		for live := p.live; live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			touchBlock(&g.edges.radix, p.id(slot)>>pageBits, g.token)
			labels := scanLabels(p.records.at(slot))
			for l, ok := labels.next(); ok; l, ok = labels.next() {
				touchBlock(&ownItem(&g.labelSets, uint64(l), g.token).pages.radix, p.id(slot)>>setBits, g.token)
			}
		}
	}
	for _, p := range compactSpine(&g.relationships, g.token, true) {
		sparseRelationships = true
		for live := p.live; live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			touchBlock(&ownItem(&g.typeSets, uint64(p.link(slot).Type), g.token).pages.radix, p.id(slot)>>setBits, g.token)
		}
	}
	compactSpine(&g.edges, g.token, sparseNodes)
	g.compactSets(&g.labelSets, sparseNodes)
	g.compactSets(&g.typeSets, sparseRelationships)
	compactTable(&g.keyUses, nil)
	for kind := range g.names {
		g.names[kind].compact(g.token)
	}
	if g.Columns().ColumnBytes() > 2*g.Columns().columnLimit() {
		g.Columns().DropColumns()
	}
}

// sparseIDs reports whether more than a quarter of the ids that were handed out are unused.
func (g compactor) sparseIDs(kind EntityKind) bool {
	if kind == NodeEntity {
		return 4*g.meta.Nodes < 3*g.meta.NextNode
	}
	return 4*g.meta.Relationships < 3*g.meta.NextRelationship
}

func (g compactor) compactSets(sets *table[idSet], merge bool) {
	compactTable(sets, func(s *idSet) {
		g.setBytes -= s.pages.bytes
		compactSpine(&s.pages, g.token, merge)
		g.setBytes += s.pages.bytes
	})
}

// compaction is one pass over the dirty entries of a spine. It spares the page and the path of the tail, which is still filling.
type compaction[P any, Page idPage[P]] struct {
	token  uint64
	merges bool
	merged []*P
}

// compactSpine removes the empty ones of the pages that were written and trims the others. With merge, it joins them with
// neighbours that fit, and returns the results.
func compactSpine[P any, Page idPage[P]](s *spine[P], token uint64, merge bool) []*P {
	if s.root == nil || s.root.dirty == 0 {
		return nil
	}
	c := compaction[P, Page]{token: token, merges: merge}
	c.branch(s, rootOf(&s.radix))
	if s.pages == 0 {
		*s = spine[P]{}
	}
	return c.merged
}

func (c *compaction[P, Page]) branch(s *spine[P], at position) {
	for dirty := at.dirty; dirty != 0; dirty &= dirty - 1 {
		i := uint64(bits.TrailingZeros16(dirty))
		if below := at.below(i); below.branch != nil {
			c.branch(s, below)
			if !below.covers(s.tail) {
				collapse(&s.radix, at, i)
			}
		} else if at.entries[i] != nil {
			c.page(s, at, i)
		}
	}
	for dirty := at.dirty &^ at.inner; c.merges && dirty != 0; dirty &= dirty - 1 {
		c.merge(s, at, bits.TrailingZeros16(dirty))
	}
	at.dirty = 0
}

func (c *compaction[P, Page]) page(s *spine[P], at position, i uint64) {
	p := Page((*P)(at.entries[i]))
	switch l, owner := p.header(); {
	case *owner != c.token:
	case p.empty():
		takePage[P, Page](s, at, i)
	case !l.dense() && 4*uint64(p.load()) < 3*l.slots(p.blockBits()):
		takePage[P, Page](s, at, i)
		putPage(s, at, repacked[P, Page](p.appendIDs(make([]uint64, 0, p.load())), c.token, p))
	default:
		s.bytes -= p.memory()
		p.trim()
		s.bytes += p.memory()
	}
}

// merge joins the pages around an entry, as far as they fit into one.
func (c *compaction[P, Page]) merge(s *spine[P], at position, around int) {
	capacity := 1 << Page(nil).blockBits()
	load, pages := 0, 0
	// fits adds an entry to the group, next to one that is in it.
	fits := func(i int, beside unsafe.Pointer) bool {
		if i < 0 || i == fan || load == capacity && at.entries[i] != beside || at.inner>>i&1 != 0 || at.shift == 0 && at.first+uint64(i) == s.tail {
			return false
		}
		if p := at.entries[i]; p != nil && p != beside {
			more := Page((*P)(p)).load()
			if load+more > capacity {
				return false
			}
			load, pages = load+more, pages+1
		}
		return true
	}
	if !fits(around, nil) {
		return
	}
	first, last := around, around
	for fits(first-1, at.entries[first]) {
		first--
	}
	for fits(last+1, at.entries[last]) {
		last++
	}
	if pages < 2 {
		return
	}
	ids := make([]uint64, 0, load)
	from := make([]*P, 0, pages)
	for i := first; i <= last; i++ {
		if at.entries[i] != nil {
			p := takePage[P, Page](s, at, uint64(i))
			ids = p.appendIDs(ids)
			from = append(from, p)
		}
	}
	p := repacked[P, Page](ids, c.token, from...)
	putPage(s, at, p)
	c.merged = append(c.merged, p)
}

// collapse replaces the branch in an entry by its content, if that is one page or nothing.
func collapse(r *radix, at position, i uint64) {
	b := at.child(i)
	if b.inner != 0 {
		return
	}
	var only unsafe.Pointer
	for _, p := range &b.entries {
		if only == nil {
			only = p
		} else if p != nil && p != only {
			return
		}
	}
	at.entries[i] = only
	at.inner = at.inner &^ (1 << i)
	at.edition = max(at.edition, b.edition)
	r.bytes -= inmemory.HeapSizeFor[branch]()
}
