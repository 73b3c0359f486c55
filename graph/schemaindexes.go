package graph

import (
	"slices"
	"sort"
	"sync/atomic"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// headIndexes is how many indexes a schema keeps in a plain slice, which a write copies and MemoryBytes visits as a whole.
const headIndexes = 32

// schema holds the indexes and constraints of a version, each sorted by id. An index is addressed by its position in that order.
// The cost of a read or a write does not depend on the indexes that it does not use.
type schema struct {
	token   uint64
	head    []*Index
	tail    *schemaTail // nil unless head is full
	catalog *catalog    // nil if nothing was ever defined; read it through defined
}

// schemaTail holds the indexes after the head.
type schemaTail struct {
	indexes table[*Index]
	count   int
	// open are the positions of those that the schema's token may change in place. closedBytes is the builtBytes of the others.
	open        []int
	closedBytes uint64
}

func (s *schema) len() int {
	if s.tail == nil {
		return len(s.head)
	}
	return headIndexes + s.tail.count
}

func (s *schema) at(i int) *Index {
	if i < len(s.head) {
		return s.head[i]
	}
	return *itemAt(&s.tail.indexes, uint64(i))
}

// indexes visits all indexes with their positions.
func (s *schema) indexes(yield func(int, *Index) bool) {
	for i := range s.len() {
		if !yield(i, s.at(i)) {
			return
		}
	}
}

// position returns that of the index with an id, or -1.
func (s *schema) position(id uint64) int {
	i := sort.Search(s.len(), func(i int) bool { return s.at(i).definition.ID >= id })
	if i == s.len() || s.at(i).definition.ID != id {
		return -1
	}
	return i
}

// own prepares the head and the tail for writing by token.
func (s *schema) own(token uint64) {
	if s.token == token {
		return
	}
	s.token = token
	s.head = slices.Clone(s.head)
	if s.tail != nil {
		s.tail = new(*s.tail)
		s.closeTail()
	}
}

// closeTail adds up the memory of the indexes that will not change in place any more.
func (s *schema) closeTail() {
	if t := s.tail; t != nil {
		t.closedBytes = t.builtBytes()
		t.open = nil
	}
}

func (t *schemaTail) builtBytes() uint64 {
	total := t.closedBytes
	for _, i := range t.open {
		total += (*itemAt(&t.indexes, uint64(i))).builtBytes()
	}
	return total
}

// ownIndex returns index i for writing by token.
func (s *schema) ownIndex(i int, token uint64) *Index {
	s.own(token)
	x := s.at(i)
	if x.token == token {
		return x
	}
	owned := new(*x)
	owned.token = token
	if x.nextDue != nil {
		owned.nextDue = new(atomic.Int64)
	}
	if x.searched != nil {
		owned.searched = x.searched.clone()
	}
	if t := s.tail; i >= headIndexes {
		*ownItem(&t.indexes, uint64(i), token) = owned
		t.closedBytes = t.closedBytes - x.builtBytes()
		t.open = append(t.open, i)
	} else {
		s.head[i] = owned
	}
	return owned
}

// push appends an index to an owned schema, but not to its catalog.
func (s *schema) push(x *Index) {
	i := s.len()
	if i < headIndexes {
		s.head = append(s.head, x)
		return
	}
	if s.tail == nil {
		s.tail = &schemaTail{}
	}
	t := s.tail
	*ownItem(&t.indexes, uint64(i), s.token) = x
	t.count++
	if x.token == s.token {
		t.open = append(t.open, i)
	} else {
		t.closedBytes += x.builtBytes()
	}
}

// addIndex adds an index with a higher id than all others.
func (s *schema) addIndex(x *Index, token uint64) {
	s.own(token)
	c := s.ownCatalog(token)
	i := s.len()
	c.listIndex(i, x)
	s.push(x)
	if !x.whole() {
		c.unbuilt = append(c.unbuilt, i)
	}
}

// removeIndex removes index i. Those after it move up.
func (s *schema) removeIndex(i int, token uint64) {
	before, c := *s, s.ownCatalog(token)
	*s = schema{token: token, catalog: c}
	for at, x := range before.indexes {
		if at != i {
			s.push(x)
		}
	}
	btree.Remove(&c.indexIDs, before.at(i).definition.Name, token)
	c.unbuilt = closeGap(c.unbuilt, i)
	c.indexUses.remove(i, token)
}

// complete gives index i the content of one that was built separately.
func (s *schema) complete(i int, built *Index, token uint64) {
	x := s.ownIndex(i, token)
	c := s.ownCatalog(token)
	x.entries = built.entries
	x.distinct = built.distinct
	x.searched = built.searched
	x.progress = nil
	c.unbuilt = slices.DeleteFunc(c.unbuilt, func(at int) bool { return at == i })
}

// empty reverses complete for a search index.
func (s *schema) empty(i int, p *progress, token uint64) {
	x := s.ownIndex(i, token)
	c := s.ownCatalog(token)
	x.searched = newSearched(&x.definition)
	x.progress = p
	if !slices.Contains(c.unbuilt, i) {
		c.unbuilt = append(c.unbuilt, i)
		slices.Sort(c.unbuilt)
	}
}

// unbuilt visits the incomplete indexes.
func (s *schema) unbuilt(yield func(*Index) bool) {
	for _, i := range s.defined().unbuilt {
		if x := s.at(i); !x.whole() && !yield(x) { // a load completes them in place
			return
		}
	}
}

// builtBytes returns the memory of the entries of a complete index, and 0 for another.
func (x *Index) builtBytes() uint64 {
	switch {
	case !x.whole():
		return 0
	case x.searched != nil:
		return x.searched.memory()
	}
	return btree.Bytes(&x.entries, sizeOfKey)
}

// definitionBytes estimates the names of an index or constraint, and its share of the lists in the catalog.
const definitionBytes = 128

// schemaBytes returns the memory of all indexes and constraints.
func (g Schema) schemaBytes() uint64 {
	s := &g.schema
	total := s.defined().treeBytes() + uint64(s.len())*uint64(unsafe.Sizeof(Index{})+definitionBytes) +
		uint64(len(s.defined().constraints.items))*uint64(unsafe.Sizeof(ConstraintDefinition{})+definitionBytes)
	for _, x := range s.head {
		total += x.builtBytes()
	}
	if s.tail != nil {
		total += s.tail.builtBytes()
	}
	for x := range s.unbuilt {
		total += g.unbuiltBytes(x)
	}
	return total
}
