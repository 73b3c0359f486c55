package gds

import (
	"cmp"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// projectNative is the procedure gds.graph.project.
func projectNative(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	name, err := nameOf("graphName", args[0])
	if err != nil {
		return err
	}
	spec, err := readNativeSpec(c, args[1], args[2], projectionOptions("gds.graph.project", args[3]))
	if err = cmp.Or(err, checkFree(c, name)); err != nil {
		return err
	}
	b := newNativeBuilder(newRunner(c, 1), spec)
	began := b.nowMs()
	if err := b.build(); err != nil {
		return err
	}
	if err := add(c, name, b.p); err != nil {
		return err
	}
	return yield([]value.Value{
		args[0], spec.shown["nodeProjection"], integer(len(b.p.ids)), spec.shown["relationshipProjection"], integer(b.p.edges()), value.Int(b.nowMs() - began),
	})
}

// nativeBuilder makes a projection from labels and types.
type nativeBuilder struct {
	*runner
	*nativeSpec
	g       *graph.Graph
	p       *projection
	numbers numbering
	columns []*storedValues
}

func newNativeBuilder(r *runner, spec *nativeSpec) *nativeBuilder {
	// A projection is no part of a transaction, so what it reads causes no conflicts.
	return &nativeBuilder{runner: r, nativeSpec: spec, g: r.Graph.Untracked(), p: &projection{configuration: mapOf(spec.shown)}}
}

func (b *nativeBuilder) build() (err error) {
	if err := b.checkNames(); err != nil {
		return err
	}
	if err := b.collectNodes(); err != nil {
		return err
	}
	if b.numbers, err = newNumbering(b.runner, b.p.ids); err != nil {
		return err
	}
	for _, spec := range b.labels {
		if err := b.addLabel(spec); err != nil {
			return err
		}
	}
	for _, values := range b.columns {
		b.p.properties = append(b.p.properties, values.property())
	}
	for _, spec := range b.types {
		if err := b.addType(spec); err != nil {
			return err
		}
	}
	return nil
}

// checkNames refuses what is probably misspelt. A property with a default may be one that nothing has yet.
func (b *nativeBuilder) checkNames() error {
	for i, part := range slices.Concat(b.labels, b.types) {
		if _, known := b.g.Label(part.stored); i < len(b.labels) && !known && b.unexpected(part.stored) {
			return invalid("the database has no label %q", part.stored)
		}
		if _, known := b.g.Type(part.stored); i >= len(b.labels) && !known && b.unexpected(part.stored) {
			return invalid("the database has no relationship type %q", part.stored)
		}
		for _, p := range part.properties {
			if _, known := b.g.PropertyKey(p.stored); !known && b.unexpected(p.stored) && p.otherwise.IsNull() {
				return invalid("the database has no property %q, and it has no defaultValue", p.stored)
			}
		}
	}
	return nil
}

// unexpected reports whether a name that the database does not have is an error.
func (b *nativeBuilder) unexpected(name string) bool {
	return name != everything && !b.g.RecentlyFreed(name)
}

// eachNode visits the nodes with a stored label.
func (b *nativeBuilder) eachNode(stored string, visit func(graph.NodeID) error) (err error) {
	nodes := b.g.Nodes()
	if l, known := b.g.Label(stored); stored != everything {
		if !known {
			return nil
		}
		nodes = b.g.NodesWithLabel(l)
	}
	for id, ok := nodes.Next(); ok && err == nil; id, ok = nodes.Next() {
		if err = visit(id); err == nil {
			err = b.Step(4)
		}
	}
	return err
}

func (b *nativeBuilder) collectNodes() (err error) {
	var ids []uint64
	for _, spec := range b.labels {
		if err := b.eachNode(spec.stored, func(id graph.NodeID) error { return grow(b.runner, &ids, uint64(id)) }); err != nil {
			return err
		}
	}
	if !slices.IsSorted(ids) {
		if ids, err = sorted(b.runner, ids); err != nil {
			return err
		}
	}
	ids = slices.Compact(ids)
	b.p.ids, err = allocate[uint64](b.runner, len(ids))
	copy(b.p.ids, ids)
	return err
}

func (b *nativeBuilder) addLabel(spec partSpec) error {
	members, err := newBitSet(b.runner, len(b.p.ids))
	if err != nil {
		return err
	}
	err = b.eachNode(spec.stored, func(id graph.NodeID) error {
		u, _ := b.numbers.of(uint64(id))
		members.add(u)
		return nil
	})
	l := label{name: spec.name, members: members}
	for i := 0; i < len(spec.properties) && err == nil; i++ {
		l.properties, err = append(l.properties, spec.properties[i].name), b.addNodeProperty(spec.stored, spec.properties[i])
	}
	b.p.labels = append(b.p.labels, l)
	return err
}

func (b *nativeBuilder) addNodeProperty(label string, spec propertySpec) error {
	at := slices.IndexFunc(b.columns, func(s *storedValues) bool { return s.name == spec.name })
	if at < 0 {
		values, err := allocate[value.Value](b.runner, len(b.p.ids))
		if err != nil {
			return err
		}
		at = len(b.columns)
		b.columns = append(b.columns, &storedValues{name: spec.name, values: values})
	}
	column, reader := b.columns[at], graph.NewNodeReader(b.g)
	key, known := b.g.PropertyKey(spec.stored)
	return b.eachNode(label, func(id graph.NodeID) (err error) {
		v := value.Null
		if known {
			v = reader.Property(id, key)
		}
		u, _ := b.numbers.of(uint64(id))
		if v.IsNull() && column.values[u].IsNull() {
			v = spec.otherwise
		}
		if v.IsNull() {
			return nil
		}
		held := column.held
		if column.values[u], err = column.admit(v); err != nil {
			return err
		}
		return b.Reserve(column.held - held)
	})
}

func (b *nativeBuilder) addType(spec partSpec) (err error) {
	s := &relationships{name: spec.name}
	var types []graph.Type
	if t, known := b.g.Type(spec.stored); spec.stored != everything {
		types = []graph.Type{}
		s.storedType = spec.stored
		if known {
			types = append(types, t)
		}
	}
	if b.validate {
		if err := b.checkEnds(types); err != nil {
			return err
		}
	}
	var handles []uint64
	if s.graph, handles, err = buildRows(b.runner, len(b.p.ids), b.edgesInto(types, spec), b.degree(types, spec.orientation), len(spec.properties) > 0); err != nil {
		return err
	}
	var starts []uint32
	if spec.merges {
		if s.graph, starts, err = merged(b.runner, s.graph); err != nil {
			return err
		}
	}
	s.graph.Undirected = spec.orientation == algorithm.OrientationUndirected
	for _, p := range spec.properties {
		values, err := b.relationshipValues(p, len(s.graph.Targets), handles, starts)
		if err != nil {
			return err
		}
		s.keys = append(s.keys, p.name)
		s.storedKeys = append(s.storedKeys, p.stored)
		s.values = append(s.values, values)
	}
	b.p.relationships = append(b.p.relationships, s)
	return nil
}

// edgesInto has the ids of relationships as handles. It expands each direction by itself, so that an undirected loop is two edges.
func (b *nativeBuilder) edgesInto(types []graph.Type, spec partSpec) edgesInto {
	directions := [][]graph.Direction{{graph.Incoming}, {graph.Outgoing}, {graph.Outgoing, graph.Incoming}}[spec.orientation]
	var others, handles [graph.MaxRun]uint64
	var sources [graph.MaxRun]uint32
	wanted := &handles
	if len(spec.properties) == 0 {
		wanted = nil
	}
	return func(target uint32, emit func([]uint32, []uint64)) error {
		for _, d := range directions {
			for e := b.g.Expand(graph.NodeID(b.p.ids[target]), d, types); e.Next(); {
				n := e.Run(&others, wanted)
				emit(sources[:b.numbers.keep(others[:n], &sources, wanted)], handles[:])
				if err := b.Step(2 * n); err != nil {
					return err
				}
			}
		}
		return nil
	}
}

// degree returns how many edges each node gets, or nil unless all nodes are projected.
func (b *nativeBuilder) degree(types []graph.Type, o algorithm.Orientation) func(uint32) uint32 {
	if uint64(len(b.p.ids)) != b.g.Meta().Nodes {
		return nil
	}
	return func(u uint32) (n uint32) {
		if o != algorithm.OrientationReverse {
			n = uint32(b.g.Degree(graph.NodeID(b.p.ids[u]), graph.Outgoing, types))
		}
		if o != algorithm.OrientationNatural {
			n += uint32(b.g.Degree(graph.NodeID(b.p.ids[u]), graph.Incoming, types))
		}
		return n
	}
}

// checkEnds fails for a relationship with a node that is not projected.
func (b *nativeBuilder) checkEnds(types []graph.Type) error {
	return b.eachNode(everything, func(id graph.NodeID) (err error) {
		if _, projected := b.numbers.of(uint64(id)); !projected && b.g.Degree(id, graph.Both, types) > 0 {
			return invalid("validateRelationships: node %d has a relationship of a projected type, but is not projected", id)
		}
		return nil
	})
}

// relationshipValues returns a property for each edge. starts is nil unless parallel relationships were merged.
func (b *nativeBuilder) relationshipValues(spec propertySpec, edges int, handles []uint64, starts []uint32) ([]float64, error) {
	key, known := b.g.PropertyKey(spec.stored)
	read := func(handle uint64) (float64, error) {
		v := value.Null
		if spec.stored == everything {
			return 1, b.Step(1)
		} else if known {
			v = b.g.RelationshipProperty(graph.RelationshipID(handle), key)
		}
		if v.IsNull() {
			v = spec.otherwise
		}
		f, err := weightOf(spec.stored, v)
		return f, cmp.Or(err, b.Step(recordUnits))
	}
	values, err := allocate[float64](b.runner, edges)
	if err != nil {
		return nil, err
	}
	return values, b.each(edges, 1, func(at uint32) (err error) {
		if starts == nil {
			values[at], err = read(handles[at])
		} else {
			values[at], err = spec.aggregation.of(handles[starts[at]:starts[at+1]], read)
		}
		return err
	})
}

// weightOf returns the property of a relationship; NaN for null.
func weightOf(key string, v value.Value) (float64, error) {
	if f, ok := v.Number(); ok {
		return f, nil
	}
	if !v.IsNull() {
		return 0, invalid("the relationship property %q must be a number, found %s", key, v.Kind())
	}
	return math.NaN(), nil
}

// of aggregates the values of parallel relationships, without those that are NaN.
func (a aggregation) of(handles []uint64, read func(uint64) (float64, error)) (float64, error) {
	if a == aggregateSingle { // the oldest, which is the same from both ends
		return read(slices.Min(handles))
	}
	result, count := math.NaN(), 0.0
	for _, handle := range handles {
		f, err := read(handle)
		switch {
		case err != nil:
			return 0, err
		case math.IsNaN(f):
			continue
		case count == 0:
			result = f
		case a == aggregateMin:
			result = min(result, f)
		case a == aggregateMax:
			result = max(result, f)
		default:
			result += f
		}
		count++
	}
	if a == aggregateCount || a == aggregateSum && count == 0 {
		return count, nil
	}
	return result, nil
}
