package value

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// ErrJSON is wrapped by every error of FromJSON.
var ErrJSON = errors.New("malformed JSON")

// FromJSON parses one JSON value strictly: no data after it, no duplicate keys, valid UTF-8, and nesting of at most
// MaxNesting. A number without a decimal point or exponent is an integer, which must fit into 64 bits; all others are
// floats.
func FromJSON(text []byte) (Value, error) { return FromJSONWith(text, nil) }

// FromJSONWith is FromJSON for texts that may be long. It calls look regularly, unless that is nil, and stops if it
// returns an error.
func FromJSONWith(text []byte, look func() error) (Value, error) {
	return (&jsonParser{text: text, pace: pace{look: look}}).whole()
}

// FromLenientJSON is FromJSONWith, but reads NaN and Infinity too, and keeps the last of duplicate keys.
func FromLenientJSON(text []byte, look func() error) (Value, error) {
	return (&jsonParser{text: text, lenient: true, pace: pace{look: look}}).whole()
}

func (p *jsonParser) whole() (Value, error) {
	v, err := p.value(0)
	if err != nil {
		return Null, err
	}
	p.space()
	if p.at < len(p.text) {
		return Null, p.fault("something after the value")
	}
	return v, nil
}

type jsonParser struct {
	text    []byte
	at      int
	lenient bool
	reader  *JSONReader // may be nil
	spare   []Value     // the memory of the last list that was packed
	pace
}

// pace calls look regularly during long work.
type pace struct {
	look  func() error // may be nil
	steps int          // since the last look; negative after a list was packed
}

// LookEvery is the number of values between two calls of look. A map counts as two, in addition to its keys and values.
const LookEvery = 1024

func (p *pace) step() error { return p.advance(1) }

// advance counts n values.
func (p *pace) advance(n int) error {
	for p.steps += n; p.steps >= LookEvery; p.steps -= LookEvery {
		if p.look == nil {
			continue
		}
		if err := p.look(); err != nil {
			return err
		}
	}
	return nil
}

// stepsLeft returns how many values may be read without step.
func (p *pace) stepsLeft() int { return LookEvery - 1 - p.steps }

func (p *jsonParser) fault(format string, args ...any) error {
	return fmt.Errorf("%w at byte %d: %s", ErrJSON, p.at, fmt.Sprintf(format, args...))
}

func (p *jsonParser) space() {
	for p.at < len(p.text) {
		switch p.text[p.at] {
		case ' ', '\t', '\n', '\r':
			p.at++
		default:
			return
		}
	}
}

func (p *jsonParser) peek() byte {
	if p.at < len(p.text) {
		return p.text[p.at]
	}
	return 0
}

// ahead is peek after white space.
func (p *jsonParser) ahead() byte {
	p.space()
	return p.peek()
}

func (p *jsonParser) value(depth int) (Value, error) {
	if depth > MaxNesting {
		return Null, p.fault("nested deeper than %d", MaxNesting)
	}
	if err := p.step(); err != nil {
		return Null, err
	}
	p.space()
	for i := 0; p.lenient && i < len(jsonFloats); i++ {
		if w := jsonFloats[i]; bytes.HasPrefix(p.text[p.at:], []byte(w)) {
			p.at += len(w)
			f, err := strconv.ParseFloat(w, 64)
			return Float(f), err
		}
	}
	switch c := p.peek(); {
	case c == '{':
		return p.object(depth)
	case c == '[':
		return p.array(depth)
	case c == '"':
		s, err := p.str()
		return String(s), err
	case c == '-' || c >= '0' && c <= '9':
		return p.number()
	}
	for _, w := range jsonWords {
		if strings.HasPrefix(string(p.text[p.at:min(len(p.text), p.at+5)]), w.text) {
			p.at += len(w.text)
			return w.value, nil
		}
	}
	return Null, p.fault("expected a value")
}

var jsonFloats = [...]string{"NaN", "Infinity", "-Infinity"}

var jsonWords = [...]struct {
	text  string
	value Value
}{{"null", Null}, {"true", Bool(true)}, {"false", Bool(false)}}

