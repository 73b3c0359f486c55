package value

import (
	"encoding/binary"
	"math"
	"slices"
)

// AppendFloat32 appends the coordinates in 32 bits. Numbers beyond that range become infinite.
func (v *Vector) AppendFloat32(dst []float32) []float32 {
	n := v.Len()
	dst = slices.Grow(dst, n)[:len(dst)+n]
	to := dst[len(dst)-n:]
	packed := v.coordinates
	if v.typ != Float32 {
		for i := range to {
			to[i] = float32(v.At(i))
		}
		return dst
	}
	for i := 0; i < len(to) && 4*i+4 <= len(packed); i++ {
		to[i] = math.Float32frombits(binary.BigEndian.Uint32(packed[4*i : 4*i+4]))
	}
	return dst
}

// AppendFloat64 appends the coordinates. Integers beyond 2^53 are rounded.
func (v *Vector) AppendFloat64(dst []float64) []float64 {
	n := v.Len()
	dst = slices.Grow(dst, n)[:len(dst)+n]
	to := dst[len(dst)-n:]
	packed := v.coordinates
	if v.typ != Float32 {
		for i := range to {
			to[i] = v.At(i)
		}
		return dst
	}
	for i := 0; i < len(to) && 4*i+4 <= len(packed); i++ {
		to[i] = float64(math.Float32frombits(binary.BigEndian.Uint32(packed[4*i : 4*i+4])))
	}
	return dst
}

// AppendFloats appends the numbers of an encoded vector or list in 32 bits, without decoding it to values. It returns false,
// and dst as it was, if the value is neither, or has an item that is not a number or not finite in 32 bits. raw must be
// exactly one value that Decode accepts.
func AppendFloats(dst []float32, raw []byte) ([]float32, bool) {
	n, items, ok := floatItems(raw)
	if !ok {
		return appendEncodedVector(dst, raw)
	}
	start := len(dst)
	dst = slices.Grow(dst, n)[:start+n]
	for to := dst[start:]; len(to) > 0; {
		read := readFloats(to, items)
		to = to[read:]
		items = items[9*read:]
		if len(to) == 0 {
			break
		}
		f, size := encodedInt(items)
		if size == 0 {
			return dst[:start], false
		}
		to[0] = f
		to, items = to[1:], items[size:]
	}
	if len(items) > 0 {
		return dst[:start], false
	}
	return dst, true
}

// tooLarge are the bits of the smallest 64-bit float that becomes infinite in 32 bits.
const tooLarge = 0x47effffff0000000

// readFloats reads encoded floats up to the first item that is none, or is too large, and returns their count.
func readFloats(to []float32, items []byte) int {
	at := 0
	for i := range to {
		if len(items)-at < 9 || items[at] != 0xcb {
			return i
		}
		bits := binary.BigEndian.Uint64(items[at+1 : at+9])
		if bits&^(1<<63) >= tooLarge {
			return i
		}
		to[i] = float32(math.Float64frombits(bits))
		at += 9
	}
	return len(to)
}

// IsEncodedVector reports whether an encoded value is a vector.
func IsEncodedVector(raw []byte) bool {
	return len(raw) > vectorHeader && raw[0] == 0xc9 && raw[5] == extVector && CoordinateType(raw[6]).known()
}

// floatItems returns the count and the bytes of a list's items.
func floatItems(raw []byte) (n int, items []byte, ok bool) {
	switch {
	case len(raw) > 0 && raw[0]&0xf0 == 0x90:
		n = int(raw[0] & 0x0f)
		items = raw[1:]
	case len(raw) > 3 && raw[0] == 0xdc:
		n = int(binary.BigEndian.Uint16(raw[1:]))
		items = raw[3:]
	case len(raw) > 5 && raw[0] == 0xdd:
		n = int(binary.BigEndian.Uint32(raw[1:]))
		items = raw[5:]
	default:
		return 0, nil, false
	}
	return n, items, n <= len(items)
}

// encodedInt reads an integer; size is 0 if there is none.
func encodedInt(b []byte) (f float32, size int) {
	if len(b) == 0 {
		return 0, 0
	}
	switch code := b[0]; {
	case code < 0x80 || code >= 0xe0:
		size = 1
	case code >= 0xcc && code <= 0xd3:
		size = 1 + 1<<((code-0xcc)&3)
	}
	if size == 0 || size > len(b) {
		return 0, 0
	}
	v, err := DecodeTrusted(b[:size])
	if err != nil {
		return 0, 0
	}
	return float32(float64(v.Int())), size
}

func appendEncodedVector(dst []float32, raw []byte) ([]float32, bool) {
	if !IsEncodedVector(raw) {
		return dst, false
	}
	start := len(dst)
	v := Vector{raw[vectorHeader:], CoordinateType(raw[6])}
	dst = v.AppendFloat32(dst)
	if v.typ == Float64 && slices.ContainsFunc(dst[start:], func(f float32) bool { return f-f != 0 }) {
		return dst[:start], false
	}
	return dst, true
}

// EncodedFloats returns the length of the list of floats that b begins with, in the form that Decode accepts, or 0 if it does
// not begin with one. It is how embeddings are checked without decoding them.
func EncodedFloats(b []byte) int {
	n, items, ok := floatItems(b)
	head := len(b) - len(items)
	if !ok || n == 0 || head != countSize(n) || !allFloats(items, n, floatCode) {
		return 0
	}
	return head + 9*n
}

// infinite are the bits of the infinite float; those of what is no number are above them.
const infinite = 0x7ff0000000000000
