package value

import (
	"encoding/binary"
	"math"
	"unsafe"
)

// DecodeTrusted decodes one value from bytes that Decode has accepted before. It skips most checks, and decodes the
// most common kinds without further calls. Strings and byte strings share memory with b, which must never change. For
// other bytes it returns an error or an arbitrary value.
func DecodeTrusted(b []byte) (Value, error) {
	if len(b) == 0 {
		return Null, fault("unexpected end of data")
	}
	switch code := b[0]; {
	case code < 0x80 || code >= 0xe0:
		return Value{tag: tag{kind: KindInt}, number: uint64(int64(int8(code)))}, nil
	case code >= 0xa0 && code < 0xc0:
		return trustedText(b, 1, int(code&0x1f))
	case code == 0xd9 && len(b) > 1:
		return trustedText(b, 2, int(b[1]))
	case code == 0xda && len(b) > 2:
		return trustedText(b, 3, int(binary.BigEndian.Uint16(b[1:])))
	case code == 0xdb && len(b) > 4:
		return trustedText(b, 5, int(binary.BigEndian.Uint32(b[1:])))
	case code == 0xcb && len(b) >= 9:
		return Value{tag: tag{kind: KindFloat}, number: binary.BigEndian.Uint64(b[1:])}, nil
	case code == 0xcc && len(b) >= 2:
		return Int(int64(b[1])), nil
	case code == 0xcd && len(b) >= 3:
		return Int(int64(binary.BigEndian.Uint16(b[1:]))), nil
	case code == 0xce && len(b) >= 5:
		return Int(int64(binary.BigEndian.Uint32(b[1:]))), nil
	case code == 0xcf && len(b) >= 9:
		return Int(int64(binary.BigEndian.Uint64(b[1:]) & math.MaxInt64)), nil
	case code == 0xc2 || code == 0xc3:
		return Bool(code == 0xc3), nil
	}
	if IsEncodedVector(b) {
		return VectorOf(&Vector{b[vectorHeader:], CoordinateType(b[6])}), nil
	}
	d := decoder{bytes: b, alias: true, trusted: true}
	return d.value(0)
}

func trustedText(b []byte, from, length int) (Value, error) {
	if len(b)-from < length {
		return Null, fault("unexpected end of data")
	}
	return Value{tag: tag{kind: KindString}, number: uint64(length), pointer: unsafe.Pointer(unsafe.SliceData(b[from : from+length]))}, nil
}
