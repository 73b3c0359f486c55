package graph

import (
	"math"
)

// A transaction reads one version of the graph, its base, and commits on a later one. It is serializable if it would have read the
// same there. Remembering the entities that it saw is not enough, since its decisions also rest on what it did not find. Remembering
// the answers would take as much memory as the results. So a read set records the questions: this property of that node, this range
// of that index, the nodes of that label. At the commit, Difference asks both versions again, and skips the pages that they share.
//
// Invariants:
//
//   - Every read method of a tracked version records its question, also if the answer is empty.
//   - When a list reaches its bound, a question is replaced by a wider one, and never dropped: a range by its whole index, a pair of
//     nodes by all relationships of the first. A wider question can cause a needless conflict, but cannot hide one.
//   - A name that the base lacks is recorded as text, because the draft and the later version may give it different ids.
//
// An example: two transactions look up the user with one address in an index, find none, and create that user. Neither has read an
// entity, but each has recorded the empty range. The first commits. For the second, the range now has an entry, so it conflicts, and
// finds the user when it is retried. A third one that looked up another address commits beside the first.

// ReadSet is everything that was read from the versions of one tracked draft (R15): entities, their labels and
// properties, relationships of nodes, scans, index ranges, counts, names that were not found, and parts of the schema.
// Ids are stored as bits, and names by their ids in the base, so the size depends on the graph and not on the number of
// reads. Only the goroutine of the draft may use it; once that has stopped, any goroutine may compare it.
type ReadSet struct {
	names *[nameKinds]names // of the first base
	next  [2]uint64

	nodes         entityReads
	relationships entityReads
	labels        idReads // nodes whose labels were read
	counts        [2]nameReads
	absent        [nameKinds]nameReads
	listed        [nameKinds]bool

	allNodes, allRelationships, totals bool
	// beyond is the lowest id read that is far above every id that the base has used.
	beyond [2]uint64

	searchReads
	merges  *mergeReads // nil before the first MERGE
	merging bool        // the search of a MERGE runs

	schema schemaReads
	// indexes has the definitions to which spans refer. It is looked up only, and shared with the sealed part.
	indexes map[indexName]*IndexDefinition

	// stream is the position of the change stream at its first read; nil before (StreamOf).
	stream *Capture

	// everything means that too much was read to record it. Then only the same version counts as unchanged.
	everything bool
	bytes      int

	sealed *ReadSet // what was read before Seal; nil for nothing
}

// searchReads are the reads whose answer is a set of entities, which a new one can join.
type searchReads struct {
	expanded      [2]idReads
	expandedTypes [2]keyedReads
	scans         [2]nameReads // of labels, of types
	spans         distinct[indexSpan]
	pairs         distinct[pairRead]
	looks         []looks
	seenLooks     map[oneLook]struct{} // looked up only
}

// searches returns where a search is recorded now.
func (r *ReadSet) searches() *searchReads {
	if r.merging {
		return &r.merges.searchReads
	}
	return &r.searchReads
}

// noIDs is ReadSet.beyond when no such id was read.
var noIDs = [2]uint64{math.MaxUint64, math.MaxUint64}

// Limits of what is recorded individually.
const (
	maxReadSpans = 1 << 16 // above it, whole indexes are recorded
	maxReadNames = 1 << 12 // names of a kind that the base does not know; above it, everything is set
	// maxReadID is how far above the used ids a read id may be to be recorded as a bit.
	maxReadID = 2 * maxIDGap
)

const (
	ofNodes = iota
	ofRelationships
)

// entityReads records entities of one kind by what was read of them.
type entityReads struct {
	existence  idReads
	properties idReads // all properties were read
	keys       keyedReads
}

// indexSpan is a half-open range of entry keys in an index.
type indexSpan struct {
	index    *IndexDefinition // in ReadSet.indexes
	from, to string
}

// Track makes the draft record what is read from its versions, both those that it returns later and those of Peek. It
// must be called before the draft is used.
func (d *Draft) Track() *ReadSet {
	g := d.m.g
	r := &ReadSet{names: &d.origin.names, next: [2]uint64{g.meta.NextNode, g.meta.NextRelationship}, beyond: noIDs}
	d.AllowRebase()
	g.reads = r
	return r
}

// Untracked returns the same version for reads that decide nothing, such as those of a planner. They are not recorded.
func (g *Graph) Untracked() *Graph {
	if g.reads == nil {
		return g
	}
	untracked := *g
	untracked.reads = nil
	return &untracked
}

// Bytes estimates the memory that the set takes; 0 for nil.
func (r *ReadSet) Bytes() int {
	if r == nil {
		return 0
	}
	if r.sealed != nil {
		return r.bytes + r.sealed.bytes
	}
	return r.bytes
}

