package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// entries collects a map. Of equal keys, the last one wins.
type entries struct {
	context *fn.Context
	builder value.MapBuilder
}

// mapEntryBytes is the estimated size of an entry without its value, with what growing the map leaves behind.
const mapEntryBytes = 96

func (e *entries) set(key string, v value.Value) error {
	if err := e.context.Charge(mapEntryBytes); err != nil {
		return err
	}
	e.builder.Set(key, v)
	return nil
}

// setAll adds all entries of a map.
func (e *entries) setAll(m *value.Map) error {
	for i := range m.Len() {
		if err := e.set(m.At(i)); err != nil {
			return err
		}
	}
	return nil
}

func (e *entries) value() value.Value { return value.MapOf(e.builder.Map()) }

// record returns a map of a few entries: keys and values in turn.
func record(pairs ...any) value.Value {
	var b value.MapBuilder
	for i := 0; i < len(pairs); i += 2 {
		b.Set(pairs[i].(string), pairs[i+1].(value.Value))
	}
	return value.MapOf(b.Map())
}
