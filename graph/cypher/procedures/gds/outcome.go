package gds

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// nodeValues is an outcome with a value for each node of a view.
type nodeValues struct {
	stored column
	// streamed has the columns after nodeId; nil for the stored one.
	streamed []column
	// skips tells the nodes that are neither streamed nor written; nil for none.
	skips func(u uint32) bool
}

func (n *nodeValues) stream(v *view, yield func([]value.Value) error) error {
	columns := n.streamed
	if columns == nil {
		columns = []column{n.stored}
	}
	if err := v.Reserve(n.stored.rowBytes); err != nil {
		return err
	}
	row := make([]value.Value, 1+len(columns))
	return v.each(len(v.ids), n.stored.units(), func(u uint32) error {
		if n.skips != nil && n.skips(u) {
			return nil
		}
		row[0] = v.id(u)
		for i, c := range columns {
			row[1+i] = c.at(u)
		}
		return yield(row)
	})
}

// addTo makes the values a property of a projection. The nodes outside the view have none.
func (n *nodeValues) addTo(p *projection, v *view, name string) {
	c := n.stored
	if nodes, inner := v.nodes, c.at; nodes != nil {
		c.bytes, c.at = c.bytes+bytesOf(nodes), func(u uint32) value.Value {
			if at, found := slices.BinarySearch(nodes, u); found {
				return inner(uint32(at))
			}
			return value.Null
		}
	}
	p.properties = append(p.properties, property{name, c})
	for i, l := range p.labels {
		if slices.Contains(v.labels, l.name) {
			p.labels[i].properties = append(slices.Clip(l.properties), name)
		}
	}
}

// write sets a property of the nodes that still exist.
func (n *nodeValues) write(v *view, name string) (int, error) {
	w := &writer{view: v, name: name, text: "UNWIND rows AS row WITH row[0] AS n, row[1] AS v, name SET n[name] = v"}
	err := v.each(len(v.ids), n.stored.units(), func(u uint32) error {
		if n.skips != nil && n.skips(u) || !v.exists(u) {
			return nil
		}
		if stored := n.stored.at(u); !stored.IsNull() {
			return w.add(v.entity(u), stored)
		}
		return nil
	})
	return w.finish(err)
}

func (v *view) exists(u uint32) bool { return v.Graph.HasNode(graph.NodeID(v.ids[u])) }

func (v *view) entity(u uint32) value.Value { return value.Node(graph.NodeID(v.ids[u])) }

// pair is a relationship that an algorithm has found.
type pair struct {
	source, target uint32
	weight         float64
	// more has further properties for the database; nil for none.
	more map[string]value.Value
}

// pairs is an outcome with relationships between the nodes of a view.
type pairs struct {
	// stream is set in the mode stream, and the rest in the others.
	stream func(yield func([]value.Value) error) error
	count  int
	at     func(i uint32) pair
	// key is the name of the weight unless the caller names it; "" for no weight.
	key string
}

// relationships returns the pairs as a type of the view's projection.
func (p *pairs) relationships(v *view, name, key string) (*relationships, error) {
	s := &relationships{name: name, storedType: name}
	key = cmp.Or(key, p.key)
	if key != "" {
		s.keys = []string{key}
		s.storedKeys = []string{key}
	}
	edges := edgeList{values: make([][]float64, len(s.keys))}
	err := v.each(p.count, 8, func(i uint32) error {
		one := p.at(i)
		return edges.add(v.runner, v.outer(one.source), v.outer(one.target), one.weight)
	})
	if err == nil {
		s.graph, s.values, err = edges.rows(v.runner, len(v.of.ids), false)
	}
	return s, err
}

// write creates the relationships whose nodes still exist.
func (p *pairs) write(v *view, name, key string) (int, error) {
	w := &writer{view: v, name: name, text: "UNWIND rows AS row WITH row[0] AS a, row[1] AS b, row[2] AS properties, name CREATE (a)-[r:$(name)]->(b) SET r = properties"}
	err := v.each(p.count, recordUnits, func(i uint32) error {
		one := p.at(i)
		if !v.exists(one.source) || !v.exists(one.target) {
			return nil
		}
		var properties value.MapBuilder
		for name, more := range one.more {
			properties.Set(name, more)
		}
		properties.Set(cmp.Or(key, p.key), value.Float(one.weight))
		return w.add(v.entity(one.source), v.entity(one.target), value.MapOf(properties.Map()))
	})
	return w.finish(err)
}

// batchBytes is the size of the rows from which a writer runs its query.
const batchBytes = 256 << 10

// writer changes the graph by a query, so that locks, quotas and counts are those of any write. The query sees rows and name.
type writer struct {
	*view
	text, name     string
	rows           []value.Value
	bytes, charged int64
	written        int
}

func (w *writer) add(row ...value.Value) error {
	w.rows = append(w.rows, value.List(row))
	w.bytes += 4*valueBytes + w.rows[len(w.rows)-1].Spread()
	if w.bytes < batchBytes {
		return nil
	}
	return w.flush()
}

func (w *writer) flush() error {
	if err := w.Reserve(max(0, w.bytes-w.charged)); err != nil || len(w.rows) == 0 {
		return err
	}
	if w.Queries == nil {
		return invalid("gds cannot write in a query that reads the schema")
	}
	parameters := value.NewMap([]string{"name", "rows"}, []value.Value{value.String(w.name), value.List(w.rows)})
	w.written += len(w.rows)
	w.charged = max(w.charged, w.bytes)
	w.bytes = 0
	w.rows = nil
	return w.Queries.Run(w.text, parameters, func([]string, []value.Value) error { return nil })
}

// finish writes the rest unless there was an error, and returns the number of rows.
func (w *writer) finish(err error) (int, error) {
	if err == nil {
		err = w.flush()
	}
	return w.written, err
}
