package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// format is the version byte that starts every encoded record. It is followed by msgpack values in a fixed order.
	format = 1
	// MaxEncodedBytes is the maximum size of an encoded ledger record. It equals the maximum size of a log command.
	MaxEncodedBytes = 4 << 20
	// usualBookBytes holds the book of one month on three nodes.
	usualBookBytes = 256
)

// ErrFormat is wrapped by every decoding error. The state machine stops if a record in its store or log fails with it.
var ErrFormat = errors.New("ledger record cannot be decoded")

// writer encodes msgpack values one after another, integers in their shortest form.
type writer struct {
	buffer  bytes.Buffer
	encoder *msgpack.Encoder
	err     error
}

func newWriter() *writer {
	w := &writer{}
	w.buffer.Grow(usualBookBytes)
	w.buffer.WriteByte(format)
	w.encoder = msgpack.NewEncoder(&w.buffer)
	return w
}

func (w *writer) setErr(err error) {
	if w.err == nil {
		w.err = err
	}
}

func (w *writer) uint(n uint64) { w.uints(n) }

// uints writes what the encoder's EncodeUint would. A book has some sixty numbers, and every node encodes it for each report. The
// encoder's calls for them would take a tenth of a quiet tenant's read, and more for the large numbers of a tenant with limits.
func (w *writer) uints(list ...uint64) {
	out := w.buffer.AvailableBuffer()
	for _, n := range list {
		switch {
		case n <= math.MaxInt8:
			out = append(out, byte(n))
		case n <= math.MaxUint8:
			out = append(out, msgpcode.Uint8, byte(n))
		case n <= math.MaxUint16:
			out = binary.BigEndian.AppendUint16(append(out, msgpcode.Uint16), uint16(n))
		case n <= math.MaxUint32:
			out = binary.BigEndian.AppendUint32(append(out, msgpcode.Uint32), uint32(n))
		default:
			out = binary.BigEndian.AppendUint64(append(out, msgpcode.Uint64), n)
		}
	}
	w.buffer.Write(out)
}

func (w *writer) bool(b bool)          { w.setErr(w.encoder.EncodeBool(b)) }
func (w *writer) string(s string)      { w.setErr(w.encoder.EncodeString(s)) }
func (w *writer) tenant(id tenancy.ID) { w.uint(id.Number()) }
func (w *writer) units(u Units)        { w.uints(u.Requests, u.Writes) }
func (w *writer) rate(r Rate)          { w.uints(r.PerSecond, r.Burst) }
func (w *writer) count(length int)     { w.setErr(w.encoder.EncodeArrayLen(length)) }
func (w *writer) node(n NodeNumber)    { w.uint(uint64(n)) }
func (w *writer) period(p Period)      { w.uint(uint64(p)) }
func (w *writer) totals(t Totals) {
	w.uints(t.Requests, t.Writes, t.Reads, t.RowsOut, t.BytesIn, t.BytesOut, t.ComputeMs)
}

// finish returns the encoded record. It fails if validation (check) or encoding failed, or if the record is too large.
func (w *writer) finish(what string, check error) ([]byte, error) {
	if err := firstError(check, w.err); err != nil {
		return nil, fmt.Errorf("encode %s: %w", what, err)
	}
	if w.buffer.Len() > MaxEncodedBytes {
		return nil, fmt.Errorf("encode %s: %d bytes, at most %d are allowed", what, w.buffer.Len(), MaxEncodedBytes)
	}
	return w.buffer.Bytes(), nil
}

func firstError(a, b error) error {
	if a != nil {
		return a
	}
	return b
}

// writeList encodes a list's length and items.
func writeList[T any](w *writer, list []T, item func(*writer, T)) {
	w.count(len(list))
	for _, x := range list {
		item(w, x)
	}
}

// reader decodes the msgpack values of a ledger record. After the first error, every read returns a zero value.
type reader struct {
	source  *bytes.Reader
	decoder *msgpack.Decoder
	err     error
}

func newReader(data []byte) *reader {
	r := &reader{source: bytes.NewReader(nil)}
	switch {
	case len(data) == 0 || len(data) > MaxEncodedBytes:
		r.fail("%d bytes", len(data))
	case data[0] != format:
		r.fail("unknown format %d", data[0])
	default:
		r.source = bytes.NewReader(data[1:])
	}
	r.decoder = msgpack.NewDecoder(r.source)
	return r
}

