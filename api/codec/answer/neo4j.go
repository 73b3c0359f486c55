package answer

import (
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// neo4jWriter has what the rows of Neo4j's two HTTP interfaces share.
type neo4jWriter struct{ writer }

func newNeo4jWriter(dst []byte, g source) neo4jWriter {
	return neo4jWriter{writer{dst: dst, graph: g, room: g.room}}
}

func (w *neo4jWriter) raw(json string) { w.dst = append(w.dst, json...) }

// number appends JSON, and a number after it.
func (w *neo4jWriter) number(before string, n uint64) {
	w.dst = strconv.AppendUint(append(w.dst, before...), n, 10)
}

// elementID appends JSON, and the element id of a node ('n') or a relationship ('r') after it.
func (w *neo4jWriter) elementID(before string, kind byte, id uint64) {
	w.dst = append(append(w.dst, before...), '"')
	w.dst = append(w.graph.appendElementID(w.dst, kind, id), '"')
}

// array appends an array of n items.
func (w *neo4jWriter) array(n int, item func(i int)) {
	w.raw("[")
	for i := 0; i < n && w.comma(i); i++ {
		item(i)
	}
	w.raw("]")
}

func (w *neo4jWriter) values(list []value.Value, write func(value.Value)) {
	w.array(len(list), func(i int) { write(list[i]) })
}

func (w *neo4jWriter) object(m *value.Map, write func(value.Value)) {
	w.raw("{")
	for i := 0; i < m.Len() && w.comma(i); i++ {
		key, v := m.At(i)
		w.text(key)
		w.raw(":")
		write(v)
	}
	w.raw("}")
}

// steps appends a path as an array in which nodes and relationships alternate.
func (w *neo4jWriter) steps(p *value.Path, write func(value.Value)) {
	w.array(len(p.Nodes)+len(p.Relationships), func(i int) {
		if i%2 == 0 {
			write(value.Node(p.Nodes[i/2]))
		} else {
			write(value.Relationship(p.Relationships[i/2]))
		}
	})
}

func (w *neo4jWriter) labels(id value.NodeID) {
	labels := graph.LabelsInOrder(w.graph.Graph, id)
	w.array(len(labels), func(i int) { w.text(labels[i]) })
}

// typeName appends the type of a relationship, which is empty if that does not exist any more.
func (w *neo4jWriter) typeName(r graph.Relationship, exists bool) {
	if exists {
		w.text(w.graph.TypeName(r.Type))
	} else {
		w.raw(`""`)
	}
}

func coordinatesOf(p value.Point) []value.Value {
	if p.ThreeDimensional() {
		return []value.Value{value.Float(p.X), value.Float(p.Y), value.Float(p.Z)}
	}
	return []value.Value{value.Float(p.X), value.Float(p.Y)}
}
