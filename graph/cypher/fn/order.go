package fn

import (
	"cmp"

	"github.com/hivellm/nexus/graph/value"
)

// CompareWithMaps is value.Compare with Neo4j's order of maps: by size, then by all keys, then by the values.
func CompareWithMaps(a, b value.Value) int {
	c, _ := orderWithMaps(a, b, func(a, b value.Value) (int, value.Ternary) { return value.Compare(a, b), value.True })
	return c
}

// LessWithMaps is value.Less with that order.
func LessWithMaps(a, b value.Value) (int, value.Ternary) { return orderWithMaps(a, b, value.Less) }

func orderWithMaps(a, b value.Value, order func(a, b value.Value) (int, value.Ternary)) (int, value.Ternary) {
	switch {
	case a.Kind() == value.KindList && b.Kind() == value.KindList:
		for i := range min(a.Len(), b.Len()) {
			if c, known := orderWithMaps(a.Item(i), b.Item(i), order); c != 0 || known != value.True {
				return c, known
			}
		}
		return cmp.Compare(a.Len(), b.Len()), value.True
	case a.Kind() != value.KindMap || b.Kind() != value.KindMap:
		return order(a, b)
	case a.Map().Len() != b.Map().Len():
		return cmp.Compare(a.Map().Len(), b.Map().Len()), value.True
	}
	for i := range a.Map().Len() {
		x, _ := a.Map().At(i)
		if y, _ := b.Map().At(i); x != y {
			return cmp.Compare(x, y), value.True
		}
	}
	for i := range a.Map().Len() {
		_, x := a.Map().At(i)
		_, y := b.Map().At(i)
		if c, known := orderWithMaps(x, y, order); c != 0 || known != value.True {
			return c, known
		}
	}
	return 0, value.True
}
