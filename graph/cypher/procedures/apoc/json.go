package apoc

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// jsonWriter writes a value as JSON within the budget.
type jsonWriter struct {
	context *fn.Context
	out     []byte
	charged int
	// fold sorts the keys of maps without regard to case.
	fold bool
}

// jsonOf returns a value as JSON. Nodes and relationships are written as maps, and paths as lists of them.
func jsonOf(c *fn.Context, v value.Value) (string, error) {
	w := jsonWriter{context: c}
	if err := w.value(v); err != nil {
		return "", err
	}
	return string(w.out), value.CheckText(len(w.out))
}

func (w *jsonWriter) value(v value.Value) error {
	switch v.Kind() {
	case value.KindList:
		return w.items(len(v.List()), func(i int) error { return w.value(v.List()[i]) })
	case value.KindMap:
		return w.entries(v.Map())
	case value.KindPath: // one element at a time
		elements := pathElements(v.Path())
		return w.items(len(elements), func(i int) error { return w.value(elements[i]) })
	case value.KindNode, value.KindRelationship:
		document, err := documentOf(w.context, v)
		if err != nil {
			return err
		}
		return w.value(document)
	case value.KindPoint:
		return w.point(v.Point())
	case value.KindLocalTime, value.KindTime, value.KindLocalDateTime, value.KindDateTime:
		v = value.String(javaTime(value.FormatTemporal(v)))
	}
	w.out = value.AppendJSON(w.out, v)
	return w.charge()
}

func (w *jsonWriter) point(p value.Point) error {
	names := [...]string{"x", "y", "z"}
	coordinates := [...]value.Value{value.Float(p.X), value.Float(p.Y), value.Null}
	if p.ThreeDimensional() {
		coordinates[2] = value.Float(p.Z)
	}
	if p.SRID == value.SRIDWGS84_2D || p.SRID == value.SRIDWGS84_3D {
		names, coordinates[0], coordinates[1] = [...]string{"latitude", "longitude", "height"}, coordinates[1], coordinates[0]
	}
	w.out = value.AppendJSONString(append(w.out, `{"crs":`...), p.CRS())
	for i, name := range names {
		w.out = value.AppendJSON(append(value.AppendJSONString(append(w.out, ','), name), ':'), coordinates[i])
	}
	w.out = append(w.out, '}')
	return w.charge()
}

func (w *jsonWriter) items(count int, write func(i int) error) error {
	w.out = append(w.out, '[')
	for i := range count {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if err := write(i); err != nil {
			return err
		}
	}
	w.out = append(w.out, ']')
	return w.charge()
}

func (w *jsonWriter) entries(m *value.Map) error {
	order := make([]int, m.Len())
	for i := range order {
		order[i] = i
	}
	if w.fold {
		slices.SortStableFunc(order, func(a, b int) int {
			first, _ := m.At(a)
			second, _ := m.At(b)
			return strings.Compare(strings.ToLower(first), strings.ToLower(second))
		})
	}
	if err := w.context.Charge(8 * len(order)); err != nil {
		return err
	}
	w.out = append(w.out, '{')
	for i, at := range order {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		key, v := m.At(at)
		w.out = append(value.AppendJSONString(w.out, key), ':')
		if err := w.value(v); err != nil {
			return err
		}
	}
	w.out = append(w.out, '}')
	return w.charge()
}

// charge accounts for what was written since the last call, twice, as the text is copied when it grows.
func (w *jsonWriter) charge() error {
	grown := len(w.out) - w.charged
	w.charged = len(w.out)
	return w.context.Charge(2 * grown)
}

// documentOf returns a node or relationship as a map, and a path as the list of its nodes and relationships.
func documentOf(c *fn.Context, v value.Value) (value.Value, error) {
	switch v.Kind() {
	case value.KindNode:
		document, err := nodeDocument(c, v)
		if err != nil {
			return value.Null, err
		}
		return value.MapOf(document.Map()), nil
	case value.KindRelationship:
		return relationshipDocument(c, v)
	case value.KindPath:
		elements := pathElements(v.Path())
		return c.ListOf(len(elements), func(i int) (value.Value, error) { return documentOf(c, elements[i]) })
	}
	return v, nil
}

func nodeDocument(c *fn.Context, v value.Value) (*value.MapBuilder, error) {
	properties, err := fn.PropertiesOf(c, v)
	if err != nil {
		return nil, err
	}
	b := &value.MapBuilder{}
	b.Set("id", value.String(strconv.FormatUint(uint64(v.NodeID()), 10)))
	b.Set("type", value.String("node"))
	if names := c.Graph.LabelStrings(v.NodeID()); len(names) > 0 {
		b.Set("labels", texts(names))
	}
	if properties.Len() > 0 {
		b.Set("properties", value.MapOf(properties))
	}
	return b, nil
}

func relationshipDocument(c *fn.Context, v value.Value) (value.Value, error) {
	properties, err := fn.PropertiesOf(c, v)
	if err != nil {
		return value.Null, err
	}
	known, _ := c.Graph.Relationship(v.RelationshipID())
	b := &value.MapBuilder{}
	b.Set("id", value.String(strconv.FormatUint(uint64(v.RelationshipID()), 10)))
	b.Set("type", value.String("relationship"))
	b.Set("label", value.String(c.Graph.TypeName(known.Type)))
	if properties.Len() > 0 {
		b.Set("properties", value.MapOf(properties))
	}
	for name, id := range map[string]value.NodeID{"start": known.Start, "end": known.End} {
		end, err := nodeDocument(c, value.Node(id))
		if err != nil {
			return value.Null, err
		}
		b.Set(name, value.MapOf(end.Map()))
	}
	return value.MapOf(b.Map()), nil
}
