package client

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// maxParamDepth is the server's bound on nesting. It also ends the encoding of a cyclic value.
const maxParamDepth = 200

// Params holds the values of a query's $parameters: nil, booleans, integers, finite floats, strings, and slices, maps
// with string keys and pointers of these. A float stays a float even if it is integral. A nil slice or map is empty.
//
// Parameters travel as JSON, so the query converts other types: a time.Time with datetime($t), a time.Duration or a
// [Duration] with duration($d), a [Date] with date($d), a [Point] with point($p), and so on. A json.Marshaler or an
// encoding.TextMarshaler is sent as it encodes itself.
type Params = map[string]any

var errNotUTF8 = errors.New("a string is not valid UTF-8")

// encodeParams returns parameters that encoding/json encodes without changing their types or values.
func encodeParams(params Params) (map[string]any, error) {
	encoded := make(map[string]any, len(params))
	for name, value := range params {
		var err error
		if encoded[name], err = toJSON(reflect.ValueOf(value), 0); err != nil {
			return nil, fmt.Errorf("parameter $%s: %w", name, err)
		}
	}
	return encoded, nil
}

func toJSON(v reflect.Value, depth int) (any, error) {
	indirect := v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface
	switch {
	case !v.IsValid() || indirect && v.IsNil():
		return nil, nil
	case depth > maxParamDepth:
		return nil, fmt.Errorf("the value is nested more than %d deep", maxParamDepth)
	case v.Kind() == reflect.Interface:
		return toJSON(v.Elem(), depth)
	}
	switch value := v.Interface().(type) {
	case time.Time:
		return formatDateTime(value), nil
	case *time.Time:
		return formatDateTime(*value), nil
	case time.Duration:
		return Duration{Seconds: int64(value / time.Second), Nanos: int(value % time.Second)}, nil
	case Point:
		return toJSON(reflect.ValueOf(fieldsOf(value)), depth)
	case json.Number, json.Marshaler, encoding.TextMarshaler:
		return value, nil
	}
	switch kind := v.Kind(); {
	case indirect:
		return toJSON(v.Elem(), depth+1)
	case kind == reflect.Bool:
		return v.Bool(), nil
	case v.CanInt():
		return v.Int(), nil
	case v.CanUint() && v.Uint() > math.MaxInt64:
		return nil, errors.New("an integer exceeds the range of int64")
	case v.CanUint():
		return v.Uint(), nil
	case v.CanFloat():
		return floatToJSON(v.Float())
	case kind == reflect.String && !utf8.ValidString(v.String()):
		return nil, errNotUTF8
	case kind == reflect.String:
		return v.String(), nil
	case kind == reflect.Slice || kind == reflect.Array:
		return listToJSON(v, depth)
	case kind == reflect.Map && v.Type().Key().Kind() == reflect.String:
		return mapToJSON(v, depth)
	}
	return nil, fmt.Errorf("the type %s is not supported", v.Type())
}

// floatToJSON writes a point or an exponent, without which the server would read an integer.
func floatToJSON(f float64) (any, error) {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return nil, fmt.Errorf("%v has no JSON form", f)
	}
	text := strconv.FormatFloat(f, 'g', -1, 64)
	if !strings.ContainsAny(text, ".e") {
		text += ".0"
	}
	return json.Number(text), nil
}

func listToJSON(v reflect.Value, depth int) (_ any, err error) {
	list := make([]any, v.Len())
	for i := range list {
		if list[i], err = toJSON(v.Index(i), depth+1); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func mapToJSON(v reflect.Value, depth int) (_ any, err error) {
	fields := make(map[string]any, v.Len())
	for key, value := range v.Seq2() {
		if !utf8.ValidString(key.String()) {
			return nil, errNotUTF8
		}
		if fields[key.String()], err = toJSON(value, depth+1); err != nil {
			return nil, err
		}
	}
	return fields, nil
}
