package answer

import (
	"bytes"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// appendQueryRow appends a row of Neo4j's Query API: an array of values.
func appendQueryRow(dst []byte, g source, row []value.Value, typed bool) ([]byte, error) {
	w := &queryWriter{newNeo4jWriter(dst, g), typed, &plainMembers}
	if typed {
		w.members = &typedMembers
	}
	w.values(row, w.value)
	return w.result(dst, w.dst)
}

type queryWriter struct {
	neo4jWriter
	typed   bool
	members *entityMembers
}

// entityMembers holds the JSON before each member of a node or relationship.
type entityMembers struct{ id, labels, start, end, typ, properties string }

var (
	plainMembers = entityMembers{`{"elementId":`, `,"labels":`, `,"startNodeElementId":`, `,"endNodeElementId":`, `,"type":`, `,"properties":`}
	typedMembers = entityMembers{`{"_element_id":`, `,"_labels":`, `,"_start_node_element_id":`, `,"_end_node_element_id":`, `,"_type":`, `,"_properties":`}
)

var typeNames = map[value.Kind]string{
	value.KindNull: "Null", value.KindBool: "Boolean", value.KindInt: "Integer", value.KindFloat: "Float", value.KindString: "String",
	value.KindBytes: "Base64", value.KindList: "List", value.KindMap: "Map", value.KindPoint: "Point", value.KindVector: "Vector",
	value.KindDate: "Date", value.KindTime: "Time", value.KindLocalTime: "LocalTime", value.KindDuration: "Duration",
	value.KindDateTime: "OffsetDateTime", value.KindLocalDateTime: "LocalDateTime",
	value.KindNode: "Node", value.KindRelationship: "Relationship", value.KindPath: "Path",
}

func (w *queryWriter) value(v value.Value) {
	if !w.typed {
		w.content(v)
		return
	}
	name := typeNames[v.Kind()]
	if v.Kind() == value.KindDateTime && v.DateTime().Zone != "" {
		name = "ZonedDateTime"
	}
	w.raw(`{"$type":"`)
	w.raw(name)
	w.raw(`","_value":`)
	w.content(v)
	w.raw("}")
}

// content appends a value without its type.
func (w *queryWriter) content(v value.Value) {
	switch v.Kind() {
	case value.KindInt, value.KindFloat:
		w.numeral(v)
	case value.KindList:
		w.values(v.List(), w.value)
	case value.KindMap:
		w.object(v.Map(), w.value)
	case value.KindNode:
		w.node(v.NodeID())
	case value.KindRelationship:
		w.relationship(v.RelationshipID())
	case value.KindPath:
		w.steps(v.Path(), w.value)
	case value.KindPoint:
		w.point(v.Point())
	case value.KindVector:
		w.vector(v)
	case value.KindTime, value.KindLocalTime, value.KindDateTime, value.KindLocalDateTime:
		text := value.FormatTemporal(v)
		if !w.typed { // only the form with types has the name of a zone
			text, _, _ = strings.Cut(text, "[")
		}
		w.text(trimFraction(text))
	default:
		w.writer.value(v)
	}
}

// numeral appends a number. With types it is a string, so that parsers keep all its digits.
func (w *queryWriter) numeral(v value.Value) {
	switch {
	case !w.typed:
		w.dst = value.AppendJSON(w.dst, v)
	case v.Kind() == value.KindFloat:
		w.dst = append(value.AppendFloat(append(w.dst, '"'), v.Float()), '"')
	default:
		w.dst = append(value.AppendJSON(append(w.dst, '"'), v), '"')
	}
}

// trimFraction removes the zeros at the end of a time's fraction, which is not zero.
func trimFraction(time string) string {
	_, after, ok := strings.Cut(time, ".")
	if !ok {
		return time
	}
	zone := strings.TrimLeft(after, "0123456789")
	return strings.TrimRight(time[:len(time)-len(zone)], "0") + zone
}

func (w *queryWriter) node(id value.NodeID) {
	w.elementID(w.members.id, 'n', uint64(id))
	w.raw(w.members.labels)
	w.labels(id)
	w.raw(w.members.properties)
	w.object(w.graph.NodeProperties(id), w.value)
	w.raw("}")
}

func (w *queryWriter) relationship(id value.RelationshipID) {
	w.elementID(w.members.id, 'r', uint64(id))
	r, exists := w.graph.Relationship(id)
	if exists {
		w.elementID(w.members.start, 'n', uint64(r.Start))
		w.elementID(w.members.end, 'n', uint64(r.End))
	} else {
		w.raw(w.members.start + `""` + w.members.end + `""`)
	}
	w.raw(w.members.typ)
	w.typeName(r, exists)
	w.raw(w.members.properties)
	w.object(w.graph.RelationshipProperties(id), w.value)
	w.raw("}")
}

// point appends a point as extended well-known text.
func (w *queryWriter) point(p value.Point) {
	w.number(`"SRID=`, uint64(p.SRID))
	w.raw(";POINT ")
	if p.ThreeDimensional() {
		w.raw("Z ")
	}
	before := byte('(')
	for _, coordinate := range coordinatesOf(p) {
		w.dst = value.AppendFloat(append(w.dst, before), coordinate.Float())
		before = ' '
	}
	w.raw(`)"`)
}

// vector appends a list of numbers, or with types an object whose coordinates are strings.
func (w *queryWriter) vector(v value.Value) {
	if !w.typed {
		w.writer.value(v)
		return
	}
	w.raw(`{"coordinatesType":`)
	w.text(strings.Replace(v.Vector().Type().String(), "INTEGER", "INT", 1))
	numbers := bytes.Split(bytes.Trim(value.AppendJSON(nil, v), "[]"), []byte(",")) // each with the digits of its own precision
	w.raw(`,"coordinates":`)
	w.array(v.Vector().Len(), func(i int) { w.text(string(numbers[i])) })
	w.raw("}")
}
