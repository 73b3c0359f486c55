package source

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
)

// Most nodes and edges of a file are plain: they have only their own attributes and flat <data>, without escapes, comments or line ends
// in a text. These are read here, in a fraction of the time that encoding/xml takes. Whatever else there is, faults included, is left to that.

// plainBufferBytes is how far the reader looks ahead. An element that crosses the buffer's end is not plain.
const plainBufferBytes = 16 << 10

// takePlain takes the next element if it is plain. The decoder must have just read the end of an element, since it then has not looked ahead.
func (g *graphML) takePlain() (taken bool, err error) {
	ahead, _ := g.text.Peek(g.text.Buffered()) // which cannot fail
	s := plainScanner{ahead}
	before := s.space()
	var e graphElement
	kind := s.element(&e)
	if kind == "" || g.depth+2 > maxXMLDepth {
		return false, nil
	}
	size := len(ahead) - len(s.rest)
	r := &g.record
	r.Reset(record.Node, g.line()+before)
	r.ID = ownID(strings.TrimLeft(e.ID, "nes"))
	g.plainLines += bytes.Count(ahead[:size], []byte("\n"))
	if _, err := g.text.Discard(size); err != nil {
		return false, err
	}
	return true, give(g.sink, r, g.take(&e, kind))
}

type plainScanner struct{ rest []byte }

func (s *plainScanner) skip(prefix string) (found bool) {
	found = len(s.rest) >= len(prefix) && string(s.rest[:len(prefix)]) == prefix
	if found {
		s.rest = s.rest[len(prefix):]
	}
	return found
}

// space skips white space, and returns the number of its line ends.
func (s *plainScanner) space() (lines int) {
	for len(s.rest) > 0 && strings.IndexByte(" \t\r\n", s.rest[0]) >= 0 {
		if s.rest[0] == '\n' {
			lines++
		}
		s.rest = s.rest[1:]
	}
	return lines
}

// text reads up to a byte, or to the first character that XML refuses, changes or takes for markup.
func (s *plainScanner) text(until byte) string {
	end := 0
	for end < len(s.rest) {
		c, size := rune(s.rest[end]), 1
		if c >= utf8.RuneSelf {
			c, size = utf8.DecodeRune(s.rest[end:])
		}
		if c < ' ' || c == rune(until) || c == '&' || c == '<' || c == '>' || c >= utf8.RuneError && c <= 0xffff {
			break
		}
		end += size
	}
	text := string(s.rest[:end])
	s.rest = s.rest[end:]
	return text
}

// attribute reads an attribute if it is the next one, and reports whether the element can still be plain.
func (s *plainScanner) attribute(opening string, into *string) bool {
	if !s.skip(opening) {
		return true
	}
	*into = s.text('"')
	return s.skip(`"`)
}

// element reads a plain element and returns its name, or "".
func (s *plainScanner) element(e *graphElement) (kind string) {
	plain, closing := false, ""
	switch {
	case s.skip("<node"):
		kind, closing = "node", "</node>"
		plain = s.attribute(` id="`, &e.ID) && s.attribute(` labels="`, &e.Labels)
	case s.skip("<edge"):
		kind, closing = "edge", "</edge>"
		plain = s.attribute(` id="`, &e.ID) && s.attribute(` source="`, &e.Source) && s.attribute(` target="`, &e.Target) && s.attribute(` label="`, &e.Label)
	}
	e.LabelSeparator = ":"
	e.LabelsOfAPOC = e.Labels != ""
	if plain && (s.skip("/>") || s.skip(" />") || s.skip(">") && s.data(e) && s.skip(closing)) {
		return kind
	}
	return ""
}

// data reads the children of an element, and reports whether it can still be plain.
func (s *plainScanner) data(e *graphElement) bool {
	e.Data = make([]graphData, 0, 4)
	for s.space(); s.skip(`<data key="`); s.space() {
		data := graphData{Key: s.text('"')}
		if !s.skip(`">`) {
			return false
		}
		data.Text = s.text('<')
		if !s.skip("</data>") {
			return false
		}
		e.Data = append(e.Data, data)
	}
	return true
}
