package value

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"unsafe"
)

// MaxDimension is the largest number of coordinates that a vector can have. The smallest is 1.
const MaxDimension = 4096

// CoordinateType is the type of a vector's coordinates. The numbers are part of the encoding, and the order is that of
// ORDER BY.
type CoordinateType uint8

// The types of coordinates.
const (
	Integer8 CoordinateType = iota + 1
	Integer16
	Integer32
	Integer64
	Float32
	Float64
)

var coordinateNames = [...]string{
	Integer8: "INTEGER8", Integer16: "INTEGER16", Integer32: "INTEGER32", Integer64: "INTEGER64", Float32: "FLOAT32", Float64: "FLOAT64",
}

// coordinateTypes holds every way to write a type in Cypher.
var coordinateTypes = map[string]CoordinateType{
	"INTEGER8": Integer8, "INT8": Integer8, "INTEGER16": Integer16, "INT16": Integer16, "INTEGER32": Integer32, "INT32": Integer32,
	"INTEGER64": Integer64, "INT64": Integer64, "INTEGER": Integer64, "INT": Integer64, "SIGNED INTEGER": Integer64,
	"FLOAT32": Float32, "FLOAT64": Float64, "FLOAT": Float64,
}

// CoordinateTypeNamed finds a type by one of its names, in any case.
func CoordinateTypeNamed(name string) (t CoordinateType, ok bool) {
	if len(name) > len("SIGNED INTEGER") {
		return 0, false
	}
	t, ok = coordinateTypes[strings.ToUpper(name)]
	return t, ok
}

// coordinateBytes is the size of a coordinate.
var coordinateBytes = [...]int{Integer8: 1, Integer16: 2, Integer32: 4, Integer64: 8, Float32: 4, Float64: 8}

// String returns the name of the type in Cypher.
func (t CoordinateType) String() string {
	if t.known() {
		return coordinateNames[t]
	}
	return "UNKNOWN"
}

// IsFloat reports whether the coordinates are floats.
func (t CoordinateType) IsFloat() bool { return t == Float32 || t == Float64 }

func (t CoordinateType) known() bool { return t >= Integer8 && t <= Float64 }

// Vector is a vector of 1 to MaxDimension finite numbers of one type. It never changes.
type Vector struct {
	coordinates []byte // packed, big endian
	typ         CoordinateType
}

// VectorError says why there can be no such vector.
type VectorError struct{ Message string }

// Error implements error.
func (e *VectorError) Error() string { return e.Message }

func noVector(format string, args ...any) error { return &VectorError{fmt.Sprintf(format, args...)} }

// UnpackVector returns a vector of packed coordinates, big endian, and takes ownership of them. The error is a *VectorError.
func UnpackVector(t CoordinateType, packed []byte) (*Vector, error) {
	if !t.known() {
		return nil, noVector("a vector cannot have coordinates of type %d", t)
	}
	v := &Vector{packed, t}
	if len(packed)%coordinateBytes[t] != 0 {
		return nil, noVector("a vector of %s cannot have %d bytes", t, len(packed))
	}
	if err := checkDimension(v.Len()); err != nil {
		return nil, err
	}
	if t == Float32 && !finite32(packed) || t == Float64 && !finite64(packed) {
		return nil, noVector("a vector cannot have the coordinates NaN and Infinity")
	}
	return v, nil
}

func finite32(packed []byte) bool {
	for ; len(packed) >= 4; packed = packed[4:] {
		if bits := binary.BigEndian.Uint32(packed); bits<<1>>24 == 0xff {
			return false
		}
	}
	return true
}

func finite64(packed []byte) bool {
	for ; len(packed) >= 8; packed = packed[8:] {
		if bits := binary.BigEndian.Uint64(packed); bits<<1>>53 == 0x7ff {
			return false
		}
	}
	return true
}

func checkDimension(n int) error {
	if n < 1 || n > MaxDimension {
		return noVector("a vector must have 1 to %d coordinates, not %d", MaxDimension, n)
	}
	return nil
}

// MakeVector returns a vector of integers and floats. Each is converted to the type: integers to the nearest float, floats to
// integers without their fraction. The error is a *VectorError, also for a number that is out of the type's range.
func MakeVector(t CoordinateType, numbers []Value) (*Vector, error) {
	if err := checkDimension(len(numbers)); err != nil {
		return nil, err
	}
	packed := make([]byte, 0, len(numbers)*coordinateBytes[t])
	for i, n := range numbers {
		bits, ok := coordinateOf(t, n)
		if !ok {
			return nil, noVector("the coordinate %s at index %d is not a number in the range of %s", AppendJSON(nil, n), i, t)
		}
		packed = appendLow(packed, bits, coordinateBytes[t])
	}
	return &Vector{packed, t}, nil
}

