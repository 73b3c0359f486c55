package apoc

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

// sample is what some nodes of each label, and the relationships that leave them, tell about a graph.
type sample struct {
	context *fn.Context
	// size is about how many nodes of each label are looked at, or -1 for all.
	size int64
	// part holds the nodes to look at; nil for the whole graph.
	part          *entitySet
	labels, types nameFilter
	nodes         []*profile
	relationships []*profile
	byType        map[graph.Type]*profile
	indexes       []graph.IndexDefinition
	constraints   []graph.ConstraintDefinition
	// restricted means that the query may not see indexes and constraints.
	restricted bool
}

// profile describes a label or a type.
type profile struct {
	describe.NameCount
	entity     graph.EntityKind
	properties []sampledProperty
	seen       map[graph.PropertyKey]bool
	// connections are the types that leave a label, or the labels that a type leaves.
	connections []*connection
}

// sampledProperty is a property as the first entity that has it shows it.
type sampledProperty struct {
	name string
	kind value.Kind
	// node is that entity, or its start.
	node graph.NodeID
}

// connection describes the relationships of a type that leave the nodes of a label.
type connection struct {
	label string
	typ   *profile
	// nodes is how many have such relationships, and out and in are the sums of their degrees.
	nodes, out, in int64
	// several is true if a node has more than one.
	several bool
	others  []string
	seen    map[graph.Label]bool
}

const (
	defaultSample = 1000
	// profileBytes is the size of a profile or a connection, with what describes it in a result.
	profileBytes = 1024
)

