package input

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Error is a byte that cannot be part of a text.
type Error struct {
	Line int
	// Problem continues a sentence that begins with the line, and ends with what to do.
	Problem string
}

// Error implements error.
func (e *Error) Error() string { return fmt.Sprintf("line %d %s", e.Line, e.Problem) }

// Decode returns a whole text, decoded as by [NewReader].
func Decode(text []byte) ([]byte, error) { return io.ReadAll(NewReader(bytes.NewReader(text))) }

// NewReader returns the text of r as UTF-8 without a byte order mark. A mark selects UTF-8 or UTF-16, and a text without one
// is UTF-8. After the first three bytes, each line is available as soon as it arrives.
func NewReader(r io.Reader) io.Reader {
	return newReader(r, transform.Nop, Format{}, "save the text as UTF-8")
}

// Format describes a file of an import.
type Format struct {
	// Encoding is the name of the encoding, or "" for UTF-8. A byte order mark overrides it.
	Encoding string
	// AllowNUL accepts the character U+0000, which otherwise shows that the bytes are not in this encoding.
	AllowNUL bool
}

// NewReader is the package's NewReader for a text in this format. It fails if the encoding is unknown.
func (f Format) NewReader(r io.Reader) (io.Reader, error) {
	decoder, err := decoderOf(f.Encoding)
	if err != nil {
		return nil, err
	}
	return newReader(r, decoder, f, "name the file's encoding, as in --encoding windows-1252 or --encoding utf-16le, or save it as UTF-8"), nil
}

func newReader(r io.Reader, unmarked transform.Transformer, f Format, advice string) io.Reader {
	decoder := &strict{Transformer: unicode.BOMOverride(unmarked), allowNUL: f.AllowNUL, wide: isUTF16(f.Encoding)}
	// The validator comes last, because the mark of UTF-8 bypasses all decoders.
	text := transform.NewReader(r, transform.Chain(decoder, encoding.UTF8Validator))
	return &reader{text: text, encoding: cmp.Or(f.Encoding, "UTF-16"), advice: advice}
}

var (
	errNUL      = errors.New("a NUL character")
	errReplaced = errors.New("a replacement character")
)

// strict stops a decoder at a NUL, and where it writes U+FFFD for a bad byte.
type strict struct {
	transform.Transformer
	allowNUL bool
	// wide is set for UTF-16, and begun once the place of a byte order mark has been read.
	wide, begun bool
}

// Transform implements transform.Transformer.
func (s *strict) Transform(to, from []byte, atEOF bool) (written, read int, err error) {
	written, read, err = s.Transformer.Transform(to, from, atEOF)
	copied := bytes.HasSuffix(from[:read], to[:written]) // UTF-8 is passed through, so a U+FFFD in it is the text's own
	if !s.begun && read > 0 {
		s.begun = true
		s.wide = s.wide || bytes.HasPrefix(from, []byte("\xff\xfe")) || bytes.HasPrefix(from, []byte("\xfe\xff"))
	}
	if at := bytes.Index(to[:written], replacement); at >= 0 && !copied && bytes.Count(to[:written], replacement) > s.ownReplacements(from[:read]) {
		written, err = at, errReplaced
	}
	if at := bytes.IndexByte(to[:written], 0); at >= 0 && !s.allowNUL {
		written, err = at, errNUL
	}
	return written, read, err
}

var replacement = []byte("\ufffd")

// ownReplacements counts the characters U+FFFD that a text in UTF-16 has itself, in either byte order.
func (s *strict) ownReplacements(encoded []byte) (count int) {
	for unit := range slices.Chunk(encoded, 2) {
		if s.wide && (string(unit) == "\xfd\xff" || string(unit) == "\xff\xfd") {
			count++
		}
	}
	return count
}

// reader counts lines, to name the one with a bad byte.
type reader struct {
	text io.Reader
	// encoding is that of the decoder: without a name, only a byte order mark of UTF-16 selects one.
	encoding string
	advice   string
	// A file's lines end in a line feed, in a carriage return or in both, so the larger count is the number of lines.
	feeds, returns int
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	n, err := r.text.Read(p)
	r.feeds += bytes.Count(p[:n], []byte{'\n'})
	r.returns += bytes.Count(p[:n], []byte{'\r'})
	line := 1 + max(r.feeds, r.returns)
	switch err {
	case errNUL:
		return n, &Error{line, "has a NUL character, as binary data, UTF-32 and UTF-16 without a byte order mark have: " + r.advice}
	case encoding.ErrInvalidUTF8:
		return n, &Error{line, "is not UTF-8: " + r.advice}
	case errReplaced:
		return n, &Error{line, fmt.Sprintf("has bytes that are not %s: %s", r.encoding, r.advice)}
	}
	return n, err
}
