package tagged

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/hivellm/nexus/graph/value"
)

// ErrMalformed is wrapped by all errors about the bytes of a message.
var ErrMalformed = errors.New("malformed request")

// Head is the beginning of a request, {"id", "command", "args"} or the list of these three. The order is fixed, so that a
// request can be refused by its id before its arguments are read.
type Head struct {
	ID      uint32
	Command string
	// Size is where the arguments begin.
	Size int
}

// MaxHeadBytes is how much of a request ReadHead needs at most.
const MaxHeadBytes = 256

// ReadHead reads the head from the first bytes of a request.
func ReadHead(message []byte) (head Head, err error) {
	r := newReader(message, nil)
	fields, named := r.decoder.DecodeMapLen, !r.atArray()
	if !named {
		fields = r.decoder.DecodeArrayLen
	}
	field := func(name string) {
		r.expect(!named || string(r.bytes()) == name, "its fields must be id, command and args")
	}
	r.expect(r.length(fields) == 3, "it must have three fields")
	field("id")
	id := r.integer()
	r.expect(id >= 0 && id <= math.MaxUint32, "its id must have 32 bits")
	field("command")
	command := r.text()
	field("args")
	return Head{uint32(id), command, len(message) - r.rest.Len()}, r.err
}

// ReadArguments reads what follows the head. look, unless nil, is called every value.LookEvery values; its error is
// returned.
func ReadArguments(message []byte, look func() error) ([]value.Value, error) {
	r := newReader(message, look)
	arguments := r.list(0)
	r.expect(r.rest.Len() == 0, "bytes follow its arguments")
	return arguments, r.err
}

// reader keeps its first error. What it returns after that has no meaning.
type reader struct {
	message []byte
	rest    *bytes.Reader
	decoder *msgpack.Decoder // of rest, without a buffer
	look    func() error
	seen    int
	err     error
}

func newReader(message []byte, look func() error) *reader {
	rest := bytes.NewReader(message)
	return &reader{message: message, rest: rest, decoder: msgpack.NewDecoder(rest), look: look}
}

func (r *reader) expect(holds bool, otherwise string) {
	if !holds && r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrMalformed, otherwise)
	}
}

// scalar reads with a method of the decoder, which would take nil for a zero.
func scalar[T any](r *reader, decode func() (T, error)) T {
	absent := r.code() == msgpcode.Nil
	v, err := decode()
	r.expect(err == nil && !absent, "a value is cut off, or has the wrong type for its position")
	return v
}

// code returns the next byte, 0 at the end.
func (r *reader) code() byte {
	code, _ := r.decoder.PeekCode()
	return code
}

func (r *reader) atArray() bool {
	code := r.code()
	return msgpcode.IsFixedArray(code) || code == msgpcode.Array16 || code == msgpcode.Array32
}

// length reads a length, which is 0 after an error. Each item has at least one byte.
func (r *reader) length(decode func() (int, error)) int {
	n := scalar(r, decode)
	r.expect(n >= 0 && n <= r.rest.Len(), "a length reaches beyond its end")
	if r.err != nil {
		return 0
	}
	return n
}

// bytes returns a string or binary as a part of the message.
func (r *reader) bytes() []byte {
	n := r.length(r.decoder.DecodeBytesLen)
	rest := r.message[len(r.message)-r.rest.Len():]
	r.rest.Reset(rest[n:])
	return rest[:n]
}

func (r *reader) text() string {
	raw := r.bytes()
	r.expect(utf8.Valid(raw), "a string is not valid UTF-8")
	return string(raw)
}

func (r *reader) integer() int64 {
	unsigned := r.code() == msgpcode.Uint64
	n := scalar(r, r.decoder.DecodeInt64)
	r.expect(n >= 0 || !unsigned, "an integer is larger than 2^63-1")
	return n
}

func (r *reader) value(depth int) value.Value {
	r.expect(depth <= value.MaxNesting, "lists and maps are nested too deeply")
	r.seen++
	if r.seen%value.LookEvery == 0 && r.look != nil && r.err == nil {
		r.err = r.look()
	}
	const untagged = `a value must be "Null" or a map with one key: Bool, Int, Float, Bytes, Str, Array or Map`
	if msgpcode.IsString(r.code()) {
		r.expect(string(r.bytes()) == "Null", untagged)
		return value.Null
	}
	r.expect(r.length(r.decoder.DecodeMapLen) == 1, untagged)
	switch string(r.bytes()) {
	case "Bool":
		return value.Bool(scalar(r, r.decoder.DecodeBool))
	case "Int":
		return value.Int(r.integer())
	case "Float":
		return value.Float(scalar(r, r.decoder.DecodeFloat64))
	case "Bytes":
		return value.Bytes(bytes.Clone(r.bytes()))
	case "Str":
		return value.String(r.text())
	case "Array":
		return value.List(r.list(depth + 1))
	case "Map":
		return value.MapOf(r.pairs(depth + 1))
	}
	r.expect(false, untagged)
	return value.Null
}

func (r *reader) list(depth int) (items []value.Value) {
	for n := r.length(r.decoder.DecodeArrayLen); n > 0 && r.err == nil; n-- {
		items = append(items, r.value(depth))
	}
	return items
}

func (r *reader) pairs(depth int) *value.Map {
	var keys []string
	var values []value.Value
	for range r.length(r.decoder.DecodeArrayLen) {
		r.expect(r.length(r.decoder.DecodeArrayLen) == 2, "an entry of a Map must be a key and a value")
		key := r.value(depth)
		r.expect(key.Kind() == value.KindString, "a key of a Map must be a Str")
		if r.err != nil {
			break
		}
		keys = append(keys, key.Str())
		values = append(values, r.value(depth))
	}
	return value.NewMap(keys, values)
}
