package graph

// apply applies one operation and returns how much it changed; 0 means nothing. Drafts, replays and the log all use it.
// After an error the entities are unchanged, but the caller must remove names that were interned.
func (m *mutation) apply(t *stringTable, o *op) (changed int, err error) {
	switch o.code {
	case opCreateNode, opAddLabels, opRemoveLabels:
		return m.applyLabels(t, o)
	case opCreateRelationship:
		return m.applyRelationship(t, o)
	case opSetNodeProperty, opSetNodeProperties:
		return m.applyProperties(t, o, NodeEntity)
	case opSetRelationshipProperty, opSetRelationshipProperties:
		return m.applyProperties(t, o, RelationshipEntity)
	case opRaiseIDs:
		return m.raiseIDs(o), nil
	case opSetExpiry:
		m.g.meta.Expiry.apply(o)
		return 1, nil
	case opSetCapture, opAppendEvent:
		m.g.meta.Capture.apply(o, m.log)
		return 1, nil
	case opSetState:
		return m.setState(t.strings[o.properties[0].key], o.properties[0].value)
	case opFreeName:
		t.ids[o.id] = t.ids[o.id][:0]
		return 1, m.freeName(nameKind(o.id), t.strings[o.names[0]])
	case opDeleteNode:
		return 1, m.deleteNode(NodeID(o.id))
	case opDeleteRelationship:
		return 1, m.deleteRelationship(RelationshipID(o.id))
	}
	return 1, m.applySchema(t, o)
}

func (m *mutation) applyLabels(t *stringTable, o *op) (int, error) {
	if o.code != opCreateNode {
		if _, err := m.existingNode(NodeID(o.id)); err != nil {
			return 0, err
		}
	}
	labels := m.resolved[:0]
	for _, ref := range o.names {
		id, err := t.resolve(m, labelNames, ref)
		if err != nil {
			return 0, err
		}
		labels = append(labels, Label(id))
	}
	m.resolved = labels
	switch o.code {
	case opAddLabels:
		return m.addLabels(NodeID(o.id), labels)
	case opRemoveLabels:
		return m.removeLabels(NodeID(o.id), labels)
	}
	properties, err := m.resolveProperties(t, o)
	if err != nil {
		return 0, err
	}
	return 1, m.createNode(NodeID(o.id), labels, properties)
}

func (m *mutation) applyRelationship(t *stringTable, o *op) (int, error) {
	kind, err := t.resolve(m, typeNames, o.names[0])
	if err != nil {
		return 0, err
	}
	properties, err := m.resolveProperties(t, o)
	if err != nil {
		return 0, err
	}
	r := Relationship{Type(kind), NodeID(o.start), NodeID(o.end)}
	return 1, m.createRelationship(RelationshipID(o.id), r, properties)
}

func (m *mutation) resolveProperties(t *stringTable, o *op) ([]property, error) {
	list := m.resolvedProperties[:0]
	for _, p := range o.properties {
		id, err := t.resolve(m, keyNames, p.key)
		if err != nil {
			return nil, err
		}
		list = append(list, property{PropertyKey(id), p.value})
	}
	m.resolvedProperties = list
	return list, nil
}

func (m *mutation) applySchema(t *stringTable, o *op) error {
	name := t.strings[o.names[0]]
	switch o.code {
	case opDropIndex:
		m.suspects.complete = false
		return m.schemaChange().dropIndex(name, o.bytes)
	case opDropConstraint:
		m.suspects.complete = false
		return m.schemaChange().dropConstraint(name, o.bytes)
	}
	d := o.index(t.strings).detached()
	if o.code != opCreateConstraint {
		return m.schemaChange().createIndex(d, o.bytes)
	}
	return m.schemaChange().createConstraint(ConstraintDefinition{
		Name: d.Name, Kind: o.constraint, Entity: o.entity, LabelOrType: d.LabelsOrTypes[0], Properties: d.Properties, PropertyType: o.allowed,
	}, o.bytes)
}

// index returns the definition that the creation of an index, or of a constraint with one, contains.
func (o *op) index(strings []string) IndexDefinition {
	d := IndexDefinition{Name: strings[o.names[0]], Entity: o.entity}
	over := 1
	if o.code == opCreateSearch {
		d.Kind = o.search.kind
		over = o.search.over
		d.loadSettings(o.search.settings)
	}
	for i, ref := range o.names[1:] {
		if i < over {
			d.LabelsOrTypes = append(d.LabelsOrTypes, strings[ref])
		} else {
			d.Properties = append(d.Properties, strings[ref])
		}
	}
	return d
}
