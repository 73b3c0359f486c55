package fn

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// Floats returns the numbers of a list or a vector in single precision, as vector indexes have them. It returns false if one
// is not a number, or not finite in that precision.
func Floats(v value.Value) ([]float32, bool) {
	if v.Kind() == value.KindVector {
		list := v.Vector().AppendFloat32(nil)
		return list, !slices.ContainsFunc(list, func(f float32) bool { return math.IsInf(float64(f), 0) || f != f })
	}
	if v.Kind() != value.KindList {
		return nil, false
	}
	list := make([]float32, v.Len())
	for i := range list {
		n, ok := v.Item(i).Number()
		list[i] = float32(n)
		if !ok || list[i]*0 != 0 { // only a finite number gives 0
			return nil, false
		}
	}
	return list, true
}
