package memory

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Usage is the size of a scope.
type Usage struct {
	// Bytes is the size of its values, and recordBytes for each node and relation. Indexes are not in it.
	Bytes    int64 `json:"bytes"`
	Entities int64 `json:"entities"`
	// Facts includes those that have ended.
	Facts int64 `json:"facts"`
	// Names counts its types of relations and names of properties, of which a database can have only so many.
	Names int64 `json:"names"`
}

const recordBytes = 32

// ownNames are the properties that the memory itself sets.
var ownNames = slices.Concat(ownProperties, wordFields, sourceFields, []string{propertyTurn, propertyMessage, propertyNames, "memory_entry"})

// tally measures a scope, and what an update makes of it.
type tally struct {
	*view
	Usage
	types, keys map[string]bool
}

// measure reads the view's whole scope.
func (v *view) measure() *tally {
	t := &tally{view: v, types: map[string]bool{}, keys: map[string]bool{}}
	for _, name := range ownNames {
		t.keys[name] = true
	}
	for id := range v.nodes(labelEntity) {
		t.Entities, t.Facts = t.Entities+1, t.Facts+int64(len(textsOf(v.property(id, "observations"))))
		t.Bytes += storedBytes(t, v.g.VisitNodeProperties, id)
		for x := range v.links(&entity{id: id}, graph.Both) {
			switch other := x.Other(); {
			case v.is(other, labelFact):
				t.Facts++
				t.Bytes += storedBytes(t, v.g.VisitNodeProperties, other)
			case v.is(other, labelEntry):
				t.Bytes += storedBytes(t, v.g.VisitNodeProperties, other)
			case x.Outgoing():
				t.Facts++
				t.Bytes += storedBytes(t, v.g.VisitRelationshipProperties, x.Relationship())
				t.use(t.types, v.g.TypeName(x.Type()))
			}
		}
	}
	for id := range v.withScope(labelTombstone, v.scope) {
		t.Bytes += storedBytes(t, v.g.VisitNodeProperties, id)
	}
	return t
}

func (t *tally) use(names map[string]bool, name string) {
	if !names[name] {
		names[name] = true
		t.Names++
	}
}

// size returns the bytes of a property, and counts its name.
func (t *tally) size(name string, v value.Value) (bytes int64) {
	if v.IsNull() || name == propertyWrites || name == propertyScope || name == propertyFields {
		return 0
	}
	t.use(t.keys, name)
	if v.Kind() != value.KindList {
		return int64(value.EncodedLen(v))
	}
	for _, item := range v.List() {
		bytes += int64(value.EncodedLen(item))
	}
	return bytes
}

func storedBytes[ID ~uint64](t *tally, visit func(ID, func(graph.PropertyKey, value.Value) bool), id ID) int64 {
	bytes := int64(recordBytes)
	visit(id, func(key graph.PropertyKey, v value.Value) bool {
		bytes += t.size(t.g.PropertyKeyName(key), v)
		return true
	})
	return bytes
}

// apply adds what a plan and its update change. Names that they free still count.
func (t *tally) apply(p *plan, s update) {
	t.Entities += int64(p.created - len(s.steps[deleteEntity]))
	t.Facts += int64(len(p.added) - len(p.erased))
	for _, r := range p.touched {
		t.Facts += int64(len(r.newItems))
	}
	for kind, rows := range s.steps {
		for _, row := range rows {
			t.Bytes += t.growth(kind, row)
		}
	}
}

// growth returns the bytes that a row of a step adds.
func (t *tally) growth(kind step, row value.Value) (bytes int64) {
	member := func(name string) value.Value {
		v, _ := row.Map().Lookup(name)
		return v
	}
	var old *value.Map
	switch kind {
	case deleteNode, deleteEntity:
		return -storedBytes(t, t.g.VisitNodeProperties, graph.NodeID(row.Int()))
	case deleteRelationship:
		return -storedBytes(t, t.g.VisitRelationshipProperties, graph.RelationshipID(member("id").Int()))
	case editList:
		return t.size(member("key").Str(), member("add")) - t.size(member("key").Str(), member("erase"))
	case setNode, releaseNode:
		old = t.g.NodeProperties(graph.NodeID(member("id").Int()))
	case setRelationship:
		old = t.g.RelationshipProperties(graph.RelationshipID(member("id").Int()))
	case createRelationship:
		t.use(t.types, member("type").Str())
		bytes = recordBytes
	case createEntity, createNode:
		bytes = recordBytes
	default:
		return 0
	}
	set := member("set").Map()
	for i := range set.Len() {
		name, v := set.At(i)
		was, _ := old.Lookup(name)
		bytes += t.size(name, v) - t.size(name, was)
	}
	return bytes
}