// VectorOfFloats returns a vector of FLOAT32 coordinates, which must be finite. The error is a *VectorError.
func VectorOfFloats(coordinates []float32) (*Vector, error) {
	packed := make([]byte, 0, 4*len(coordinates))
	for _, f := range coordinates {
		packed = binary.BigEndian.AppendUint32(packed, math.Float32bits(f))
	}
	return UnpackVector(Float32, packed)
}

// coordinateOf returns the bits of a number as a coordinate, or false if it is out of range.
func coordinateOf(t CoordinateType, v Value) (bits uint64, ok bool) {
	f, isNumber := v.Number()
	if !isNumber || f-f != 0 {
		return 0, false
	}
	switch t {
	case Float64:
		return math.Float64bits(f), true
	case Float32:
		short := float32(f)
		return uint64(math.Float32bits(short)), short-short == 0
	}
	n := int64(0)
	if v.kind == KindInt {
		n = v.Int()
	} else if n = int64(f); f < -(1<<63) || f >= 1<<63 {
		return 0, false
	}
	unused := 64 - 8*coordinateBytes[t]
	return uint64(n), n<<unused>>unused == n
}

// appendLow appends the low bytes of a number, big endian.
func appendLow(dst []byte, bits uint64, bytes int) []byte {
	for bytes--; bytes >= 0; bytes-- {
		dst = append(dst, byte(bits>>(8*bytes)))
	}
	return dst
}

// VectorOf returns a vector value.
func VectorOf(v *Vector) Value { return Value{tag: tag{kind: KindVector}, pointer: unsafe.Pointer(v)} }

// Vector returns a vector.
func (v Value) Vector() *Vector {
	v.must(KindVector)
	return (*Vector)(v.pointer)
}

// Type returns the type of the coordinates.
func (v *Vector) Type() CoordinateType { return v.typ }

// Len returns the number of coordinates.
func (v *Vector) Len() int { return len(v.coordinates) / coordinateBytes[v.typ] }

// Packed returns the coordinates, big endian. The bytes must not be changed.
func (v *Vector) Packed() []byte { return v.coordinates }

// At returns a coordinate. Integers beyond 2^53 are rounded.
func (v *Vector) At(i int) float64 {
	switch bits := v.bits(i); v.typ {
	case Float32:
		return float64(math.Float32frombits(uint32(bits)))
	case Float64:
		return math.Float64frombits(bits)
	}
	return float64(v.integer(i))
}

// Number returns a coordinate as an integer or a float.
func (v *Vector) Number(i int) Value {
	if v.typ.IsFloat() {
		return Float(v.At(i))
	}
	return Int(v.integer(i))
}

func (v *Vector) integer(i int) int64 {
	unused := 64 - 8*coordinateBytes[v.typ]
	return int64(v.bits(i)<<unused) >> unused
}

// bits returns the bytes of a coordinate as a number.
func (v *Vector) bits(i int) uint64 {
	switch coordinateBytes[v.typ] {
	case 1:
		return uint64(v.coordinates[i])
	case 2:
		return uint64(binary.BigEndian.Uint16(v.coordinates[2*i:]))
	case 4:
		return uint64(binary.BigEndian.Uint32(v.coordinates[4*i:]))
	}
	return binary.BigEndian.Uint64(v.coordinates[8*i:])
}

// sortable returns a coordinate as an unsigned number with the same order. -0.0 is less than 0.0.
func (v *Vector) sortable(i int) uint64 {
	bits := v.bits(i)
	sign := uint64(1) << (8*coordinateBytes[v.typ] - 1)
	if v.typ.IsFloat() && bits&sign != 0 {
		return bits ^ (sign | (sign - 1))
	}
	return bits ^ sign
}

// compareVectors compares types, then dimensions, then coordinates.
func compareVectors(a, b *Vector) int {
	if c := first(compare(int(a.typ), int(b.typ)), compare(a.Len(), b.Len())); c != 0 {
		return c
	}
	for i := range a.Len() {
		if x, y := a.sortable(i), b.sortable(i); x != y {
			return compare(x, y)
		}
	}
	return 0
}

// hashVector returns the same hash for vectors of which compareVectors returns 0.
func hashVector(h uint64, v *Vector) uint64 {
	return mix(hashText(h, unsafe.String(unsafe.SliceData(v.coordinates), len(v.coordinates))), uint64(v.typ))
}

// appendOrderedVector appends a key that sorts like compareVectors.
func appendOrderedVector(dst []byte, v *Vector) []byte {
	dst = binary.BigEndian.AppendUint16(append(dst, byte(v.typ)), uint16(v.Len()))
	for i := range v.Len() {
		dst = appendLow(dst, v.sortable(i), coordinateBytes[v.typ])
	}
	return dst
}

// appendJSONVector appends the list of a vector's coordinates.
func appendJSONVector(dst []byte, v *Vector) []byte {
	dst = append(dst, '[')
	for i := range v.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		if v.typ == Float32 {
			dst = appendFloatOf(dst, v.At(i), 32)
			continue
		}
		dst = AppendJSON(dst, v.Number(i))
	}
	return append(dst, ']')
}
