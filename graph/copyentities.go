package graph

// Each piece of a copy comes with the digest that the target must have after it. Building the target a second time would give that
// digest, but would double the copy's time and memory. An entity has the same digest in every database, so the copy records its
// creation without applying it, and adds the digest of the source's record.

// entityCounter computes the sizes and digests of a version's entities.
type entityCounter struct {
	source *Graph
	// m has the source's names and schema, and no entities.
	m *mutation
}

func newEntityCounter(source *Graph) *entityCounter {
	return &entityCounter{source, newMutation(&Graph{names: source.names, schema: source.schema, state: source.state})}
}

// count changes meta as the operation would, which creates an entity of the source.
func (c *entityCounter) count(meta *Meta, o *op) {
	c.m.g.meta = Meta{}
	if o.code == opCreateNode {
		c.m.countNode(NodeID(o.id), c.source.nodeRecord(NodeID(o.id)), nil)
		meta.NextNode = max(meta.NextNode, o.id+1)
	} else {
		link, _ := c.source.relationshipAt(RelationshipID(o.id))
		c.m.countRelationship(RelationshipID(o.id), link, c.source.relationshipProperties(RelationshipID(o.id)), nil)
		meta.NextRelationship = max(meta.NextRelationship, o.id+1)
	}
	meta.addCounts(c.m.g.meta)
}

// recordNode records the creation of one of the source's nodes.
func (c *entityCounter) recordNode(d *Draft, id NodeID, labels []string) error {
	strings := len(d.table.strings)
	o := d.begin(opCreateNode, uint64(id))
	d.nameLabels(labels)
	return c.record(d, o, nodeProperties(c.source.nodeRecord(id)), strings)
}

// recordRelationship records the creation of one of the source's relationships.
func (c *entityCounter) recordRelationship(d *Draft, id RelationshipID, link Relationship) error {
	strings := len(d.table.strings)
	o := d.begin(opCreateRelationship, uint64(id))
	o.names = append(o.names, d.table.ref(c.source.TypeName(link.Type)))
	o.start = uint64(link.Start)
	o.end = uint64(link.End)
	return c.record(d, o, c.source.relationshipProperties(id), strings)
}

// record completes an operation with stored properties, whose values have the same encoding there. strings is that of Draft.run.
func (c *entityCounter) record(d *Draft, o *op, properties []byte, strings int) error {
	scan := scanProperties(properties)
	for p, ok := scan.next(); ok; p, ok = scan.next() {
		o.properties = append(o.properties, opProperty{d.table.ref(c.source.PropertyKeyName(p.key)), p.value})
	}
	d.counter = c
	_, err := d.run(o, strings)
	d.counter = nil
	return err
}
