package viewtest

import (
	"math"
	"strings"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// The names and values of what is drawn. They are few, so that rules often match, and names often go out of use.
var (
	labels = []string{"A", "B", "C", "D"}
	types  = []string{"R", "S", "T"}
	keys   = []string{"a", "b", "c", "d"}

	ann, bob = value.String("ann"), value.String("bob")
	one, two = value.Int(1), value.Int(2)
	operands = []value.Value{ann, bob, one, value.List([]value.Value{ann, bob}), value.List([]value.Value{one, two}), value.List(nil)}
	values   = append([]value.Value{
		ann, one, two, value.Float(1), value.String("1"), value.Float(math.NaN()), value.List([]value.Value{value.Float(1), value.Float(2)}),
		value.List([]value.Value{value.Float(3), value.Float(1)}), value.String(strings.Repeat("ann and others ", 80)),
	}, operands...)
)

func pick[T any](t *rapid.T, name string, from ...T) T { return rapid.SampledFrom(from).Draw(t, name) }

func upTo(t *rapid.T, name string, most int) int { return rapid.IntRange(0, most).Draw(t, name) }

// DrawRole draws a role with the name member.
func DrawRole(t *rapid.T) graph.Role {
	role := graph.Role{Name: "member"}
	for range 2 + upTo(t, "privileges", 8) {
		p := graph.Privilege{
			Action: pick(t, "action", graph.GrantMatch, graph.GrantMatch, graph.GrantMatch, graph.GrantMatch, graph.DenyRead, graph.DenyTraverse),
			Entity: pick(t, "entity", graph.NodeEntity, graph.RelationshipEntity, graph.NodeEntity),
		}
		p.Name = pick(t, "label", "", "A", "B", "C", "D")
		if p.Entity == graph.RelationshipEntity {
			p.Name = pick(t, "type", "", "R", "S", "T")
		}
		if p.Action != graph.DenyTraverse {
			p.Property = pick(t, "property", "", "a", "b", "c", "")
		}
		for i := upTo(t, "conditions", 2); i > 0 && p.Action == graph.GrantMatch && p.Entity == graph.NodeEntity; i-- {
			c := graph.Condition{Property: pick(t, "key", "a", "b"), In: rapid.Bool().Draw(t, "in"), Attribute: pick(t, "attribute", "user", "teams", "")}
			if c.Attribute == "" {
				literal := pick(t, "literal", operands...)
				c.Literal = value.AppendEncoded(nil, literal)
				c.In = c.In && literal.Kind() == value.KindList
			}
			p.Conditions = append(p.Conditions, c)
		}
		role.Add(p)
	}
	return role
}

// DrawAttributes draws some of the attributes that DrawRole uses.
func DrawAttributes(t *rapid.T) *value.Map {
	var attributes value.MapBuilder
	for _, name := range []string{"user", "teams"} {
		if upTo(t, "missing", 4) < 4 {
			attributes.Set(name, pick(t, name, operands...))
		}
	}
	return attributes.Map()
}

// DrawGraph draws a graph with indexes of all kinds, a constraint, an expiry rule and a state record.
func DrawGraph(t *rapid.T) *graph.Graph {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, unlimited)
	for _, x := range []graph.IndexDefinition{
		{Name: "first", LabelsOrTypes: []string{"A"}, Properties: []string{"a"}},
		{Name: "both", LabelsOrTypes: []string{"B"}, Properties: []string{"a", "b"}},
		{Name: "edges", Entity: graph.RelationshipEntity, LabelsOrTypes: []string{"R"}, Properties: []string{"a"}},
		{Name: "words", Kind: graph.FulltextIndex, LabelsOrTypes: []string{"A", "B"}, Properties: []string{"a", "b"}},
		{Name: "near", Kind: graph.VectorIndex, LabelsOrTypes: []string{"A"}, Properties: []string{"b"}},
	} {
		if upTo(t, "without "+x.Name, 3) < 3 {
			must(d.CreateIndex(x))
		}
	}
	if rapid.Bool().Draw(t, "constraints") {
		must(d.CreateConstraint(graph.ConstraintDefinition{Name: "unique", LabelOrType: "A", Properties: []string{"serial"}}))
		must(d.CreateConstraint(graph.ConstraintDefinition{
			Name: "typed", Kind: graph.Typed, LabelOrType: "B", Properties: []string{"at"}, PropertyType: graph.ParsePropertyType("ZONED DATETIME"),
		}))
		period := value.NewMap([]string{graph.ExpirySetting}, []value.Value{value.DurationOf(value.Duration{Days: 1})})
		must(d.CreateIndex(graph.IndexDefinition{Name: "rule", LabelsOrTypes: []string{"B"}, Properties: []string{"at"}, Settings: period}))
		must(0, graph.SetState(d, "note", "not for readers"))
	}
	for range 4 + upTo(t, "nodes", 30) {
		createNode(t, d)
	}
	for range upTo(t, "changes", 60) {
		change(t, d)
	}
	return d.Graph()
}

