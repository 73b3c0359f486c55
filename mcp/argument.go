package mcp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// field is an argument of a tool, or a member of a result. The schema that clients see and the check of arguments both
// come from it.
type field struct {
	name        string
	kind        kind
	required    bool
	description string
	// narrows means that the argument limits what a tool erases. Taken as absent, an empty value would erase more.
	narrows bool
}

// kind is the type of a value and its limits.
type kind struct {
	name       string // JSON schema's name of the type; "" = any value
	min, max   int64  // of an integer, a list's length or a string's characters; max 0 = no limit
	enum       []string
	items      *kind
	fields     []field // of an object; nil = any
	additional bool    // whether an object may have other fields
	orText     bool    // whether a string may stand for an object with only its first field
}

// The kinds of arguments.
var (
	text = kind{name: "string"}
	name = kind{name: "string", min: 1, max: 512} // of a label, type, property or database
	// memoryName is the name of an entity in the knowledge graph, which is stored as a property.
	memoryName = kind{name: "string", min: 1, max: 4096}
	// searchText is split into words without a checkpoint, so it needs a bound.
	searchText = kind{name: "string", max: 100_000}
	names      = listUpTo(50, name)
	boolean    = kind{name: "boolean"}
	entityID   = integer(0, 1<<48-1)
	anyObject  = kind{name: "object"}
)

// maxList is the maximum length of lists in arguments.
const maxList = 5000

func integer(from, to int64) kind { return kind{name: "integer", min: from, max: to} }

func oneOf(values ...string) kind { return kind{name: "string", enum: values} }

func listOf(items kind) kind { return listUpTo(maxList, items) }

func listUpTo(most int64, items kind) kind { return kind{name: "array", max: most, items: &items} }

func object(fields ...field) kind { return kind{name: "object", fields: fields} }

func textOr(fields ...field) kind { return kind{name: "object", fields: fields, orText: true} }

// openObject accepts unknown fields, as the reference memory server does: its clients send some.
func openObject(fields ...field) kind { return kind{name: "object", fields: fields, additional: true} }

// schema returns the JSON schema of a kind.
func (k kind) schema() map[string]any {
	if k.orText {
		return map[string]any{"anyOf": []any{text.schema(), object(k.fields...).schema()}}
	}
	s := map[string]any{}
	if k.name != "" {
		s["type"] = k.name
	}
	switch {
	case k.enum != nil:
		s["enum"] = k.enum
	case k.name == "integer" && k.max > 0:
		s["minimum"], s["maximum"] = k.min, k.max
	case k.name == "string" && k.max > 0:
		s["minLength"], s["maxLength"] = k.min, k.max
	case k.name == "array":
		s["items"], s["maxItems"] = k.items.schema(), k.max
	case k.fields != nil:
		properties := map[string]any{}
		required := []string{}
		for _, f := range k.fields {
			p := f.kind.schema()
			if f.description != "" {
				p["description"] = f.description
			}
			properties[f.name] = p
			if f.required {
				required = append(required, f.name)
			}
		}
		s["properties"] = properties
		s["required"] = required
		s["additionalProperties"] = k.additional
	}
	return s
}

// kindOf maps JSON schema's types to kinds of values.
var kindOf = map[string]value.Kind{
	"string": value.KindString, "boolean": value.KindBool, "integer": value.KindInt, "array": value.KindList, "object": value.KindMap,
}

// check returns an error if a value does not match. The error calls the value at.
func (k kind) check(at string, v value.Value) error {
	if k.orText && v.Kind() == value.KindString {
		return k.fields[0].kind.check(at, v)
	}
	if want, named := kindOf[k.name]; named && v.Kind() != want {
		return fmt.Errorf("%s must be of type %s, not %s", at, k.name, strings.ToLower(v.Kind().String()))
	}
	switch {
	case k.enum != nil && !slices.Contains(k.enum, v.Str()):
		return fmt.Errorf("%s must be one of %s", at, strings.Join(k.enum, ", "))
	case k.name == "integer" && k.max > 0 && (v.Int() < k.min || v.Int() > k.max):
		return fmt.Errorf("%s must be from %d to %d", at, k.min, k.max)
	case k.name == "string" && k.max > 0 && !k.fits(v.Str()):
		return fmt.Errorf("%s must have %d to %d characters", at, k.min, k.max)
	case k.name == "array":
		return k.checkItems(at, v.List())
	case k.fields != nil:
		return k.checkFields(at, v.Map())
	}
	return nil
}

func (k kind) fits(s string) bool {
	n := int64(utf8.RuneCountInString(s))
	return n >= k.min && n <= k.max
}

