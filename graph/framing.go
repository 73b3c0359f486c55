package graph

import (
	"encoding/binary"
	"math"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// The msgpack framing of records, operations and meta: unsigned integers, strings, arrays and maps, each in its
// shortest form. The property values in between are encoded by graph/value.

func appendUint(dst []byte, n uint64) []byte {
	switch {
	case n < 128:
		return append(dst, byte(n))
	case n <= math.MaxUint8:
		return append(dst, 0xcc, byte(n))
	case n <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(dst, 0xcd), uint16(n))
	case n <= math.MaxUint32:
		return binary.BigEndian.AppendUint32(append(dst, 0xce), uint32(n))
	}
	return binary.BigEndian.AppendUint64(append(dst, 0xcf), n)
}

func appendCount(dst []byte, n int, small, code16 byte) []byte {
	switch {
	case n < 16:
		return append(dst, small|byte(n))
	case n <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(dst, code16), uint16(n))
	}
	return binary.BigEndian.AppendUint32(append(dst, code16+1), uint32(n))
}

func appendArray(dst []byte, n int) []byte { return appendCount(dst, n, 0x90, 0xdc) }

func appendMap(dst []byte, n int) []byte { return appendCount(dst, n, 0x80, 0xde) }

// readUint reads an unsigned integer and its size. Size 0 means malformed.
func readUint(b []byte) (n uint64, size int) {
	if len(b) == 0 {
		return 0, 0
	}
	if b[0] < 0x80 {
		return uint64(b[0]), 1
	}
	if b[0] < 0xcc || b[0] > 0xcf {
		return 0, 0
	}
	width := 1 << (b[0] - 0xcc)
	if len(b) < 1+width {
		return 0, 0
	}
	for _, c := range b[1 : 1+width] {
		n = n<<8 | uint64(c)
	}
	return n, 1 + width
}

// readCount reads the header of an array or map and its size. Size 0 means malformed.
func readCount(b []byte, small, code16 byte) (n, size int) {
	switch {
	case len(b) == 0:
		return 0, 0
	case b[0]&0xf0 == small:
		return int(b[0] & 0x0f), 1
	case b[0] == code16 && len(b) >= 3:
		return int(binary.BigEndian.Uint16(b[1:])), 3
	case b[0] == code16+1 && len(b) >= 5:
		return int(binary.BigEndian.Uint32(b[1:])), 5
	}
	return 0, 0
}

// frameReader reads framing from untrusted bytes. After an error it stays bad.
type frameReader struct {
	rest []byte
	bad  bool
}

func (r *frameReader) uint() uint64 {
	n, size := readUint(r.rest)
	return take(r, n, size)
}

// uint32 reads an unsigned integer that fits into 32 bits.
func (r *frameReader) uint32() uint32 {
	n := r.uint()
	if n > math.MaxUint32 {
		r.bad = true
		return 0
	}
	return uint32(n)
}

// array reads an array's header. The count never exceeds the number of bytes left.
func (r *frameReader) array() int { return r.count(0x90, 0xdc) }

// mapped reads a map's header.
func (r *frameReader) mapped() int { return r.count(0x80, 0xde) }

func (r *frameReader) count(small, code16 byte) int {
	n, size := readCount(r.rest, small, code16)
	n = take(r, n, size)
	if n > len(r.rest) {
		r.bad = true
		return 0
	}
	return n
}

// texts reads an array of strings.
func (r *frameReader) texts() []string {
	list := make([]string, r.array())
	for i := range list {
		list[i] = r.text()
	}
	return list
}

func (r *frameReader) text() string {
	if r.bad {
		return ""
	}
	v, rest, err := value.Decode(r.rest)
	if err != nil || v.Kind() != value.KindString || !utf8.ValidString(v.Str()) {
		r.bad = true
		return ""
	}
	r.rest = rest
	return v.Str()
}

// raw returns the encoded bytes of one value that can be stored in a property.
func (r *frameReader) raw() []byte {
	if r.bad {
		return nil
	}
	if n := plainSize(r.rest); n > 0 {
		raw := r.rest[:n]
		r.rest = r.rest[n:]
		return raw
	}
	v, rest, err := value.DecodeAliasing(r.rest)
	if err != nil || !isPlain(v) && value.Storable(v) != nil {
		r.bad = true
		return nil
	}
	raw := r.rest[:len(r.rest)-len(rest)]
	r.rest = rest
	return raw
}

// plainSize returns the size of the value that untrusted bytes begin with if it is seen to be storable without decoding it, else 0.
func plainSize(b []byte) int {
	if n := value.EncodedScalar(b); n > 0 {
		return n
	}
	n := value.EncodedFloats(b)
	if n == 0 {
		n = value.EncodedList(b)
	}
	if n > value.MaxPropertyBytes {
		return 0
	}
	return n
}

// byte reads one plain byte.
func (r *frameReader) byte() byte {
	if len(r.rest) == 0 || r.bad {
		r.bad = true
		return 0
	}
	b := r.rest[0]
	r.rest = r.rest[1:]
	return b
}

// take advances by size. Size 0 means malformed.
func take[T uint64 | int](r *frameReader, n T, size int) T {
	if size == 0 || r.bad {
		r.bad = true
		return 0
	}
	r.rest = r.rest[size:]
	return n
}

// fixedSizes is the size of an encoded value by its first byte, or 0 if that is not enough to know it.
var fixedSizes = func() (sizes [256]uint8) {
	for c := range sizes {
		switch {
		case c < 0x80 || c >= 0xe0 || c == 0xc0 || c == 0xc2 || c == 0xc3:
			sizes[c] = 1
		case c >= 0xa0 && c < 0xc0:
			sizes[c] = 1 + uint8(c&0x1f)
		case c == 0xcb:
			sizes[c] = 9
		case c >= 0xcc && c <= 0xd3:
			sizes[c] = 1 + 1<<((c-0xcc)&3)
		}
	}
	return sizes
}()

// sizeOf returns the size of the encoded value at the beginning of well-formed bytes.
func sizeOf(b []byte) int {
	if n := fixedSizes[b[0]]; n != 0 {
		return int(n)
	}
	return longSize(b)
}

func longSize(b []byte) int {
	if b[0] == 0xd9 {
		return 2 + int(b[1])
	}
	if n := floatListSize(b); n > 0 {
		return n
	}
	rest, err := value.SkipEncoded(b)
	if err != nil {
		panic("graph: unreadable record: " + err.Error())
	}
	return len(b) - len(rest)
}

// floatListSize is sizeOf for a list of 16 to 65 535 floats, and 0 for any other value.
func floatListSize(b []byte) int {
	const float, step = 0xcb, 9
	if b[0] != 0xdc {
		return 0
	}
	size := 3 + step*int(binary.BigEndian.Uint16(b[1:]))
	if size > len(b) {
		return 0
	}
	for b = b[3:size]; len(b) > 8*step; b = b[8*step:] {
		if b[0] != float || b[step] != float || b[2*step] != float || b[3*step] != float ||
			b[4*step] != float || b[5*step] != float || b[6*step] != float || b[7*step] != float {
			return 0
		}
	}
	for ; len(b) > 0; b = b[step:] {
		if b[0] != float {
			return 0
		}
	}
	return size
}
