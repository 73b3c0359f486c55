// Package viewtest draws graphs, roles and writes for the tests of views, and strips a graph in the simplest way. It shares no code
// with the views of package graph.
package viewtest

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

var unlimited = graph.DraftLimits{MaxOperations: 1 << 30, MaxBytes: 1 << 40}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Strip returns a new database with the indexes of g, and with what a reader sees of its entities.
func Strip(g *graph.Graph, role graph.Role, attributes *value.Map) *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, unlimited)
	for _, x := range g.Schema().Indexes() {
		for d.Graph().Meta().NextSchema < x.ID { // the ids of constraints
			must(d.CreateIndex(graph.IndexDefinition{Name: "gap", LabelsOrTypes: []string{"gap"}, Properties: []string{"gap"}}))
			must(0, d.DropIndex("gap"))
		}
		x.OwningConstraint = ""
		if x.Kind == graph.RangeIndex {
			x.Settings = nil
		}
		must(d.CreateIndex(x))
	}
	nodes := g.Nodes()
	for id, more := nodes.Next(); more; id, more = nodes.Next() {
		if seen, visible := Seen(role, attributes, graph.NodeEntity, g.LabelStrings(id), g.NodeProperties(id)); visible {
			d.UseIDs(uint64(id), 0)
			must(d.CreateNode(g.LabelStrings(id), seen))
		}
	}
	relationships := g.Relationships()
	for id, more := relationships.Next(); more; id, more = relationships.Next() {
		r, _ := g.Relationship(id)
		seen, visible := Seen(role, attributes, graph.RelationshipEntity, []string{g.TypeName(r.Type)}, g.RelationshipProperties(id))
		if visible && d.Peek().HasNode(r.Start) && d.Peek().HasNode(r.End) {
			d.UseIDs(0, uint64(id))
			must(d.CreateRelationship(g.TypeName(r.Type), r.Start, r.End, seen))
		}
	}
	must(0, d.FreeUnusedNames())
	return must(graph.BuildAll(d.Graph()))
}

// Seen returns the properties that a reader sees of an entity with some labels or a type, and whether the reader sees it at all.
func Seen(role graph.Role, attributes *value.Map, entity graph.EntityKind, names []string, properties *value.Map) (*value.Map, bool) {
	has := func(action graph.Action, covers func(property string) bool) bool {
		return slices.ContainsFunc(role.Privileges, func(p graph.Privilege) bool {
			fails := func(c graph.Condition) bool { return !holds(c, attributes, properties) }
			return p.Action == action && p.Entity == entity && (p.Name == "" || slices.Contains(names, p.Name)) && covers(p.Property) && !slices.ContainsFunc(p.Conditions, fails)
		})
	}
	var seen value.MapBuilder
	for i := range properties.Len() {
		key, v := properties.At(i)
		covers := func(property string) bool { return property == "" || property == key }
		if has(graph.GrantMatch, covers) && !has(graph.DenyRead, covers) {
			seen.Set(key, v)
		}
	}
	whichever := func(string) bool { return true }
	return seen.Map(), has(graph.GrantMatch, whichever) && !has(graph.DenyTraverse, whichever)
}

func holds(c graph.Condition, attributes, properties *value.Map) bool {
	operand, _ := attributes.Lookup(c.Attribute)
	if c.Attribute == "" {
		operand = must(value.DecodeTrusted(c.Literal))
	}
	stored, _ := properties.Lookup(c.Property)
	equal := func(v value.Value) bool { return value.Equal(stored, v) == value.True }
	if c.In && operand.Kind() == value.KindList {
		return slices.ContainsFunc(operand.List(), equal)
	}
	return equal(operand)
}
