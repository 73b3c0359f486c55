package exec

import (
	"bufio"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// This file reads the dialect of LOAD CSV, which is Neo4j's.
//
// A record ends at \n, \r or \r\n; empty lines are skipped. A field that begins with a double quote ends at the next one,
// and may hold terminators and line ends; in it, "" and \" stand for a quote and \\ for a backslash. Elsewhere quotes and
// backslashes are text. Nothing is trimmed. An empty field is null, unless it has quotes. The text is UTF-8 without a byte
// order mark.
//
// Imports use api/transfer/sheet, which holds whole lines, trims cells, has no backslash escapes and continues after a bad row.
// This reader streams, and charges each field before allocating it.
//
// This code must not depend on where the bytes come from.

// Bounds of a record.
const (
	maxCSVRecordBytes = 16 << 20
	MaxFields         = 16384
)

const (
	// bufferBytes is the size of a read.
	bufferBytes = 16 << 10
	// fieldBytes is the memory of a field without its text, in a slice that has grown.
	fieldBytes = 64
)

// csvError is a mistake in the file.
type csvError struct {
	// Line counts the lines of the file from 1.
	Line    int
	Problem string
}

// csvError implements error.
func (e *csvError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Problem) }

// csvReader reads records.
type csvReader struct {
	in         *bufio.Reader
	terminator string
	charge     func(bytes int64) error

	line, began int  // the current line, and the first one of the record
	afterReturn bool // the last byte was \r
	size        int  // of the record so far
	field       []byte
	record      []value.Value
}

// newCSVReader returns a reader. It calls charge before it allocates memory for a record, and with 0 during long work.
func newCSVReader(in io.Reader, terminator rune, charge func(bytes int64) error) *csvReader {
	return &csvReader{in: bufio.NewReaderSize(&sticky{in: in}, bufferBytes), terminator: string(terminator), charge: charge, line: 1}
}

// Line returns the line on which the last record began.
func (r *csvReader) Line() int { return r.began }

// Next returns the fields of the next record, each a string or null, or io.EOF. The slice is valid until the next call. Other
// errors are an *Error, or come from the input or from charge.
func (r *csvReader) Next() ([]value.Value, error) {
	if err := r.skipEmptyLines(); err != nil {
		return nil, err
	}
	if cap(r.field) > bufferBytes { // it was charged to the record that needed it
		r.field = nil
	}
	r.began = r.line
	r.size = 0
	r.record = r.record[:0]
	for more := true; more; {
		if len(r.record) == MaxFields {
			return nil, &csvError{r.began, fmt.Sprintf("the row has more than %d fields", MaxFields)}
		}
		r.field = r.field[:0]
		quoted := r.skip(`"`)
		var err error
		if quoted {
			more, err = r.readQuoted()
		} else {
			more, err = r.readPlain()
		}
		if err == nil {
			err = r.endField(quoted)
		}
		if err != nil {
			return nil, err
		}
	}
	return r.record, nil
}

func (r *csvReader) skipEmptyLines() error {
	for skipped := 1; ; skipped++ {
		next, err := r.in.Peek(1)
		if err != nil || next[0] != '\n' && next[0] != '\r' {
			return err
		}
		if _, err = r.readByte(); err == nil && skipped%bufferBytes == 0 {
			err = r.charge(0)
		}
		if err != nil {
			return err
		}
	}
}

func (r *csvReader) readByte() (byte, error) {
	c, err := r.in.ReadByte()
	if c == '\r' || c == '\n' && !r.afterReturn {
		r.line++
	}
	r.afterReturn = c == '\r'
	return c, err
}

// skip passes over a text without line ends, if it comes next. The next read reports an error of the input.
func (r *csvReader) skip(text string) bool {
	if next, _ := r.in.Peek(len(text)); string(next) != text {
		return false
	}
	_, _ = r.in.Discard(len(text)) // they are in the buffer
	r.afterReturn = false
	return true
}

// readPlain reads up to the end of a field, and reports whether the record has another one.
func (r *csvReader) readPlain() (more bool, err error) {
	for {
		if err := r.addUntil(r.terminator[0], r.terminator[0]); err != nil {
			return false, err
		}
		c, err := r.readByte()
		switch {
		case err == io.EOF || c == '\n' || c == '\r':
			return false, nil
		case err != nil:
			return false, err
		case c == r.terminator[0] && r.skip(r.terminator[1:]):
			return true, nil
		}
		if err := r.add(c); err != nil {
			return false, err
		}
	}
}

// readQuoted is readPlain after an opening quote.
func (r *csvReader) readQuoted() (more bool, err error) {
	for opened := r.line; ; {
		if err := r.addUntil('"', '\\'); err != nil {
			return false, err
		}
		c, err := r.readByte()
		switch {
		case err == io.EOF:
			return false, &csvError{opened, `a quote is never closed. Inside quotes, \" is a quote and does not close them`}
		case err != nil:
			return false, err
		case c == '\\' && r.skip(`"`):
			c = '"'
		case c == '\\':
			r.skip(`\`)
		case c == '"' && !r.skip(`"`):
			return r.afterQuote()
		}
		if err := r.add(c); err != nil {
			return false, err
		}
	}
}

func (r *csvReader) afterQuote() (more bool, err error) {
	length := len(r.field)
	line := r.line
	if more, err = r.readPlain(); err == nil && len(r.field) > length {
		err = &csvError{line, `text follows a closing quote. Write a quote inside quotes as "", and check FIELDTERMINATOR`}
	}
	return more, err
}

// addUntil adds the buffered bytes before the next line end, or one of two others.
func (r *csvReader) addUntil(a, b byte) error {
	buffered, _ := r.in.Peek(r.in.Buffered())
	n := 0
	for _, c := range buffered {
		if c == a || c == b || c == '\n' || c == '\r' {
			break
		}
		n++
	}
	r.afterReturn = r.afterReturn && n == 0
	err := r.add(buffered[:n]...)
	_, _ = r.in.Discard(n) // they are in the buffer
	return err
}

func (r *csvReader) add(text ...byte) error {
	r.size += len(text)
	if r.size > maxCSVRecordBytes {
		return &csvError{r.began, fmt.Sprintf("the row has more than %d MiB: a closing quote may be missing", maxCSVRecordBytes>>20)}
	}
	if needed := len(r.field) + len(text); needed > cap(r.field) {
		size := max(256, needed, 2*cap(r.field))
		if err := r.charge(int64(size - cap(r.field))); err != nil {
			return err
		}
		r.field = append(make([]byte, 0, size), r.field...)
	}
	r.field = append(r.field, text...)
	return nil
}

// endField gives each field a string of its own, since a property would otherwise keep the whole record in memory.
func (r *csvReader) endField(quoted bool) error {
	if !utf8.Valid(r.field) {
		return &csvError{r.began, fmt.Sprintf("field %d is not UTF-8: save the file as UTF-8", len(r.record)+1)}
	}
	if err := r.charge(int64(fieldBytes + len(r.field))); err != nil {
		return err
	}
	v := value.Null
	if quoted || len(r.field) > 0 {
		v = value.String(string(r.field))
	}
	r.record = append(r.record, v)
	return nil
}

// sticky repeats the first error of a reader, which bufio reports only once.
type sticky struct {
	in  io.Reader
	err error
}

// Read implements io.Reader.
func (s *sticky) Read(p []byte) (n int, err error) {
	if s.err == nil {
		n, s.err = s.in.Read(p)
	}
	return n, s.err
}
