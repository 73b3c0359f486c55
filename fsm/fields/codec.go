package fields

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// ErrMalformed is wrapped by every error of a record that cannot be read.
var ErrMalformed = errors.New("malformed")

// Malformed returns an error that wraps ErrMalformed.
func Malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// BoundError says that a field exceeds its limit or is not valid UTF-8. Nothing was written.
type BoundError struct {
	Reason string
	// Found is the length that exceeds Max. Both are 0 if the length is not the reason.
	Found, Max int
}

// Error implements error.
func (e *BoundError) Error() string { return e.Reason }

func tooLong(of string, found, limit int) *BoundError {
	return &BoundError{Reason: fmt.Sprintf("%d %s, but at most %d are allowed", found, of, limit), Found: found, Max: limit}
}

// Codec reads or writes the fields of one record in order. After an error it writes nothing more, and all fields read
// as zero.
type Codec struct {
	buffer  bytes.Buffer
	encoder *msgpack.Encoder // nil while reading

	data    []byte
	source  bytes.Reader // reads the record that is being decoded
	decoder msgpack.Decoder

	err error
}

// Write returns head followed by the bytes of the fields that describe visits.
func Write(head []byte, describe func(*Codec)) ([]byte, error) {
	f := &Codec{}
	f.encoder = msgpack.NewEncoder(&f.buffer)
	f.encoder.UseCompactInts(true)
	f.buffer.Write(head)
	describe(f)
	return f.buffer.Bytes(), f.err
}

// idleReaders are for Read: a codec is larger than most commands.
var idleReaders = sync.Pool{New: func() any { return new(Codec) }}

// Read sets the fields that describe visits. It must consume all of data. Errors wrap ErrMalformed. Only fields described by
// Shared share memory with data.
func Read(data []byte, describe func(*Codec)) error {
	f := idleReaders.Get().(*Codec)
	defer func() {
		*f = Codec{}
		idleReaders.Put(f)
	}()
	f.data = data
	f.source.Reset(data)
	f.decoder.Reset(&f.source)
	f.decoder.DisallowUnknownFields(true)
	describe(f)
	if f.err == nil && f.source.Len() > 0 {
		f.Fail(Malformed("%d unexpected bytes at the end", f.source.Len()))
	}
	return f.err
}

// Reading reports whether the codec reads. Only then may describe set values that it derives from a field.
func (f *Codec) Reading() bool { return f.encoder == nil }

