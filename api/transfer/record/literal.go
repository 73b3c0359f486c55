package record

import (
	"fmt"
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// AppendLiteral appends an expression of Cypher for a value, or returns false: Cypher has none for bytes.
func AppendLiteral(dst []byte, v value.Value) (_ []byte, written bool) {
	switch v.Kind() {
	case value.KindBytes:
		return dst, false
	case value.KindBool, value.KindInt, value.KindString:
		return value.AppendJSON(dst, v), true
	case value.KindFloat:
		if f := v.Float(); math.IsNaN(f) || math.IsInf(f, 0) {
			return fmt.Appendf(dst, "toFloat('%s')", value.FormatFloat(f)), true
		}
		return value.AppendJSON(dst, v), true
	case value.KindList:
		dst = append(dst, '[')
		written = true
		for i := 0; written && i < len(v.List()); i++ {
			if i > 0 {
				dst = append(dst, ", "...)
			}
			dst, written = AppendLiteral(dst, v.List()[i])
		}
		return append(dst, ']'), written
	case value.KindVector:
		return fmt.Appendf(dst, "vector(%s, %d, %s)", value.AppendJSON(nil, v), v.Vector().Len(), v.Vector().Type()), true
	case value.KindPoint:
		return fmt.Appendf(dst, "point(%s)", TypeOf(v).Format(v)), true
	}
	return fmt.Appendf(dst, "%s('%s')", TypeOf(v), value.FormatTemporal(v)), true
}
