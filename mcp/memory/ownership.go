package memory

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// An application can add labels, properties and relationships to the memory's nodes with Cypher. The tools never delete those additions.
// They mark what they write, and additions take no part in statements and timelines. A deletion leaves out what carries additions, and
// checkAdditions refuses every other plan that would lose one.
//
// Earlier releases set no marks, so what lacks one may be theirs or an application's. The caller's Writer decides that for a whole call.
// Without it, the call is planned as if the memory had written everything, and fails if it would lose something that has no mark.
// An unmarked relation of a marked entity is an application's, so no mark is set while a node of an earlier release can still write.

// propertyFields marks an entity or a relation that the tools have created, and lists the properties that their callers have named.
const propertyFields = "memory_fields"

// propertyAdded lists what the tools have written to an entity without a mark: properties by their names, and aliases after addedAlias.
// Whoever has created the entity, those are the memory's to erase.
const propertyAdded, addedAlias = "memory_added", "aliases: "

// Writer says who has written the entities without a mark, their properties, and the relationships between them. It is "" if that is unknown.
type Writer string

// The writers.
const (
	ByMemory      Writer = "memory"
	ByApplication Writer = "application"
)

// factProperties are those that the memory sets on a node with labelFact or labelEntry.
var factProperties = slices.Concat(sourceFields, []string{"text", "topic", "about", "embedding", "memory_entry", propertyTurn, propertyMessage, propertyScope})

// provenance says who has written a relation.
type provenance struct {
	// external is set if an application has created the relationship. unknown is set if it has no mark, and the call names no Writer.
	external, unknown bool
	// properties are the application's. The fact's own do not include them.
	properties Properties
}

func (v *view) isMarked(e *entity) bool {
	return !e.fresh && !v.property(e.id, propertyFields).IsNull()
}

// withMark returns the properties of a fact's node or relationship. Before marks are set, only a relation that would be misread without one has it.
func (f *fact) withMark(v *view) Properties {
	p := f.stored()
	if f.form == asRelationship && !f.added.external && !f.added.unknown && (v.marks || f.added.properties != nil || slices.ContainsFunc(f.ends(), v.isMarked)) {
		p[propertyFields] = listOf(slices.Sorted(maps.Keys(f.properties)))
	}
	return p
}

// separateAdditions sets the provenance of a stored relation, given the value of its propertyFields.
func (v *view) separateAdditions(f *fact, fields value.Value) {
	switch {
	case fields.Kind() == value.KindList:
		own := textsOf(fields)
		for name, x := range f.properties {
			if !slices.Contains(own, name) {
				f.added.properties = f.added.properties.with(Properties{name: x})
				delete(f.properties, name)
			}
		}
	case f.added.external, v.isMarked(f.subject), v.isMarked(f.object), v.writer == ByApplication:
		f.added.external = true
	default:
		f.added.unknown = v.writer == ""
	}
}

// allProperties returns those of a relation, whoever wrote them.
func (f *fact) allProperties() Properties {
	if f.added.properties == nil {
		return f.properties
	}
	return f.added.properties.with(f.properties)
}

// additions names what an application has written of a relation.
func (p provenance) additions() []string {
	if p.external {
		return []string{"the relationship"}
	}
	return each(slices.Sorted(maps.Keys(p.properties)), func(name string) string { return "the property " + name })
}

// additionFinder names what an application has added to the nodes of a view.
type additionFinder struct{ *view }

func (p *plan) finder() additionFinder { return additionFinder{p.view} }

// isMemorys reports whether the memory has written something that has no mark. It fails the view if the caller has not said so.
func (v additionFinder) isMemorys(what string) bool {
	if v.writer == "" {
		v.fail(apierror.New(apierror.BadRequest, `The call would change or erase %s, which may be from an earlier release of the memory, or from an application. `+
			`Call again with "unmarked": "memory" if only the memory's tools write to its entities, or else with "unmarked": "application". Nothing was changed`, what))
	}
	return v.writer == ByMemory
}

// wrote reports whether the memory has written a property that a stored entity has.
func (v additionFinder) wrote(e *entity, property string) bool {
	return slices.Contains(slices.Concat(ownProperties, textsOf(v.property(e.id, propertyFields)), v.addedTo(e)), property) ||
		!v.isMarked(e) && v.isMemorys("the property "+shorten(property, maxLine)+" of "+shorten(e.name, maxLine))
}

func (v additionFinder) addedTo(e *entity) []string { return textsOf(v.property(e.id, propertyAdded)) }

// changesOfAdded returns what a plan adds to the propertyAdded of a stored entity, and what it removes.
func (v additionFinder) changesOfAdded(r *record) (add, erase []string) {
	if !v.isMarked(r.entity) {
		add = slices.Concat(r.newFields, each(r.newAliases, func(alias string) string { return addedAlias + alias }))
		if !r.set["embedding"].IsNull() {
			add = append(add, "embedding")
		}
	}
	erase = slices.DeleteFunc(v.addedTo(r.entity), func(item string) bool {
		if alias, isAlias := strings.CutPrefix(item, addedAlias); isAlias {
			return slices.Contains(r.aliases, alias)
		}
		x, changes := r.set[item]
		return !(changes && x.IsNull()) && !slices.Contains(r.erasedFields, item)
	})
	return add, erase
}

