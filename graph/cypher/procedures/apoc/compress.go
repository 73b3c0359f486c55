package apoc

import (
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/s2"
	"github.com/pierrec/lz4/v4"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func compressionFunctions() []*fn.Function {
	config := or("config", fn.Map, noEntries)
	return []*fn.Function{
		define("apoc.util.compress", "the text as compressed bytes. `compression` can be `'GZIP'`, `'DEFLATE'`, `'BLOCK_LZ4'`, `'FRAMED_SNAPPY'` or `'NONE'`, and `charset` "+
			"`'UTF-8'`, `'UTF-16'`, `'UTF-16BE'`, `'UTF-16LE'`, `'ISO-8859-1'` or `'US-ASCII'`; the first ones are the defaults", fn.Bytes, compress, need("data", fn.Text), config),
		define("apoc.util.decompress", "the text in compressed bytes, with the `config` of `apoc.util.compress()`. It also reads `'BZIP2'`", fn.Text, decompress, need("data", fn.Bytes|fn.List), config),
	}
}

// codec is a compression format. stateBytes is what its reader or writer allocates at most.
type codec struct {
	stateBytes int
	writer     func(c *fn.Context, w io.Writer) io.WriteCloser
	reader     func(c *fn.Context, data []byte) (io.Reader, error)
}

const snappyBlock = 64 << 10

var codecs = map[string]codec{
	"NONE": {0, func(_ *fn.Context, w io.Writer) io.WriteCloser { return transform.NewWriter(w, transform.Nop) },
		func(_ *fn.Context, data []byte) (io.Reader, error) { return bytes.NewReader(data), nil }},
	"GZIP": {1 << 20, func(_ *fn.Context, w io.Writer) io.WriteCloser { return gzip.NewWriter(w) },
		func(c *fn.Context, data []byte) (io.Reader, error) { return gzip.NewReader(checked(c, data)) }},
	"DEFLATE": {1 << 20, func(_ *fn.Context, w io.Writer) io.WriteCloser { return zlib.NewWriter(w) },
		func(c *fn.Context, data []byte) (io.Reader, error) { return zlib.NewReader(checked(c, data)) }},
	"BZIP2": {4 << 20, nil, func(c *fn.Context, data []byte) (io.Reader, error) { return bzip2.NewReader(checked(c, data)), nil }},
	"FRAMED_SNAPPY": {1 << 20, func(_ *fn.Context, w io.Writer) io.WriteCloser {
		return s2.NewWriter(w, s2.WriterSnappyCompat(), s2.WriterConcurrency(1), s2.WriterBlockSize(snappyBlock))
	}, func(c *fn.Context, data []byte) (io.Reader, error) {
		return s2.NewReader(checked(c, data), s2.ReaderMaxBlockSize(snappyBlock)), nil
	}},
	"BLOCK_LZ4": {256 << 10, func(c *fn.Context, w io.Writer) io.WriteCloser { return &lz4Writer{byteBuffer{context: c}, w} }, readLZ4},
}

// charset is one of those that every Java has. highest is the last character that it can write.
type charset struct {
	encoding encoding.Encoding
	highest  rune
}

var charsets = map[string]charset{
	"UTF-8": {unicode.UTF8, utf8.MaxRune}, "UTF8": {unicode.UTF8, utf8.MaxRune}, "UTF-16": {unicode.UTF16(unicode.BigEndian, unicode.UseBOM), utf8.MaxRune},
	"UTF-16BE": {unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), utf8.MaxRune}, "UTF-16LE": {unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), utf8.MaxRune},
	"ISO-8859-1": {charmap.ISO8859_1, 0xff}, "US-ASCII": {charmap.ISO8859_1, 0x7f},
}

// holds reports whether the charset has every character of a text.
func (s charset) holds(text string) bool {
	return s.highest == utf8.MaxRune || !strings.ContainsFunc(text, func(r rune) bool { return r > s.highest })
}

// decoder returns a decoder that, for UTF-8, fails at invalid bytes.
func (s charset) decoder() transform.Transformer {
	if s.encoding == unicode.UTF8 {
		return encoding.UTF8Validator
	}
	return s.encoding.NewDecoder()
}

// copyBytes is the size of the buffers between the steps of a conversion.
const copyBytes = 64 << 10

