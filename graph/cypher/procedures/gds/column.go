package gds

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
)

const valueBytes = int64(unsafe.Sizeof(value.Value{}))

// The types of a column, as GDS names them.
const (
	typeInteger, typeFloat   = "Integer", "Float"
	typeIntegers, typeFloats = "List of Integer", "List of Float"
)

// column has a value for each node: a number, a list of numbers, or null. It never changes.
type column struct {
	typeName string
	// bytes is the memory that it keeps, and rowBytes the most that at allocates.
	bytes, rowBytes int64
	at              func(u uint32) value.Value
}

func floatColumn(values []float64) column {
	return column{typeName: typeFloat, bytes: bytesOf(values), at: func(u uint32) value.Value { return value.Float(values[u]) }}
}

func intColumn(values []int64) column {
	return column{typeName: typeInteger, bytes: bytesOf(values), at: func(u uint32) value.Value { return value.Int(values[u]) }}
}

var nullColumn = column{at: func(uint32) value.Value { return value.Null }}

// units returns the work of one call of at.
func (c column) units() int { return 4 + int(c.rowBytes/valueBytes) }

// storedValues collects a column from the properties of nodes. Integers become floats if there are both.
type storedValues struct {
	name          string
	values        []value.Value
	held          int64 // bytes of the lists
	numbers, list bool
	floats        bool
}

// admit checks a value that is not null, and returns a copy to keep, with a vector as a list.
func (s *storedValues) admit(v value.Value) (value.Value, error) {
	shared := v.Kind() == value.KindList
	if v.Kind() == value.KindVector {
		vector := v.Vector()
		items := make([]value.Value, vector.Len())
		for i := range items {
			items[i] = vector.Number(i)
		}
		v = value.List(items)
	}
	if v.Kind() == value.KindList {
		s.list = true
		s.held += v.Spread()
	} else {
		s.numbers = true
	}
	for _, item := range itemsOf(v) {
		if _, ok := item.Number(); !ok {
			return v, invalid("the node property %q must be a number or a list of numbers, found %s", s.name, item.Kind())
		}
		s.floats = s.floats || item.Kind() == value.KindFloat
	}
	if s.list && s.numbers {
		return v, invalid("the node property %q has both numbers and lists", s.name)
	}
	if shared {
		v = v.Detach()
	}
	return v, nil
}

func (s *storedValues) property() property {
	values := s.values
	c := column{typeName: typeInteger, bytes: bytesOf(values) + s.held, at: func(u uint32) value.Value { return values[u] }}
	switch {
	case s.list && s.floats:
		c.typeName = typeFloats
	case s.list:
		c.typeName = typeIntegers
	case s.floats:
		c.typeName, c.at = typeFloat, func(u uint32) value.Value {
			if f, ok := values[u].Number(); ok {
				return value.Float(f)
			}
			return value.Null
		}
	}
	return property{s.name, c}
}
