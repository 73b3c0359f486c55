package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

func metaProcedures() []*fn.Procedure {
	config := []fn.Param{{Name: "config", Types: fn.Map}}
	return []*fn.Procedure{
		{
			Name: "apoc.meta.data", Description: "the properties of each label and type, and which labels the types connect, from a sample", Params: config, Optional: 1,
			Columns: []string{"label", "property", "count", "unique", "index", "existence", "type", "array", "sample", "left", "right", "other", "otherLabels", "elementType"},
			Call:    metaData,
		}, {
			Name: "apoc.meta.schema", Description: "the same as a map from each label and type to a description", Params: config, Optional: 1,
			Columns: []string{"value"}, Call: metaSchema,
		}, {
			Name: "apoc.meta.graph", Description: "a node for each label, with its `name` and `count`, and the relationships that a sample finds between them, with `type`, `count`, `out` and `in`", Params: config, Optional: 1,
			Columns: []string{"nodes", "relationships"}, Apart: true, Call: metaGraph,
		}, {
			Name: "apoc.meta.subGraph", Description: "the same for some `labels` and `rels`", Params: config,
			Columns: []string{"nodes", "relationships"}, Apart: true, Call: metaGraph,
		}, {
			Name: "apoc.meta.stats", Description: "exact counts of nodes, relationships, labels and types. For `relTypes` and `stats` it reads all relationships",
			Columns: statsColumns, Call: metaStats,
		},
	}
}

// schema is a description of a graph with look-ups.
type schema struct {
	describe.Description
	// restricted means that the query may not see indexes and constraints.
	restricted bool
}

// survey describes the graph. The configuration can name the labels and types to include or exclude.
func survey(c *fn.Context, config value.Value) (*schema, error) {
	found, err := describe.Graph(c.Graph, func() error { return c.Charge(0) })
	if err != nil {
		return nil, err
	}
	labels, err := newNameFilter(c, config, []string{"includeLabels", "labels"}, []string{"excludeLabels", "excludes"})
	if err != nil {
		return nil, err
	}
	types, err := newNameFilter(c, config, []string{"includeRels", "rels"}, []string{"excludeRels", "excludes"})
	if err != nil {
		return nil, err
	}
	s := &schema{Description: found, restricted: c.CheckSchemaAccess() != nil}
	s.Labels = slices.DeleteFunc(s.Labels, func(n describe.Name) bool { return labels.leavesOut(n.Name) })
	s.RelationshipTypes = slices.DeleteFunc(s.RelationshipTypes, func(n describe.Name) bool { return types.leavesOut(n.Name) })
	s.Patterns = slices.DeleteFunc(s.Patterns, func(p describe.Pattern) bool {
		return p.From == "" || p.To == "" || labels.leavesOut(p.From) || types.leavesOut(p.Type) || labels.leavesOut(p.To)
	})
	return s, nil
}

// nameFilter holds the labels, or the types, that a configuration includes and excludes.
type nameFilter struct{ include, exclude *bag }

func newNameFilter(c *fn.Context, config value.Value, include, exclude []string) (f nameFilter, err error) {
	if f.include, err = named(c, config, include); err == nil {
		f.exclude, err = named(c, config, exclude)
	}
	return f, err
}

// named returns the names in some lists of a configuration.
func named(c *fn.Context, config value.Value, keys []string) (*bag, error) {
	s := settings{m: mapOrEmpty(config)}
	names, _ := bagOf(c, nil)
	for _, key := range keys {
		if list := s.get(key, fn.List); !list.IsNull() {
			for _, name := range list.List() {
				if _, err := names.add(name); err != nil {
					return nil, err
				}
			}
		}
	}
	return names, s.err
}

func (f nameFilter) leavesOut(name string) bool {
	return f.exclude.count(value.String(name)) > 0 || len(f.include.entries) > 0 && f.include.count(value.String(name)) == 0
}

// guarded returns whether a property is unique, indexed and always there; nulls if the query may not know.
func (s *schema) guarded(entity graph.EntityKind, labelOrType, property string) (_, _, _ value.Value) {
	if s.restricted {
		return value.Null, value.Null, value.Null
	}
	var unique, indexed, existence bool
	for _, x := range s.Indexes {
		indexed = indexed || x.Entity == entity && slices.Contains(x.LabelsOrTypes, labelOrType) && slices.Contains(x.Properties, property)
	}
	for _, constraint := range s.Constraints {
		if constraint.Entity != entity || constraint.LabelOrType != labelOrType || !slices.Contains(constraint.Properties, property) {
			continue
		}
		unique = unique || constraint.OwnedIndex != "" && len(constraint.Properties) == 1
		existence = existence || constraint.Kind.Mandatory()
	}
	return value.Bool(unique), value.Bool(indexed), value.Bool(existence)
}

// ends is a type of relationship that leaves or reaches a label, with the labels at the other end.
type ends struct {
	typ, label string
	others     []string
	count      uint64
}

