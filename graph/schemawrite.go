package graph

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// schemaKeyBytes is the length of a schema record's key without tenant and database.
const schemaKeyBytes = entityKeyBytes

// schemaChange creates and drops indexes and constraints in the version of a mutation.
type schemaChange struct{ *mutation }

func (m *mutation) schemaChange() schemaChange { return schemaChange{m} }

// createIndex creates an index. bytes is the storage size of its entries, since no data is visited here. Without data
// the index is complete; otherwise it is built later. The names are interned and the id is set here.
func (m schemaChange) createIndex(d IndexDefinition, bytes uint64) error {
	if err := m.g.schemaChecker().checkIndex(&d); err != nil {
		return err
	}
	if err := m.settle(); err != nil {
		return err
	}
	x, err := m.newIndex(d)
	if err != nil {
		return err
	}
	x.bytes = bytes
	if count := m.g.Schema().coveredCount(x); m.cold == nil && count > 0 {
		x.progress = newProgress(count)
		x.progress.reserves = true
		x.progress.requested = m.decides && !m.copies
	}
	if x.whole() && m.cold == nil && bytes != 0 {
		return malformed("index `%s` has no entries but a size of %d bytes", d.Name, bytes)
	}
	m.putIndex(x)
	m.g.meta.SchemaVersion++
	return nil
}

// createConstraint creates a constraint and, if it needs one, its index, like createIndex. The draft has already
// checked the data.
func (m schemaChange) createConstraint(d ConstraintDefinition, bytes uint64) error {
	d.OwnedIndex = ""
	if d.Kind.ownsIndex() {
		if err := m.createIndex(d.index(), bytes); err != nil {
			return err
		}
		d.OwnedIndex = d.Name
	} else if err := m.prepareExists(&d, bytes); err != nil {
		return err
	}
	d.ID = m.g.meta.NextSchema
	d.Properties = slices.Clone(d.Properties)
	m.g.meta.NextSchema++
	m.countSchema(d.ID, appendConstraintRecord(nil, d), true)
	return m.g.schemaChecker().appendConstraint(&d)
}

// prepareExists does what createIndex does, for a constraint without an index.
func (m schemaChange) prepareExists(d *ConstraintDefinition, bytes uint64) error {
	if err := m.g.schemaChecker().checkExists(d); err != nil {
		return err
	}
	if bytes != 0 {
		return malformed("constraint `%s` has no index but a size of %d bytes", d.Name, bytes)
	}
	if err := m.settle(); err != nil {
		return err
	}
	if _, err := m.intern(d.Entity.names(), d.LabelOrType); err != nil {
		return err
	}
	for _, p := range d.Properties {
		if _, err := m.intern(keyNames, p); err != nil {
			return err
		}
	}
	m.g.meta.SchemaVersion++
	return nil
}

// index returns the definition of the index that the constraint owns.
func (d *ConstraintDefinition) index() IndexDefinition {
	return IndexDefinition{
		Name: d.Name, Entity: d.Entity, LabelsOrTypes: []string{d.LabelOrType}, Properties: d.Properties, OwningConstraint: d.Name,
	}
}

// newIndex interns an index's names and sets its id.
func (m schemaChange) newIndex(d IndexDefinition) (*Index, error) {
	d = d.clone()
	d.ID = m.g.meta.NextSchema
	x := &Index{token: m.g.token, definition: d, constraint: d.OwningConstraint, searched: newSearched(&d), nextDue: newNextDue(&d)}
	for _, name := range d.LabelsOrTypes {
		id, err := m.intern(d.Entity.names(), name)
		if err != nil {
			return nil, err
		}
		x.names = append(x.names, id)
	}
	for _, p := range d.Properties {
		key, err := m.intern(keyNames, p)
		if err != nil {
			return nil, err
		}
		x.keys = append(x.keys, PropertyKey(key))
	}
	return x, nil
}

// indexOver returns an empty index with the interned ids of its names, and whether all are known. Those that are not have
// unknownName, which no entity has.
func (g Schema) indexOver(d IndexDefinition) (*Index, bool) {
	x := &Index{token: g.token, definition: d, constraint: d.OwningConstraint, searched: newSearched(&d), nextDue: newNextDue(&d)}
	known := true
	for _, name := range d.LabelsOrTypes {
		id, found := g.names[d.Entity.names()].id(name)
		if !found {
			id, known = unknownName, false
		}
		x.names = append(x.names, id)
	}
	for _, p := range d.Properties {
		key, found := g.names[keyNames].id(p)
		if !found {
			key, known = unknownName, false
		}
		x.keys = append(x.keys, PropertyKey(key))
	}
	return x, known
}

