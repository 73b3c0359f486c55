package record

import (
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// Tag returns what JSON loses of a property: the name of its type, a list of tags for a list, or null if nothing is lost.
func Tag(v value.Value) value.Value {
	switch {
	case fitsJSON(v):
		return value.Null
	case v.Kind() == value.KindVector:
		return value.String(TypeOf(v).String())
	case v.Kind() != value.KindList:
		return value.String(Type{Kind: v.Kind()}.String())
	}
	tags := make([]value.Value, len(v.List()))
	for i, item := range v.List() {
		tags[i] = Tag(item)
	}
	return value.List(tags)
}

func fitsJSON(v value.Value) bool {
	switch v.Kind() {
	case value.KindBool, value.KindInt, value.KindString:
		return true
	case value.KindFloat:
		return !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0)
	case value.KindList:
		return !slices.ContainsFunc(v.List(), func(item value.Value) bool { return !fitsJSON(item) })
	}
	return false
}

var errTag = errors.New("the value does not fit its type")

// Restore returns the property that was read from JSON as v and has a tag. A map without a tag may be a point, as APOC
// writes it.
func Restore(v, tag value.Value) (value.Value, error) {
	switch {
	case tag.Kind() == value.KindString:
		return restoreAs(v, tag.Str())
	case v.Kind() == value.KindList:
		return restoreList(v.List(), tag)
	case !tag.IsNull():
		return v, errTag
	case v.Kind() == value.KindMap && !(Field(v, "crs").IsNull() && Field(v, "srid").IsNull()):
		return restoreAs(v, "point")
	}
	return v, nil
}

func restoreAs(v value.Value, name string) (value.Value, error) {
	t, err := ParseType(name)
	switch {
	case err != nil:
		return v, err
	case v.Kind() == value.KindString:
		return t.Parse(v.Str(), Separator, nil)
	case v.Kind() == value.KindList && t.Kind == value.KindVector:
		return t.collect(v.List())
	case v.Kind() == value.KindList && t.List:
		t.List = false
		return restoreList(v.List(), value.List(slices.Repeat([]value.Value{value.String(t.String())}, len(v.List()))))
	}
	return t.Parse(string(value.AppendJSON(nil, v)), Separator, nil)
}

func restoreList(items []value.Value, tags value.Value) (_ value.Value, err error) {
	if !tags.IsNull() && (tags.Kind() != value.KindList || len(tags.List()) != len(items)) {
		return value.Null, errTag
	}
	restored := make([]value.Value, len(items))
	for i, item := range items {
		tag := value.Null
		if !tags.IsNull() {
			tag = tags.List()[i]
		}
		if restored[i], err = Restore(item, tag); err != nil {
			return value.Null, err
		}
	}
	return value.List(restored), nil
}

// Field returns an entry of a map; null if it has none, or if v is no map.
func Field(v value.Value, key string) value.Value {
	if v.Kind() != value.KindMap {
		return value.Null
	}
	found, _ := v.Map().Lookup(key)
	return found
}

// Tagged returns a property as JSON can hold it: itself, or a map of its type and its value.
func Tagged(v value.Value) value.Value {
	if fitsJSON(v) {
		return v
	}
	return value.MapOf(value.SortedMap([]string{"type", "value"}, []value.Value{Tag(v), v}))
}

// untagged reverses Tagged.
func untagged(v value.Value) (value.Value, error) {
	if inner := Field(v, "value"); !inner.IsNull() {
		return Restore(inner, Field(v, "type"))
	}
	return Restore(v, value.Null)
}
