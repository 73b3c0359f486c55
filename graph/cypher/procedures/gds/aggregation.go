package gds

import (
	"cmp"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Project is the aggregate function gds.graph.project.
var Project = &fn.Aggregate{
	Name: "gds.graph.project", Description: "projects a graph with a relationship for each row", Result: fn.Map, Optional: 3, Projections: true,
	Params: []fn.Param{
		graphName, {Name: "sourceNode", Types: fn.Node | fn.Integer}, {Name: "targetNode", Types: fn.Node | fn.Integer},
		{Name: "dataConfig", Types: fn.Map}, configuration,
	},
	New: func(bool) fn.Accumulator { return &rowProjector{numbers: map[uint64]uint32{}} },
}

// The memory of what a rowProjector collects, with the room of growing slices and maps.
const (
	collectedNodeBytes  = 80
	collectedEdgeBytes  = 24
	collectedValueBytes = 3 * valueBytes
)

// rowProjector makes a projection from rows. Until it finishes, nodes are numbered in the order in which they came.
type rowProjector struct {
	name       string
	undirected []string
	options    *options
	numbers    map[uint64]uint32
	ids        []uint64
	labels     []label
	columns    []*storedValues
	types      []*collectedType
	bytes      int64
	result     value.Value
}

type collectedType struct {
	name string
	keys []string
	edgeList
}

var dataKeys = []string{"sourceNodeLabels", "sourceNodeProperties", "targetNodeLabels", "targetNodeProperties", "relationshipType", "relationshipProperties"}

// Add implements fn.Accumulator.
func (b *rowProjector) Add(given []value.Value) error {
	var args [5]value.Value
	copy(args[:], given)
	if b.options == nil {
		if err := b.begin(args[0], args[4]); err != nil {
			return err
		}
	} else if args[0].Kind() != value.KindString || args[0].Str() != b.name {
		return invalid("all rows of gds.graph.project must have the same graphName")
	}
	data, err := readData(args[3])
	if err != nil {
		return err
	}
	source, err := b.addNode("sourceNode", args[1], data[0], data[1])
	if err != nil || args[2].IsNull() {
		return err
	}
	target, err := b.addNode("targetNode", args[2], data[2], data[3])
	if err != nil {
		return err
	}
	return b.addEdge(source, target, data[4], data[5])
}

func (b *rowProjector) begin(name, configuration value.Value) (err error) {
	o := newOptions("gds.graph.project", configuration)
	o.threads("readConcurrency")
	o.names("inverseIndexedRelationshipTypes") // an algorithm that needs the inverse makes it
	b.options, b.undirected = o, o.names("undirectedRelationshipTypes")
	b.name, err = nameOf("graphName", name)
	return cmp.Or(err, o.check())
}

// readData returns the values of dataKeys.
func readData(v value.Value) (data [6]value.Value, err error) {
	if v.Kind() != value.KindMap {
		return data, newOptions("dataConfig", v).err
	}
	for i := range v.Map().Len() {
		key, item := v.Map().At(i)
		at := slices.Index(dataKeys, key)
		if at < 0 {
			return data, invalid("dataConfig of gds.graph.project does not support %.80q; it has %v. Other options belong in the fifth argument", key, dataKeys)
		}
		data[at] = item
		if at%2 == 1 && !item.IsNull() && item.Kind() != value.KindMap {
			return data, invalid("%s must be a map, found %s", key, item.Kind())
		}
	}
	return data, nil
}

func entriesOf(v value.Value) *value.Map {
	if v.IsNull() {
		return nil
	}
	return v.Map()
}

// position finds a label, property or type by its name, and adds it if it is new.
func position[T any](b *rowProjector, what string, all *[]T, name value.Value, nameAt func(T) string, create func(string) T) (int, error) {
	if name.Kind() == value.KindString {
		if at := slices.IndexFunc(*all, func(one T) bool { return nameAt(one) == name.Str() }); at >= 0 {
			return at, nil
		}
	}
	text, err := nameOf("a "+what, name)
	if err == nil && len(*all) == maxNames {
		err = invalid("a projection can have at most %d names of a %s", maxNames, what)
	}
	if err != nil {
		return 0, err
	}
	*all = append(*all, create(text))
	b.bytes += partBytes
	return len(*all) - 1, nil
}

// addNode takes the labels and properties of the first row that has a node.
func (b *rowProjector) addNode(what string, node, labels, properties value.Value) (uint32, error) {
	id, err := idOf(what, node)
	if u, known := b.numbers[id]; known || err != nil {
		return u, err
	}
	u := uint32(len(b.ids))
	b.numbers[id] = u
	b.ids = append(b.ids, id)
	b.bytes += collectedNodeBytes
	names := itemsOf(labels)
	if len(names) == 0 {
		names = []value.Value{value.String(unnamed)}
	}
	entries := entriesOf(properties)
	if len(names) > maxNames || entries.Len() > maxNames {
		return 0, invalid("a node can have at most %d labels and properties", maxNames)
	}
	for _, name := range names {
		at, err := position(b, "label", &b.labels, name, func(l label) string { return l.name }, func(name string) label { return label{name: name} })
		if err != nil {
			return 0, err
		}
		l := &b.labels[at]
		for ; len(l.members) <= int(u/64); b.bytes += 24 {
			l.members = append(l.members, 0)
		}
		l.members.add(u)
	}
	for i := 0; i < entries.Len() && err == nil; i++ {
		key, v := entries.At(i)
		err = b.setProperty(u, key, v)
	}
	return u, err
}

func (b *rowProjector) setProperty(u uint32, key string, v value.Value) error {
	at, err := position(b, "node property", &b.columns, value.String(key),
		func(s *storedValues) string { return s.name }, func(name string) *storedValues { return &storedValues{name: name} })
	if err != nil || v.IsNull() {
		return err
	}
	column := b.columns[at]
	held := column.held
	missing := int(u) - len(column.values)
	v, err = column.admit(v)
	column.values = append(append(column.values, make([]value.Value, missing)...), v)
	b.bytes += int64(missing+1)*collectedValueBytes + column.held - held
	return err
}

func (b *rowProjector) addEdge(source, target uint32, name, properties value.Value) error {
	if name.IsNull() || name.Kind() == value.KindString && name.Str() == everything {
		name = value.String(unnamed)
	}
	at, err := position(b, "relationship type", &b.types, name, func(t *collectedType) string { return t.name }, func(name string) *collectedType { return &collectedType{name: name} })
	if err != nil {
		return err
	}
	t, entries := b.types[at], entriesOf(properties)
	if len(t.sources) == 0 {
		for i := 0; i < entries.Len() && err == nil; i++ {
			key, _ := entries.At(i)
			_, err = position(b, "relationship property", &t.keys, value.String(key), func(key string) string { return key }, func(key string) string { return key })
		}
		t.values = make([][]float64, len(t.keys))
	}
	t.sources = append(t.sources, source)
	t.targets = append(t.targets, target)
	b.bytes += collectedEdgeBytes * int64(1+len(t.keys))
	found := 0
	for k := 0; k < len(t.keys) && err == nil; k++ {
		weight := math.NaN()
		if v, has := entries.Lookup(t.keys[k]); has {
			weight, err = weightOf(t.keys[k], v)
			found++
		}
		t.values[k] = append(t.values[k], weight)
	}
	if err == nil && found < entries.Len() {
		return invalid("a relationship of the type %s has properties that the first one lacks: name them all, as in r {.a, .b}", t.name)
	}
	return err
}

// Size implements fn.Accumulator.
func (b *rowProjector) Size() int64 { return b.bytes }

// Result implements fn.Accumulator. Without rows it is null, and there is no projection.
func (b *rowProjector) Result() (value.Value, error) { return b.result, nil }

// Finish implements fn.Finishing.
func (b *rowProjector) Finish(c *fn.Context, query string) error {
	if b.options == nil {
		return nil
	}
	if err := checkFree(c, b.name); err != nil {
		return err
	}
	r := newRunner(c, 1)
	began := r.nowMs()
	b.options.used["query"] = value.String(query)
	p, err := b.build(r)
	if err != nil {
		return err
	}
	b.result = mapOf(map[string]value.Value{
		"graphName": value.String(b.name), "nodeCount": integer(len(p.ids)), "relationshipCount": integer(p.edges()),
		"projectMillis": value.Int(r.nowMs() - began), "query": value.String(query), "configuration": p.configuration,
	})
	return add(c, b.name, p)
}

// build numbers the nodes by their ids, so that results do not depend on the order of the rows.
func (b *rowProjector) build(r *runner) (*projection, error) {
	ids, err := sorted(r, b.ids)
	if err != nil {
		return nil, err
	}
	p := &projection{ids: ids, configuration: b.options.inEffect()}
	number, err := allocate[uint32](r, len(ids))
	if err == nil {
		err = r.each(len(ids), recordUnits, func(u uint32) error {
			number[b.numbers[ids[u]]] = u
			return nil
		})
	}
	for i := 0; i < len(b.labels) && err == nil; i++ {
		err = b.buildLabel(r, p, b.labels[i], number)
	}
	for i := 0; i < len(b.columns) && err == nil; i++ {
		column, collected := b.columns[i], b.columns[i].values
		if column.values, err = allocate[value.Value](r, len(ids)); err == nil {
			err = r.each(len(collected), 4, func(i uint32) error {
				column.values[number[i]] = collected[i]
				return nil
			})
		}
		p.properties = append(p.properties, column.property())
	}
	for i := 0; i < len(b.types) && err == nil; i++ {
		err = b.buildType(r, p, b.types[i], number)
	}
	return p, err
}

func (b *rowProjector) buildLabel(r *runner, p *projection, collected label, number []uint32) error {
	members, err := newBitSet(r, len(number))
	if err != nil {
		return err
	}
	has := make([]bool, len(b.columns))
	err = r.each(len(number), 1+len(has), func(i uint32) error {
		if collected.members.has(i) {
			members.add(number[i])
			for k, column := range b.columns {
				has[k] = has[k] || int(i) < len(column.values) && !column.values[i].IsNull()
			}
		}
		return nil
	})
	l := label{name: collected.name, members: members}
	for k, column := range b.columns {
		if has[k] {
			l.properties = append(l.properties, column.name)
		}
	}
	p.labels = append(p.labels, l)
	return cmp.Or(err, r.Reserve(bytesOf(l.properties)))
}

func (b *rowProjector) buildType(r *runner, p *projection, t *collectedType, number []uint32) error {
	err := r.each(len(t.sources), 4, func(i uint32) error {
		t.sources[i], t.targets[i] = number[t.sources[i]], number[t.targets[i]]
		return nil
	})
	if err != nil {
		return err
	}
	s := &relationships{name: t.name, keys: t.keys, storedKeys: t.keys}
	if _, stored := r.Graph.Type(t.name); stored {
		s.storedType = t.name
	}
	s.graph, s.values, err = t.rows(r, len(number), slices.Contains(b.undirected, everything) || slices.Contains(b.undirected, t.name))
	p.relationships = append(p.relationships, s)
	return err
}