// unique returns ids sorted and without duplicates.
func unique(ids []uint64) []uint64 {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// putIndex adds an index.
func (m schemaChange) putIndex(x *Index) {
	m.g.schema.addIndex(x, m.g.token)
	m.g.meta.NextSchema++
	m.g.meta.Bytes += x.bytes
	m.g.meta.Expiry.Rules += uint32(oneIf(x.definition.isRule()))
	m.countSchema(x.definition.ID, appendIndexRecord(nil, x.definition), true)
}

// countSchema adds the size and digest of a schema record to meta, or subtracts them.
func (m schemaChange) countSchema(id uint64, record []byte, added bool) {
	meta := &m.g.meta
	if m.log != nil {
		m.log.schema = append(m.log.schema, id)
	}
	size := uint64(schemaKeyBytes + len(record))
	digest := m.digests.schema(id, record)
	if added {
		meta.Bytes += size
		meta.Digest = meta.Digest.add(digest)
		return
	}
	meta.Bytes -= size
	meta.Digest = meta.Digest.subtract(digest)
}

// dropIndex drops an index that no constraint owns. bytes is the size of its entries.
func (m schemaChange) dropIndex(name string, bytes uint64) error {
	i := m.g.schema.index(name)
	if i < 0 {
		return &NotFoundError{What: "index", Name: name}
	}
	if owner := m.g.schema.at(i).definition.OwningConstraint; owner != "" {
		return &OwnedIndexError{Index: name, Constraint: owner}
	}
	if err := m.removeIndex(i, bytes); err != nil {
		return err
	}
	m.g.meta.SchemaVersion++
	return nil
}

func (m schemaChange) removeIndex(i int, bytes uint64) error {
	if err := m.settle(); err != nil {
		return err
	}
	x := m.g.schema.at(i)
	if m.cold == nil && bytes != x.bytes || bytes > m.g.meta.Bytes {
		return malformed("the entries of index `%s` have %d bytes, not %d", x.definition.Name, x.bytes, bytes)
	}
	m.g.meta.Bytes -= bytes
	m.g.meta.Expiry.Rules -= uint32(oneIf(x.definition.isRule()))
	m.g.schema.removeIndex(i, m.g.token)
	m.countSchema(x.definition.ID, appendIndexRecord(nil, x.definition), false)
	return nil
}

// dropConstraint drops a constraint and, if it has one, its index.
func (m schemaChange) dropConstraint(name string, bytes uint64) error {
	d := m.g.schema.constraint(name)
	if d == nil {
		return &NotFoundError{What: "constraint", Name: name}
	}
	switch {
	case d.Kind.ownsIndex():
		if err := m.removeIndex(m.g.schema.index(d.OwnedIndex), bytes); err != nil {
			return err
		}
	case bytes != 0:
		return malformed("constraint `%s` has no index but a size of %d bytes", name, bytes)
	}
	m.g.schema.ownCatalog(m.g.token).removeConstraint(d)
	m.countSchema(d.ID, appendConstraintRecord(nil, *d), false)
	m.g.meta.SchemaVersion++
	return nil
}

// schemaRecord returns the record of an index or constraint, or nil if it does not exist.
func (g Schema) schemaRecord(id uint64) []byte {
	if x := g.indexOf(id); x != nil {
		return appendIndexRecord(nil, x.definition)
	}
	c := g.schema.defined()
	if i := c.constraintPosition(id); i >= 0 {
		return appendConstraintRecord(nil, *c.constraints.items[i])
	}
	return nil
}

// generatedName generates a name for an index or constraint from its definition.
func generatedName(what string, entity EntityKind, over, properties []string) string {
	h := fnv.New32a()
	h.Write(value.AppendEncodedString([]byte(entity.String()), strings.Join(over, "\x00")))
	h.Write([]byte(strings.Join(properties, "\x00")))
	return fmt.Sprintf("%s_%08x", what, h.Sum32())
}
