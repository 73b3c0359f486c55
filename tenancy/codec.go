package tenancy

import (
	"bytes"
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// maxRecordBytes bounds the size of a record that is decoded.
const maxRecordBytes = 64 << 10

// maxClip bounds how much of an input an error message repeats, in bytes.
const maxClip = 80

// ErrRecordFormat is wrapped by every error about decoding a stored record. A machine stops when it gets one.
var ErrRecordFormat = errors.New("record cannot be decoded")

// encodeRecord encodes the parts of a record after its format byte, which is their number. They must have a fixed encoding
// order.
func encodeRecord(parts ...any) ([]byte, error) {
	var buffer bytes.Buffer
	buffer.WriteByte(byte(len(parts)))
	encoder := msgpack.NewEncoder(&buffer)
	encoder.UseCompactInts(true)
	if err := encoder.EncodeMulti(parts...); err != nil {
		return nil, err
	}
	return buffer.Bytes(), nil
}

// decodeRecord decodes the result of encodeRecord into parts, which are pointers. It refuses unknown formats, unknown fields and
// trailing bytes.
func decodeRecord(data []byte, parts ...any) error {
	if len(data) == 0 || len(data) > maxRecordBytes {
		return fmt.Errorf("%w: %d bytes", ErrRecordFormat, len(data))
	}
	if int(data[0]) != len(parts) {
		return fmt.Errorf("%w: unknown format %d", ErrRecordFormat, data[0])
	}
	reader := bytes.NewReader(data[1:])
	decoder := msgpack.GetDecoder() // reused, since a start decodes several records per tenant
	decoder.Reset(reader)
	decoder.DisallowUnknownFields(true)
	if err := decoder.DecodeMulti(parts...); err != nil {
		return fmt.Errorf("%w: %w", ErrRecordFormat, err) // the decoder is not reused: a damaged length may have grown its buffer
	}
	msgpack.PutDecoder(decoder)
	if reader.Len() != 0 {
		return fmt.Errorf("%w: %d trailing bytes", ErrRecordFormat, reader.Len())
	}
	return nil
}

// decodeUint decodes a non-negative integer. Unlike the library, it refuses negative numbers, floats and nil.
func decodeUint(decoder *msgpack.Decoder, what string) (uint64, error) {
	code, err := decoder.PeekCode()
	if err != nil {
		return 0, err
	}
	if !msgpcode.IsFixedNum(code) && (code < msgpcode.Uint8 || code > msgpcode.Int64) {
		return 0, fmt.Errorf("%s: unexpected msgpack code 0x%02x", what, code)
	}
	if code >= msgpcode.Int8 && code <= msgpcode.Int64 || int8(code) < 0 && msgpcode.IsFixedNum(code) {
		n, err := decoder.DecodeInt64()
		if err != nil {
			return 0, err
		}
		if n < 0 {
			return 0, fmt.Errorf("%s: %d is negative", what, n)
		}
		return uint64(n), nil
	}
	return decoder.DecodeUint64()
}

// decodeText decodes a valid UTF-8 string of at most limit bytes. Unlike the library, it refuses nil and byte arrays.
func decodeText(decoder *msgpack.Decoder, what string, limit int) (string, error) {
	code, err := decoder.PeekCode()
	if err != nil {
		return "", err
	}
	if !msgpcode.IsString(code) {
		return "", fmt.Errorf("%s: unexpected msgpack code 0x%02x", what, code)
	}
	length, err := decoder.DecodeBytesLen()
	if err != nil {
		return "", err
	}
	if length < 0 || length > limit {
		return "", fmt.Errorf("%s: %d bytes, at most %d are allowed", what, length, limit)
	}
	text := make([]byte, length)
	if err := decoder.ReadFull(text); err != nil {
		return "", err
	}
	if !utf8.Valid(text) {
		return "", fmt.Errorf("%s: not UTF-8", what)
	}
	return string(text), nil
}

// printable reports whether a text is valid UTF-8 without control characters.
func printable(text string) bool {
	for _, r := range text {
		if r == utf8.RuneError || unicode.IsControl(r) {
			return false
		}
	}
	return true
}

// clip shortens an input for an error message, between two runes.
func clip(text string) string {
	if len(text) <= maxClip {
		return text
	}
	end := maxClip
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "…"
}
