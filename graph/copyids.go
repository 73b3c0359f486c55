package graph

import (
	"cmp"
	"slices"
)

// closeIDGap creates and deletes entities until next is close enough to id: no id may be more than maxIDGap above the next
// one.
func closeIDGap[ID ~uint64](d *Draft, next *uint64, id uint64, make func(uint64) (ID, error), remove func(ID) error) error {
	for id > *next+maxIDGap {
		if err := useUpID(d, *next+maxIDGap, make, remove); err != nil {
			return err
		}
	}
	return nil
}

// useUpID uses up an id by creating and deleting an entity. After an error nothing has changed.
func useUpID[ID ~uint64](d *Draft, id uint64, make func(uint64) (ID, error), remove func(ID) error) error {
	before := d.Savepoint()
	made, err := make(id)
	if err == nil {
		err = remove(made)
	}
	if err != nil {
		d.RollbackTo(before)
	}
	return err
}

// lastIDs moves the next ids past those of deleted entities, because ids are never reused.
func (c *Copy) lastIDs() copyPhase {
	return func(d *Draft) (bool, error) {
		next, last := &d.m.g.meta, c.source.meta
		node := func(id uint64) (NodeID, error) {
			d.UseIDs(id, 0)
			return d.CreateNode(nil, nil)
		}
		switch {
		case next.NextNode < last.NextNode:
			return true, useUpID(d, min(last.NextNode-1, next.NextNode+maxIDGap), node, d.DeleteNode)
		case next.NextRelationship < last.NextRelationship:
			id := min(last.NextRelationship-1, next.NextRelationship+maxIDGap)
			return true, c.useUpRelationshipID(d, id, node)
		}
		return false, nil
	}
}

// useUpRelationshipID uses up a relationship id. If there are no nodes left, it creates one temporarily, with the first
// id that the source never used.
func (c *Copy) useUpRelationshipID(d *Draft, id uint64, node func(uint64) (NodeID, error)) error {
	between := func(end NodeID) error {
		make := func(id uint64) (RelationshipID, error) {
			d.UseIDs(0, id)
			return d.CreateRelationship(cmp.Or(c.source.TypeName(0), "UNUSED"), end, end, nil)
		}
		return useUpID(d, id, make, d.DeleteRelationship)
	}
	ids := c.source.Nodes()
	if end, found := ids.Next(); found {
		return between(end)
	}
	return useUpID(d, d.m.g.meta.NextNode, node, func(end NodeID) error {
		if err := between(end); err != nil {
			return err
		}
		return d.DeleteNode(end)
	})
}

// schema copies indexes and constraints, with their ids, before there is any data. Ids in between belonged to dropped
// ones.
func (c *Copy) schema() copyPhase {
	owned := func(x IndexDefinition) bool { return x.OwningConstraint != "" }
	indexes, constraints := slices.DeleteFunc(c.source.Indexes(), owned), c.source.Constraints()
	return func(d *Draft) (bool, error) {
		next := d.m.g.meta.NextSchema
		switch {
		case len(indexes) > 0 && (len(constraints) == 0 || indexes[0].ID < constraints[0].ID):
			x := indexes[0]
			if next < x.ID {
				return true, useUpSchemaID(d, x)
			}
			if _, err := d.copyIndex(x); err != nil {
				return true, err
			}
			indexes = indexes[1:]
		case len(constraints) > 0:
			x := constraints[0]
			first := x.ID
			if x.OwnedIndex != "" {
				first-- // its index was created before it
			}
			if next < first {
				return true, useUpSchemaID(d, x.index())
			}
			if _, err := d.CreateConstraint(x); err != nil {
				return true, err
			}
			constraints = constraints[1:]
		default:
			return false, nil
		}
		return true, nil
	}
}

// useUpSchemaID uses up an id by creating and dropping an index.
func useUpSchemaID(d *Draft, x IndexDefinition) error {
	x.OwningConstraint = ""
	before := d.Savepoint()
	_, err := d.copyIndex(x)
	if err == nil {
		err = d.DropIndex(x.Name)
	}
	if err != nil {
		d.RollbackTo(before)
	}
	return err
}
