package packstream

import (
	"bytes"
	"fmt"

	"github.com/hivellm/nexus/graph/value"
)

// markFloat32 marks coordinates of 32 bits. No other value has them.
const markFloat32 = 0xC6

// coordinateMarks holds the byte that stands for each type of coordinates.
var coordinateMarks = [...]byte{
	value.Integer8: markInt8, value.Integer16: markInt16, value.Integer32: markInt32, value.Integer64: markInt64,
	value.Float32: markFloat32, value.Float64: markFloat,
}

// unknownType begins the map that stands for a vector.
var unknownType = AppendString(AppendMapSize(nil, 2), "originalType")

// HasUnknownType reports whether a message has a map in the place of a vector (Form.NoVectors).
func HasUnknownType(message []byte) bool { return bytes.Contains(message, unknownType) }

// appendVector appends a vector, or what older drivers get from Neo4j: a map with its type.
func appendVector(dst []byte, v *value.Vector, unknown bool) []byte {
	if unknown {
		dst = AppendString(append(dst, unknownType...), fmt.Sprintf("VECTOR(%d, %s)", v.Len(), v.Type()))
		return AppendString(AppendString(dst, "reason"), "UNKNOWN_TYPE")
	}
	dst = appendBytes(AppendStruct(dst, tagVector, 2), coordinateMarks[v.Type():][:1])
	return appendBytes(dst, v.Packed())
}

// vector reads the fields of a vector. Errors are *ValueError.
func vector(fields []value.Value) (value.Value, error) {
	if len(fields) != 2 || fields[0].Kind() != value.KindBytes || fields[1].Kind() != value.KindBytes || len(fields[0].Bytes()) != 1 {
		return value.Null, unfit(tagVector)
	}
	for t, mark := range coordinateMarks {
		if t == 0 || mark != fields[0].Bytes()[0] {
			continue
		}
		v, err := value.UnpackVector(value.CoordinateType(t), fields[1].Bytes())
		if err != nil {
			return value.Null, &ValueError{"A parameter cannot be used: " + err.Error()}
		}
		return value.VectorOf(v), nil
	}
	return value.Null, unfit(tagVector)
}
