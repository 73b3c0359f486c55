package packstream

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// ErrMalformed is wrapped by errors for bytes that are not PackStream. The connection cannot go on after one.
var ErrMalformed = errors.New("malformed PackStream")

// ValueError says that a well-formed value cannot be used, such as a node as a parameter.
type ValueError struct{ What string }

// Error implements error.
func (e *ValueError) Error() string { return e.What }

// Reader reads values from a message. It keeps no reference to the bytes.
type Reader struct {
	bytes []byte
	// look is called for about every 1024 values; an error ends the reading.
	look func() error
	seen int
	rows [maxRowDepth]*rowKeys // by the depth of the maps; nil outside of a list
	// fault is the first ValueError. Reading goes on after it, so that the message is read whole.
	fault error
	// NoVectors: the client's version of Bolt has none.
	NoVectors bool
}

// NewReader returns a reader. look may be nil.
func NewReader(message []byte, look func() error) *Reader { return &Reader{bytes: message, look: look} }

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// Struct reads the beginning of a structure.
func (r *Reader) Struct() (tag byte, fields int, err error) {
	marker, err := r.byte()
	if err != nil {
		return 0, 0, err
	}
	if marker&0xF0 != tinyStruct {
		return 0, 0, malformed("marker %#x where a structure begins", marker)
	}
	tag, err = r.byte()
	return tag, int(marker & 0x0F), err
}

// End returns an error if bytes are left, and the first *ValueError otherwise.
func (r *Reader) End() error {
	if len(r.bytes) > 0 {
		return malformed("%d bytes after the last field", len(r.bytes))
	}
	return r.fault
}

// Map reads a map.
func (r *Reader) Map() (*value.Map, error) {
	v, err := r.Value()
	if err != nil {
		return nil, err
	}
	if v.Kind() != value.KindMap {
		return nil, malformed("%s where a map is expected", v.Kind())
	}
	return v.Map(), nil
}

// Value reads one value.
func (r *Reader) Value() (value.Value, error) { return r.value(0) }

func (r *Reader) value(depth int) (value.Value, error) {
	if depth > value.MaxNesting {
		return value.Null, malformed("lists and maps nested deeper than %d", value.MaxNesting)
	}
	if err := r.count(1); err != nil {
		return value.Null, err
	}
	marker, err := r.byte()
	if err != nil {
		return value.Null, err
	}
	switch tiny := int(marker & 0x0F); marker & 0xF0 {
	case tinyString:
		return r.text(tiny)
	case tinyList:
		return r.list(tiny, depth)
	case tinyMap:
		return r.mapOf(tiny, depth)
	case tinyStruct:
		return r.structure(tiny, depth)
	}
	if marker <= math.MaxInt8 || marker >= 0xF0 {
		return value.Int(int64(int8(marker))), nil
	}
	return r.marked(marker, depth)
}

// marked reads a value whose marker has no value in itself.
func (r *Reader) marked(marker byte, depth int) (value.Value, error) {
	switch marker {
	case markNull:
		return value.Null, nil
	case markTrue, markFalse:
		return value.Bool(marker == markTrue), nil
	case markFloat:
		bits, err := r.uint(8)
		return value.Float(math.Float64frombits(bits)), err
	case markInt8, markInt16, markInt32, markInt64:
		size := 1 << (marker - markInt8)
		bits, err := r.uint(size)
		unused := 64 - 8*size
		return value.Int(int64(bits<<unused) >> unused), err
	}
	group := marker &^ 3
	if marker&3 == 3 || group != markBytes8 && group != markString8 && group != markList8 && group != markMap8 {
		return value.Null, malformed("marker %#x", marker)
	}
	size, err := r.uint(1 << (marker & 3))
	if err != nil {
		return value.Null, err
	}
	if size > uint64(len(r.bytes)) { // each item has at least one byte
		return value.Null, malformed("a size of %d with %d bytes left", size, len(r.bytes))
	}
	switch n := int(size); group {
	case markBytes8:
		raw, err := r.take(n)
		return value.Bytes(append(make([]byte, 0, n), raw...)), err
	case markString8:
		return r.text(n)
	case markList8:
		return r.list(n, depth)
	default:
		return r.mapOf(n, depth)
	}
}

func (r *Reader) text(n int) (value.Value, error) {
	raw, err := r.take(n)
	if err != nil {
		return value.Null, err
	}
	if !utf8.Valid(raw) {
		return value.Null, malformed("a string that is not UTF-8")
	}
	return value.String(string(raw)), nil
}

func (r *Reader) list(n, depth int) (value.Value, error) {
	if floats, ok := value.PackFloats(r.bytes, n, markFloat); ok && depth < value.MaxNesting {
		r.bytes = r.bytes[len(floats.Packed()):]
		return floats, r.count(n / value.PackedPerStep)
	}
	if n >= minRows && depth+1 < maxRowDepth && len(r.bytes) > 0 && (r.bytes[0]&0xF0 == tinyMap || r.bytes[0]&^3 == markMap8) {
		r.rows[depth+1] = new(rowKeys)
		defer func() { r.rows[depth+1] = nil }()
	}
	items := make([]value.Value, 0, min(n, value.LookEvery))
	for len(items) < n {
		item, err := r.value(depth + 1)
		if err != nil {
			return value.Null, err
		}
		items = value.Append(items, item)
	}
	return value.List(items), nil
}

// count counts n values, and calls look for every value.LookEvery.
func (r *Reader) count(n int) error {
	for r.seen += n; r.seen >= value.LookEvery && r.look != nil; r.seen -= value.LookEvery {
		if err := r.look(); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) structure(n, depth int) (value.Value, error) {
	tag, err := r.byte()
	if err != nil {
		return value.Null, err
	}
	if n > maxFields {
		return value.Null, malformed("a structure %q with %d fields", tag, n)
	}
	var fields [maxFields]value.Value
	for i := range n {
		if fields[i], err = r.value(depth + 1); err != nil {
			return value.Null, err
		}
	}
	v, err := r.fromStructure(tag, fields[:n])
	if err != nil && r.fault == nil {
		r.fault = err
	}
	return v, nil
}

func (r *Reader) byte() (byte, error) {
	if len(r.bytes) == 0 {
		return 0, malformed("it ends within a value")
	}
	b := r.bytes[0]
	r.bytes = r.bytes[1:]
	return b, nil
}

func (r *Reader) uint(size int) (uint64, error) {
	raw, err := r.take(size)
	if err != nil {
		return 0, err
	}
	var padded [8]byte
	copy(padded[8-size:], raw)
	return binary.BigEndian.Uint64(padded[:]), nil
}

func (r *Reader) take(n int) ([]byte, error) {
	if n > len(r.bytes) {
		return nil, malformed("it ends within a value")
	}
	raw := r.bytes[:n]
	r.bytes = r.bytes[n:]
	return raw, nil
}
