package exec

import (
	"math/bits"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// cache is what one operator or expression remembers during a run, only to save time. Caches belong to the run, so they outlive
// the executions of a subquery. They take at most a quarter of the memory that is left, and are dropped when the run needs it.
type cache struct {
	// version or list is what it is valid for.
	version *graph.Graph
	list    []value.Value
	uses    int
	bytes   int64
	// off is true if it must not be filled: it has no memory, or could not be built.
	off bool

	counts  countTable
	branch  *branchTables
	hashed  hashIndex
	nodes   []graph.NodeID
	later   *laterNodes
	numbers *recurringNumbers
	// anchors has the most recently used one last.
	anchors []*anchor
	// hasNull is true if list has a null.
	hasNull bool
}

// cachePlace returns the index of a new cache.
func (c *compiler) cachePlace() int {
	c.program.caches++
	return c.program.caches - 1
}

// runCaches keeps the caches of a run within its memory.
type runCaches struct{ *run }

func (r *run) caching() runCaches { return runCaches{r} }

func (r runCaches) cacheAt(place int) *cache {
	if r.caches == nil {
		r.caches = make([]cache, r.program.caches)
	}
	return &r.caches[place]
}

// cacheFor returns a cache for the version that is being read. It is emptied if it was for another.
func (r runCaches) cacheFor(place int) *cache {
	c := r.cacheAt(place)
	g := r.graph()
	if c.version != g {
		r.empty(c)
		c.version, c.off = g, r.draft != nil && g == r.draft.Peek() // that one changes in place
	}
	return c
}

func (r runCaches) empty(c *cache) {
	r.inRow -= c.bytes
	*c = cache{}
}

// hasRoomFor reports whether a cache may take more memory.
func (r runCaches) hasRoomFor(c *cache, bytes int64) bool {
	most := r.inputs.MaxMemoryBytes
	return !c.off && (most == 0 || uint64(r.memory+r.inRow+r.built+3*c.bytes+4*bytes) <= most)
}

// enlarge charges more memory for a cache, or returns false and turns it off.
func (r runCaches) enlarge(c *cache, bytes int64) bool {
	c.off = !r.hasRoomFor(c, bytes)
	if c.off {
		return false
	}
	c.bytes += bytes
	r.inRow += bytes
	if bytes >= largePiece && r.checkpoint() != nil { // the Pacer learns of it first; the next step reports its error
		c.off = true
	}
	return !c.off
}

// shrink gives back a part of a cache's memory.
func (r runCaches) shrink(c *cache, bytes int64) { c.bytes, r.inRow = c.bytes-bytes, r.inRow-bytes }

// dropCaches frees the memory of all caches, and turns those that had any off. It reports whether there was any.
func (r *run) dropCaches() (freed bool) {
	drop := func(c *cache) {
		if c.bytes > 0 {
			version, list := c.version, c.list
			r.caching().empty(c)
			c.version = version
			c.list = list
			c.off = true
			freed = true
		}
	}
	for i := range r.caches {
		drop(&r.caches[i])
	}
	for _, t := range r.mergeTables {
		drop(&t.cache)
	}
	return freed
}

// hashIndex finds the positions that have a hash, in rising order.
type hashIndex struct {
	hashes []uint64
	// heads and next hold 1 + a position, or 0 at the end of a chain.
	heads, next []int32
}

// hashIndexBytes is the most that a position takes.
const hashIndexBytes = 8 + 4 + 2*4

func newHashIndex(hashes []uint64) hashIndex {
	x := hashIndex{hashes, make([]int32, 1<<bits.Len(uint(len(hashes)))), make([]int32, len(hashes))}
	for i := len(hashes) - 1; i >= 0; i-- {
		head := &x.heads[hashes[i]&uint64(len(x.heads)-1)]
		x.next[i] = *head
		*head = int32(i + 1)
	}
	return x
}

func (x *hashIndex) built() bool { return x.heads != nil }

// first returns the first position with a hash, or -1.
func (x *hashIndex) first(hash uint64) int { return x.skip(x.heads[hash&uint64(len(x.heads)-1)], hash) }

// after returns the next position with the same hash, or -1.
func (x *hashIndex) after(at int) int { return x.skip(x.next[at], x.hashes[at]) }

func (x *hashIndex) skip(link int32, hash uint64) int {
	for link > 0 && x.hashes[link-1] != hash {
		link = x.next[link-1]
	}
	return int(link) - 1
}

// scatter spreads an id over some bits.
func scatter(id graph.NodeID, width int) uint64 {
	return uint64(id) * 0x9e3779b97f4a7c15 >> (64 - width)
}

// countTable holds matches by node. It begins as a small hash table, and then becomes an array over all ids whose pages are
// allocated when they are needed: the nodes of a label mostly have ids near each other. Where most ids are unused, the hash table
// grows instead.
type countTable struct {
	keys   []graph.NodeID // 1 + an id, or 0
	values []matches
	used   int
	bits   int // log2 of the length of keys
	// pages have 1 + the rows, or 0.
	pages []*[countPage]matches
}

const (
	hashedCountBits = 9
	countPage       = 256
	countBytes      = 16
	// maxIDsPerNode is the ratio of ids to nodes up to which pages are used.
	maxIDsPerNode = 3
)

func (t *countTable) place(id graph.NodeID) uint64 {
	at := scatter(id, t.bits)
	for t.keys[at] != 0 && t.keys[at] != id+1 {
		at = (at + 1) & (1<<t.bits - 1)
	}
	return at
}

// paged returns what the pages have for a node.
func (t *countTable) paged(id graph.NodeID) matches {
	if page := uint64(id) / countPage; page < uint64(len(t.pages)) && t.pages[page] != nil {
		return t.pages[page][id%countPage]
	}
	return matches{}
}

func (t *countTable) get(id graph.NodeID) (matches, bool) {
	if m := t.paged(id); m.rows > 0 {
		return matches{m.rows - 1, m.counted}, true
	}
	if t.keys == nil {
		return matches{}, false
	}
	at := t.place(id)
	if page := uint64(id) / countPage; t.keys[at] != 0 && page < uint64(len(t.pages)) && t.pages[page] != nil {
		t.pages[page][id%countPage] = matches{t.values[at].rows + 1, t.values[at].counted} // the first nodes tend to be the frequent ones
	}
	return t.values[at], t.keys[at] != 0
}

// remember adds the matches of a node to a cache, if there is memory for them.
func (r runCaches) remember(c *cache, id graph.NodeID, m matches) {
	t := &c.counts
	page := uint64(id) / countPage
	if t.pages == nil && t.used == len(t.keys)/2 && !r.growCounts(c) {
		return
	}
	if t.pages == nil {
		at := t.place(id)
		t.keys[at] = id + 1
		t.values[at] = m
		t.used++
		return
	}
	if page >= uint64(len(t.pages)) { // the draft has created it
		return
	}
	if t.pages[page] == nil {
		if !r.enlarge(c, countPage*countBytes) {
			return
		}
		t.pages[page] = new([countPage]matches)
	}
	t.pages[page][id%countPage] = matches{m.rows + 1, m.counted}
}

// growCounts gives a full hash table more places, or pages. It returns false if there is no memory for that.
func (r runCaches) growCounts(c *cache) bool {
	old, meta := c.counts, r.graph().Untracked().Meta()
	if old.keys != nil && meta.NextNode <= maxIDsPerNode*meta.Nodes {
		pages := meta.NextNode/countPage + 1
		if !r.enlarge(c, int64(pages)*8) {
			return false
		}
		c.counts.pages = make([]*[countPage]matches, pages)
		return true
	}
	t := &c.counts
	bits := max(old.bits+1, hashedCountBits)
	if !r.enlarge(c, int64(1<<bits-len(old.keys))*(8+countBytes)) {
		return false
	}
	t.keys = make([]graph.NodeID, 1<<bits)
	t.values = make([]matches, 1<<bits)
	t.bits = bits
	for i, key := range old.keys {
		if key != 0 {
			at := t.place(key - 1)
			t.keys[at] = key
			t.values[at] = old.values[i]
		}
	}
	return true
}
