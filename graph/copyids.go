package graph

import (
	"cmp"
	"errors"
	"fmt"
)

// A copy keeps ids, and never hands out one that its source has used. With DraftLimits.RaisesIDs an operation skips the ids of what was
// deleted. Otherwise the copy uses them up, by creating something and deleting it again.

// errNoRaising is the error for that operation without DraftLimits.RaisesIDs.
var errNoRaising = errors.New("raising the next ids needs a higher feature level: run `nexus upgrade finalize` on the target")

// raiseIDs raises the next ids of nodes, relationships and the schema to at least the given ones.
func (d *Draft) raiseIDs(node, relationship, schema uint64) error {
	if !d.limits.RaisesIDs {
		return errNoRaising
	}
	o := d.begin(opRaiseIDs, schema)
	o.start, o.end = node, relationship
	_, err := d.run(o, len(d.table.strings))
	return err
}

// raiseIDs applies the operation, and returns 1 if it has changed anything.
func (m *mutation) raiseIDs(o *op) int {
	meta, before := &m.g.meta, m.g.meta
	meta.NextNode, meta.NextRelationship, meta.NextSchema = max(meta.NextNode, o.start), max(meta.NextRelationship, o.end), max(meta.NextSchema, o.id)
	return int(oneIf(*meta != before))
}

// lastIDs moves the next ids up to those of the source.
func (c *Copy) lastIDs() copyPhase {
	return func(d *Draft) (bool, error) {
		next, last := &d.m.g.meta, c.source.meta
		switch {
		case d.limits.RaisesIDs && (next.NextNode < last.NextNode || next.NextRelationship < last.NextRelationship || next.NextSchema < last.NextSchema):
			return true, d.raiseIDs(last.NextNode, last.NextRelationship, last.NextSchema)
		case next.NextNode < last.NextNode:
			return true, c.skipNodeIDs(d, last.NextNode)
		case next.NextRelationship < last.NextRelationship:
			return true, c.skipRelationshipIDs(d, last.NextRelationship)
		case next.NextSchema < last.NextSchema && d.m.g.schema.len()+len(d.m.g.schema.defined().constraints) < MaxSchema:
			return true, skipSchemaIDs(d, last.NextSchema, placeholderIndex(0))
		}
		return false, nil
	}
}

// atomically takes back what a write has done if it fails.
func atomically(d *Draft, write func() error) error {
	before := d.Savepoint()
	err := write()
	if err != nil {
		d.RollbackTo(before)
	}
	return err
}

// skipNodeIDs moves the next id of nodes towards a higher one.
func (c *Copy) skipNodeIDs(d *Draft, until uint64) error {
	if d.limits.RaisesIDs {
		return d.raiseIDs(until, 0, 0)
	}
	return withTemporaryNode(d, min(until-1, d.m.g.meta.NextNode+maxIDGap), func(NodeID) error { return nil })
}

func withTemporaryNode(d *Draft, id uint64, use func(NodeID) error) error {
	return atomically(d, func() error {
		d.UseIDs(id, 0)
		node, err := d.CreateNode(nil, nil)
		if err != nil {
			return err
		}
		return cmp.Or(use(node), d.DeleteNode(node))
	})
}

// skipRelationshipIDs is skipNodeIDs for relationships. All nodes must have been copied.
func (c *Copy) skipRelationshipIDs(d *Draft, until uint64) error {
	if d.limits.RaisesIDs {
		return d.raiseIDs(0, until, 0)
	}
	loop := func(at NodeID) error {
		d.UseIDs(0, min(until-1, d.m.g.meta.NextRelationship+maxIDGap))
		id, err := d.CreateRelationship(cmp.Or(c.source.TypeName(0), placeholderName), at, at, nil)
		if err != nil {
			return err
		}
		return d.DeleteRelationship(id)
	}
	nodes := c.source.Nodes()
	if at, found := nodes.Next(); found {
		return atomically(d, func() error { return loop(at) })
	}
	return withTemporaryNode(d, 0, loop)
}

const placeholderName = "unused"

func placeholderIndex(number int) IndexDefinition {
	name := fmt.Sprint(placeholderName, number)
	return IndexDefinition{Name: name, LabelsOrTypes: []string{name}, Properties: []string{name}}
}

// skipSchemaIDs is skipNodeIDs for indexes and constraints. It uses up an id with the given index, whose names the copy needs anyway,
// or with a placeholder if the schema has its like.
func skipSchemaIDs(d *Draft, until uint64, x IndexDefinition) error {
	if d.limits.RaisesIDs {
		return d.raiseIDs(0, 0, until)
	}
	x.OwningConstraint = ""
	for n := 0; n <= 2*MaxSchema && d.m.g.checkIndex(&x) != nil; n++ { // each item can rule out two
		x = placeholderIndex(n)
	}
	return atomically(d, func() error {
		if _, err := d.copyIndex(x); err != nil {
			return err
		}
		return d.DropIndex(x.Name)
	})
}
