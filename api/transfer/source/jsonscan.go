package source

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

// jsonItems calls item with the text of each record of a file, which is valid during the call.
type jsonItems func(text io.Reader, item func(line int, text []byte) error) error

// jsonScanner finds where the values of a text in JSON begin and end, without holding more than one of them. It leaves the
// syntax within a value to the parser.
type jsonScanner struct {
	in     *bufio.Reader
	memory *recordMemory
	line   int
	kept   []byte
}

func (p *Plan) scanJSON(text io.Reader) *jsonScanner {
	return &jsonScanner{in: bufio.NewReaderSize(text, maxRead), memory: p.memory, line: 1}
}

// peek returns the next byte that is not white space, or io.EOF.
func (s *jsonScanner) peek() (byte, error) {
	for {
		b, err := s.in.ReadByte()
		switch {
		case err != nil:
			return 0, err
		case b == '\n':
			s.line++
		case b != ' ' && b != '\t' && b != '\r':
			return b, s.in.UnreadByte()
		}
	}
}

// within turns the end of the text into an error.
func (s *jsonScanner) within(err error) error {
	if err == io.EOF {
		return fmt.Errorf("line %d: the JSON ends before its last bracket: the file is incomplete", s.line)
	}
	return err
}

// take reads the next byte, which must be one of a set.
func (s *jsonScanner) take(set string) (byte, error) {
	b, err := s.peek()
	if err != nil {
		return 0, s.within(err)
	}
	if bytes.IndexByte([]byte(set), b) < 0 {
		return 0, fmt.Errorf("line %d: malformed JSON: found %q, expected one of %q", s.line, b, set)
	}
	return s.in.ReadByte()
}

// value reads the next value, and returns its text if it is to be kept.
func (s *jsonScanner) value(keep bool) ([]byte, error) {
	if _, err := s.peek(); err != nil {
		return nil, s.within(err)
	}
	s.kept = s.kept[:0]
	began := s.line
	depth := 0
	quoted := false
	escaped := false
	for size := 0; ; size++ {
		b, err := s.in.ReadByte()
		switch {
		case err != nil:
			return nil, s.within(err)
		case escaped:
			escaped = false
		case quoted:
			escaped = b == '\\'
			quoted = b != '"'
		case depth == 0 && size > 0 && bytes.IndexByte([]byte(",]} \t\r\n"), b) >= 0: // after a number or a word
			return s.kept, s.in.UnreadByte()
		case b == '"':
			quoted = true
		case b == '{' || b == '[':
			depth++
		case b == '}' || b == ']':
			depth--
		}
		if b == '\n' {
			s.line++
		}
		if keep {
			s.kept = append(s.kept, b)
		} else if size%maxRead == 0 {
			s.memory.next()
		}
		if len(s.kept) > sheet.MaxRowBytes {
			return nil, fmt.Errorf("line %d: a record has more than %d MiB", began, sheet.MaxRowBytes>>20)
		}
		if depth <= 0 && !quoted && (b == '"' || b == '}' || b == ']') {
			return s.kept, nil
		}
	}
}

// children reads an array or an object. child must read one value; it gets its name in an object.
func (s *jsonScanner) children(child func(name string) error) error {
	open, err := s.take("[{")
	if err != nil {
		return err
	}
	closing := map[byte]byte{'[': ']', '{': '}'}[open]
	if next, err := s.peek(); err == nil && next == closing {
		_, err = s.in.ReadByte()
		return err
	}
	for after := byte(','); err == nil && after == ','; s.memory.next() {
		name := ""
		if open == '{' {
			name, err = s.name()
		}
		if err == nil {
			err = child(name)
		}
		if err == nil {
			after, err = s.take(string([]byte{',', closing}))
		}
	}
	return err
}

func (s *jsonScanner) name() (name string, err error) {
	text, err := s.value(true)
	if err != nil {
		return "", err
	}
	if json.Unmarshal(text, &name) != nil {
		return "", fmt.Errorf("line %d: malformed JSON: %.20q is not a name", s.line, text)
	}
	_, err = s.take(":")
	return name, err
}

// item passes the next value on.
func (s *jsonScanner) item(item func(line int, text []byte) error) error {
	if _, err := s.peek(); err != nil {
		return s.within(err)
	}
	line := s.line
	text, err := s.value(true)
	if err != nil {
		return err
	}
	return item(line, text)
}

// jsonLines is the jsonItems of a record in each line. Unlike the others it can go on after a malformed one.
func (p *Plan) jsonLines(text io.Reader, item func(int, []byte) error) error {
	lines := sheet.Lines(text)
	number := 0
	for ; lines.Scan(); p.memory.next() {
		number++
		if line := bytes.TrimRight(lines.Bytes(), " \t\r\n"); len(line) > 0 {
			if err := item(number, line); err != nil {
				return err
			}
		}
	}
	return sheet.End(lines, number)
}

// jsonSequence is the jsonItems of records, or arrays of them, that follow each other.
func (p *Plan) jsonSequence(text io.Reader, item func(int, []byte) error) error {
	for s := p.scanJSON(text); ; p.memory.next() {
		next, err := s.peek()
		switch {
		case err != nil:
		case next == '[':
			err = s.children(func(string) error { return s.item(item) })
		default:
			err = s.item(item)
		}
		if err != nil {
			return err
		}
	}
}

// jsonMember returns the jsonItems of the records in a member of the only object of a text, or of the object within it.
func (p *Plan) jsonMember(within, member string) jsonItems {
	return func(text io.Reader, item func(int, []byte) error) error {
		s := p.scanJSON(text)
		records := func() error {
			return s.member(member, func() error { return s.children(func(string) error { return s.item(item) }) })
		}
		if within == "" {
			return records()
		}
		return s.member(within, records)
	}
}

// member reads an object, and leaves the value of one member to read.
func (s *jsonScanner) member(wanted string, read func() error) error {
	return s.children(func(name string) error {
		if name == wanted {
			return read()
		}
		_, err := s.value(false)
		return err
	})
}
