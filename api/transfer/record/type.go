package record

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Type is the type of a column. The zero Type is "json": cells that name their own type, see Tagged.
type Type struct {
	Kind value.Kind
	List bool
	// Coordinates is the type of a vector's numbers.
	Coordinates value.CoordinateType
	// Default is the time zone or the coordinate system of values that name none.
	Default string
}

// typeNames has the names of each kind; the first is written.
var typeNames = [...][]string{
	value.KindNull: {"json"}, value.KindBool: {"boolean", "bool"}, value.KindInt: {"long", "int", "integer", "short", "byte"},
	value.KindFloat: {"double", "float"}, value.KindString: {"string", "char", "text"}, value.KindBytes: {"base64"},
	value.KindDate: {"date"}, value.KindLocalTime: {"localtime"}, value.KindTime: {"time"}, value.KindLocalDateTime: {"localdatetime"},
	value.KindDateTime: {"datetime"}, value.KindDuration: {"duration"}, value.KindPoint: {"point"}, value.KindVector: {"vector"},
}

var coordinateNames = [...]string{
	value.Integer8: "byte", value.Integer16: "short", value.Integer32: "int", value.Integer64: "long", value.Float32: "float", value.Float64: "double",
}

// ParseType reads a name such as int, string[] or datetime{timezone:Europe/Berlin}, in any letter case.
func ParseType(text string) (t Type, err error) {
	name, rest, _ := strings.Cut(text, "{")
	name, t.List = strings.CutSuffix(strings.ToLower(strings.TrimSpace(name)), "[]")
	kind := slices.IndexFunc(typeNames[:], func(names []string) bool { return slices.Contains(names, name) })
	if kind < 0 {
		return t, fmt.Errorf("%.40q is no type: use string, long, double, boolean, date, time, localtime, datetime, localdatetime, duration, "+
			"point, vector or base64, with [] for a list", text)
	}
	options := Entries(rest)
	t.Kind = value.Kind(kind)
	t.Default = options["timezone"] + options["crs"]
	if t.Kind == value.KindVector {
		at := slices.Index(coordinateNames[:], strings.ToLower(options["coordinatetype"]))
		if at <= 0 {
			return t, errors.New("a vector needs a coordinateType, as in vector{coordinateType:float}")
		}
		t.Coordinates = value.CoordinateType(at)
	}
	return t, nil
}

// Entries reads a text such as {x: 1, crs: 'cartesian'}. Its keys are returned in lower case.
func Entries(text string) map[string]string {
	const around = "{} '\""
	entries := map[string]string{}
	for entry := range strings.SplitSeq(text, ",") {
		if key, item, found := strings.Cut(entry, ":"); found {
			entries[strings.ToLower(strings.Trim(key, around))] = strings.Trim(item, around)
		}
	}
	return entries
}

// String returns the name that ParseType reads.
func (t Type) String() string {
	name := typeNames[t.Kind][0]
	switch {
	case t.Kind == value.KindVector:
		return name + "{coordinateType:" + coordinateNames[t.Coordinates] + "}"
	case t.List:
		return name + "[]"
	}
	return name
}

// Separator stands between the items of a list in a cell.
const Separator = ";"

// TypeOf returns the type of a column that can hold a property.
func TypeOf(v value.Value) Type {
	if v.Kind() == value.KindVector {
		return Type{Kind: v.Kind(), Coordinates: v.Vector().Type()}
	}
	if v.Kind() == value.KindBytes && len(v.Bytes()) == 0 || v.Kind() == value.KindString && v.Str() == "" {
		return Type{} // an empty cell has no value
	}
	if v.Kind() != value.KindList {
		return Type{Kind: v.Kind()}
	}
	items := v.List()
	if len(items) == 0 || slices.ContainsFunc(items, func(item value.Value) bool {
		return TypeOf(item).Kind != items[0].Kind() || item.Kind() == value.KindString && strings.Contains(item.Str(), Separator)
	}) {
		return Type{}
	}
	return Type{Kind: items[0].Kind(), List: true}
}

