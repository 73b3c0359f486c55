package graph

// coldRecords gives access to the entities of a database that is not in memory: the stored records, overlaid with those
// that the mutation has written. The overlay is never iterated.
type coldRecords struct {
	reader        Reader
	nodes         map[NodeID][]byte // nil: deleted
	relationships map[RelationshipID]coldRelationship
	// largeProperties has, by EntityKind and id, the stored properties that were read and may include a large value.
	largeProperties [2]map[uint64][]byte
}

type coldRelationship struct {
	relationship Relationship
	properties   []byte
	exists       bool
}

// ColdSchema is the names, the schema and the state of a database that is not in memory, at one version. It is immutable.
type ColdSchema Graph

// MemoryBytes estimates the memory that it takes.
func (s *ColdSchema) MemoryBytes() uint64 { return (*Graph)(s).MemoryBytes() }

// loadCold returns a version that has only names, schema and state. It reads them, unless known is of the same version.
func loadCold(r Reader, meta Meta, known *ColdSchema) (*Graph, *coldRecords, error) {
	g := Empty()
	g.meta = meta
	if known != nil && known.meta == meta {
		g.names = known.names
		g.schema = known.schema
		g.state = known.state
		g.token = known.token
	} else {
		if err := g.loader().loadNames(r); err != nil {
			return nil, nil, err
		}
		if err := g.loader().loadSchema(r); err != nil {
			return nil, nil, err
		}
		state, err := LoadState(r)
		if err != nil {
			return nil, nil, err
		}
		g.state = state
		g.schema.endLoad()
		g.compactor().compact()
	}
	g.token++ // Apply compares the names with these
	return g, &coldRecords{
		reader: r, nodes: map[NodeID][]byte{}, relationships: map[RelationshipID]coldRelationship{},
	}, nil
}

func (c *coldRecords) node(g *Graph, id NodeID) ([]byte, error) {
	if record, found := c.nodes[id]; found {
		return record, nil
	}
	record, found, err := readEntity(c.reader, NodeEntity, uint64(id))
	if err != nil || !found {
		return nil, err
	}
	if err := checkNodeRecord(record, g); err != nil {
		return nil, err
	}
	c.noteStored(NodeEntity, uint64(id), nodeProperties(record))
	return record, nil
}

func (c *coldRecords) relationship(g *Graph, id RelationshipID) (Relationship, []byte, bool, error) {
	if r, found := c.relationships[id]; found {
		return r.relationship, r.properties, r.exists, nil
	}
	record, found, err := readEntity(c.reader, RelationshipEntity, uint64(id))
	if err != nil || !found {
		return Relationship{}, nil, false, err
	}
	r, properties, err := decodeRelationshipRecord(record, g)
	c.noteStored(RelationshipEntity, uint64(id), properties)
	return r, properties, err == nil, err
}

// noteStored keeps stored properties until the Output is written, if they may include a large value.
func (c *coldRecords) noteStored(entity EntityKind, id uint64, properties []byte) {
	if len(properties) <= maxUnsplitBytes {
		return
	}
	if c.largeProperties[entity] == nil {
		c.largeProperties[entity] = map[uint64][]byte{}
	}
	c.largeProperties[entity][id] = properties
}
