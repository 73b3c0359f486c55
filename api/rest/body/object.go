package body

import (
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Fault describes what is wrong with a body, for the client.
type Fault struct{ Detail string }

// Error implements error.
func (f *Fault) Error() string { return f.Detail }

// Object is a JSON object whose fields are read one by one. The first fault is kept: later reads return zero values,
// and End returns it. Null counts as absent, except in Number.
type Object struct {
	fields *value.Map
	read   []bool // by the field's position
	path   string // "" for the body itself, else the path of this field and a dot
	fault  error
}

// Parse reads one JSON object. An empty body is a fault. The result does not refer to data. interrupt, if not nil, is
// called now and then while a large body is parsed; its error ends parsing.
func Parse(data []byte, interrupt func() error) (*Object, error) {
	if len(data) == 0 {
		return nil, &Fault{"the body must be a JSON object, but it is empty"}
	}
	v, err := value.FromJSONWith(data, interrupt)
	if errors.Is(err, value.ErrJSON) {
		return nil, &Fault{"the body is not valid JSON: " + strings.TrimPrefix(err.Error(), value.ErrJSON.Error()+" ")}
	}
	if err != nil {
		return nil, err
	}
	if v.Kind() != value.KindMap {
		return nil, &Fault{"the body must be a JSON object, not " + kindName(v)}
	}
	return objectOf(v.Map(), ""), nil
}

// ParseOptional is like Parse, but an empty body is an empty object.
func ParseOptional(data []byte, interrupt func() error) (*Object, error) {
	if len(data) == 0 {
		return objectOf(value.NewMap(nil, nil), ""), nil
	}
	return Parse(data, interrupt)
}

func objectOf(fields *value.Map, path string) *Object {
	return &Object{fields: fields, read: make([]bool, fields.Len()), path: path}
}

// End returns the first fault, or one that names a field which was never read.
func (o *Object) End() error {
	if o.fault != nil {
		return o.fault
	}
	for i, read := range o.read {
		if !read {
			key, _ := o.fields.At(i)
			return &Fault{fmt.Sprintf("unknown field %q", clip(o.path+key))}
		}
	}
	return nil
}

// Whole returns the object for another package to check. All its fields count as read.
func (o *Object) Whole() value.Value {
	o.read = nil
	return value.MapOf(o.fields)
}

// Fields returns the names of the fields. It does not count as reading them.
func (o *Object) Fields() iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range o.fields.Len() {
			if name, _ := o.fields.At(i); !yield(name) {
				return
			}
		}
	}
}

// Has reports whether the field is present and not null. It does not count as reading it.
func (o *Object) Has(field string) bool {
	v, ok := o.fields.Lookup(field)
	return ok && !v.IsNull()
}

// Present reports whether the field is present, null included. It does not count as reading it.
func (o *Object) Present(field string) bool {
	_, ok := o.fields.Lookup(field)
	return ok
}

// take reads a field; an absent one is Null.
func (o *Object) take(field string) value.Value {
	v, ok := o.fields.Lookup(field)
	if !ok {
		return value.Null
	}
	for i := range o.read {
		if key, _ := o.fields.At(i); key == field {
			o.read[i] = true
		}
	}
	return v
}

// Refuse records a fault of a field; the message follows the field's name.
func (o *Object) Refuse(field, format string, args ...any) {
	if o.fault == nil {
		o.fault = &Fault{fmt.Sprintf("%q %s", o.path+field, fmt.Sprintf(format, args...))}
	}
}

// wrongType records that a field has the wrong type.
func (o *Object) wrongType(field, must string, v value.Value) {
	o.Refuse(field, "must be %s, not %s", must, kindName(v))
}

// Text reads a string, "" if absent.
func (o *Object) Text(field string) string {
	switch v := o.take(field); v.Kind() {
	case value.KindString:
		return v.Str()
	case value.KindNull:
	default:
		o.wrongType(field, "a string", v)
	}
	return ""
}

// RequiredText reads a string that must be present and not empty.
func (o *Object) RequiredText(field string) string {
	text := o.Text(field)
	if text == "" {
		o.Refuse(field, "is required")
	}
	return text
}

