package gds

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// filter is gds.graph.filter.
func filter(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	o := newOptions("gds.graph.filter", args[4])
	r := newRunner(c, o.threads("concurrency"))
	parameters := o.parameters()
	began := r.nowMs()
	name, nameErr := nameOf("graphName", args[0])
	from, err := find(c, args[1])
	if err = cmp.Or(nameErr, o.check(), err, checkFree(c, name)); err != nil {
		return err
	}
	nodes, nodeErr := (&predicates{"nodeFilter", "n", parameters, from.hasLabel, from.nodeOperand}).compile(r, args[2])
	edges, err := (&predicates{"relationshipFilter", "r", parameters, from.hasType, from.edgeOperand(r)}).compile(r, args[3])
	err = cmp.Or(nodeErr, err)
	if err != nil {
		return err
	}
	o.used["nodeFilter"], o.used["relationshipFilter"] = args[2], args[3]
	b := &subgraph{runner: r, from: from, p: &projection{configuration: o.inEffect()}, units: 4 + len(args[2].Str()) + len(args[3].Str())}
	if err := b.build(nodes, edges); err != nil {
		return err
	}
	if err := add(c, name, b.p); err != nil {
		return err
	}
	return yield([]value.Value{args[1], args[2], args[3], args[0], integer(len(b.p.ids)), integer(b.p.edges()), value.Int(r.nowMs() - began)})
}

func (p *projection) hasLabel(name string) (predicate, error) {
	l, err := p.label(name)
	return func(e element) bool { return l.members.has(e.at) }, err
}

func (p *projection) hasType(name string) (predicate, error) {
	s, err := p.typed(name)
	return func(e element) bool { return p.relationships[e.part] == s }, err
}

func (p *projection) nodeOperand(name string) (operand, error) {
	c, err := p.property(name)
	if err == nil && c.typeName != typeInteger && c.typeName != typeFloat {
		err = invalid("the node property %q must be a number, found %s", name, c.typeName)
	}
	return func(e element) value.Value { return c.at(e.at) }, err
}

func (p *projection) edgeOperand(r *runner) func(string) (operand, error) {
	return func(name string) (operand, error) {
		positions, err := allocate[int](r, len(p.relationships))
		for i := 0; i < len(positions) && err == nil; i++ {
			positions[i], err = slices.Index(p.relationships[i].keys, name), r.Step(len(p.relationships[i].keys))
		}
		if err == nil && !slices.ContainsFunc(positions, func(at int) bool { return at >= 0 }) {
			err = invalid("the projection has no relationship property %.80q", name)
		}
		return func(e element) value.Value {
			if k := positions[e.part]; k >= 0 {
				return value.Float(p.relationships[e.part].values[k][e.at])
			}
			return value.Null
		}, err
	}
}

// subgraph copies a part of a projection. The copy shares no arrays with it, so that dropping either frees its memory. Labels,
// properties and types that nothing in it has are left out.
type subgraph struct {
	*runner
	from, p *projection
	// units is the work of a predicate.
	units int
	// kept has the number that each node has in from.
	kept    []uint32
	numbers numbering
}

func (b *subgraph) build(nodes, edges predicate) error {
	err := b.each(len(b.from.ids), b.units, func(u uint32) error {
		if nodes(element{at: u}) {
			return grow(b.runner, &b.kept, u)
		}
		return nil
	})
	if err == nil {
		b.p.ids, err = picked(b.runner, b.from.ids, b.kept)
	}
	if err == nil {
		b.numbers, err = newNumbering(b.runner, b.p.ids)
	}
	for i := 0; i < len(b.from.labels) && err == nil; i++ {
		err = b.addLabel(b.from.labels[i])
	}
	for i := 0; i < len(b.from.properties) && err == nil; i++ {
		err = b.addProperty(b.from.properties[i])
	}
	for i := 0; i < len(b.from.relationships) && err == nil; i++ {
		err = b.addType(uint32(i), edges)
	}
	return err
}

// picked returns the elements at some positions.
func picked[T any](r *runner, all []T, positions []uint32) ([]T, error) {
	some, err := allocate[T](r, len(positions))
	if err != nil {
		return nil, err
	}
	return some, r.each(len(some), 2, func(i uint32) error {
		some[i] = all[positions[i]]
		return nil
	})
}

func (b *subgraph) addLabel(l label) error {
	members, err := newBitSet(b.runner, len(b.kept))
	if err != nil {
		return err
	}
	used := false
	err = b.each(len(b.kept), 2, func(u uint32) error {
		if l.members.has(b.kept[u]) {
			members.add(u)
			used = true
		}
		return nil
	})
	if used {
		b.p.labels = append(b.p.labels, label{l.name, members, l.properties})
	}
	return err
}

func (b *subgraph) addProperty(from property) error {
	if !slices.ContainsFunc(b.p.labels, func(l label) bool { return slices.Contains(l.properties, from.name) }) {
		return b.Step(len(b.p.labels) * len(b.from.properties))
	}
	values, err := allocate[value.Value](b.runner, len(b.kept))
	if err != nil {
		return err
	}
	c := column{typeName: from.typeName, bytes: bytesOf(values), at: func(u uint32) value.Value { return values[u] }}
	err = b.each(len(values), from.units(), func(u uint32) error {
		values[u] = from.at(b.kept[u])
		if values[u].Kind() != value.KindList {
			return nil
		}
		c.bytes += values[u].Spread()
		return b.Reserve(values[u].Spread())
	})
	b.p.properties = append(b.p.properties, property{from.name, c})
	return err
}

// addType keeps the order of the edges. Both edges of an undirected relationship have the same properties, so both or neither stay.
func (b *subgraph) addType(part uint32, holds predicate) (err error) {
	from := b.from.relationships[part]
	s := *from
	if s.graph.Offsets, err = allocate[uint32](b.runner, len(b.kept)+1); err != nil {
		return err
	}
	target := func(edge uint32) (uint32, bool) { return b.numbers.of(b.from.ids[from.graph.Targets[edge]]) }
	var edges []uint32
	err = b.each(len(b.kept), 1, func(u uint32) (err error) {
		for at := from.graph.Offsets[b.kept[u]]; at < from.graph.Offsets[b.kept[u]+1] && err == nil; at++ {
			if _, kept := target(at); kept && holds(element{part, at}) {
				err = grow(b.runner, &edges, at)
			}
			err = cmp.Or(err, b.Step(b.units))
		}
		s.graph.Offsets[u+1] = uint32(len(edges))
		return err
	})
	s.values = make([][]float64, len(from.values))
	for k := 0; k < len(s.values) && err == nil; k++ {
		s.values[k], err = picked(b.runner, from.values[k], edges)
	}
	if err != nil || len(edges) == 0 {
		return err
	}
	if s.graph.Targets, err = allocate[uint32](b.runner, len(edges)); err != nil {
		return err
	}
	b.p.relationships = append(b.p.relationships, &s)
	return b.each(len(edges), 4, func(i uint32) error {
		s.graph.Targets[i], _ = target(edges[i])
		return nil
	})
}