// far records an id that is so high that no entity had it, and reports whether it is.
func (r *ReadSet) far(kind int, id uint64) bool {
	if id < r.next[kind]+maxReadID {
		return false
	}
	r.beyond[kind] = min(r.beyond[kind], id)
	return true
}

// mark records an entity in one of the sets of its kind.
func (r *ReadSet) mark(set *idReads, kind int, id uint64) {
	if !r.far(kind, id) {
		r.bytes += set.mark(id)
	}
}

func (r *ReadSet) node(id NodeID) { r.mark(&r.nodes.existence, ofNodes, uint64(id)) }

func (r *ReadSet) nodeLabels(id NodeID) { r.mark(&r.labels, ofNodes, uint64(id)) }

func (r *ReadSet) nodeProperties(id NodeID) { r.mark(&r.nodes.properties, ofNodes, uint64(id)) }

func (r *ReadSet) nodeProperty(g *Graph, id NodeID, k PropertyKey) {
	r.property(g, &r.nodes, ofNodes, uint64(id), k)
}

func (r *ReadSet) relationship(id RelationshipID) {
	r.mark(&r.relationships.existence, ofRelationships, uint64(id))
}

func (r *ReadSet) relationshipProperties(id RelationshipID) {
	r.mark(&r.relationships.properties, ofRelationships, uint64(id))
}

func (r *ReadSet) relationshipProperty(g *Graph, id RelationshipID, k PropertyKey) {
	r.property(g, &r.relationships, ofRelationships, uint64(id), k)
}

func (r *ReadSet) property(g *Graph, of *entityReads, kind int, id uint64, k PropertyKey) {
	if name, ok := r.ref(g, keyNames, uint32(k)); ok {
		r.mark(of.keys.set(name), kind, id)
	}
}

// setProperty records that a property was set, because the caller learns whether that changed anything.
func (r *ReadSet) setProperty(of *entityReads, kind int, id uint64, key string) {
	name := nameRef{name: key}
	if k, ok := r.names[keyNames].id(key); ok {
		name = nameRef{id: k}
	}
	r.mark(of.keys.set(name), kind, id)
}

// expand records that the relationships of a node were visited or counted.
func (r *ReadSet) expand(g *Graph, id NodeID, d Direction, types []Type) {
	if d == Both {
		r.expand(g, id, Outgoing, types)
		r.expand(g, id, Incoming, types)
		return
	}
	if types == nil {
		r.mark(&r.searches().expanded[d], ofNodes, uint64(id))
		return
	}
	for _, t := range types {
		if name, ok := r.ref(g, typeNames, uint32(t)); ok {
			r.mark(r.searches().expandedTypes[d].set(name), ofNodes, uint64(id))
		}
	}
}

// scan records that all entities with a label or type were visited, count that they were counted.
func (r *ReadSet) scan(g *Graph, kind nameKind, id uint32) {
	if name, ok := r.ref(g, kind, id); ok {
		r.noteName(&r.searches().scans[kind], name)
	}
}

func (r *ReadSet) count(g *Graph, kind nameKind, id uint32) {
	if name, ok := r.ref(g, kind, id); ok {
		r.noteName(&r.counts[kind], name)
	}
}

// absentName records that a name was looked up but not found.
func (r *ReadSet) absentName(kind nameKind, name string) {
	r.noteName(&r.absent[kind], nameRef{name: name})
}

func (r *ReadSet) noteName(set *nameReads, name nameRef) {
	r.bytes += set.add(name)
	r.everything = r.everything || len(set.fresh) > maxReadNames
}

// span records that a range of an index was read, even if it was empty.
func (r *ReadSet) span(x *Index, from, to string) {
	r.addSpan(r.searches(), indexSpan{r.definitionOf(x), from, to})
}

func (r *ReadSet) addSpan(to *searchReads, s indexSpan) {
	if len(to.spans.list) >= maxReadSpans {
		s.from, s.to = "", "\xff"
	}
	if !hasDistinct(&to.spans, s) {
		addDistinct(&to.spans, s)
		r.bytes += spanBytes + len(s.from) + len(s.to)
	}
}

// spanBytes is the memory of a span in the list and in the map, without its keys.
const spanBytes = 112

// ref translates an id of a name to the base, or to its text if the base does not know it. It returns false for an
// unknown id.
func (r *ReadSet) ref(g *Graph, kind nameKind, id uint32) (nameRef, bool) {
	if r.names[kind].agree(&g.names[kind], id) {
		return nameRef{id: id}, true
	}
	name := g.names[kind].name(id)
	return nameRef{name: name}, name != ""
}

// tracked returns the index as a tracked version returns it.
func (x *Index) tracked(r *ReadSet) *Index {
	tracked := *x
	tracked.reads = r
	return &tracked
}
