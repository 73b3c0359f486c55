package graph

import "math/bits"

// partPages is the number of pages in one part of a spine's top level.
const partPages = fan * fan

// countPart returns the figures of the nodes and relationships in one part of the version's spines. It only reads.
func (g *Graph) countPart(part int) Meta {
	scan := Graph{names: g.names, schema: g.schema}
	m := newMutation(&scan)
	for number := uint64(part) * partPages; number < uint64(part+1)*partPages; number++ {
		nodes, relationships := g.nodes.page(number), g.relationships.page(number)
		for live := livingNodes(nodes); live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			m.countNode(NodeID(number<<pageBits+slot), nodes.records.at(slot))
		}
		for live := livingRelationships(relationships); live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			m.countRelationship(RelationshipID(number<<pageBits+slot), relationships.link(slot), relationships.propertiesAt(slot))
		}
	}
	return scan.meta
}

// usedParts returns the parts for which countPart finds anything.
func (g *Graph) usedParts() (parts []int) {
	for part := range max(len(g.nodes.top), len(g.relationships.top)) {
		if g.nodes.part(part) != nil || g.relationships.part(part) != nil {
			parts = append(parts, part)
		}
	}
	return parts
}

// addCounts adds a result of countPart.
func (m *Meta) addCounts(part Meta) {
	m.Nodes, m.Relationships = m.Nodes+part.Nodes, m.Relationships+part.Relationships
	m.Bytes, m.Digest = m.Bytes+part.Bytes, m.Digest.add(part.Digest)
}

// RecomputeDigest computes the digest and storage size from the data. They must equal those of Meta.
func (g *Graph) RecomputeDigest() (Digest, uint64) {
	scan := Graph{names: g.names, schema: g.schema}
	for _, part := range g.usedParts() {
		scan.meta.addCounts(g.countPart(part))
	}
	newMutation(&scan).countFixed()
	return scan.meta.Digest, scan.meta.Bytes
}

func (m *mutation) countNode(id NodeID, record []byte) {
	m.g.meta.Nodes++
	m.g.meta.Bytes += m.nodeBytes(record)
	m.g.meta.Digest = m.g.meta.Digest.add(m.digests.node(m.g, id, record))
}

func (m *mutation) countRelationship(id RelationshipID, r Relationship, properties []byte) {
	m.g.meta.Relationships++
	m.g.meta.Bytes += m.relationshipBytes(r, properties)
	m.g.meta.Digest = m.g.meta.Digest.add(m.digests.relationship(m.g, id, r, properties))
}

// countFixed adds the size and digest of names and schema to meta.
func (m *mutation) countFixed() {
	for kind := range nameKinds {
		n := &m.g.names[kind]
		for id := range n.count {
			m.g.meta.Bytes += nameBytes(n.name(uint32(id)))
		}
	}
	for _, x := range m.g.schema.indexes {
		m.countSchema(x.definition.ID, appendIndexRecord(nil, x.definition), true)
	}
	for _, c := range m.g.schema.constraints {
		m.countSchema(c.ID, appendConstraintRecord(nil, c), true)
	}
}