func takeSample(c *fn.Context, config value.Value, part *entitySet) (s *sample, err error) {
	options := settings{m: mapOrEmpty(config)}
	s = &sample{
		context: c, size: options.number("sample", defaultSample), part: part, byType: map[graph.Type]*profile{},
		indexes: c.Indexes(), constraints: c.Constraints(), restricted: c.CheckSchemaAccess() != nil,
	}
	if s.size == 0 {
		options.fail(invalid("sample must be positive, or -1 for all nodes"))
	}
	if s.labels, s.types, err = metaFilters(c, config); err != nil || options.err != nil {
		return nil, cmp.Or(err, options.err)
	}
	if err := s.addTypes(); err != nil {
		return nil, err
	}
	for _, label := range describe.Labels(c.Graph) {
		if label.Count > 0 && !s.labels.leavesOut(label.Name) {
			if err := s.addLabel(label); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

func (s *sample) addTypes() error {
	g := s.context.Graph
	inPart := map[graph.Type]bool{}
	if s.part != nil {
		for _, v := range s.part.relationships {
			r, _ := g.Relationship(v.RelationshipID())
			inPart[r.Type] = true
		}
	}
	for _, counted := range describe.RelationshipTypes(g) {
		t, _ := g.Type(counted.Name)
		if counted.Count == 0 || s.types.leavesOut(counted.Name) || s.part != nil && !inPart[t] {
			continue
		}
		if err := s.context.Charge(profileBytes); err != nil {
			return err
		}
		s.byType[t] = &profile{NameCount: counted, entity: graph.RelationshipEntity, seen: map[graph.PropertyKey]bool{}}
		s.relationships = append(s.relationships, s.byType[t])
	}
	return nil
}

// addLabel looks at nodes in equal steps, so that old and new ones are seen.
func (s *sample) addLabel(counted describe.NameCount) error {
	c, g := s.context, s.context.Graph
	if err := c.Charge(profileBytes); err != nil {
		return err
	}
	p := &profile{NameCount: counted, entity: graph.NodeEntity, seen: map[graph.PropertyKey]bool{}}
	s.nodes = append(s.nodes, p)
	label, _ := g.Label(counted.Name)
	stride := max(1, int(int64(counted.Count)/s.size))
	step := 0
	connections := map[graph.Type]*connection{}
	all := g.NodesWithLabel(label)
	for id, ok := all.Next(); ok; id, ok = all.Next() {
		err := c.Poll(step)
		if err == nil && (s.part == nil && step%stride == 0 || s.part != nil && s.part.hasNode(id)) {
			err = cmp.Or(s.addProperties(p, value.Node(id), id), s.addRelationships(p, connections, id))
		}
		step++
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *sample) addProperties(p *profile, entity value.Value, node graph.NodeID) (err error) {
	g := s.context.Graph
	visit := func(key graph.PropertyKey, v value.Value) bool {
		if !p.seen[key] {
			if err = s.context.Charge(profileBytes); err != nil {
				return false
			}
			p.seen[key], p.properties = true, append(p.properties, sampledProperty{g.PropertyKeyName(key), v.Kind(), node})
		}
		err = s.context.Worked(v)
		return err == nil
	}
	if entity.Kind() == value.KindNode {
		g.VisitNodeProperties(node, visit)
	} else {
		g.VisitRelationshipProperties(entity.RelationshipID(), visit)
	}
	return cmp.Or(err, s.context.Charge(0))
}

func (s *sample) addRelationships(p *profile, connections map[graph.Type]*connection, node graph.NodeID) error {
	g := s.context.Graph
	counted := map[graph.Type]bool{}
	var labels []graph.Label
	return eachRelationship(s.context, node, []follow{{direction: graph.Outgoing}}, func(e *graph.Expansion) error {
		typ := s.byType[e.Type()]
		if typ == nil {
			return nil
		}
		one := connections[e.Type()]
		if one == nil {
			if err := s.context.Charge(profileBytes); err != nil {
				return err
			}
			one = &connection{label: p.Name, typ: typ, seen: map[graph.Label]bool{}}
			connections[e.Type()], p.connections, typ.connections = one, append(p.connections, one), append(typ.connections, one)
		}
		if !counted[e.Type()] {
			counted[e.Type()] = true
			out := g.Degree(node, graph.Outgoing, []graph.Type{e.Type()})
			in := g.Degree(node, graph.Incoming, []graph.Type{e.Type()})
			one.nodes++
			one.out += int64(out)
			one.in += int64(in)
			one.several = one.several || out > 1
		}
		labels = g.NodeLabels(e.Other(), labels[:0])
		for _, l := range labels {
			if !one.seen[l] && !s.labels.leavesOut(g.LabelName(l)) {
				if err := s.context.Charge(profileBytes); err != nil {
					return err
				}
				one.seen[l], one.others = true, append(one.others, g.LabelName(l))
			}
		}
		return s.addProperties(typ, value.Relationship(e.Relationship()), node)
	})
}

// guarded returns whether a property is in a uniqueness constraint, an index and an existence constraint; nulls if the query may
// not know. As in APOC, a key constraint is neither.
func (s *sample) guarded(p *profile, property string) (unique, indexed, existence value.Value) {
	if s.restricted {
		return value.Null, value.Null, value.Null
	}
	constrained := func(kind graph.ConstraintKind) value.Value {
		return value.Bool(slices.ContainsFunc(s.constraints, func(d graph.ConstraintDefinition) bool {
			return d.Kind == kind && d.Entity == p.entity && d.LabelOrType == p.Name && slices.Contains(d.Properties, property)
		}))
	}
	return constrained(graph.Unique), value.Bool(slices.ContainsFunc(s.indexes, func(x graph.IndexDefinition) bool {
		return x.Entity == p.entity && slices.Contains(x.LabelsOrTypes, p.Name) && slices.Contains(x.Properties, property)
	})), constrained(graph.Exists)
}

// otherLabels returns, for a unique property of nodes, the other labels of the first node that has it.
func (s *sample) otherLabels(p *profile, property sampledProperty, unique value.Value) (value.Value, error) {
	if p.entity != graph.NodeEntity || unique.IsNull() || !unique.Bool() {
		return empty, nil
	}
	labels := slices.DeleteFunc(slices.Clone(s.context.Graph.LabelStrings(property.node)), func(l string) bool { return l == p.Name })
	return texts(labels), s.context.Charge(grownBytes * len(labels))
}
