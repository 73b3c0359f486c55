package graph

import (
	"cmp"
	"iter"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// catalog is the part of a schema that writes of data do not change: the constraints, and the ways to find an index. Versions share
// its parts, so that a new definition does not copy the others. A drop moves positions, and takes time in proportion to the catalog.
type catalog struct {
	token        uint64
	constraints  appendOnly[*ConstraintDefinition]
	requirements appendOnly[*requirement] // derived from constraints
	// indexIDs and constraintIDs have the ids of the definitions by their names.
	indexIDs, constraintIDs    btree.Tree[string, uint64]
	unbuilt                    []int // the positions of the incomplete indexes
	indexUses, requirementUses nameUses
}

var emptyCatalog catalog

// defined returns the catalog for reading.
func (s *schema) defined() *catalog {
	if s.catalog == nil {
		return &emptyCatalog
	}
	return s.catalog
}

// ownCatalog returns the catalog for writing by token.
func (s *schema) ownCatalog(token uint64) *catalog {
	if c := s.defined(); s.catalog == nil || c.token != token {
		s.catalog = new(*c)
		s.catalog.token = token
		s.catalog.unbuilt = slices.Clone(c.unbuilt)
	}
	return s.catalog
}

// catalogLoaded lists the indexes that a load has appended.
func (s *schema) catalogLoaded() {
	for i, x := range s.indexes {
		c := s.ownCatalog(s.token)
		c.listIndex(i, x)
		c.unbuilt = append(c.unbuilt, i)
	}
}

// listIndex lets an owned catalog find the index at its highest position.
func (c *catalog) listIndex(position int, x *Index) {
	btree.Set(&c.indexIDs, x.definition.Name, x.definition.ID, c.token)
	c.indexUses.add(position, x.usedNames, c.token)
}

// treeBytes returns the memory of the catalog's trees.
func (c *catalog) treeBytes() uint64 {
	return btree.Bytes(&c.indexIDs, nil) + btree.Bytes(&c.constraintIDs, nil) + btree.Bytes(&c.indexUses.lists, nil) + btree.Bytes(&c.requirementUses.lists, nil)
}

// endLoad is called once a load changes no index any more.
func (s *schema) endLoad() {
	if c := s.catalog; c != nil {
		c.unbuilt = slices.DeleteFunc(c.unbuilt, func(i int) bool { return s.at(i).whole() })
	}
	s.closeTail()
}

// index returns the position of the index with a name, or -1.
func (s *schema) index(name string) int {
	if id, found := btree.Get(&s.defined().indexIDs, name); found {
		return s.position(id)
	}
	return -1
}

// constraint returns the constraint with a name, or nil.
func (s *schema) constraint(name string) *ConstraintDefinition {
	c := s.defined()
	if id, found := btree.Get(&c.constraintIDs, name); found {
		return c.constraints.items[c.constraintPosition(id)]
	}
	return nil
}

// constraintPosition returns that of the constraint with an id, or -1.
func (c *catalog) constraintPosition(id uint64) int {
	i, found := slices.BinarySearchFunc(c.constraints.items, id, func(d *ConstraintDefinition, id uint64) int { return cmp.Compare(d.ID, id) })
	if !found {
		return -1
	}
	return i
}

func (c *catalog) removeConstraint(d *ConstraintDefinition) {
	c.constraints = withoutItem(c.constraints, c.constraintPosition(d.ID))
	btree.Remove(&c.constraintIDs, d.Name, c.token)
	if i := slices.IndexFunc(c.requirements.items, func(r *requirement) bool { return r.constraint == d.Name }); i >= 0 {
		c.requirements = withoutItem(c.requirements, i)
		c.requirementUses.remove(i, c.token)
	}
}

// requiringConstraints returns the constraints on a label or type that have a requirement, sorted by id.
func requiringConstraints(g *Graph, entity EntityKind, name string) iter.Seq[*ConstraintDefinition] {
	return func(yield func(*ConstraintDefinition) bool) {
		c := g.schema.defined()
		for _, i := range g.Schema().usersOf(&c.requirementUses, entity, name) {
			if !yield(g.schema.constraint(c.requirements.items[i].constraint)) {
				return
			}
		}
	}
}

// kindName is the pseudo-name under which the indexes of a kind are listed. Of range indexes, only expiry rules are.
func kindName(k IndexKind) nameID { return nameID{nameKinds, uint32(k)} }

func (x *Index) usedNames(yield func(nameID) bool) {
	if k := x.definition.Kind; k == RangeIndex && !x.definition.isRule() || yield(kindName(k)) {
		eachName(x.definition.Entity, x.names, x.keys, yield)
	}
}

func (d *requirement) usedNames(yield func(nameID) bool) {
	eachName(d.entity, []uint32{d.name}, d.keys, yield)
}

func eachName(entity EntityKind, over []uint32, keys []PropertyKey, yield func(nameID) bool) {
	for _, id := range over {
		if !yield(nameID{entity.names(), id}) {
			return
		}
	}
	for _, key := range keys {
		if !yield(nameID{keyNames, uint32(key)}) {
			return
		}
	}
}

// over returns the positions of the indexes on a label or type. Like all such lists it is sorted, and must not be changed.
func (s *schema) over(entity EntityKind, name uint32) []int {
	return s.defined().indexUses.of(nameID{entity.names(), name})
}

// manyIndexes is the number of indexes on an entity above which they are also selected by its properties.
const manyIndexes = 32

// onNode returns the positions of the indexes that may have an entry for one of two records of a node. Either may be nil.
func (s *schema) onNode(old, record []byte) []int {
	if s.catalog == nil {
		return nil
	}
	uses := &s.catalog.indexUses
	list := uses.addLabels(uses.addLabels(nil, old), record)
	if len(list) <= manyIndexes {
		return list
	}
	var had, has []byte
	if old != nil {
		had = nodeProperties(old)
	}
	if record != nil {
		has = nodeProperties(record)
	}
	return uses.withKeys(list, had, has)
}

// onRelationship is onNode for two sets of properties of a relationship.
func (s *schema) onRelationship(t Type, had, has []byte) []int {
	list := s.over(RelationshipEntity, uint32(t))
	if len(list) <= manyIndexes {
		return list
	}
	return s.catalog.indexUses.withKeys(list, had, has)
}

// schemaDifference returns the ids of the indexes and constraints that only one of two versions has.
func schemaDifference(before, after *Graph) []uint64 {
	a, b := &before.schema, &after.schema
	ids := differentIDs(a, b, (*schema).len, func(s *schema, i int) uint64 { return s.at(i).definition.ID })
	count := func(s *schema) int { return len(s.defined().constraints.items) }
	return append(ids, differentIDs(a, b, count, func(s *schema, i int) uint64 { return s.catalog.constraints.items[i].ID })...)
}

// differentIDs compares two sorted lists from their ends. New ids are the highest, so all is equal before an id that has not moved.
func differentIDs(a, b *schema, count func(*schema) int, id func(*schema, int) uint64) (ids []uint64) {
	for i, j := count(a)-1, count(b)-1; i != j || i >= 0 && id(a, i) != id(b, j); {
		switch {
		case j < 0 || i >= 0 && id(a, i) > id(b, j):
			ids = append(ids, id(a, i))
			i--
		case i < 0 || id(b, j) > id(a, i):
			ids = append(ids, id(b, j))
			j--
		default:
			i, j = i-1, j-1
		}
	}
	return ids
}