// ends returns the types that leave each label, or with reversed those that reach it.
func (s *schema) ends(reversed bool) []ends {
	var all []ends
	for _, p := range s.Patterns {
		label, other := p.From, p.To
		if reversed {
			label, other = other, label
		}
		at := slices.IndexFunc(all, func(e ends) bool { return e.typ == p.Type && e.label == label })
		if at < 0 {
			at, all = len(all), append(all, ends{typ: p.Type, label: label})
		}
		all[at].others = append(all[at].others, other)
		all[at].count += p.Count
	}
	return all
}

// typeWords maps the names of types in Cypher to those in APOC, where they differ.
var typeWords = func() map[string]string {
	words := map[string]string{}
	for kind, name := range typeNames {
		words[kind.String()] = name
	}
	return words
}()

func typeWord(p describe.Property) string {
	if word, ok := typeWords[p.Kinds[0]]; ok {
		return word
	}
	return p.Kinds[0]
}

func metaData(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s, err := survey(c, args[0])
	if err != nil {
		return err
	}
	for _, group := range []struct {
		entity graph.EntityKind
		word   string
		names  []describe.Name
	}{{graph.NodeEntity, "node", s.Labels}, {graph.RelationshipEntity, "relationship", s.RelationshipTypes}} {
		for _, name := range group.names {
			for _, p := range name.Properties {
				unique, indexed, existence := s.guarded(group.entity, name.Name, p.Name)
				err := yield([]value.Value{
					value.String(name.Name), value.String(p.Name), value.Int(int64(p.Count)), unique, indexed, existence,
					value.String(typeWord(p)), value.Bool(p.Kinds[0] == "LIST"), value.Null, value.Int(0), value.Int(0), empty, empty, value.String(group.word),
				})
				if err != nil {
					return err
				}
			}
		}
	}
	for _, e := range s.ends(false) {
		if err := yield(connection(c, e, e.label, e.typ, "node")); err != nil {
			return err
		}
		if err := yield(connection(c, e, e.typ, e.label, "relationship")); err != nil {
			return err
		}
	}
	return nil
}

// connection is the row of apoc.meta.data for a type that leaves a label. Its figures are averages for a node.
func connection(c *fn.Context, e ends, label, property, word string) []value.Value {
	perNode := func(labels ...string) value.Value {
		nodes := uint64(0)
		for _, name := range labels {
			if l, ok := c.Graph.Label(name); ok {
				nodes += c.Graph.LabelCount(l)
			}
		}
		return value.Int(int64(e.count / max(1, nodes)))
	}
	no := value.Bool(false)
	return []value.Value{
		value.String(label), value.String(property), value.Int(int64(e.count)), no, no, no, value.String("RELATIONSHIP"), value.Bool(len(e.others) > 1), value.Null,
		perNode(e.label), perNode(e.others...), texts(e.others), empty, value.String(word),
	}
}

func metaSchema(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s, err := survey(c, args[0])
	if err != nil {
		return err
	}
	var b value.MapBuilder
	outgoing, incoming := s.ends(false), s.ends(true)
	for _, t := range s.RelationshipTypes {
		b.Set(t.Name, record("type", value.String("relationship"), "count", value.Int(int64(t.Count)), "properties", s.properties(graph.RelationshipEntity, t)))
	}
	for _, l := range s.Labels {
		var relationships value.MapBuilder
		for direction, list := range [][]ends{incoming, outgoing} { // a type in both directions counts as outgoing
			for _, e := range list {
				if e.label == l.Name {
					relationships.Set(e.typ, s.relationship(e, []string{"in", "out"}[direction]))
				}
			}
		}
		b.Set(l.Name, record(
			"type", value.String("node"), "count", value.Int(int64(l.Count)), "labels", empty, "properties", s.properties(graph.NodeEntity, l),
			"relationships", value.MapOf(relationships.Map()),
		))
	}
	return yield([]value.Value{value.MapOf(b.Map())})
}

func (s *schema) properties(entity graph.EntityKind, name describe.Name) value.Value {
	var b value.MapBuilder
	for _, p := range name.Properties {
		unique, indexed, existence := s.guarded(entity, name.Name, p.Name)
		b.Set(p.Name, record(
			"type", value.String(typeWord(p)), "array", value.Bool(p.Kinds[0] == "LIST"), "unique", unique, "indexed", indexed,
			"existence", existence,
		))
	}
	return value.MapOf(b.Map())
}

func (s *schema) relationship(e ends, direction string) value.Value {
	properties := noEntries
	for _, t := range s.RelationshipTypes {
		if t.Name == e.typ {
			properties = s.properties(graph.RelationshipEntity, t)
		}
	}
	return record("direction", value.String(direction), "count", value.Int(int64(e.count)), "labels", texts(e.others), "properties", properties)
}
