package fn

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

// This file builds the small graph that describes a real one, for db.schema.visualization and apoc.meta.graph.

// SchemaGraphCounts gives the properties of a relationship. With it, the nodes have the property count.
type SchemaGraphCounts func(describe.Pattern) *value.Map

// YieldSchemaGraph yields a node for each label and a relationship for each pattern, and makes their graph that of the context. Their ids
// are above all of the real graph. counts may be nil.
func YieldSchemaGraph(c *Context, found *describe.Description, counts SchemaGraphCounts, yield func([]value.Value) error) error {
	permitted := c.CheckSchemaAccess() == nil
	meta := c.Graph.Meta()
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	draft.UseIDs(meta.NextNode, meta.NextRelationship)
	byLabel := map[string]graph.NodeID{}
	var nodes, relationships []value.Value
	for _, label := range found.Labels {
		var b value.MapBuilder
		b.Set("name", value.String(label.Name))
		if permitted {
			addSchema(&b, label.Name, found)
		}
		if counts != nil {
			b.Set("count", value.Int(int64(label.Count)))
		}
		id, err := draft.CreateNode([]string{label.Name}, b.Map())
		if err != nil {
			return err
		}
		byLabel[label.Name] = id
		nodes = append(nodes, value.Node(id))
	}
	for _, p := range found.Patterns {
		if err := c.Charge(0); err != nil {
			return err
		}
		from, known := byLabel[p.From]
		to, both := byLabel[p.To]
		if !known || !both {
			continue
		}
		properties := value.NewMap([]string{"name"}, []value.Value{value.String(p.Type)})
		if counts != nil {
			properties = counts(p)
		}
		id, err := draft.CreateRelationship(p.Type, from, to, properties)
		if err != nil {
			return err
		}
		relationships = append(relationships, value.Relationship(id))
	}
	c.Graph = draft.Graph()
	return yield([]value.Value{value.List(nodes), value.List(relationships)})
}

// addSchema adds the indexes and constraints of a label.
func addSchema(b *value.MapBuilder, label string, found *describe.Description) {
	var indexes, constraints []value.Value
	for _, x := range found.Indexes {
		if x.Entity == graph.NodeEntity && slices.Contains(x.LabelsOrTypes, label) {
			indexes = append(indexes, value.String(strings.Join(x.Properties, ",")))
		}
	}
	for _, d := range found.Constraints {
		if d.Entity == graph.NodeEntity && d.LabelOrType == label {
			constraints = append(constraints, value.String(d.Type()+"("+strings.Join(d.Properties, ",")+")"))
		}
	}
	b.Set("indexes", value.List(indexes))
	b.Set("constraints", value.List(constraints))
}