// Fail records an error, unless there already is one.
func (f *Codec) Fail(err error) {
	if f.err != nil || err == nil {
		return
	}
	if f.Reading() && !errors.Is(err, ErrMalformed) {
		err = fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	f.err = err
}

// Failed reports whether there was an error.
func (f *Codec) Failed() bool { return f.err != nil }

// Uint encodes or decodes an unsigned integer.
func (f *Codec) Uint(v *uint64) {
	if f.Reading() {
		*v = f.readUint()
	} else if f.err == nil {
		f.Fail(f.encoder.EncodeUint(*v))
	}
}

// Uint32 encodes or decodes an unsigned integer below 2^32.
func (f *Codec) Uint32(v *uint32) {
	wide := uint64(*v)
	f.Uint(&wide)
	if !f.Reading() {
		return
	}
	if wide > 1<<32-1 {
		f.Fail(Malformed("%d does not fit into 32 bits", wide))
	}
	*v = uint32(wide)
}

// Int encodes or decodes an integer.
func (f *Codec) Int(v *int64) {
	if f.Reading() {
		*v = f.readInt()
	} else if f.err == nil {
		f.Fail(f.encoder.EncodeInt(*v))
	}
}

// Bool encodes or decodes a boolean.
func (f *Codec) Bool(v *bool) {
	if f.Reading() {
		*v = f.readBool()
	} else if f.err == nil {
		f.Fail(f.encoder.EncodeBool(*v))
	}
}

// Text encodes or decodes a string of valid UTF-8 of at most limit bytes.
func Text[T ~string](f *Codec, v *T, limit int) {
	switch {
	case f.Reading():
		*v = T(f.readText(limit))
	case f.err != nil:
	case len(*v) > limit:
		f.Fail(tooLong("bytes of text", len(*v), limit))
	case !utf8.ValidString(string(*v)):
		f.Fail(&BoundError{Reason: fmt.Sprintf("the text %.40q is not UTF-8", string(*v))})
	default:
		f.Fail(f.encoder.EncodeString(string(*v)))
	}
}

// Bytes encodes or decodes a byte string of at most limit bytes. An empty one is read as nil.
func (f *Codec) Bytes(v *[]byte, limit int) {
	f.Shared(v, limit)
	if f.Reading() {
		*v = bytes.Clone(*v)
	}
}

// Shared is Bytes without a copy: what is read is a part of the data, and keeps all of it in memory.
func (f *Codec) Shared(v *[]byte, limit int) {
	switch {
	case f.Reading():
		*v = f.readBytes(limit)
	case f.err != nil:
	case len(*v) > limit:
		f.Fail(tooLong("bytes", len(*v), limit))
	default:
		f.Fail(f.encoder.EncodeBytesLen(len(*v)))
		f.buffer.Write(*v)
	}
}

// Fixed encodes or decodes a byte string of exactly the length of v.
func (f *Codec) Fixed(v []byte) {
	raw := v
	f.Shared(&raw, len(v))
	if !f.Reading() {
		return
	}
	if f.err == nil && len(raw) != len(v) {
		f.Fail(Malformed("%d bytes instead of %d", len(raw), len(v)))
	}
	copy(v, raw)
}

// Value encodes or decodes a small value of a fixed shape in msgpack's own encoding. v points to it.
func Value[T any](f *Codec, v *T) {
	switch {
	case f.err != nil:
	case f.Reading():
		f.Fail(f.decoder.Decode(v))
	default:
		f.Fail(f.encoder.Encode(v))
	}
}

// Array reports whether an array follows, in a field that has two forms. While writing it returns is.
func (f *Codec) Array(is bool) bool {
	if !f.Reading() {
		return is
	}
	code, err := f.decoder.PeekCode()
	return err == nil && msgpcode.IsFixedArray(code)
}

// Length encodes or decodes the length of an array whose elements follow, at most limit.
func (f *Codec) Length(length, limit int) int {
	switch {
	case f.Reading():
		return f.readLength(limit)
	case f.err != nil:
		return 0
	case length > limit:
		f.Fail(tooLong("elements", length, limit))
		return 0
	}
	f.Fail(f.encoder.EncodeArrayLen(length))
	return length
}

// List encodes or decodes an array of at most limit elements. An empty one is read as nil.
func List[T any](f *Codec, list *[]T, limit int, each func(*Codec, *T)) {
	length := f.Length(len(*list), limit)
	if f.Reading() {
		*list = nil
		if length > 0 {
			*list = make([]T, length)
		}
	}
	for i := 0; i < length && f.err == nil; i++ {
		each(f, &(*list)[i])
	}
}

// Optional encodes or decodes a boolean and, if it is true, the fields of what v points to.
func Optional[T any](f *Codec, v **T, each func(*Codec, *T)) {
	there := *v != nil
	f.Bool(&there)
	if f.Reading() {
		*v = nil
		if there {
			*v = new(T)
		}
	}
	if there {
		each(f, *v)
	}
}

// Encoded encodes or decodes a record with its own encoder, as a byte string of at most limit bytes. It fails to write a record
// that decode would refuse.
func Encoded[T any](f *Codec, v *T, limit int, encode func(*T) ([]byte, error), decode func([]byte) (*T, error)) {
	if f.err != nil {
		return
	}
	var raw []byte
	if !f.Reading() {
		var err error
		if raw, err = encode(v); err == nil {
			_, err = decode(raw)
		}
		f.Fail(err)
		f.Bytes(&raw, limit)
		return
	}
	f.Bytes(&raw, limit)
	if f.err != nil {
		return
	}
	decoded, err := decode(raw)
	if err != nil {
		f.Fail(err)
		return
	}
	*v = *decoded
}