func (p *jsonParser) object(depth int) (Value, error) {
	p.at++
	var b MapBuilder
	open := p.reader.open()
	for first := true; p.ahead() != '}'; first = false {
		if !first {
			if p.peek() != ',' {
				return Null, p.fault("expected a comma or }")
			}
			p.at++
			p.space()
		}
		if p.peek() != '"' {
			return Null, p.fault("expected a key")
		}
		key, err := p.key()
		if err != nil {
			return Null, err
		}
		p.space()
		if p.peek() != ':' {
			return Null, p.fault("expected a colon")
		}
		p.at++
		v, err := p.value(depth + 1)
		if err != nil {
			return Null, err
		}
		if p.reader != nil {
			p.reader.add(key, v)
		} else {
			b.Set(key, v)
		}
	}
	p.at++
	if p.reader != nil {
		if m := p.reader.close(open); m != nil {
			return MapOf(m), nil
		}
		return Null, p.fault("an object has a duplicate key")
	}
	entries := b.Len()
	if entries == 0 {
		return MapOf(noEntries), nil
	}
	m := b.Map()
	if m.Len() != entries && !p.lenient {
		return Null, p.fault("an object has a duplicate key")
	}
	return MapOf(m), nil
}

// noEntries is the map of every empty object.
var noEntries = NewMap(nil, nil)

func (p *jsonParser) array(depth int) (Value, error) {
	p.at++
	items := []Value{}
	for p.space(); p.peek() != ']'; p.space() {
		if len(items) > 0 {
			if p.peek() != ',' {
				return Null, p.fault("expected a comma or ]")
			}
			p.at++
		}
		v, err := p.value(depth + 1)
		if err != nil {
			return Null, err
		}
		if len(items) == 0 && v.kind == KindFloat { // an embedding, most likely
			if n := 1 + p.numbersAhead(); n == cap(p.spare) {
				items, p.spare = p.spare, nil
			} else {
				items = make([]Value, 0, n)
			}
		}
		items = Append(items, v)
		if v.kind == KindFloat {
			items = p.fractions(items)
		}
	}
	p.at++
	if packed, ok := pack(items); ok {
		p.spare = items[:0]
		p.steps = p.steps - len(items) + len(items)/PackedPerStep
		return packed, nil
	}
	return List(items), nil
}

// str parses a string. p.at is the position of its opening quote.
func (p *jsonParser) str() (string, error) {
	start := p.at + 1
	for i := start; i < len(p.text); i++ {
		switch c := p.text[i]; {
		case c == '"':
			raw := p.text[start:i]
			if !utf8.Valid(raw) {
				return "", p.fault("a string is not valid UTF-8")
			}
			p.at = i + 1
			return string(raw), nil
		case c == '\\':
			return p.escaped(start, i)
		case c < 0x20:
			p.at = i
			return "", p.fault("a string contains a control character")
		}
	}
	return "", p.fault("a string is not terminated")
}

// escaped continues with a string whose first escape sequence is at i.
func (p *jsonParser) escaped(start, i int) (string, error) {
	out := append([]byte(nil), p.text[start:i]...)
	for i < len(p.text) {
		c := p.text[i]
		switch {
		case c == '"':
			if !utf8.Valid(out) {
				return "", p.fault("a string is not valid UTF-8")
			}
			p.at = i + 1
			return string(out), nil
		case c < 0x20:
			p.at = i
			return "", p.fault("a string contains a control character")
		case c != '\\':
			out = append(out, c)
			i++
			continue
		}
		r, size, err := p.escape(i)
		if err != nil {
			return "", err
		}
		out = utf8.AppendRune(out, r)
		i += size
	}
	return "", p.fault("a string is not terminated")
}

const jsonEscapes = "\"\"\\\\//b\bf\fn\nr\rt\t"

// escape decodes the escape sequence at i.
func (p *jsonParser) escape(i int) (r rune, size int, err error) {
	if i+1 >= len(p.text) {
		return 0, 0, p.fault("a string is not terminated")
	}
	for k := 0; k < len(jsonEscapes); k += 2 {
		if p.text[i+1] == jsonEscapes[k] {
			return rune(jsonEscapes[k+1]), 2, nil
		}
	}
	first, ok := p.hex(i)
	if !ok {
		p.at = i
		return 0, 0, p.fault("unknown escape sequence")
	}
	if !utf16.IsSurrogate(first) {
		return first, 6, nil
	}
	second, ok := p.hex(i + 6)
	r = utf16.DecodeRune(first, second)
	if !ok || r == utf8.RuneError {
		p.at = i
		return 0, 0, p.fault("incomplete surrogate pair")
	}
	return r, 12, nil
}

// hex decodes \uXXXX at i.
func (p *jsonParser) hex(i int) (rune, bool) {
	if i+6 > len(p.text) || p.text[i] != '\\' || p.text[i+1] != 'u' {
		return 0, false
	}
	n, err := strconv.ParseUint(string(p.text[i+2:i+6]), 16, 16)
	return rune(n), err == nil
}

// clip shortens a text for an error message.
func clip(text string) string {
	const most = 40
	if len(text) <= most {
		return text
	}
	return text[:most] + "…"
}