// Name reads a string that may be absent, but not empty. An empty one, as from a variable that is not set, must not select a default.
func (o *Object) Name(field string) string {
	text := o.Text(field)
	if text == "" && o.Has(field) {
		o.Refuse(field, "is empty: give it a value, or leave it out")
	}
	return text
}

// OptionalText reads a string, nil if absent.
func (o *Object) OptionalText(field string) *string {
	if !o.Has(field) {
		o.take(field)
		return nil
	}
	text := o.Text(field)
	return &text
}

// Integer reads an integer from least to most, 0 if absent.
func (o *Object) Integer(field string, least, most int64) int64 {
	v := o.take(field)
	n, whole := v.Whole()
	switch {
	case v.IsNull():
	case !whole:
		o.wrongType(field, "an integer", v)
	case n < least || n > most:
		o.Refuse(field, "must be an integer from %d to %d", least, most)
	default:
		return n
	}
	return 0
}

// Bool reads a boolean, false if absent.
func (o *Object) Bool(field string) bool {
	switch v := o.take(field); v.Kind() {
	case value.KindBool:
		return v.Bool()
	case value.KindNull:
	default:
		o.wrongType(field, "a boolean", v)
	}
	return false
}

// Texts reads a list of strings, nil if absent.
func (o *Object) Texts(field string) *[]string {
	v := o.take(field)
	switch v.Kind() {
	case value.KindList:
	case value.KindNull:
		return nil
	default:
		o.wrongType(field, "a list of strings", v)
		return nil
	}
	texts := make([]string, 0, len(v.List()))
	for _, item := range v.List() {
		if item.Kind() != value.KindString {
			o.wrongType(field, "a list of strings", item)
			return nil
		}
		texts = append(texts, item.Str())
	}
	return &texts
}

// Map reads an object with arbitrary fields, nil if absent.
func (o *Object) Map(field string) *value.Map {
	switch v := o.take(field); v.Kind() {
	case value.KindMap:
		return v.Map()
	case value.KindNull:
	default:
		o.wrongType(field, "an object", v)
	}
	return nil
}

// Nested reads an object with fields of its own by calling read, unless it is absent.
func (o *Object) Nested(field string, read func(*Object)) {
	fields := o.Map(field)
	if fields == nil || o.fault != nil {
		return
	}
	nested := objectOf(fields, o.path+field+".")
	read(nested)
	if err := nested.End(); err != nil {
		o.fault = err
	}
}

// Each reads a list of objects with fields of their own by calling read for each, until there is a fault.
func (o *Object) Each(field string, read func(*Object)) {
	v := o.take(field)
	if v.IsNull() {
		return
	}
	if v.Kind() != value.KindList {
		o.wrongType(field, "a list of objects", v)
		return
	}
	for _, item := range v.List() {
		if item.Kind() != value.KindMap {
			o.wrongType(field, "a list of objects", item)
		}
		if o.fault != nil {
			return
		}
		nested := objectOf(item.Map(), o.path+field+".")
		read(nested)
		o.fault = nested.End()
	}
}

// Number reads a non-negative integer or an explicit null.
func (o *Object) Number(field string) (n uint64, null, present bool) {
	if !o.Present(field) {
		return 0, false, false
	}
	v := o.take(field)
	whole, isWhole := v.Whole()
	switch {
	case v.IsNull():
		return 0, true, true
	case !isWhole:
		o.wrongType(field, "a non-negative integer or null", v)
	case whole < 0:
		o.Refuse(field, "must not be negative")
	default:
		return uint64(whole), false, true
	}
	return 0, false, false
}

// detail returns the text of a fault, "" for any other error.
func detail(err error) string {
	if fault, ok := errors.AsType[*Fault](err); ok {
		return fault.Detail
	}
	return ""
}

// kindName describes a JSON value's type for messages.
func kindName(v value.Value) string {
	switch v.Kind() {
	case value.KindNull:
		return "null"
	case value.KindBool:
		return "a boolean"
	case value.KindInt, value.KindFloat:
		return "a number"
	case value.KindString:
		return "a string"
	case value.KindList:
		return "a list"
	default:
		return "an object"
	}
}

// clip shortens a name for use in a message.
func clip(text string) string {
	const most = 64
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "…"
}
