package mcp

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/advice"
)

// JSON has no dates. In properties, {"$date": "2026-01-31"} stands for date('2026-01-31'), and so for the other functions.

func parseTemporal(kind value.Kind, text string) (value.Value, error) {
	if kind == value.KindDuration {
		return value.ParseDuration(text)
	}
	return value.ParseTemporal(kind, text)
}

// withDates replaces these objects anywhere in a value. It calls step for each value that it copies, and stops at its error.
func withDates(v value.Value, step func() error) (_ value.Value, err error) {
	err = step()
	switch {
	case err != nil:
		return v, err
	case v.Kind() == value.KindList && v.Depth() > 1:
		items := make([]value.Value, len(v.List()))
		for i := 0; i < len(items) && err == nil; i++ {
			items[i], err = withDates(v.List()[i], step)
		}
		return value.List(items), err
	case v.Kind() != value.KindMap:
		return v, nil
	}
	var members value.MapBuilder
	for i := 0; i < v.Map().Len() && err == nil; i++ {
		name, inner := v.Map().At(i)
		if kind, tagged := taggedKind(name); tagged && v.Map().Len() == 1 && inner.Kind() == value.KindString {
			if v, err = parseTemporal(kind, inner.Str()); err != nil {
				return v, fmt.Errorf("%s: %q is not a %s in ISO 8601", name, clip(inner.Str()), name[1:])
			}
			return v, nil
		}
		inner, err = withDates(inner, step)
		members.Set(name, inner)
	}
	return value.MapOf(members.Map()), err
}

func taggedKind(name string) (value.Kind, bool) {
	if permission, tagged := strings.CutPrefix(name, "$"); tagged {
		for kind, constructor := range advice.Constructors {
			if constructor == permission {
				return kind, true
			}
		}
	}
	return value.KindNull, false
}

// maxTemporalBytes is more than any date, time or duration takes.
const maxTemporalBytes = 100

// shownAs returns the date, time or duration that an answer shows as this text.
func shownAs(v value.Value) (value.Value, bool) {
	if v.Kind() == value.KindString && len(v.Str()) <= maxTemporalBytes && strings.IndexAny(v.Str(), "0123456789P") == 0 {
		for kind := range advice.Constructors {
			if parsed, err := parseTemporal(kind, v.Str()); err == nil && value.FormatTemporal(parsed) == v.Str() {
				return parsed, true
			}
		}
	}
	return value.Null, false
}

// noteDates tells, once in a call, that a text which looks like a date is stored as a text.
func (w *work) noteDates(properties *value.Map) {
	for i := 0; i < properties.Len() && len(w.notes) == 0; i++ {
		name, v := properties.At(i)
		if parsed, is := shownAs(v); is {
			permission := advice.Constructors[parsed.Kind()]
			w.notes = append(w.notes, fmt.Sprintf(`%s is stored as a text; to compare it with %s(), pass {"$%[2]s": %q}`, clip(name), permission, v.Str()))
		}
	}
}
