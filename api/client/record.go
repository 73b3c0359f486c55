package client

import (
	"encoding"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"
)

// Record is a row of a result. Each value is nil, a bool, an int64, a float64, a string, a []any, a map[string]any, a
// [Node], a [Relationship], a [Path] or a [Point]. Temporal values, NaN and the infinities are strings, as in the JSON
// that carries them; [Record.Scan], [Get] and [Property] convert them.
type Record struct {
	Columns []string // shared by all records of a result
	Values  []any
}

func newRecord(columns []string, row []json.RawMessage, raw bool) (Record, error) {
	if len(row) != len(columns) {
		return Record{}, fmt.Errorf("a row has %d values for %d columns", len(row), len(columns))
	}
	record := Record{Columns: columns, Values: make([]any, len(row))}
	for i, encoded := range row {
		var err error
		if raw {
			record.Values[i] = encoded
		} else if record.Values[i], err = decodeValue(encoded); err != nil {
			return Record{}, fmt.Errorf("column %q: %w", columns[i], err)
		}
	}
	return record, nil
}

// Scan copies the values into the variables that targets point to, one for each column. Besides the value's own type, a
// target may be:
//
//   - any integer type that can hold the integer, or a floating-point type for any number;
//   - time.Time for a datetime, or [Date], [LocalTime], [Time], [LocalDateTime] or [Duration];
//   - an encoding.TextUnmarshaler for a string;
//   - a slice, a map with string keys, or a pointer, of any of these. A map also takes the properties of an entity.
//
// Null fits only a pointer, a slice, a map or an interface.
func (r Record) Scan(targets ...any) error {
	if len(targets) != len(r.Values) {
		return fmt.Errorf("got %d targets for %d columns", len(targets), len(r.Values))
	}
	for i, target := range targets {
		pointer := reflect.ValueOf(target)
		if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
			return fmt.Errorf("column %q: the target must be a non-nil pointer, not %T", r.Columns[i], target)
		}
		if err := assign(pointer.Elem(), r.Values[i]); err != nil {
			return fmt.Errorf("column %q: %w", r.Columns[i], err)
		}
	}
	return nil
}

// Get returns the value of a column, converted as by [Record.Scan].
func Get[T any](record Record, column string) (value T, err error) {
	i := slices.Index(record.Columns, column)
	if i < 0 {
		return value, fmt.Errorf("there is no column %q; the result has %q", column, record.Columns)
	}
	if err := assign(reflect.ValueOf(&value).Elem(), record.Values[i]); err != nil {
		return value, fmt.Errorf("column %q: %w", column, err)
	}
	return value, nil
}

// Property returns a property of a node or a relationship, converted as by [Record.Scan]. A missing property is null.
func Property[T any](entity Entity, key string) (value T, err error) {
	if err := assign(reflect.ValueOf(&value).Elem(), entity.properties()[key]); err != nil {
		return value, fmt.Errorf("property %q: %w", key, err)
	}
	return value, nil
}

// nonFinite holds the floats that JSON has no number for, by the string that stands for them.
var nonFinite = map[string]float64{"NaN": math.NaN(), "Infinity": math.Inf(1), "-Infinity": math.Inf(-1)}

// assign stores a value of a record in target, which is addressable.
func assign(target reflect.Value, value any) error {
	kind := target.Kind()
	switch {
	case value == nil && (kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map || kind == reflect.Interface):
		target.SetZero()
		return nil
	case value == nil:
		return fmt.Errorf("cannot store null in %s: use a pointer", target.Type())
	case reflect.TypeOf(value).AssignableTo(target.Type()):
		target.Set(reflect.ValueOf(value))
		return nil
	case kind == reflect.Pointer:
		target.Set(reflect.New(target.Type().Elem()))
		return assign(target.Elem(), value)
	}
	switch value := value.(type) {
	case bool:
		if kind == reflect.Bool {
			target.SetBool(value)
			return nil
		}
	case int64:
		return assignInteger(target, value)
	case float64:
		if target.CanFloat() && !target.OverflowFloat(value) {
			target.SetFloat(value)
			return nil
		}
	case string:
		return assignString(target, value)
	case []any:
		if kind == reflect.Slice {
			return assignList(target, value)
		}
	default:
		if kind == reflect.Map && target.Type().Key().Kind() == reflect.String {
			return assignMap(target, fieldsOf(value))
		}
	}
	return mismatch(target, value)
}

func mismatch(target reflect.Value, value any) error {
	return fmt.Errorf("cannot store this %T in %s", value, target.Type())
}

func assignInteger(target reflect.Value, n int64) error {
	switch {
	case target.CanInt() && !target.OverflowInt(n):
		target.SetInt(n)
	case target.CanUint() && n >= 0 && !target.OverflowUint(uint64(n)):
		target.SetUint(uint64(n))
	case target.CanFloat():
		target.SetFloat(float64(n))
	default:
		return mismatch(target, n)
	}
	return nil
}

func assignString(target reflect.Value, s string) (err error) {
	switch pointer := target.Addr().Interface().(type) {
	case *time.Time:
		*pointer, err = parseDateTime(s)
		return err
	case encoding.TextUnmarshaler:
		return pointer.UnmarshalText([]byte(s))
	}
	switch f, isFloat := nonFinite[s]; {
	case target.Kind() == reflect.String:
		target.SetString(s)
	case isFloat && target.CanFloat():
		target.SetFloat(f)
	default:
		return mismatch(target, s)
	}
	return nil
}

func assignList(target reflect.Value, list []any) error {
	target.Set(reflect.MakeSlice(target.Type(), len(list), len(list)))
	for i, item := range list {
		if err := assign(target.Index(i), item); err != nil {
			return fmt.Errorf("element %d: %w", i, err)
		}
	}
	return nil
}

func assignMap(target reflect.Value, fields map[string]any) error {
	t := target.Type()
	target.Set(reflect.MakeMapWithSize(t, len(fields)))
	for key, field := range fields {
		element := reflect.New(t.Elem()).Elem()
		if err := assign(element, field); err != nil {
			return fmt.Errorf("key %q: %w", key, err)
		}
		target.SetMapIndex(reflect.ValueOf(key).Convert(t.Key()), element)
	}
	return nil
}
