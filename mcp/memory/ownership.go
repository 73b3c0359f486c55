package memory

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// An application can add labels, properties and relationships to the memory's nodes with Cypher. The tools never delete those additions.

// propertyFields lists the properties of an entity or a relation that callers of the tools have named. Every entity that the tools
// create has it. A relation has it unless it has a source and no such properties.
const propertyFields = "memory_fields"

// factProperties are those that the memory sets on a node with labelFact or labelEntry.
var factProperties = slices.Concat(sourceFields, []string{"text", "topic", "about", "embedding", "memory_entry", propertyTurn, propertyMessage, propertyScope})

// provenance says what an application has written of a relation.
type provenance struct {
	external   bool // the relationship itself
	properties []string
}

// provenanceOf compares a relation with the value of its propertyFields. Between two entities without that property, which are of
// earlier releases, nothing shows who wrote a relationship, and each is a relation of the memory.
func (v *view) provenanceOf(f *fact, fields value.Value) (p provenance) {
	if fields.IsNull() && v.property(f.subject.id, propertyFields).IsNull() && v.property(f.object.id, propertyFields).IsNull() {
		return p
	}
	p.external = fields.IsNull() && (f.SaidAt.IsZero() || f.listed != "" && slices.ContainsFunc(f.statements(), (*statement).foreign))
	own := textsOf(fields)
	for name := range f.properties {
		if !slices.Contains(own, name) {
			p.properties = append(p.properties, name)
		}
	}
	slices.Sort(p.properties)
	return p
}

// fields returns the value of a relation's propertyFields.
func (f *fact) fields() value.Value {
	own := slices.DeleteFunc(slices.Sorted(maps.Keys(f.properties)), func(name string) bool { return slices.Contains(f.added.properties, name) })
	if f.added.external || len(own) == 0 && !slices.ContainsFunc(f.statements(), (*statement).foreign) {
		return value.Null
	}
	return listOf(own)
}

// additions names what an application has written of a relation.
func (p provenance) additions() []string {
	if p.external {
		return []string{"the relationship"}
	}
	return each(p.properties, func(name string) string { return "the property " + name })
}

// additionsTo names the labels and properties of a node besides some, and the types of its relationships that are not own.
func (v *view) additionsTo(id graph.NodeID, labels, properties []string, own func(*graph.Expansion) bool) (found []string) {
	for _, label := range v.g.LabelStrings(id) {
		if !slices.Contains(labels, label) {
			found = append(found, "the label "+label)
		}
	}
	v.g.VisitNodeProperties(id, func(key graph.PropertyKey, _ value.Value) bool {
		if name := v.g.PropertyKeyName(key); !slices.Contains(properties, name) {
			found = append(found, "the property "+name)
		}
		return true
	})
	types := map[string]bool{}
	for x := range v.links(&entity{id: id}, graph.Both) {
		if !own(x) {
			types["relationships of the type "+v.g.TypeName(x.Type())] = true
		}
	}
	return append(found, slices.Sorted(maps.Keys(types))...)
}

// additionsToEntity names what an application has added to an entity or to its relations.
func (v *view) additionsToEntity(e *entity) []string {
	properties := slices.Concat(ownProperties, textsOf(v.property(e.id, propertyFields)))
	return v.additionsTo(e.id, []string{v.label(labelEntity), labelMentioned}, properties, func(x *graph.Expansion) bool {
		if f := v.relation(x.Relationship()); f != nil {
			return len(f.added.additions()) == 0
		}
		return v.isAbout(x, labelFact) || v.isAbout(x, labelEntry)
	})
}

// additionsToFact names what an application has added to a node with labelFact or labelEntry.
func (v *view) additionsToFact(id graph.NodeID) []string {
	return v.additionsTo(id, []string{v.label(labelFact), v.label(labelEntry)}, factProperties, func(x *graph.Expansion) bool {
		return x.Outgoing() && v.g.TypeName(x.Type()) == typeAbout && v.is(x.Other(), labelEntity)
	})
}

// isAbout reports whether a relationship of an entity ties a node with a label to it.
func (v *view) isAbout(x *graph.Expansion, label string) bool {
	return !x.Outgoing() && v.is(x.Other(), label) && v.g.TypeName(x.Type()) == typeAbout
}

// guardSize adds the check that nothing is added to a node which the plan deletes.
func (p *plan) guardSize(s update, id graph.NodeID) {
	size := uint64(len(p.g.LabelStrings(id))+p.g.NodeProperties(id).Len()) + p.g.Degree(id, graph.Outgoing, nil) + p.g.Degree(id, graph.Incoming, nil)
	s.check(nodeGrew, Properties{"id": idValue(id), "size": value.Int(int64(size))}.value())
}

// deleteFactNode deletes a node with labelFact or labelEntry. Of one with additions, it removes only what the memory has written.
func (p *plan) deleteFactNode(s update, id graph.NodeID) {
	if len(p.additionsToFact(id)) == 0 {
		p.guardSize(s, id)
		s.do(deleteNode, idValue(id))
		return
	}
	cleared := Properties{}
	for _, name := range factProperties {
		cleared[name] = value.Null
	}
	s.do(releaseNode, Properties{"id": idValue(id), "set": cleared.value()}.value())
}
