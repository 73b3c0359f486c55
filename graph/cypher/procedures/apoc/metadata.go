package apoc

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

var dataColumns = []string{"label", "property", "count", "unique", "index", "existence", "type", "array", "sample", "left", "right", "other", "otherLabels", "elementType"}

// typeWord returns the type of a property in APOC's words, and whether it is a list.
func (p sampledProperty) typeWord() (word, list value.Value) {
	if p.kind == value.KindList || p.kind == value.KindBytes {
		return value.String("LIST"), value.Bool(true)
	}
	return value.String(cmp.Or(typeNames[p.kind], p.kind.String())), value.Bool(false)
}

func (p *profile) elementType() value.Value {
	return value.String(when(p.entity == graph.NodeEntity, "node", "relationship"))
}

func metaData(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return yieldData(c, args[0], nil, yield)
}

// metaDataOf describes the nodes in a map, or in the result of a query.
func metaDataOf(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	part := &entitySet{context: c}
	if args[0].Kind() != value.KindString {
		if _, ok := mapOrEmpty(args[0]).Lookup("nodes"); !ok {
			return invalid("graph must be a query, or a map with nodes and relationships")
		}
		if err := part.add(args[0]); err != nil {
			return err
		}
		return yieldData(c, args[1], part, yield)
	}
	err := c.Queries.Run(args[0].Str(), nil, func(_ []string, row []value.Value) error { return part.add(value.List(row)) })
	if err == nil {
		err = part.addEnds()
	}
	if err == nil && (&settings{m: mapOrEmpty(args[1])}).flag("addRelationshipsBetweenNodes", true) {
		err = part.addBetween()
	}
	if err != nil {
		return err
	}
	return yieldData(c, args[1], part, yield)
}

func yieldData(c *fn.Context, config value.Value, part *entitySet, yield func([]value.Value) error) error {
	s, err := takeSample(c, config, part)
	if err != nil {
		return err
	}
	no := value.Bool(false)
	zero := value.Int(0)
	for _, p := range slices.Concat(s.relationships, s.nodes) {
		for _, one := range p.connections {
			err := yield([]value.Value{
				value.String(p.Name), value.String(when(p == one.typ, one.label, one.typ.Name)), value.Int(one.nodes), no, no, no, value.String("RELATIONSHIP"),
				value.Bool(one.several), value.Null, value.Int(one.out / one.nodes), value.Int(one.in / one.nodes), texts(one.others), empty, p.elementType(),
			})
			if err != nil {
				return err
			}
		}
		for _, property := range p.properties {
			unique, indexed, existence := s.guarded(p, property.name)
			word, list := property.typeWord()
			others, err := s.otherLabels(p, property, unique)
			if err == nil {
				err = yield([]value.Value{
					value.String(p.Name), value.String(property.name), zero, unique, indexed, existence, word, list, value.Null, zero, zero, empty, others, p.elementType(),
				})
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func metaSchema(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s, err := takeSample(c, args[0], nil)
	if err != nil {
		return err
	}
	properties := map[*profile]value.Value{}
	reaching := map[string][]*connection{}
	isLabel := map[string]bool{}
	for _, p := range s.nodes {
		isLabel[p.Name] = true
		for _, one := range p.connections {
			for _, other := range one.others {
				reaching[other] = append(reaching[other], one)
			}
		}
	}
	var b value.MapBuilder
	for _, p := range slices.Concat(s.relationships, s.nodes) {
		var labels value.Value
		if properties[p], labels, err = s.describeProperties(p); err != nil {
			return err
		}
		about := []any{"type", p.elementType(), "count", value.Int(int64(p.Count)), "properties", properties[p]}
		if p.entity == graph.NodeEntity {
			b.Set(p.Name, record(append(about, "labels", labels, "relationships", describeConnections(p.connections, reaching[p.Name], properties))...))
		} else {
			b.Set(p.Name+when(isLabel[p.Name], " (RELATIONSHIP)", ""), record(about...))
		}
	}
	return yield([]value.Value{value.MapOf(b.Map())})
}

// describeProperties also returns the other labels of a node with a unique property.
func (s *sample) describeProperties(p *profile) (properties, labels value.Value, err error) {
	var b value.MapBuilder
	labels = empty
	for _, property := range p.properties {
		unique, indexed, existence := s.guarded(p, property.name)
		word, list := property.typeWord()
		others, err := s.otherLabels(p, property, unique)
		if err = cmp.Or(err, s.context.Charge(0)); err != nil {
			return value.Null, value.Null, err
		}
		if len(others.List()) > 0 {
			labels = others
		}
		node := p.entity == graph.NodeEntity
		b.Set(property.name, record("type", word, "indexed", indexed, "existence", existence, when(node, "unique", "array"), when(node, unique, list)))
	}
	return value.MapOf(b.Map()), labels, nil
}

// describeConnections returns the types at a label. As in APOC, a type in both directions is outgoing and has the labels of both, and
// count is that of the opposite direction at the start of the first connection.
func describeConnections(leaving, reaching []*connection, properties map[*profile]value.Value) value.Value {
	first := map[*profile]int{}
	labels := map[*profile][]string{}
	all := slices.Concat(leaving, reaching)
	for i, one := range all {
		if _, known := first[one.typ]; !known {
			first[one.typ] = i
		}
		for _, label := range when(i < len(leaving), one.others, []string{one.label}) {
			if !slices.Contains(labels[one.typ], label) {
				labels[one.typ] = append(labels[one.typ], label)
			}
		}
	}
	var b value.MapBuilder
	for typ, i := range first {
		out := i < len(leaving)
		b.Set(typ.Name, record(
			"direction", value.String(when(out, "out", "in")), "count", value.Int(when(out, all[i].in, all[i].out)), "labels", texts(labels[typ]), "properties", properties[typ],
		))
	}
	return value.MapOf(b.Map())
}
