// Package answer encodes result rows as the JSON arrays of docs/HTTP.md. The node that computes a row encodes it once; every
// frontend and every node in between passes on the same bytes (docs/decisions/replication.md).
//
// It knows nothing of HTTP, and reads no other version of a graph than the one it is given.
package answer

import (
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// MaxRowBytes bounds one row. Even a short row can be large, if it holds the same long text or node many times, and the
// sender keeps it in memory whole.
const MaxRowBytes = 64 << 20

// AppendRow appends one row as a JSON array. Entities are read in g, the version the row was computed on. The error is a
// [*cypher.LimitError].
func AppendRow(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error) {
	return JSON.AppendRow(dst, g, row)
}

func appendJSONRow(dst []byte, g source, row []value.Value) ([]byte, error) {
	w := &writer{dst: dst, graph: g, room: g.room}
	w.list(row)
	return w.result(dst, w.dst)
}

// writer appends values. It stops at the end of its room, so that a row that will be refused costs little.
type writer struct {
	dst   []byte
	graph source
	*room
}

func (w *writer) full() bool { return !w.has(len(w.dst)) }

// comma appends a comma before every item but the first. It returns false when there is no room for another item.
func (w *writer) comma(i int) bool {
	if i > 0 {
		w.dst = append(w.dst, ',')
	}
	return !w.full()
}

// value appends one value, including nodes, relationships and paths.
func (w *writer) value(v value.Value) {
	switch v.Kind() {
	case value.KindNode:
		w.node(v.NodeID())
	case value.KindRelationship:
		w.relationship(v.RelationshipID())
	case value.KindPath:
		w.path(v.Path())
	case value.KindList:
		w.list(v.List())
	case value.KindMap:
		w.properties(v.Map())
	case value.KindString:
		w.text(v.Str())
	default:
		w.dst = value.AppendJSON(w.dst, v)
	}
}

// text appends a string, unless the string alone is too long.
func (w *writer) text(s string) {
	const mostEscaped = len(`\u0000`)
	if len(w.dst)+mostEscaped*len(s) <= w.end || w.has(len(w.dst)+value.JSONStringBytes(s)) {
		w.dst = value.AppendJSONString(w.dst, s)
	}
}

func (w *writer) node(id value.NodeID) {
	w.identity('n', uint64(id))
	w.dst = append(w.dst, `,"labels":[`...)
	for i, label := range graph.LabelsInOrder(w.graph.Graph, id) {
		if !w.comma(i) {
			return
		}
		w.text(label)
	}
	w.dst = append(w.dst, `],"properties":`...)
	w.properties(w.graph.NodeProperties(id))
	w.dst = append(w.dst, '}')
}

func (w *writer) relationship(id value.RelationshipID) {
	start, end := w.graph.endsOf(id)
	w.identity('r', uint64(id))
	w.dst = append(w.dst, `,"type":`...)
	w.text(w.graph.typeOf(id))
	w.dst = append(w.dst, `,"startNodeId":`...)
	w.dst = strconv.AppendInt(w.dst, start, 10)
	w.dst = append(w.dst, `,"endNodeId":`...)
	w.dst = strconv.AppendInt(w.dst, end, 10)
	w.dst = append(w.dst, `,"properties":`...)
	w.properties(w.graph.RelationshipProperties(id))
	w.dst = append(w.dst, '}')
}

func (w *writer) identity(kind byte, id uint64) {
	w.dst = append(w.dst, `{"id":`...)
	w.dst = strconv.AppendUint(w.dst, id, 10)
	w.dst = append(w.dst, `,"elementId":"`...)
	w.dst = append(w.graph.appendElementID(w.dst, kind, id), '"')
}

func (w *writer) path(p *value.Path) {
	w.dst = append(w.dst, `{"nodes":[`...)
	for i, id := range p.Nodes {
		if !w.comma(i) {
			return
		}
		w.node(id)
	}
	w.dst = append(w.dst, `],"relationships":[`...)
	for i, id := range p.Relationships {
		if !w.comma(i) {
			return
		}
		w.relationship(id)
	}
	w.dst = append(w.dst, `]}`...)
}

func (w *writer) list(list []value.Value) {
	w.dst = append(w.dst, '[')
	for i, v := range list {
		if !w.comma(i) {
			return
		}
		w.value(v)
	}
	w.dst = append(w.dst, ']')
}

func (w *writer) properties(m *value.Map) {
	w.dst = append(w.dst, '{')
	for i := range m.Len() {
		if !w.comma(i) {
			return
		}
		key, v := m.At(i)
		w.text(key)
		w.dst = append(w.dst, ':')
		w.value(v)
	}
	w.dst = append(w.dst, '}')
}
