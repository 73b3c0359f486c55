package tablefile

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// xmlReader reads a part of a workbook as a stream. It knows elements by their local names, so the strict and the transitional
// namespaces are alike.
type xmlReader struct {
	decoder *xml.Decoder
	in      *io.LimitedReader // bounds a token
	depth   int
}

// readPart calls visit for each child of a part's root.
func (w *workbook) readPart(name string, visit func(*xmlReader, xml.StartElement) error) error {
	part := w.parts[name]
	switch {
	case part == nil:
		return fmt.Errorf("it is damaged: the part %.80q is missing", name)
	case part.UncompressedSize64 > w.room: // the reader of a part holds it to this size
		return w.scratch.tooLarge()
	}
	w.room -= part.UncompressedSize64
	raw, err := part.Open()
	if err != nil {
		return err
	}
	defer raw.Close()
	text := input.NewReader(raw)
	x := &xmlReader{in: &io.LimitedReader{R: text}}
	x.decoder = xml.NewDecoder(x.in)
	x.decoder.CharsetReader = decodeCharset
	for x.depth == 0 && err == nil {
		_, err = x.token()
	}
	if err == nil {
		err = x.each("", func(e xml.StartElement) error { return visit(x, e) })
	}
	if err == nil {
		_, err = io.Copy(io.Discard, text) // the archive's checksum is verified at the end
	}
	return err
}

func decodeCharset(name string, in io.Reader) (io.Reader, error) {
	if strings.HasPrefix(strings.ToLower(name), "utf") {
		return in, nil
	}
	return input.Format{Encoding: name}.NewReader(in)
}

var errLongText = fmt.Errorf("a text has more than %d MiB", sheet.MaxRowBytes>>20)

func (x *xmlReader) token() (xml.Token, error) {
	x.in.N = sheet.MaxRowBytes
	token, err := x.decoder.RawToken()
	switch token.(type) {
	case xml.StartElement:
		x.depth++
	case xml.EndElement:
		x.depth--
	}
	switch {
	case x.in.N == 0:
		return nil, errLongText
	case err == io.EOF:
		return nil, errors.New("it is damaged: its XML is incomplete")
	case err != nil:
		return nil, fmt.Errorf("it is damaged: %w", err)
	}
	return token, nil
}

// each reads to the end of the current element, and calls visit for its children with a name, or for all if that is "". visit
// may read the child.
func (x *xmlReader) each(name string, visit func(xml.StartElement) error) error {
	for depth := x.depth; x.depth >= depth; {
		token, err := x.token()
		if e, ok := token.(xml.StartElement); ok && x.depth == depth+1 && (name == "" || e.Name.Local == name) {
			err = visit(e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// appendText reads to the end of the current element.
func (x *xmlReader) appendText(text []byte) ([]byte, error) {
	for depth := x.depth; x.depth >= depth; {
		token, err := x.token()
		if err != nil {
			return nil, err
		}
		data, _ := token.(xml.CharData)
		text = append(text, data...)
		if len(text) > sheet.MaxRowBytes {
			return nil, errLongText
		}
	}
	return text, nil
}

// appendRichText reads a string that may consist of runs in several fonts. Its phonetic hints are not part of it.
func (x *xmlReader) appendRichText(text []byte) ([]byte, error) {
	add := func(xml.StartElement) (err error) {
		text, err = x.appendText(text)
		return err
	}
	err := x.each("", func(e xml.StartElement) error {
		switch e.Name.Local {
		case "t":
			return add(e)
		case "r":
			return x.each("t", add)
		}
		return nil
	})
	return text, err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name && a.Name.Space != "xmlns" {
			return a.Value
		}
	}
	return ""
}

func isTrue(text string) bool { return text == "1" || strings.EqualFold(text, "true") }

// escapes stand for the characters that XML cannot hold, in UTF-16.
var escapes = regexp.MustCompile(`(?:_x[[:xdigit:]]{4}_)+`)

func unescaped(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapes.ReplaceAllStringFunc(text, func(run string) string {
		var units []uint16
		for ; run != ""; run = run[len("_x000D_"):] {
			unit, _ := strconv.ParseUint(run[2:6], 16, 16) // the pattern has checked it
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}