// fieldsOf returns the further properties of an entity that the memory has written.
func (v additionFinder) fieldsOf(e *entity) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(v.extras(e))), func(name string) bool { return !v.wrote(e, name) })
}

// additionsTo names the labels and properties of a node besides some, and the types of its relationships that are not own.
func (v additionFinder) additionsTo(id graph.NodeID, labels, properties []string, own func(*graph.Expansion) bool) (found []string) {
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
func (v additionFinder) additionsToEntity(e *entity) []string {
	found := v.additionsTo(e.id, []string{v.label(labelEntity), labelMentioned}, slices.Concat(ownProperties, v.fieldsOf(e)), func(x *graph.Expansion) bool {
		if f := v.relation(x.Relationship()); f != nil {
			return len(f.added.additions()) == 0
		}
		return v.isAbout(x, labelFact) || v.isAbout(x, labelEntry)
	})
	if !v.isMarked(e) && !e.mentioned && !v.isMemorys("the entity "+shorten(e.name, maxLine)) {
		found = append(found, "the node")
	}
	return found
}

// additionsToFact names what an application has added to a node with labelFact, labelEntry or labelTombstone.
func (v additionFinder) additionsToFact(id graph.NodeID) []string {
	subject, about := v.subjectOf(id)
	return v.additionsTo(id, []string{v.label(labelFact), v.label(labelEntry), labelTombstone}, factProperties, func(x *graph.Expansion) bool {
		return subject != nil && x.Relationship() == about || x.Other() == id && v.is(id, labelTombstone) && v.g.TypeName(x.Type()) == typeAbout
	})
}

// isAbout reports whether a relationship of an entity ties a node with a label to it.
func (v *view) isAbout(x *graph.Expansion, label string) bool {
	if x.Outgoing() || !v.is(x.Other(), label) {
		return false
	}
	subject, about := v.subjectOf(x.Other())
	return subject != nil && about == x.Relationship()
}

// additionsToAbout names the properties of the relationships that tie a node to its entity, or a tombstone to itself.
func (v additionFinder) additionsToAbout(id graph.NodeID) (found []string) {
	for x := range v.links(&entity{id: id}, graph.Outgoing) {
		if v.g.TypeName(x.Type()) == typeAbout && (x.Other() == id || v.is(x.Other(), labelEntity)) && v.g.RelationshipProperties(x.Relationship()).Len() > 0 {
			found = append(found, "a property of its relationship "+typeAbout)
		}
	}
	return found
}

// checkAdditions refuses a plan that would delete or overwrite an addition to a fact or a tombstone, or separate it from a fact that goes on.
func (p *plan) checkAdditions() error {
	refuse := func(what string, additions []string) error {
		return apierror.New(apierror.BadRequest, "The call would delete or replace %s, of which the memory's tools did not write %s. Remove that with Cypher first. Nothing was changed",
			what, shorten(strings.Join(additions, ", "), 2*maxLine))
	}
	for _, f := range p.erased {
		if !p.step() {
			return p.err
		}
		if f.added.unknown {
			p.finder().isMemorys(f.cited())
		}
		var additions []string
		if !p.erases || f.joined { // a deletion leaves a relationship with the application's properties
			additions = f.added.additions()
		}
		if id, found := p.indexed(f); found {
			additions = append(additions, p.finder().additionsToAbout(id)...)
			if f.joined || f.moved {
				additions = append(additions, p.finder().additionsToFact(id)...)
			}
		}
		if len(additions) > 0 {
			return refuse(f.cited(), additions)
		}
	}
	for _, f := range p.changed {
		if f.added.unknown && f.overwrites(p.relation(graph.RelationshipID(f.id))) {
			p.finder().isMemorys(f.cited())
		}
		for name := range f.added.properties {
			if _, taken := f.properties[name]; taken {
				return refuse(f.cited(), []string{"the property " + name})
			}
		}
	}
	for _, id := range p.tombstones.deleted {
		if additions := append(p.finder().additionsToFact(id), p.finder().additionsToAbout(id)...); len(additions) > 0 {
			return refuse(fmt.Sprint("the node ", id), additions)
		}
	}
	return nil
}

// overwrites reports whether a changed relation loses a stored value or its source, or gets times although it has no said_at, which
// remember has always set. The times of one with said_at follow its timeline, as programs of earlier releases expect.
func (f *fact) overwrites(stored *fact) bool {
	drops, contradicts := f.properties.compare(stored.properties)
	return drops || contradicts || f.Source != stored.Source || stored.SaidAt.IsZero() && f.Span != stored.Span
}

// deleteFactNode deletes a node with labelFact or labelEntry. Of one with additions, it removes only what the memory has written.
func (p *plan) deleteFactNode(s update, id graph.NodeID) {
	if len(p.finder().additionsToFact(id)) == 0 {
		p.guardShape(s, id)
		s.do(deleteNode, idValue(id))
		return
	}
	cleared := Properties{}
	for _, name := range factProperties {
		cleared[name] = value.Null
	}
	_, about := p.subjectOf(id)
	s.do(releaseNode, Properties{"id": idValue(id), "about": idValue(about), "set": cleared.value()}.value())
}
