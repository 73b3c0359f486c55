package value

import (
	"encoding/binary"
	"math"
	"sync/atomic"
	"unsafe"
	"weak"
)

// A long list of floats, such as an embedding, can stay packed as it is encoded. It is a list like any other, with the same Spread:
// only the time that an operation takes depends on its form.

const (
	// Lists are packed from minPacked to maxPacked items. The upper bound keeps unpacking short, and its memory small.
	minPacked, maxPacked = 64, 1 << 14
	// packedFlag is set in the number of a packed list, whose pointer is a *floatList.
	packedFlag = 1 << 63
	// A float is encoded as floatCode and its bits, big endian.
	floatCode, floatBytes = 0xcb, 9
)

type floatList struct {
	floats PackedFloats
	// unpacked is the first item of the last result of List. It is weak because nobody is charged for that memory.
	unpacked atomic.Pointer[weak.Pointer[Value]]
}

// PackedFloats are the items of a packed list in their canonical encoding, nine bytes each. They must not be changed.
type PackedFloats []byte

// Len returns the number of floats.
func (p PackedFloats) Len() int { return len(p) / floatBytes }

// At returns a float.
func (p PackedFloats) At(i int) float64 { return math.Float64frombits(p.bits(i)) }

func (p PackedFloats) bits(i int) uint64 {
	return binary.BigEndian.Uint64(p[i*floatBytes+1 : (i+1)*floatBytes])
}

// Products returns the inner products of two lists of the same length with each other and with themselves. Like SquaredDistance, it
// adds in the order of the items and rounds each product, so every machine gives the same bits as for unpacked lists.
func (p PackedFloats) Products(q PackedFloats) (pq, pp, qq float64) {
	for q = q[:len(p)]; len(p) > 2*floatBytes && len(q) > 2*floatBytes; p, q = p[2*floatBytes:], q[2*floatBytes:] {
		x, y := p.At(0), q.At(0)
		pq += float64(x * y)
		pp += float64(x * x)
		qq += float64(y * y)
		x, y = p.At(1), q.At(1)
		pq += float64(x * y)
		pp += float64(x * x)
		qq += float64(y * y)
	}
	for i := range p.Len() {
		x, y := p.At(i), q.At(i)
		pq += float64(x * y)
		pp += float64(x * x)
		qq += float64(y * y)
	}
	return pq, pp, qq
}

// SquaredDistance returns the squared Euclidean distance of two lists of the same length.
func (p PackedFloats) SquaredDistance(q PackedFloats) (sum float64) {
	for q = q[:len(p)]; len(p) >= floatBytes && len(q) >= floatBytes; p, q = p[floatBytes:], q[floatBytes:] {
		d := p.At(0) - q.At(0)
		sum += float64(d * d)
	}
	return sum
}

func (p PackedFloats) unpack() []Value {
	items := make([]Value, p.Len())
	for i := range items {
		items[i].kind = KindFloat
		items[i].number = p.bits(i)
	}
	return items
}

// list returns the floats as a list, which may share their memory.
func (p PackedFloats) list() Value {
	n := p.Len()
	if !packable(n) {
		return List(p.unpack())
	}
	return Value{
		tag: tag{kind: KindList, depth: 1, spread: uint32(n * valueBytes)}, number: packedFlag | uint64(n), pointer: unsafe.Pointer(&floatList{floats: p}),
	}
}

func packable(n int) bool { return n >= minPacked && n <= maxPacked }

// Packed returns the items of a packed list, and nil for any other value, also for other lists of floats.
func (v Value) Packed() PackedFloats {
	if v.kind != KindList || v.number < packedFlag {
		return nil
	}
	return (*floatList)(v.pointer).floats
}

// Len returns the number of items of a list, without unpacking it.
func (v Value) Len() int {
	v.must(KindList)
	return int(v.number &^ packedFlag)
}

// Item returns an item of a list, without unpacking it.
func (v Value) Item(i int) Value {
	if p := v.Packed(); p != nil {
		return Value{tag: tag{kind: KindFloat}, number: p.bits(i)}
	}
	return v.List()[i]
}

// items unpacks the list. While the result is in use, further calls return it again.
func (l *floatList) items() []Value {
	if last := l.unpacked.Load(); last != nil {
		if first := last.Value(); first != nil {
			return unsafe.Slice(first, l.floats.Len())
		}
	}
	items := l.floats.unpack()
	l.unpacked.Store(new(weak.Make(&items[0])))
	return items
}

// DecodeTrustedFloats is DecodeTrusted for an encoded list that is known to have only floats. The result may share memory with b.
func DecodeTrustedFloats(b []byte) Value {
	_, items, _ := floatItems(b)
	return PackedFloats(items).list()
}

// PackFloats copies a list of n floats from the beginning of b, where each is a marker and 64 bits, big endian, as in PackStream. It
// returns false if b has other items, or if lists of that length are not packed.
func PackFloats(b []byte, n int, marker byte) (Value, bool) {
	if !packable(n) || !allFloats(b, n, marker) {
		return Null, false
	}
	p := append(PackedFloats(nil), b[:n*floatBytes]...)
	for at := 0; marker != floatCode && at < len(p); at += floatBytes {
		p[at] = floatCode
	}
	return p.list(), true
}

// allFloats reports whether b begins with n floats after their markers, with no NaN but the canonical one.
func allFloats(b []byte, n int, marker byte) bool {
	if n*floatBytes > len(b) {
		return false
	}
	for b = b[:n*floatBytes]; len(b) >= floatBytes; b = b[floatBytes:] {
		if bits := binary.BigEndian.Uint64(b[1:floatBytes]); b[0] != marker || bits<<1 > infinite<<1 && bits != nanBits {
			return false
		}
	}
	return true
}

// pack returns a packed copy of items, or false if they are not all floats, or lists of that length are not packed.
func pack(items []Value) (Value, bool) {
	if !packable(len(items)) {
		return Null, false
	}
	for i := range items {
		if items[i].kind != KindFloat {
			return Null, false
		}
	}
	p := make(PackedFloats, 0, len(items)*floatBytes)
	for i := range items {
		p = binary.BigEndian.AppendUint64(append(p, floatCode), items[i].number)
	}
	return p.list(), true
}

// PackedPerStep is how many floats of a packed list count as one value towards LookEvery: they take less memory than decoders
// reserve for one.
const PackedPerStep = 4