func (r *reader) fail(message string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrFormat, fmt.Sprintf(message, args...))
	}
}

// peek reports whether the next msgpack value has the expected type, and records an error if it does not.
func (r *reader) peek(what string, ok func(byte) bool) bool {
	if r.err != nil {
		return false
	}
	code, err := r.decoder.PeekCode()
	if err != nil {
		r.fail("%s: %v", what, err)
		return false
	}
	if !ok(code) {
		r.fail("msgpack code 0x%02x instead of %s", code, what)
		return false
	}
	return true
}

func (r *reader) uint() uint64 {
	if !r.peek("an unsigned integer", func(c byte) bool { return c <= 0x7f || c >= msgpcode.Uint8 && c <= msgpcode.Uint64 }) {
		return 0
	}
	n, err := r.decoder.DecodeUint64()
	if err != nil {
		r.fail("%v", err)
	}
	return n
}

func (r *reader) uint32() uint32 {
	n := r.uint()
	if n > 1<<32-1 {
		r.fail("%d does not fit into 32 bits", n)
	}
	return uint32(n)
}

func (r *reader) bool() bool {
	if !r.peek("a boolean", func(c byte) bool { return c == msgpcode.True || c == msgpcode.False }) {
		return false
	}
	b, err := r.decoder.DecodeBool()
	if err != nil {
		r.fail("%v", err)
	}
	return b
}

func (r *reader) string(limit int) string {
	if !r.peek("a string", msgpcode.IsString) {
		return ""
	}
	length, err := r.decoder.DecodeBytesLen()
	if err != nil || length < 0 || length > limit || length > r.source.Len() {
		r.fail("invalid string of %d bytes", length)
		return ""
	}
	raw := make([]byte, length)
	if err := r.decoder.ReadFull(raw); err != nil {
		r.fail("%v", err)
	}
	return string(raw)
}

// count decodes the length of a list. It rejects a length above the number of remaining bytes, since each item takes at
// least one.
func (r *reader) count(limit int) int {
	isList := func(c byte) bool {
		return msgpcode.IsFixedArray(c) || c == msgpcode.Array16 || c == msgpcode.Array32
	}
	if !r.peek("a list", isList) {
		return 0
	}
	length, err := r.decoder.DecodeArrayLen()
	if err != nil || length < 0 || length > limit || length > r.source.Len() {
		r.fail("invalid list of %d items", length)
		return 0
	}
	return length
}

func (r *reader) tenant() tenancy.ID { return tenancy.IDFromNumber(r.uint()) }
func (r *reader) units() Units       { return Units{r.uint(), r.uint()} }
func (r *reader) rate() Rate         { return Rate{r.uint(), r.uint()} }
func (r *reader) node() NodeNumber   { return NodeNumber(r.uint32()) }
func (r *reader) period() Period     { return Period(r.uint32()) }
func (r *reader) totals() Totals {
	return Totals{r.uint(), r.uint(), r.uint(), r.uint(), r.uint(), r.uint(), r.uint()}
}

// readList decodes a list of at most limit items. It returns nil for an empty list.
func readList[T any](r *reader, limit int, item func(*reader) T) []T {
	length := r.count(limit)
	if length == 0 {
		return nil
	}
	list := make([]T, 0, length)
	for range length {
		if r.err != nil {
			return nil
		}
		list = append(list, item(r))
	}
	return list
}

// decode decodes a record and checks that it is in canonical form: encoding it again must give the same bytes.
func decode[T any](what string, data []byte, read func(*reader) *T, encode func(*T) ([]byte, error)) (*T, error) {
	r := newReader(data)
	value := read(r)
	if r.err == nil && r.source.Len() > 0 {
		r.fail("%d trailing bytes", r.source.Len())
	}
	if r.err != nil {
		return nil, fmt.Errorf("%s: %w", what, r.err)
	}
	again, err := encode(value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w", what, ErrFormat, err)
	}
	if !bytes.Equal(again, data) {
		return nil, fmt.Errorf("%s: %w: not in canonical form", what, ErrFormat)
	}
	return value, nil
}