// Format returns the cell for a value of the type.
func (t Type) Format(v value.Value) string {
	switch {
	case t == Type{}:
		return string(value.AppendJSON(nil, Tagged(v)))
	case t.List:
		items := make([]string, len(v.List()))
		for i, item := range v.List() {
			items[i] = Type{Kind: t.Kind}.Format(item)
		}
		return strings.Join(items, Separator)
	case t.Kind == value.KindString:
		return v.Str()
	}
	text := strings.ReplaceAll(string(value.AppendJSON(nil, v)), `"`, "")
	if t.Kind == value.KindVector {
		return strings.ReplaceAll(strings.Trim(text, "[]"), ",", Separator)
	}
	return text
}

// Parse reads a cell. plain turns the text of an item into the spelling that Format has; it may be nil.
func (t Type) Parse(cell, separator string, plain func(value.Kind, string) string) (value.Value, error) {
	if !t.List && t.Kind != value.KindVector {
		text := cell
		if plain != nil {
			text = plain(t.Kind, cell)
		}
		v, err := t.parseItem(text)
		if err != nil {
			return v, fmt.Errorf("%.60q is not a %s", cell, t)
		}
		return v, nil
	}
	each := Type{Kind: t.Kind, Default: t.Default}
	if t.Kind == value.KindVector {
		each.Kind = value.KindInt
		if t.Coordinates.IsFloat() {
			each.Kind = value.KindFloat
		}
	}
	var items []value.Value
	for text := range strings.SplitSeq(cell, separator) {
		item, err := each.Parse(text, separator, plain)
		if err != nil {
			return item, err
		}
		items = append(items, item)
		if len(items) > value.MaxPropertyBytes {
			return item, errors.New("the list is too long for a property")
		}
	}
	return t.collect(items)
}

// collect returns the list or the vector of items.
func (t Type) collect(items []value.Value) (value.Value, error) {
	if t.Kind != value.KindVector {
		return value.List(items), nil
	}
	vector, err := value.MakeVector(t.Coordinates, items)
	if err != nil {
		return value.Null, err
	}
	return value.VectorOf(vector), nil
}

func (t Type) parseItem(text string) (value.Value, error) {
	if t.Kind == value.KindString {
		return value.String(text), nil
	}
	text = strings.TrimSpace(text)
	switch t.Kind {
	case value.KindInt:
		n, err := strconv.ParseInt(text, 10, 64)
		return value.Int(n), err
	case value.KindFloat:
		f, err := strconv.ParseFloat(text, 64)
		return value.Float(f), err
	case value.KindBool:
		b, err := strconv.ParseBool(strings.ToLower(text))
		return value.Bool(b), err
	case value.KindBytes:
		b, err := base64.StdEncoding.DecodeString(text)
		return value.Bytes(b), err
	case value.KindDuration:
		return value.ParseDuration(text)
	case value.KindPoint:
		return parsePoint(text, t.Default)
	case value.KindNull:
		tagged, err := value.FromJSON([]byte(text))
		if err != nil {
			return tagged, err
		}
		return untagged(tagged)
	}
	return t.parseTemporal(text)
}

func (t Type) parseTemporal(text string) (value.Value, error) {
	if t.Default != "" && (t.Kind == value.KindTime || t.Kind == value.KindDateTime) {
		local := value.KindLocalTime
		if t.Kind == value.KindDateTime {
			local = value.KindLocalDateTime
		}
		if v, err := value.ParseTemporal(local, text); err == nil {
			parts := value.NewMap([]string{t.String(), "timezone"}, []value.Value{v, value.String(t.Default)})
			return value.TemporalFromMap(t.Kind, parts, value.Instant{})
		}
	}
	return value.ParseTemporal(t.Kind, text)
}
