package graph

// A copy keeps ids, and never hands out one that its source has used. An operation skips the ids of what was deleted.

// raiseIDs raises the next ids of nodes, relationships and the schema to at least the given ones.
func (d *Draft) raiseIDs(node, relationship, schema uint64) error {
	o := d.begin(opRaiseIDs, schema)
	o.start = node
	o.end = relationship
	_, err := d.run(o, len(d.table.strings))
	return err
}

// raiseIDs applies the operation, and returns 1 if it has changed anything.
func (m *mutation) raiseIDs(o *op) int {
	meta, before := &m.g.meta, m.g.meta
	meta.NextNode = max(meta.NextNode, o.start)
	meta.NextRelationship = max(meta.NextRelationship, o.end)
	meta.NextSchema = max(meta.NextSchema, o.id)
	return int(oneIf(*meta != before))
}

// lastIDs moves the next ids up to those of the source.
func (c *Copy) lastIDs() copyPhase {
	return func(d *Draft) (bool, error) {
		next, last := &d.m.g.meta, c.source.meta
		if next.NextNode < last.NextNode || next.NextRelationship < last.NextRelationship || next.NextSchema < last.NextSchema {
			return true, d.raiseIDs(last.NextNode, last.NextRelationship, last.NextSchema)
		}
		return false, nil
	}
}
