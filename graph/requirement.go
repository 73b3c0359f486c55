package graph

import "github.com/hivellm/nexus/graph/internal/btree"

// requirement is what a constraint of kind Exists or Key requires of every entity that it covers: that it has all of the
// properties. One of kind Typed requires a type instead. Names are resolved to numbers, so that writes only compare numbers.
type requirement struct {
	constraint string
	entity     EntityKind
	name       uint32 // the interned label or type
	over       string
	keys       []PropertyKey
	properties []string
	allowed    PropertyType // 0 unless of kind Typed
}

// appendConstraint adds a constraint with a higher id than all others to the catalog.
func (g schemaChecker) appendConstraint(d *ConstraintDefinition) error {
	c := g.schema.ownCatalog(g.token)
	c.constraints = appended(c.constraints, d)
	btree.Set(&c.constraintIDs, d.Name, d.ID, g.token)
	if d.Kind == Unique {
		return nil
	}
	r, known := g.requirementOf(d)
	if !known {
		return malformed("constraint %d uses an unknown name", d.ID)
	}
	c.requirementUses.add(len(c.requirements.items), r.usedNames, g.token)
	c.requirements = appended(c.requirements, &r)
	return nil
}

// requirementOf returns the requirement of a constraint. If the database does not know one of its names, that becomes
// unknownName, and the result is false.
func (g schemaChecker) requirementOf(c *ConstraintDefinition) (requirement, bool) {
	complete := true
	resolve := func(kind nameKind, name string) uint32 {
		id, known := g.names[kind].id(name)
		if !known {
			id, complete = unknownName, false
		}
		return id
	}
	d := requirement{constraint: c.Name, entity: c.Entity, over: c.LabelOrType, properties: c.Properties, allowed: c.PropertyType}
	d.name = resolve(c.Entity.names(), c.LabelOrType)
	for _, p := range c.Properties {
		d.keys = append(d.keys, PropertyKey(resolve(keyNames, p)))
	}
	return d, complete
}

// firstMissing returns the index of the first property that is missing or of a wrong type, or -1.
func (d *requirement) firstMissing(properties fields) int {
	for i, k := range d.keys {
		raw := properties.find(k)
		if d.allowed == 0 && raw == nil || d.allowed != 0 && raw != nil && !d.allowed.allows(properties.typesOf(k, raw)) {
			return i
		}
	}
	return -1
}

// incomplete are the entities that lacked a required property when they were last written. The end of the statement
// checks whether they still do. There are at most as many as operations.
type incomplete struct{ nodes, relationships []uint64 }

func (s incomplete) clone() incomplete {
	return incomplete{append([]uint64(nil), s.nodes...), append([]uint64(nil), s.relationships...)}
}

// noteIncompleteNode records a node whose new record lacks a required property. old is nil for a new node.
func (m *mutation) noteIncompleteNode(id NodeID, old []byte, node fields) {
	c := m.g.schema.defined()
	for _, i := range c.requirementUses.addLabels(nil, node.record) {
		if c.requirements.items[i].firstMissing(node) >= 0 {
			m.incomplete.nodes = append(m.incomplete.nodes, uint64(id))
			return
		}
	}
}

func (m *mutation) noteIncompleteRelationship(id RelationshipID, t Type, properties fields) {
	c := m.g.schema.defined()
	for _, i := range c.requirementUses.of(nameID{typeNames, uint32(t)}) {
		if c.requirements.items[i].firstMissing(properties) >= 0 {
			m.incomplete.relationships = append(m.incomplete.relationships, uint64(id))
			return
		}
	}
}

// checkRequirements checks every entity in incomplete. A *MissingPropertyError names the first one that still lacks a
// property.
func (m *mutation) checkRequirements() error {
	for entity, ids := range [...][]uint64{NodeEntity: m.incomplete.nodes, RelationshipEntity: m.incomplete.relationships} {
		for _, id := range unique(ids) {
			began, err := m.beginStep()
			if err == nil {
				err = m.checkRequirementsOf(EntityKind(entity), id)
				m.endStep(began)
			}
			if err != nil {
				return err
			}
		}
	}
	m.incomplete = incomplete{m.incomplete.nodes[:0], m.incomplete.relationships[:0]}
	return nil
}

// checkRequirementsOf checks one entity. It ignores one that was deleted.
func (m *mutation) checkRequirementsOf(entity EntityKind, id uint64) error {
	requirements := m.g.schemaChecker().requirementsOn(entity, id)
	if len(requirements) == 0 {
		return nil
	}
	properties := fieldsOf(m.g, entity, id)
	for _, i := range requirements {
		d := m.g.schema.catalog.requirements.items[i]
		if at := d.firstMissing(properties); at >= 0 {
			return m.missing(d, at, id)
		}
	}
	return nil
}

// requirementsOn returns the positions of the requirements that cover an entity, if it exists.
func (g schemaChecker) requirementsOn(entity EntityKind, id uint64) []int {
	uses := &g.schema.defined().requirementUses
	if entity == NodeEntity {
		return uses.addLabels(nil, g.nodeRecord(NodeID(id)))
	}
	if r, exists := g.relationshipAt(RelationshipID(id)); exists {
		return uses.of(nameID{typeNames, uint32(r.Type)})
	}
	return nil
}

// missing returns the error for a missing property. It also adds what the error reveals to the read set.
func (m *mutation) missing(d *requirement, at int, id uint64) error {
	if r := m.g.reads; r != nil {
		m.g.Schema().readDefinition(d.constraint)
		if d.entity == NodeEntity {
			r.nodeLabels(NodeID(id))
			r.setProperty(&r.nodes, ofNodes, id, d.properties[at])
		} else {
			r.relationship(RelationshipID(id))
			r.setProperty(&r.relationships, ofRelationships, id, d.properties[at])
		}
	}
	return &MissingPropertyError{Constraint: d.constraint, Entity: d.entity, Over: d.over, Key: d.properties[at], ID: id, Type: d.allowed}
}

// validate checks whether the data satisfies a constraint that is about to be created. A *MissingPropertyError names
// the first entity that lacks a property.
func (m *mutation) validate(c *ConstraintDefinition) error {
	if c.Kind == Unique {
		return nil
	}
	d, _ := m.g.schemaChecker().requirementOf(c)
	return m.eachCovered(d.entity, d.name, func(id uint64, properties fields) error {
		if at := d.firstMissing(properties); at >= 0 {
			return m.missing(&d, at, id)
		}
		return nil
	})
}
