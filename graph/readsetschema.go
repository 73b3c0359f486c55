package graph

import (
	"bytes"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// A transaction depends on the schema only where it has looked at it. An index that a plan uses is a means: its ranges are
// compared by its definition, also after it was dropped. New constraints are checked by the replay of the commit.

// schemaReads are the indexes and constraints whose existence a statement has learned.
type schemaReads struct {
	all   bool
	named nameReads
	// pause says that it has learned whether expiry is paused.
	pause bool
}

// indexName identifies an index. The id alone does not, since a draft and its later bases give the same ids.
type indexName struct {
	id   uint64
	name string
}

// readSchema records that all indexes or constraints were listed.
func (g Schema) readSchema() {
	if g.reads != nil {
		g.reads.schema.all = true
	}
}

// readPause records that the pause of expiry was read. r may be nil.
func (r *ReadSet) readPause() {
	if r != nil {
		r.schema.pause = true
	}
}

// readDefinition records that the index or constraint with a name was looked for.
func (g Schema) readDefinition(name string) {
	if g.reads != nil && name != "" {
		g.reads.noteName(&g.reads.schema.named, nameRef{name: name})
	}
}

// readExisting records the index or constraint that an error reveals, and returns the error.
func (g Schema) readExisting(err error) error {
	if exists, ok := errors.AsType[*AlreadyExistsError](err); ok {
		g.readDefinition(exists.Name)
	}
	return err
}

func (r *ReadSet) definitionOf(x *Index) *IndexDefinition {
	name := indexName{x.definition.ID, x.definition.Name}
	if r.indexes[name] == nil {
		if r.indexes == nil {
			r.indexes = map[indexName]*IndexDefinition{}
		}
		r.indexes[name] = new(x.definition)
	}
	return r.indexes[name]
}

// definitions compares the parts of the schema that were read.
func (c *comparison) definitions(r *schemaReads) bool {
	if r.pause && c.base.meta.Expiry.Pause != c.current.meta.Expiry.Pause {
		return c.differs("the pause of expiry")
	}
	if c.base.meta.SchemaVersion == c.current.meta.SchemaVersion {
		return true
	}
	if r.all {
		return c.differs("the schema")
	}
	return r.named.each(func(name nameRef) bool {
		was, existed := c.base.Schema().definitionID(name.name)
		is, exists := c.current.Schema().definitionID(name.name)
		return was == is && existed == exists || c.differs("the index or constraint `%s`", name.name)
	})
}

func (g Schema) definitionID(name string) (uint64, bool) {
	if i := g.schema.index(name); i >= 0 {
		return g.schema.at(i).definition.ID, true
	}
	if d := g.schema.constraint(name); d != nil {
		return d.ID, true
	}
	return 0, false
}

// changedSpanBytes is what a range of an index that has changed counts for the pacer.
const changedSpanBytes = 4 << 10

// spans compares ranges of indexes. Those that were complete when they were read are made complete in current too.
func (c *comparison) spans(r *searchReads) bool {
	if len(r.spans.list) == 0 {
		return true
	}
	current := CarryIndexes(c.base, c.current, func() error {
		c.step(bytesBetweenPauses)
		return c.err
	})
	var gone distinct[*IndexDefinition]
	for _, s := range r.spans.list {
		a := c.base.Schema().wholeIndex(s.index)
		b := current.Schema().wholeIndex(s.index)
		switch {
		case a != b && !c.step(changedSpanBytes):
			return false
		case s.index.Kind == VectorIndex || s.index.Kind == FulltextIndex:
			if a == nil || b == nil || a != b && !a.searched.same(b.searched) {
				return c.differs("the entries of the index `%s`", s.index.Name)
			}
		case !c.stillRequired(s.index):
			return c.differs("the constraints of `%s`", s.index.LabelsOrTypes[0])
		case a == nil || b == nil:
			if !hasDistinct(&gone, s.index) {
				addDistinct(&gone, s.index)
			}
		case a != b && !btree.SameSpan(&a.entries, &b.entries, s.from, s.to) && !c.spanGainedOnlyIgnored(a, b, s):
			return c.differs("a range of the index `%s`", s.index.Name)
		}
	}
	for _, d := range gone.list {
		if !c.sameWithoutIndex(d, r.spans.list) {
			return c.differs("a range of the index `%s`", d.Name)
		}
	}
	return true
}

// wholeIndex returns the index with a definition, or nil if it is missing or incomplete.
func (g Schema) wholeIndex(d *IndexDefinition) *Index {
	if x := g.indexOf(d.ID); x != nil && x.whole() && x.definition.Name == d.Name {
		return x
	}
	return nil
}

// stillRequired reports whether the label or type of an index has kept its required properties. A plan relies on them when it
// scans the index in the place of the label.
func (c *comparison) stillRequired(d *IndexDefinition) bool {
	if c.base.meta.SchemaVersion == c.current.meta.SchemaVersion {
		return true
	}
	now := c.current.Schema().RequiredProperties(d.Entity, d.LabelsOrTypes[0])
	return !slices.ContainsFunc(c.base.Schema().RequiredProperties(d.Entity, d.LabelsOrTypes[0]), func(key string) bool { return !slices.Contains(now, key) })
}

// sameWithoutIndex compares the ranges of an index that one of the versions lacks, by the entries that changed entities would have.
func (c *comparison) sameWithoutIndex(d *IndexDefinition, all []indexSpan) bool {
	var spans []Span
	for _, s := range all {
		if s.index == d {
			spans = append(spans, Span{s.from, s.to})
		}
	}
	spans = merged(spans)
	was, _ := c.base.Schema().indexOver(*d)
	is, _ := c.current.Schema().indexOver(*d)
	return c.eachUnshared(c.base, c.current, d.Entity, func(id uint64) bool {
		a := c.base.Schema().entryOf(was, id)
		b := c.current.Schema().entryOf(is, id)
		return bytes.Equal(a, b) || !among(spans, a) && !among(spans, b) || c.ignores(d.Entity, id)
	})
}

// entryOf returns the values of an entity's entry in an index, or nil if it has none.
func (g Schema) entryOf(x *Index, id uint64) []byte {
	if !g.belongsTo(x.definition.Entity, id, x.names[0]) {
		return nil
	}
	if entry, _, ok := x.appendEntry(nil, fieldsOf(g.Graph, x.definition.Entity, id)); ok {
		return entry
	}
	return nil
}

// belongsTo reports whether an entity exists, and has a label or type.
func (g Schema) belongsTo(kind EntityKind, id uint64, name uint32) bool {
	return itemAt(g.covered(kind), uint64(name)).has(id)
}
