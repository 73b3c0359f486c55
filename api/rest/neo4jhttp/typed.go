package neo4jhttp

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/graph/value"
)

// removeTypes replaces maps whose values have the form {"$type": …, "_value": …} by what they stand for. Errors are a
// *body.Fault, or those of the load.
func (x *Exchange) removeTypes(maps ...**value.Map) error {
	if err := x.Load.Grow(2 * int64(len(x.Body))); err != nil { // a value takes less than twice its text with its type
		return err
	}
	defer x.Load.Yield()
	r := typedReader{pace: x.Load.Pace}
	for _, m := range maps {
		var err error
		if *m, err = r.entries(*m); err != nil {
			return err
		}
	}
	return nil
}

// typedReader reads JSON with types, after it has been parsed as plain JSON. That has bounded its depth.
type typedReader struct {
	pace func() error
	seen int
}

func typedFault(format string, args ...any) error {
	return &body.Fault{Detail: "a typed value cannot be read: " + fmt.Sprintf(format, args...)}
}

func (r *typedReader) entries(m *value.Map) (*value.Map, error) {
	if m.Len() == 0 {
		return m, nil
	}
	keys := make([]string, m.Len())
	values := make([]value.Value, m.Len())
	for i := range keys {
		key, typed := m.At(i)
		v, err := r.value(typed)
		if err != nil {
			return nil, err
		}
		keys[i], values[i] = key, v
	}
	return value.SortedMap(keys, values), nil
}

func (r *typedReader) value(typed value.Value) (value.Value, error) {
	r.seen++
	if r.seen%value.LookEvery == 0 {
		if err := r.pace(); err != nil {
			return value.Null, err
		}
	}
	name := member(typed, "$type")
	content := member(typed, "_value")
	if name.Kind() != value.KindString {
		return value.Null, typedFault(`each must be an object with "$type" and "_value"`)
	}
	switch name, kind := name.Str(), content.Kind(); {
	case name == "Null" && kind == value.KindNull, name == "Boolean" && kind == value.KindBool:
		return content, nil
	case name == "List" && kind == value.KindList:
		return mapList(content.List(), r.value)
	case name == "Map" && kind == value.KindMap:
		m, err := r.entries(content.Map())
		return value.MapOf(m), err
	case name == "Vector" && kind == value.KindMap:
		return r.vector(content)
	case name == "Node", name == "Relationship", name == "Path":
		return value.Null, typedFault("a node, a relationship or a path cannot be a parameter: send its elementId")
	case parsers[name] != nil:
		return parse(name, content)
	case name == "Null", name == "Boolean", name == "List", name == "Map", name == "Vector":
		return value.Null, typedFault(`"_value" does not fit the type %s`, name)
	default:
		return value.Null, typedFault("the type %.40q is not supported", name)
	}
}

// member returns a member of an object, or null.
func member(object value.Value, key string) value.Value {
	if object.Kind() == value.KindMap {
		if v, found := object.Map().Lookup(key); found {
			return v
		}
	}
	return value.Null
}

func mapList(list []value.Value, convert func(value.Value) (value.Value, error)) (_ value.Value, err error) {
	items := make([]value.Value, len(list))
	for i := range list {
		if items[i], err = convert(list[i]); err != nil {
			return value.Null, err
		}
	}
	return value.List(items), nil
}

// parse reads a value of a type that is written as a string. As in Neo4j, a number may stand for its digits.
func parse(name string, content value.Value) (value.Value, error) {
	if _, isNumber := content.Number(); isNumber {
		content = value.String(string(value.AppendJSON(nil, content)))
	}
	if content.Kind() == value.KindString {
		if v, err := parsers[name](content.Str()); err == nil {
			return v, nil
		}
	}
	return value.Null, typedFault(`"_value" is not a valid %s`, name)
}

// parsers holds the types whose values are written as strings.
var parsers = map[string]func(string) (value.Value, error){
	"String": func(s string) (value.Value, error) { return value.String(s), nil },
	"Integer": func(s string) (value.Value, error) {
		n, err := strconv.ParseInt(s, 10, 64)
		return value.Int(n), err
	},
	"Float": func(s string) (value.Value, error) {
		f, err := strconv.ParseFloat(s, 64)
		return value.Float(f), err
	},
	"Base64": func(s string) (value.Value, error) {
		b, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(s, "="))
		return value.Bytes(b), err
	},
	"Point":          parsePoint,
	"Date":           temporal(value.KindDate),
	"Time":           temporal(value.KindTime),
	"LocalTime":      temporal(value.KindLocalTime),
	"DateTime":       temporal(value.KindDateTime),
	"OffsetDateTime": temporal(value.KindDateTime),
	"ZonedDateTime":  temporal(value.KindDateTime),
	"LocalDateTime":  temporal(value.KindLocalDateTime),
	"Duration":       temporal(value.KindDuration),
}

func temporal(kind value.Kind) func(string) (value.Value, error) {
	return func(s string) (value.Value, error) { return value.ParseTemporal(kind, s) }
}

var errPoint = errors.New("not a point of a known coordinate system")

// maxPointBytes bounds the text of a point.
const maxPointBytes = 1 << 10

// parsePoint reads extended well-known text, such as SRID=9157;POINT Z (1 2 3).
func parsePoint(s string) (value.Value, error) {
	system, shape, _ := strings.Cut(s, ";")
	system, named := strings.CutPrefix(system, "SRID=")
	shape, numbers, _ := strings.Cut(shape, "(")
	numbers, closed := strings.CutSuffix(numbers, ")")
	srid, err := strconv.ParseInt(system, 10, 32)
	if err != nil || !named || !closed || len(s) > maxPointBytes || strings.TrimSuffix(strings.ReplaceAll(shape, " ", ""), "Z") != "POINT" {
		return value.Null, errPoint
	}
	p := value.Point{SRID: int32(srid)}
	fields := strings.Fields(numbers)
	coordinates := []*float64{&p.X, &p.Y}
	if p.ThreeDimensional() {
		coordinates = append(coordinates, &p.Z)
	}
	if p.CRS() == "" || len(fields) != len(coordinates) {
		return value.Null, errPoint
	}
	for i, field := range fields {
		if *coordinates[i], err = strconv.ParseFloat(field, 64); err != nil {
			return value.Null, err
		}
	}
	return value.PointOf(p), nil
}

func (r *typedReader) vector(content value.Value) (value.Value, error) {
	name := member(content, "coordinatesType")
	coordinates := member(content, "coordinates")
	if name.Kind() != value.KindString || coordinates.Kind() != value.KindList {
		return value.Null, typedFault(`a Vector needs "coordinatesType" and a list of "coordinates"`)
	}
	kind, known := value.CoordinateTypeNamed(name.Str())
	if !known {
		return value.Null, typedFault("the type %.40q of coordinates is not supported", name.Str())
	}
	number := "Integer"
	if kind.IsFloat() {
		number = "Float"
	}
	numbers, err := mapList(coordinates.List(), func(v value.Value) (value.Value, error) { return parse(number, v) })
	if err != nil {
		return value.Null, err
	}
	vector, err := value.MakeVector(kind, numbers.List())
	if err != nil {
		return value.Null, typedFault("%s", err)
	}
	return value.VectorOf(vector), r.pace()
}