// compressionOf reads a configuration, and charges for the codec.
func compressionOf(c *fn.Context, config value.Value) (codec, charset, error) {
	s := settings{m: config.Map()}
	format := cmp.Or(s.word("compression"), "GZIP")
	name := cmp.Or(s.word("charset"), "UTF-8")
	how, known := codecs[format]
	if !known {
		s.fail(invalid("the compression %q is unknown: use GZIP, DEFLATE, BLOCK_LZ4, FRAMED_SNAPPY, BZIP2 or NONE", format))
	}
	set, known := charsets[name]
	if !known {
		s.fail(invalid("the charset %q is not supported: use UTF-8, UTF-16, UTF-16BE, UTF-16LE, ISO-8859-1 or US-ASCII", name))
	}
	return how, set, cmp.Or(s.err, c.Charge(how.stateBytes+copyBytes))
}

func compress(c *fn.Context, args []value.Value) (value.Value, error) {
	how, set, err := compressionOf(c, args[1])
	if err != nil {
		return value.Null, err
	}
	if how.writer == nil {
		return value.Null, unsupported("compressing with BZIP2", "use GZIP")
	}
	if !set.holds(args[0].Str()) {
		return value.Null, invalid("the text has a character that the charset lacks: use UTF-8")
	}
	out := &byteBuffer{context: c}
	w := how.writer(c, out)
	converted := transform.NewReader(strings.NewReader(args[0].Str()), set.encoding.NewEncoder())
	if _, err := io.Copy(w, &chargingReader{context: c, from: converted}); err != nil {
		return value.Null, err
	}
	if err := w.Close(); err != nil {
		return value.Null, err
	}
	return value.Bytes(out.bytes), nil
}

func decompress(c *fn.Context, args []value.Value) (value.Value, error) {
	how, set, err := compressionOf(c, args[1])
	if err != nil {
		return value.Null, err
	}
	data, err := bytesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	out := &byteBuffer{context: c}
	r, err := how.reader(c, data)
	if err == nil {
		_, err = io.Copy(out, transform.NewReader(r, set.decoder()))
	}
	if err != nil {
		return value.Null, budgetOr(err, "the bytes cannot be decompressed: %v")
	}
	text := string(out.bytes)
	if !set.holds(text) {
		return value.Null, invalid("the bytes are no text in that charset")
	}
	return value.String(text), nil
}

// bytesOf also takes a list of integers, as JSON has no bytes.
func bytesOf(c *fn.Context, v value.Value) ([]byte, error) {
	if v.Kind() == value.KindBytes {
		return v.Bytes(), nil
	}
	if err := c.Charge(len(v.List())); err != nil {
		return nil, err
	}
	data := make([]byte, len(v.List()))
	for i, item := range v.List() {
		if item.Kind() != value.KindInt || item.Int() < -128 || item.Int() > 255 {
			return nil, invalid("data must be bytes, or a list of integers from -128 to 255")
		}
		if err := c.Poll(i); err != nil {
			return nil, err
		}
		data[i] = byte(item.Int())
	}
	return data, nil
}

// lz4Writer collects all bytes, as the format is a single block.
type lz4Writer struct {
	byteBuffer
	to io.Writer
}

func (w *lz4Writer) Close() error {
	size := lz4.CompressBlockBound(len(w.bytes))
	if err := w.context.Charge(size); err != nil {
		return err
	}
	block := make([]byte, size)
	n, err := new(lz4.Compressor).CompressBlock(w.bytes, block)
	if err == nil {
		_, err = w.to.Write(block[:n])
	}
	return err
}

// readLZ4 tries larger and larger buffers, as a block does not state its length.
func readLZ4(c *fn.Context, block []byte) (io.Reader, error) {
	const maxRatio = 255
	for size := min(4*len(block), value.MaxTextBytes); ; size = min(4*size, value.MaxTextBytes) {
		if err := c.Charge(size); err != nil {
			return nil, budgetError{err}
		}
		plain := make([]byte, size)
		n, err := lz4.UncompressBlock(block, plain)
		if err == nil {
			return bytes.NewReader(plain[:n]), nil
		}
		if !errors.Is(err, lz4.ErrInvalidSourceShortBuffer) || size >= min(maxRatio*len(block), value.MaxTextBytes) {
			return nil, err
		}
	}
}

// encoded returns the bytes of a text in a charset.
func encoded(c *fn.Context, text, charset value.Value) (value.Value, error) {
	return compress(c, []value.Value{text, record("compression", value.String("NONE"), "charset", charset)})
}

func byteCount(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[1].Str() == "UTF-8" {
		return value.Int(int64(len(args[0].Str()))), nil
	}
	data, err := encoded(c, args[0], args[1])
	if err != nil {
		return value.Null, err
	}
	return value.Int(int64(len(data.Bytes()))), nil
}
