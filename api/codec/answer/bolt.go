package answer

import (
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// appendBoltRow appends a row as a PackStream list.
func (f Format) appendBoltRow(dst []byte, g source, row []value.Value) ([]byte, error) {
	w := &boltWriter{dst: dst, graph: g, room: g.room, elementIDs: f == Bolt5 || f == Bolt6, form: packstream.Form{LocalSeconds: f == Bolt4Zone, NoVectors: f != Bolt6}}
	w.list(row)
	return w.result(dst, w.dst)
}

// boltWriter appends values in PackStream. It stops at the end of its room, so that a row that will be refused costs little.
type boltWriter struct {
	dst        []byte
	graph      source
	elementIDs bool
	form       packstream.Form
	*room
}

func (w *boltWriter) full() bool { return !w.has(len(w.dst)) }

// text appends a string, unless the string alone is too long.
func (w *boltWriter) text(s string) {
	if w.has(len(w.dst) + len(s)) {
		w.dst = packstream.AppendString(w.dst, s)
	}
}

func (w *boltWriter) list(list []value.Value) {
	w.dst = packstream.AppendListSize(w.dst, len(list))
	for _, v := range list {
		if w.full() {
			return
		}
		w.value(v)
	}
}

func (w *boltWriter) value(v value.Value) {
	switch v.Kind() {
	case value.KindNode:
		w.node(v.NodeID())
	case value.KindRelationship:
		w.relationship(v.RelationshipID())
	case value.KindPath:
		w.path(v.Path())
	case value.KindList:
		if v.Packed() != nil {
			w.dst = packstream.AppendValue(w.dst, v, w.form)
		} else {
			w.list(v.List())
		}
	case value.KindMap:
		w.properties(v.Map())
	case value.KindString:
		w.text(v.Str())
	default:
		w.dst = packstream.AppendValue(w.dst, v, w.form)
	}
}

func (w *boltWriter) properties(m *value.Map) {
	w.dst = packstream.AppendMapSize(w.dst, m.Len())
	for i := range m.Len() {
		if w.full() {
			return
		}
		key, v := m.At(i)
		w.dst = packstream.AppendString(w.dst, key)
		w.value(v)
	}
}

// entity begins the structure of an entity. With element ids it has more fields.
func (w *boltWriter) entity(tag byte, fields, more int) {
	if w.elementIDs {
		fields += more
	}
	w.dst = packstream.AppendStruct(w.dst, tag, fields)
}

func (w *boltWriter) id(id uint64) { w.dst = packstream.AppendInt(w.dst, int64(id)) }

func (w *boltWriter) elementID(kind byte, id uint64) {
	if !w.elementIDs {
		return
	}
	text := w.graph.appendElementID(make([]byte, 0, 32), kind, id)
	w.dst = packstream.AppendString(w.dst, string(text))
}

func (w *boltWriter) node(id value.NodeID) {
	w.entity(packstream.TagNode, 3, 1)
	w.id(uint64(id))
	labels := graph.LabelsInOrder(w.graph.Graph, id)
	w.dst = packstream.AppendListSize(w.dst, len(labels))
	for _, label := range labels {
		w.text(label)
	}
	w.properties(w.graph.NodeProperties(id))
	w.elementID('n', uint64(id))
}

func (w *boltWriter) relationship(id value.RelationshipID) {
	start, end := w.graph.endsOf(id)
	w.entity(packstream.TagRelationship, 5, 3)
	w.id(uint64(id))
	w.dst = packstream.AppendInt(packstream.AppendInt(w.dst, start), end)
	w.dst = packstream.AppendString(w.dst, w.graph.typeOf(id))
	w.properties(w.graph.RelationshipProperties(id))
	w.elementID('r', uint64(id))
	for _, node := range [...]int64{start, end} {
		if node != noEnd {
			w.elementID('n', uint64(node))
		} else if w.elementIDs {
			w.dst = packstream.AppendString(w.dst, "")
		}
	}
}

// path appends the path's entities, each once, and its steps: the position of a relationship, counted from 1 and negative
// against its direction, and that of the node it leads to, counted from 0.
func (w *boltWriter) path(p *value.Path) {
	nodes := positions[value.NodeID]{}
	relationships := positions[value.RelationshipID]{}
	steps := make([]int64, 0, 2*len(p.Relationships))
	from := p.Nodes[0]
	nodes.of(from)
	for i, id := range p.Relationships {
		step := relationships.of(id) + 1
		if start, _ := w.graph.endsOf(id); start != int64(from) {
			step = -step
		}
		from = p.Nodes[i+1]
		steps = append(steps, step, nodes.of(from))
	}
	w.dst = packstream.AppendStruct(w.dst, packstream.TagPath, 3)
	w.dst = packstream.AppendListSize(w.dst, len(nodes.list))
	for _, id := range nodes.list {
		if w.full() {
			return
		}
		w.node(id)
	}
	w.dst = packstream.AppendListSize(w.dst, len(relationships.list))
	for _, id := range relationships.list {
		if w.full() {
			return
		}
		w.unbound(id)
	}
	w.dst = packstream.AppendListSize(w.dst, len(steps))
	for _, step := range steps {
		w.dst = packstream.AppendInt(w.dst, step)
	}
}

// unbound appends a relationship of a path, whose ends are the path's nodes.
func (w *boltWriter) unbound(id value.RelationshipID) {
	w.entity(packstream.TagUnboundRelationship, 3, 1)
	w.id(uint64(id))
	w.dst = packstream.AppendString(w.dst, w.graph.typeOf(id))
	w.properties(w.graph.RelationshipProperties(id))
	w.elementID('r', uint64(id))
}

// positions lists different ids in the order in which they came.
type positions[ID comparable] struct {
	list []ID
	at   map[ID]int64
}

// of returns the position of an id, counted from 0, and adds it if it is new.
func (p *positions[ID]) of(id ID) int64 {
	at, known := p.at[id]
	if !known {
		if p.at == nil {
			p.at = map[ID]int64{}
		}
		at = int64(len(p.list))
		p.at[id] = at
		p.list = append(p.list, id)
	}
	return at
}