// DrawWrite returns the version after a few drawn changes.
func DrawWrite(t *rapid.T, g *graph.Graph) *graph.Graph {
	d := graph.NewDraft(g, graph.VersionID{Sequence: g.Stamp().Sequence + 1}, unlimited)
	for range 1 + upTo(t, "changes", 12) {
		change(t, d)
		must(0, d.FreeUnusedNames()) // the next change may give their ids to other names
	}
	return d.Graph()
}

func drawProperties(t *rapid.T) *value.Map {
	var properties value.MapBuilder
	for _, key := range keys[:upTo(t, "keys", 3)] {
		properties.Set(key, pick(t, "value", values...))
	}
	return properties.Map()
}

// createNode leaves a gap before the node's id, so that even a small graph has several pages.
func createNode(t *rapid.T, d *graph.Draft) {
	d.UseIDs(d.Graph().Meta().NextNode+pick[uint64](t, "gap", 0, 0, 0, 40, 5000), 0)
	must(d.CreateNode(rapid.SliceOfN(rapid.SampledFrom(labels[:3]), 0, 2).Draw(t, "labels"), drawProperties(t)))
}

func idsOf[ID any](next func() (ID, bool)) (ids []ID) {
	for id, more := next(); more; id, more = next() {
		ids = append(ids, id)
	}
	return ids
}

func change(t *rapid.T, d *graph.Draft) {
	g := d.Graph()
	nodeCursor := g.Nodes()
	relationshipCursor := g.Relationships()
	nodes := idsOf(nodeCursor.Next)
	relationships := idsOf(relationshipCursor.Next)
	if len(nodes) == 0 {
		createNode(t, d)
		return
	}
	node := pick(t, "node", nodes...)
	key := pick(t, "key", keys...)
	v := pick(t, "value", append([]value.Value{value.Null, value.Null}, values...)...)
	switch kind := upTo(t, "change", 11); {
	case kind <= 2 || kind >= 10 && len(relationships) == 0:
		d.UseIDs(0, g.Meta().NextRelationship+pick[uint64](t, "gap", 0, 0, 40))
		must(d.CreateRelationship(pick(t, "type", types...), node, pick(t, "end", nodes...), drawProperties(t)))
	case kind <= 4:
		must(d.SetNodeProperty(node, key, v))
	case kind == 5: // as many properties as before, and as many labels
		must(d.SetNodeProperty(node, key, value.Null))
		must(d.SetNodeProperty(node, pick(t, "other key", keys...), v))
		must(d.RemoveLabels(node, []string{pick(t, "label", labels...)}))
		fallthrough
	case kind == 6:
		must(d.AddLabels(node, []string{pick(t, "label", labels...)}))
	case kind == 7:
		must(d.RemoveLabels(node, []string{pick(t, "label", labels...)}))
	case kind == 8:
		createNode(t, d)
	case kind == 9:
		for around := g.Expand(node, graph.Both, nil); around.Next(); {
			must(0, d.DeleteRelationship(around.Relationship()))
		}
		must(0, d.DeleteNode(node))
	case kind == 10:
		r := pick(t, "relationship", relationships...)
		must(d.SetRelationshipProperty(r, pick(t, "other key", keys...), value.Null))
		must(d.SetRelationshipProperty(r, key, v))
	default:
		must(0, d.DeleteRelationship(pick(t, "relationship", relationships...)))
	}
}
