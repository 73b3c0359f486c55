package mcp

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// coerceArguments converts arguments to the types of their fields where the meaning is clear: 5.0 to an integer, and a
// string that contains JSON, such as "5" or "[\"a\"]", to its value. Some clients send every argument as a string.
// Other values stay as they are and fail the check.
func coerceArguments(v value.Value, fields []field, grow func(int64) error) (value.Value, error) {
	for _, f := range fields {
		given := member(v, f.name)
		want, named := kindOf[f.kind.name]
		if f.selectsPlace() && isEmpty(given) {
			return value.Null, fmt.Errorf("arguments.%s is empty. Give it a value, or leave it out for the default one. Nothing was changed", f.name)
		}
		if f.narrows && isEmpty(given) {
			return value.Null, emptySelector(f)
		}
		if f.isBlank(given) {
			v = withMember(v, f.name, value.Null)
			continue
		}
		if !named || given.IsNull() || given.Kind() == want {
			continue
		}
		coerced := given
		if given.Kind() == value.KindString {
			if err := grow(parsedSize(given.Str())); err != nil {
				return value.Null, err
			}
			if parsed, err := value.FromJSONWith([]byte(given.Str()), func() error { return grow(0) }); err == nil {
				coerced = parsed
			} else if !errors.Is(err, value.ErrJSON) {
				return value.Null, err
			}
		}
		if n, whole := coerced.Whole(); whole && want == value.KindInt {
			coerced = value.Int(n)
		}
		if f.narrows && isEmpty(coerced) {
			return value.Null, emptySelector(f)
		}
		if coerced.Kind() == want {
			v = withMember(v, f.name, coerced)
		}
	}
	return v, nil
}

// selectsPlace reports whether an argument names a database or a scope. Taken as absent, an empty one would reach other data.
func (f field) selectsPlace() bool { return f.name == fieldDatabase.name || f.name == fieldScope.name }

// isBlank reports whether an empty string stands for an absent argument, because the field cannot be an empty string.
func (f field) isBlank(v value.Value) bool {
	canBeEmpty := f.kind.name == "" || f.kind.name == "string" && f.kind.min == 0 && f.kind.enum == nil
	return !f.required && !canBeEmpty && v.Kind() == value.KindString && v.Str() == ""
}

func isEmpty(v value.Value) bool {
	return v.Kind() == value.KindString && strings.TrimSpace(v.Str()) == "" || v.Kind() == value.KindList && len(v.List()) == 0
}

func emptySelector(f field) error {
	return fmt.Errorf("arguments.%s is empty, which could mean nothing or anything. Give it a value, or leave it out to erase without this condition. Nothing was changed", f.name)
}

// parsedValueBytes is the maximum size of a parsed value without its text.
const parsedValueBytes = 256

// parsedSize returns an upper estimate of the memory of a parsed JSON text.
func parsedSize(text string) int64 {
	values := 1
	for _, begins := range []string{",", "[", "{"} {
		values += strings.Count(text, begins)
	}
	return int64(len(text)) + parsedValueBytes*int64(values)
}

// withMember returns a copy of an object with one member replaced.
func withMember(v value.Value, name string, with value.Value) value.Value {
	var members value.MapBuilder
	for i := range v.Map().Len() {
		members.Set(v.Map().At(i))
	}
	members.Set(name, with) // the last value of a name wins
	return value.MapOf(members.Map())
}
