package transfer

import (
	"math"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// guessedKinds are those that a column of text can get. Which one it gets depends on its other values, so the key 4711 of one file
// is "4711" in the next.
var guessedKinds = []value.Kind{value.KindInt, value.KindFloat, value.KindBool, value.KindDate, value.KindLocalDateTime, value.KindDateTime}

// twinOf returns the key that is spelled exactly like another but has a different type: a string for a number, a truth value or a
// date, and the reverse. It is null if there is none, as for "0123" and "3.10".
func twinOf(key value.Value) value.Value {
	for _, kind := range guessedKinds {
		switch key.Kind() {
		case kind:
			return value.String(spellingOf(key))
		case value.KindString:
			if !mayBeTyped(key.Str()) {
				return value.Null
			}
			if typed, err := (record.Type{Kind: kind}).Parse(key.Str(), "", nil); err == nil && spellingOf(typed) == key.Str() {
				return typed
			}
		}
	}
	return value.Null
}

func mayBeTyped(text string) bool {
	return text == "true" || text == "false" || text != "" && (text[0] == '-' || '0' <= text[0] && text[0] <= '9')
}

// spellingOf spells a whole float like the integer that it equals.
func spellingOf(v value.Value) string {
	if v.Kind() == value.KindFloat && v.Float() == math.Trunc(v.Float()) && math.Abs(v.Float()) < math.MaxInt64 {
		v = value.Int(int64(v.Float()))
	}
	return record.Type{Kind: v.Kind()}.Format(v)
}
