package graph

import (
	"iter"
	"slices"
	"strings"
)

// catalog is the part of a schema that writes of data do not change: the constraints, and the ways to find an index. It consists of
// flat slices, so that a schema command copies it quickly.
type catalog struct {
	token        uint64
	constraints  []*ConstraintDefinition
	requirements []*requirement // derived from constraints
	// byName has the positions of all indexes in the order of their names, and unbuilt those of the incomplete ones.
	byName, unbuilt            []int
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
		s.catalog = &catalog{
			token: token, constraints: slices.Clone(c.constraints), requirements: slices.Clone(c.requirements),
			byName: slices.Clone(c.byName), unbuilt: slices.Clone(c.unbuilt), indexUses: c.indexUses.clone(), requirementUses: c.requirementUses.clone(),
		}
	}
	return s.catalog
}

// catalogLoaded lists the indexes and requirements that a load has appended.
func (s *schema) catalogLoaded() {
	if s.len() == 0 && s.catalog == nil {
		return
	}
	c := s.ownCatalog(s.token)
	for i := range s.len() {
		c.byName = append(c.byName, i)
	}
	c.unbuilt = slices.Clone(c.byName)
	slices.SortFunc(c.byName, func(a, b int) int { return strings.Compare(s.at(a).definition.Name, s.at(b).definition.Name) })
	c.indexUses = usesOf(s.len(), func(i int) iter.Seq[nameID] { return s.at(i).usedNames })
	c.requirementUses = usesOf(len(c.requirements), func(i int) iter.Seq[nameID] { return c.requirements[i].usedNames })
}

// endLoad is called once a load changes no index any more.
func (s *schema) endLoad() {
	if c := s.catalog; c != nil {
		c.unbuilt = slices.DeleteFunc(c.unbuilt, func(i int) bool { return s.at(i).whole() })
	}
	s.closeTail()
}

func (s *schema) findName(name string) (int, bool) {
	return slices.BinarySearchFunc(s.defined().byName, name, func(i int, name string) int { return strings.Compare(s.at(i).definition.Name, name) })
}

// index returns the position of the index with a name, or -1.
func (s *schema) index(name string) int {
	if at, found := s.findName(name); found {
		return s.catalog.byName[at]
	}
	return -1
}

// constraint returns the constraint with a name, or nil.
func (s *schema) constraint(name string) *ConstraintDefinition {
	for _, c := range s.defined().constraints {
		if c.Name == name {
			return c
		}
	}
	return nil
}

func (c *catalog) removeConstraint(d *ConstraintDefinition) {
	c.constraints = slices.DeleteFunc(c.constraints, func(other *ConstraintDefinition) bool { return other == d })
	if i := slices.IndexFunc(c.requirements, func(r *requirement) bool { return r.constraint == d.Name }); i >= 0 {
		c.requirements = slices.Delete(c.requirements, i, i+1)
		c.requirementUses.remove(i)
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
	count := func(s *schema) int { return len(s.defined().constraints) }
	return append(ids, differentIDs(a, b, count, func(s *schema, i int) uint64 { return s.catalog.constraints[i].ID })...)
}

// differentIDs compares two sorted lists from their ends. New ids are the highest, so all is equal before an id that has not moved.
func differentIDs(a, b *schema, count func(*schema) int, id func(*schema, int) uint64) (ids []uint64) {
	for i, j := count(a)-1, count(b)-1; i != j || i >= 0 && id(a, i) != id(b, j); {
		switch {
		case j < 0 || i >= 0 && id(a, i) > id(b, j):
			ids, i = append(ids, id(a, i)), i-1
		case i < 0 || id(b, j) > id(a, i):
			ids, j = append(ids, id(b, j)), j-1
		default:
			i, j = i-1, j-1
		}
	}
	return ids
}