func (k kind) checkItems(at string, items []value.Value) error {
	if int64(len(items)) > k.max {
		return fmt.Errorf("%s has %d items, but at most %d are allowed", at, len(items), k.max)
	}
	for i, item := range items {
		if k.items.check("", item) != nil { // to name each item would take longer than to check it
			return k.items.check(fmt.Sprintf("%s[%d]", at, i), item)
		}
	}
	return nil
}

func (k kind) checkFields(at string, members *value.Map) error {
	for i := range members.Len() {
		name, v := members.At(i)
		f := slices.IndexFunc(k.fields, func(f field) bool { return f.name == name })
		if f < 0 && k.additional {
			continue
		}
		if f < 0 {
			return fmt.Errorf("%s has an unknown field %q; its fields are %s", at, clip(name), k.names())
		}
		if v.IsNull() && !k.fields[f].required {
			continue
		}
		if err := k.fields[f].kind.check(at+"."+name, v); err != nil {
			return err
		}
	}
	for _, f := range k.fields {
		if v, given := members.Lookup(f.name); f.required && (!given || v.IsNull() && f.kind.name != "") {
			return fmt.Errorf("%s.%s is required: %s", at, f.name, cmp.Or(f.description, "a "+f.kind.name))
		}
	}
	return nil
}

func (k kind) names() string {
	names := make([]string, 0, len(k.fields))
	for _, f := range k.fields {
		names = append(names, f.name)
	}
	return strings.Join(names, ", ")
}

// maxClip is how many bytes of a caller's text are repeated in an error.
const maxClip = 80

func clip(s string) string {
	if len(s) <= maxClip {
		return s
	}
	return strings.ToValidUTF8(s[:maxClip], "") + "…"
}

// arguments are the checked arguments of a call.
type arguments struct{ members *value.Map }

// decodedBytes is the memory of a parsed value, beside its text.
const decodedBytes = 64

// readArguments parses and checks the arguments of a call. Absent ones count as an empty object.
func readArguments(raw json.RawMessage, fields []field, grow func(int64) error) (_ arguments, err error) {
	v := value.Null
	if len(raw) > 0 {
		if v, err = value.FromJSONWith(raw, func() error { return grow(value.LookEvery * decodedBytes) }); err != nil {
			return arguments{}, fmt.Errorf("arguments: %w", err)
		}
	}
	if v.IsNull() {
		v = value.MapOf(parameters())
	}
	if v, err = coerceArguments(v, fields, grow); err != nil {
		return arguments{}, err
	}
	copied := 0
	step := func() error {
		copied++
		if copied%value.LookEvery != 0 {
			return nil
		}
		return grow(value.LookEvery * 2 * decodedBytes) // with the names of members
	}
	for _, f := range fields { // the parameters of a query stay as they are: it has date()
		if given := member(v, f.name); given.Depth() > 1 && f.name != fieldValues.name {
			if given, err = withDates(given, step); err != nil {
				return arguments{}, err
			}
			v = withMember(v, f.name, given)
		}
	}
	if err := object(fields...).check("arguments", v); err != nil {
		return arguments{}, err
	}
	return arguments{v.Map()}, nil
}

// member returns a member of an object, or null.
func member(v value.Value, name string) value.Value {
	if v.Kind() != value.KindMap {
		return value.Null
	}
	found, _ := v.Map().Lookup(name)
	return found
}

func (a arguments) value(name string) value.Value {
	v, _ := a.members.Lookup(name)
	return v
}

func (a arguments) has(name string) bool { return !a.value(name).IsNull() }

func (a arguments) text(name string) string {
	if !a.has(name) {
		return ""
	}
	return a.value(name).Str()
}

func (a arguments) flag(name string) bool { return a.has(name) && a.value(name).Bool() }

func (a arguments) integer(name string, otherwise int64) int64 {
	if !a.has(name) {
		return otherwise
	}
	return a.value(name).Int()
}

func (a arguments) object(name string) *value.Map {
	if !a.has(name) {
		return nil
	}
	return a.value(name).Map()
}

func (a arguments) list(name string) []value.Value {
	if !a.has(name) {
		return nil
	}
	return a.value(name).List()
}

// objects returns the items of a list of objects.
func (a arguments) objects(name string) []arguments {
	items := a.list(name)
	list := make([]arguments, len(items))
	for i, item := range items {
		list[i] = arguments{item.Map()}
	}
	return list
}

func (a arguments) texts(name string) []string {
	items := a.list(name)
	list := make([]string, len(items))
	for i, item := range items {
		list[i] = item.Str()
	}
	return list
}

// parameters returns query parameters from alternating names and values.
func parameters(pairs ...any) *value.Map {
	var b value.MapBuilder
	for i := 0; i < len(pairs); i += 2 {
		b.Set(pairs[i].(string), pairs[i+1].(value.Value))
	}
	return b.Map()
}
