package apoc

import (
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func xmlFunctions() []*fn.Function {
	return []*fn.Function{
		define("apoc.xml.parse", "an XML text as nested maps of `_type`, `_text`, `_children` and attributes; with `simple`, the children of `a` are `_a`. `path` chooses "+
			"the first element that it finds, and can have `/`, `//`, `.`, `..`, `*`, names, `[1]`, `[@id]`, `[@id='x']`, `[name]` and `[name='x']`. "+
			"With `{failOnError: false}` a malformed text gives an empty map. A DOCTYPE is refused", fn.Map, parseXML,
			need("data", fn.Text), or("path", fn.Text, value.String("/")), or("config", fn.Map, noEntries), or("simple", fn.Boolean, value.Bool(false))),
	}
}

// element is an element of a document, or the document itself if it has no parent.
type element struct {
	// name.Space and the Space of each attribute are prefixes.
	name       xml.Name
	attributes []xml.Attr
	// namespaced is true within a default namespace.
	namespaced bool
	parent     *element
	children   []*element
	texts      []string
	// order is its place in the document, and last that of its last descendant.
	order, last int
}

const (
	// xmlBytes is the estimated memory for each byte of a document, and elementBytes that for an element.
	xmlBytes, elementBytes = 24, 256
)

var errDoctype = errors.New("a DOCTYPE is not allowed")

func parseXML(c *fn.Context, args []value.Value) (value.Value, error) {
	s := settings{m: args[2].Map()}
	strict := s.flag("failOnError", true)
	path, err := parseXPath(c, args[1].Str())
	err = cmp.Or(s.err, err)
	if err != nil {
		return value.Null, err
	}
	all, err := readXML(c, args[0].Str())
	if err != nil {
		if strict && errors.Is(err, errDoctype) {
			return value.Null, rejected("XML documents with a DOCTYPE are not allowed.")
		}
		if strict || errors.As(err, new(budgetError)) {
			return value.Null, budgetOr(err, "the text is not XML that can be read: %v")
		}
		return noEntries, nil
	}
	found, err := firstMatch(c, all, path)
	if found == nil || err != nil {
		return value.Null, err
	}
	if found.parent == nil {
		found = found.children[0]
	}
	return found.asMap(c, args[3].Bool())
}

// readXML returns the document and its elements, in their order.
func readXML(c *fn.Context, text string) ([]*element, error) {
	d := xml.NewDecoder(&chargingReader{context: c, from: strings.NewReader(strings.TrimPrefix(text, "\ufeff")), perByte: xmlBytes})
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is decoded already
	document := &element{}
	all := []*element{document}
	open := document
	depth := 0
	for {
		token, err := d.RawToken()
		switch {
		case err == io.EOF && open == document && len(document.children) == 1:
			document.last = len(all) - 1
			return all, nil
		case err == io.EOF:
			return nil, errors.New("it must be one complete element")
		case err != nil:
			return nil, err
		}
		switch t := token.(type) {
		case xml.StartElement:
			depth++
			if depth > maxTreeDepth {
				return nil, errors.New("its elements are nested too deeply")
			}
			if err := c.Charge(elementBytes); err != nil {
				return nil, budgetError{err}
			}
			open = open.addChild(t, len(all))
			all = value.Append(all, open)
		case xml.EndElement:
			if open == document || t.Name != open.name {
				return nil, errors.New("an end tag does not match: " + t.Name.Local)
			}
			open.last = len(all) - 1
			open = open.parent
			depth--
		case xml.CharData:
			if open == document && strings.TrimSpace(string(t)) != "" {
				return nil, errors.New("it has text outside of its element")
			}
			open.texts = value.Append(open.texts, string(t))
		case xml.Directive:
			return nil, errDoctype
		}
	}
}

func (e *element) addChild(tag xml.StartElement, order int) *element {
	child := &element{name: tag.Name, attributes: tag.Attr, namespaced: e.namespaced, parent: e, order: order}
	for _, a := range tag.Attr {
		if a.Name == (xml.Name{Local: "xmlns"}) {
			child.namespaced = a.Value != ""
		}
	}
	e.children = value.Append(e.children, child)
	return child
}

// asMap returns the element with its descendants. Several pieces of text between children come after those.
func (e *element) asMap(c *fn.Context, simple bool) (value.Value, error) {
	out := entries{context: c}
	children := items{context: c}
	pieces := items{context: c}
	err := out.set("_type", value.String(e.name.Local))
	for i := 0; i < len(e.attributes) && err == nil; i++ {
		a := e.attributes[i]
		err = out.set(strings.TrimPrefix(a.Name.Space+":"+a.Name.Local, ":"), value.String(a.Value))
	}
	for i := 0; i < len(e.children) && err == nil; i++ {
		var child value.Value
		if child, err = e.children[i].asMap(c, simple); err == nil {
			err = children.add(child)
		}
	}
	for i := 0; i < len(e.texts) && err == nil; i++ {
		if text := oneLine(e.texts[i]); text != "" {
			err = pieces.add(value.String(text))
		}
	}
	switch {
	case err != nil || len(pieces.list) == 0:
	case len(pieces.list) == 1:
		err = out.set("_text", pieces.list[0])
	case len(children.list) == 0:
		err = out.set("_text", pieces.value())
	default:
		children.list = append(children.list, pieces.list...)
	}
	key := "_children"
	if simple {
		key = "_" + e.name.Local
	}
	if err == nil && len(children.list) > 0 {
		err = out.set(key, children.value())
	}
	return out.value(), err
}

// oneLine trims the lines of a text and joins them with spaces.
func oneLine(text string) string {
	const blank = " \t\r"
	var b strings.Builder
	for line := range strings.SplitSeq(text, "\n") {
		if line != "" {
			b.WriteString(strings.Trim(line, blank))
			b.WriteByte(' ')
		}
	}
	return strings.Trim(b.String(), blank)
}
