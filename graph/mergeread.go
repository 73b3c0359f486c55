package graph

import (
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

// The search of a MERGE often reads more than its pattern: all children of a parent, or all entries with the one indexed value. A
// new entity that fits no part of the pattern cannot be in a match, and the transaction cannot have changed it. So these searches
// are recorded apart, with their patterns, and compared as if such entities did not exist.

// mergeReads are the searches of all MERGE clauses, and what they looked for.
type mergeReads struct {
	searchReads
	patterns patterns
	// rebased means that the base may have entities that an earlier comparison has ignored.
	rebased bool
}

// patterns are the nodes and relationships that MERGE has looked for. An entity may fit by accident, which costs a conflict or a
// second run at most.
type patterns struct {
	shapes []*shape
	any    bool // everything fits
}

// shape are the patterns with one label or type, which may be "", and the same keys.
type shape struct {
	entity EntityKind
	name   string
	keys   []string
	values distinct[uint64] // hashes
}

const (
	maxShapes = 1 << 10
	// patternBytes is the memory of a hash in its list and in the map, and shapeBytes that of a shape without its names.
	patternBytes, shapeBytes = 40, 160
)

// MergeSearch describes the pattern of a MERGE to a transaction's draft while it is looked for.
type MergeSearch struct {
	patterns *patterns
	reads    *ReadSet // nil unless the draft is tracked
}

// BeginMerge begins a MergeSearch; false if the draft has no use for one. The caller names each node and relationship of the pattern
// that is not bound, then searches, and then calls End. The search must read nothing for another purpose.
func (d *Draft) BeginMerge() (MergeSearch, bool) {
	r := d.m.g.reads
	if r == nil {
		return MergeSearch{patterns: &d.m.locking.patterns}, d.m.locking.remembers
	}
	if r.merges == nil {
		r.merges = new(mergeReads)
	}
	r.merging = true
	return MergeSearch{&r.merges.patterns, r}, true
}

// Part names a node with one of its labels, or a relationship with its type. The name may be "".
func (s MergeSearch) Part(entity EntityKind, name string, properties *value.Map) {
	var few [8]string
	var buffer [128]byte
	keys, ordered := few[:0], buffer[:0]
	for i := range properties.Len() {
		key, v := properties.At(i)
		keys = append(keys, key)
		ordered = value.AppendOrdered(ordered, v)
	}
	if bytes := s.patterns.add(entity, name, keys, xxhash.Sum64(ordered)); s.reads != nil {
		s.reads.bytes += bytes
	}
}

// Undescribed stands for Part and End where the pattern is not known before its search.
func (s MergeSearch) Undescribed() {
	s.End()
	if s.reads == nil {
		s.patterns.any = true
	}
}

// End ends the search.
func (s MergeSearch) End() {
	if s.reads != nil {
		s.reads.merging = false
	}
}

// add adds a pattern, and returns the memory for that.
func (p *patterns) add(entity EntityKind, name string, keys []string, hash uint64) (bytes int) {
	i := slices.IndexFunc(p.shapes, func(s *shape) bool { return s.entity == entity && s.name == name && slices.Equal(s.keys, keys) })
	if i < 0 {
		p.any = p.any || len(p.shapes) == maxShapes
		if p.any {
			return 0
		}
		i, p.shapes = len(p.shapes), append(p.shapes, &shape{entity, strings.Clone(name), cloneStrings(keys), distinct[uint64]{}})
		bytes = shapeBytes + len(name)
		for _, key := range keys {
			bytes += 16 + len(key)
		}
	}
	if values := &p.shapes[i].values; !hasDistinct(values, hash) {
		addDistinct(values, hash)
		bytes += patternBytes
	}
	return bytes
}

// fit reports whether an entity exists and fits a pattern. Once the work must stop, every entity does.
func (p *patterns) fit(pace *pacer, g *Graph, kind EntityKind, id uint64) bool {
	return g.hasEntity(kind, id) && (p.any || slices.ContainsFunc(p.shapes, func(s *shape) bool {
		return s.entity == kind && (!pace.stepEntity(g, kind, id) || s.fits(g, id))
	}))
}

func (s *shape) fits(g *Graph, id uint64) bool {
	if name, known := g.names[s.entity.names()].id(s.name); s.name != "" && !(known && g.Schema().belongsTo(s.entity, id, name)) {
		return false
	}
	var buffer [128]byte
	ordered, properties := buffer[:0], fieldsOf(g, s.entity, id)
	for _, key := range s.keys {
		k, known := g.names[keyNames].id(key)
		raw := properties.find(PropertyKey(k))
		if !known || raw == nil {
			return false
		}
		ordered = value.AppendOrdered(ordered, decodeProperty(raw))
	}
	return hasDistinct(&s.values, xxhash.Sum64(ordered))
}

// cameToFit reports whether an entity fits in a later version, and did not in the base. New ones count only with created.
func (p *patterns) cameToFit(pace *pacer, base, later *Graph, created bool) bool {
	for _, kind := range [...]EntityKind{NodeEntity, RelationshipEntity} {
		if !p.any && !slices.ContainsFunc(p.shapes, func(s *shape) bool { return s.entity == kind }) {
			continue
		}
		if !pace.eachUnshared(base, later, kind, func(id uint64) bool {
			switch {
			case !base.hasEntity(kind, id):
				return !created || !p.fit(pace, later, kind, id)
			case p.any:
				return sameEntity(base, later, kind, id)
			}
			return !p.fit(pace, later, kind, id) || p.fit(pace, base, kind, id)
		}) {
			return true
		}
	}
	return false
}

// merged compares the searches of MERGE. m may be nil.
func (c *comparison) merged(m *mergeReads) bool {
	if m == nil {
		return true
	}
	c.patterns = &m.patterns
	return c.searched(&m.searchReads) && (!m.rebased || !m.patterns.cameToFit(&c.pacer, c.base, c.current, false) || c.differs("what a MERGE has looked for"))
}

// ignoresNode reports whether a node is new, and cannot be in a match of the searches that are being compared.
func (c *comparison) ignoresNode(id NodeID) bool {
	return c.patterns != nil && !c.base.hasNode(id) && !c.patterns.fit(&c.pacer, c.current, NodeEntity, uint64(id))
}

func (c *comparison) ignoresRelationship(id RelationshipID) bool {
	if c.patterns == nil || c.base.hasRelationship(id) {
		return false
	}
	r, _ := c.current.relationshipAt(id)
	return !c.patterns.fit(&c.pacer, c.current, RelationshipEntity, uint64(id)) || c.ignoresNode(r.Start) || c.ignoresNode(r.End)
}

func (c *comparison) ignores(kind EntityKind, id uint64) bool {
	if kind == NodeEntity {
		return c.ignoresNode(NodeID(id))
	}
	return c.ignoresRelationship(RelationshipID(id))
}

// gainedOnlyIgnored is sameExpansion without the ignored relationships.
func (c *comparison) gainedOnlyIgnored(a, b adjacency, d Direction, inBase, inCurrent uint32) bool {
	if c.patterns == nil {
		return false
	}
	var had, has []Type
	if inBase != unknownName || inCurrent != unknownName {
		had = typeList(inBase)
		has = typeList(inCurrent)
	}
	var e Expansion
	kept := uint64(0)
	for e.begin(b, 0, d, has); e.Next(); {
		if !c.step(0) {
			return false
		} else if c.base.hasRelationship(e.Relationship()) { // ends and type never change
			kept++
		} else if !c.ignoresRelationship(e.Relationship()) {
			return false
		}
	}
	return kept == uint64(a.count(d, had))
}

// setGainedOnlyIgnored is sameSet without the ignored entities.
func (c *comparison) setGainedOnlyIgnored(kind EntityKind, a, b *idSet) bool {
	a, b = orEmpty(a), orEmpty(b)
	return c.patterns != nil && eachIDBeyond(&a.pages, &b.pages, func(id uint64) bool { return c.step(0) && b.has(id) }) &&
		eachIDBeyond(&b.pages, &a.pages, func(id uint64) bool { return c.step(0) && (a.has(id) || c.ignores(kind, id)) })
}

// spanGainedOnlyIgnored compares a range of an index without the ignored entities.
func (c *comparison) spanGainedOnlyIgnored(a, b *Index, s indexSpan) bool {
	if c.patterns == nil {
		return false
	}
	was := btree.From(&a.entries, s.from)
	is := btree.From(&b.entries, s.from)
	next := func(of *btree.Cursor[string, struct{}]) string {
		if key, _, ok := btree.Next(of); ok && key < s.to {
			return key
		}
		return ""
	}
	old := next(&was)
	for key := next(&is); key != ""; key = next(&is) {
		if !c.step(0) {
			return false
		} else if key == old {
			old = next(&was)
		} else if !c.ignores(s.index.Entity, entryID(key)) {
			return false
		}
	}
	return old == ""
}
