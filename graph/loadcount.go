package graph

import "math/bits"

// partPages is the number of pages of nodes, and of relationships, that one task of a load counts.
const partPages = 256

// pagePart is some of a version's pages.
type pagePart struct {
	nodes         []*nodePage
	relationships []*relationshipPage
}

// countPart returns the figures of the nodes and relationships in a part. While loading it gives large records their
// digests; otherwise it only reads.
func (g loader) countPart(part pagePart, loading bool) Meta {
	scan := Graph{names: g.names, schema: g.schema, state: g.state}
	m := newMutation(&scan)
	keeper := func(p *packed, slot uint64) *largeRecord {
		if loading && p != nil && p.isLarge(slot) {
			return p.largeAt(slot)
		}
		return nil
	}
	for _, p := range part.nodes {
		for live := p.live; live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			m.countNode(NodeID(p.id(slot)), p.records.at(slot), keeper(&p.records, slot))
		}
	}
	for _, p := range part.relationships {
		for live := p.live; live != 0; live &= live - 1 {
			slot := uint64(bits.TrailingZeros32(live))
			m.countRelationship(RelationshipID(p.id(slot)), p.link(slot), p.propertiesAt(slot), keeper(p.properties, slot))
		}
	}
	return scan.meta
}

// usedParts divides the pages of nodes and relationships into parts.
func (g loader) usedParts() []pagePart {
	parts := make([]pagePart, (max(g.nodes.pages, g.relationships.pages)+partPages-1)/partPages)
	var nodes, relationships uint64
	for i := range parts {
		parts[i] = pagePart{nextPages(&g.nodes, &nodes), nextPages(&g.relationships, &relationships)}
	}
	return parts
}

// nextPages returns up to partPages pages from a block on, and moves the block past them.
func nextPages[P any](s *spine[P], block *uint64) (pages []*P) {
	for p, after := pageFrom(s, *block); p != nil && len(pages) < partPages; p, after = pageFrom(s, after) {
		pages = append(pages, p)
		*block = after
	}
	return pages
}

// addCounts adds a result of countPart.
func (m *Meta) addCounts(part Meta) {
	m.Nodes += part.Nodes
	m.Relationships += part.Relationships
	m.Bytes, m.Digest = m.Bytes+part.Bytes, m.Digest.add(part.Digest)
}

// RecomputeDigest computes the digest and storage size from the data. They must equal those of Meta.
func (g *Graph) RecomputeDigest() (Digest, uint64) {
	scan := Graph{names: g.names, schema: g.schema, state: g.state}
	for _, part := range g.loader().usedParts() {
		scan.meta.addCounts(g.loader().countPart(part, false))
	}
	newMutation(&scan).countFixed()
	return scan.meta.Digest, scan.meta.Bytes
}

func (m *mutation) countNode(id NodeID, record []byte, large *largeRecord) {
	m.g.meta.Nodes++
	m.g.meta.Bytes += m.nodeBytes(record)
	m.addDigest(m.digests.node(m.g, id, record, large), large)
}

func (m *mutation) countRelationship(id RelationshipID, r Relationship, properties []byte, large *largeRecord) {
	m.g.meta.Relationships++
	m.g.meta.Bytes += m.relationshipBytes(r, properties)
	m.addDigest(m.digests.relationship(m.g, id, r, properties, large), large)
}

// countFixed adds the size and digest of names and schema to meta.
func (m *mutation) countFixed() {
	m.g.meta.Digest = m.g.meta.Digest.add(m.g.state.Digest())
	for kind := range nameKinds {
		n := &m.g.names[kind]
		for id := range n.ids {
			m.g.meta.Bytes += nameBytes(n.name(uint32(id)))
		}
	}
	for _, x := range m.g.schema.indexes {
		m.schemaChange().countSchema(x.definition.ID, appendIndexRecord(nil, x.definition), true)
	}
	for _, c := range m.g.schema.defined().constraints.items {
		m.schemaChange().countSchema(c.ID, appendConstraintRecord(nil, *c), true)
	}
}
