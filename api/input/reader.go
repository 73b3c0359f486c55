package input

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"unicode/utf16"
	"unicode/utf8"
)

// Decode returns a whole text, decoded as by [NewReader].
func Decode(text []byte) ([]byte, error) { return io.ReadAll(NewReader(bytes.NewReader(text))) }

// NewReader returns the text of r as UTF-8 without a byte order mark. It recognizes UTF-16 by the mark or by the zero
// byte in the first character. An unpaired surrogate becomes invalid UTF-8. It never reads ahead: each line is
// available as soon as it arrives.
func NewReader(r io.Reader) io.Reader { return &reader{in: r} }

type reader struct {
	in    io.Reader
	raw   []byte           // read but not decoded
	text  []byte           // decoded but not returned
	order binary.ByteOrder // of UTF-16; nil = UTF-8
	known bool             // order is final
	err   error            // of in, returned after the text
}

// chunkBytes is the size of a read.
const chunkBytes = 32 << 10

var errUTF32 = errors.New("the text is in UTF-32: save it as UTF-8")

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	for len(r.text) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.fill()
	}
	n := copy(p, r.text)
	r.text = r.text[n:]
	return n, nil
}

// fill reads one chunk and decodes what it can.
func (r *reader) fill() {
	r.raw = slices.Grow(r.raw, chunkBytes)
	n, err := r.in.Read(r.raw[len(r.raw):][:chunkBytes])
	r.raw, r.err = r.raw[:len(r.raw)+n], err
	if !r.known && !r.decide() {
		return
	}
	if r.order == nil {
		r.text, r.raw = r.raw, r.raw[:0] // the text is used up before the next read
		return
	}
	r.text = r.fromUTF16()
}

// decide detects the encoding and reports whether enough bytes were read for that.
func (r *reader) decide() bool {
	var mark [4]byte
	n := copy(mark[:], r.raw)
	if r.err == nil && (n == 0 || n < 2 && mark[0] != '\n' || n < 3 && mark[0] == 0xef || n < 4 && (mark[0] == 0xff || mark[0] == 0)) {
		return false
	}
	r.known = true
	switch {
	case n == 4 && (mark == [4]byte{0xff, 0xfe} || mark == [4]byte{0, 0, 0xfe, 0xff}):
		r.raw, r.err = nil, errUTF32
	case mark[0] == 0xff && mark[1] == 0xfe:
		r.order, r.raw = binary.LittleEndian, r.raw[2:]
	case mark[0] == 0xfe && mark[1] == 0xff:
		r.order, r.raw = binary.BigEndian, r.raw[2:]
	case n >= 2 && mark[0] != 0 && mark[1] == 0:
		r.order = binary.LittleEndian
	case n >= 2 && mark[0] == 0 && mark[1] != 0:
		r.order = binary.BigEndian
	default:
		r.raw = bytes.TrimPrefix(r.raw, []byte("\xef\xbb\xbf"))
	}
	return true
}

// invalidSurrogate replaces an unpaired surrogate: a surrogate in UTF-8 form, which is invalid UTF-8.
const invalidSurrogate = "\xed\xa0\x80"

// fromUTF16 decodes the bytes read so far. A high surrogate waits for its low one while more may come.
func (r *reader) fromUTF16() (text []byte) {
	for len(r.raw) >= 2 {
		c, size := rune(r.order.Uint16(r.raw)), 2
		if utf16.IsSurrogate(c) {
			if len(r.raw) < 4 && r.err == nil {
				return text
			}
			if len(r.raw) >= 4 {
				c, size = utf16.DecodeRune(c, rune(r.order.Uint16(r.raw[2:]))), 4
			}
			if size == 2 || c == utf8.RuneError { // not a pair
				text, r.raw = append(text, invalidSurrogate...), r.raw[2:]
				continue
			}
		}
		text, r.raw = utf8.AppendRune(text, c), r.raw[size:]
	}
	if len(r.raw) > 0 && r.err != nil {
		text, r.raw = append(text, invalidSurrogate...), nil
	}
	return text
}
