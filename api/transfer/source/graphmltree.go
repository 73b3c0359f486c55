package source

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// maxXMLDepth bounds how deep elements are nested. The graphics of yEd, the deepest in use, have about ten levels.
const maxXMLDepth = 100

// graphElement is a node, an edge, or data of the graph.
type graphElement struct {
	ID, Key, Labels, Label, Source, Target string

	LabelSeparator string
	LabelsOfAPOC   bool
	Parent         string // the id of the node whose graph contains it
	Text           string
	// Extra has what is to be a property and is no <data>: other attributes, a description, the texts of a drawing.
	Data, Extra []graphData
}

type graphData struct {
	Key, Text string
	// Nested data has elements. Captions are the texts of the labels among them, as yEd writes those.
	Nested   bool
	Captions []string
}

// attribute returns the value of an attribute, in whatever namespace.
func attribute(start *xml.StartElement, name string) (found string) {
	for _, a := range start.Attr {
		if a.Name.Local == name {
			found = a.Value
		}
	}
	return found
}

// token returns the next token, and refuses elements that are nested too deep.
func (g *graphML) token() (xml.Token, error) {
	token, err := g.decoder.Token()
	switch token.(type) {
	case xml.StartElement:
		g.depth++
		if g.depth > maxXMLDepth {
			return nil, fmt.Errorf("line %d: elements are nested deeper than %d", g.line(), maxXMLDepth)
		}
	case xml.EndElement:
		g.depth--
	}
	if syntax, wrong := errors.AsType[*xml.SyntaxError](err); wrong {
		err = &xml.SyntaxError{Msg: syntax.Msg, Line: syntax.Line + g.plainLines}
	}
	return token, err
}

// content reads to the end of the open element and returns its own text. child must read each child to its end; nil skips them.
func (g *graphML) content(child func(start *xml.StartElement) error) (string, error) {
	var own []byte
	for {
		token, err := g.token()
		switch t := token.(type) {
		case xml.CharData:
			own = append(own, t...)
		case xml.EndElement:
			return string(own), nil
		case xml.StartElement:
			if child != nil {
				err = child(&t)
			} else {
				_, err = g.content(nil)
			}
		}
		if err != nil {
			return "", err
		}
	}
}

// readElement reads an element. The nodes and edges of a graph within it go to the sink at once.
func (g *graphML) readElement(start *xml.StartElement) (e graphElement, err error) {
	e.LabelSeparator = ":"
	own := map[string]*string{"id": &e.ID, "labels": &e.Labels}
	if start.Name.Local != "node" {
		own = map[string]*string{"id": &e.ID, "key": &e.Key, "label": &e.Label, "source": &e.Source, "target": &e.Target}
	}
	for _, a := range start.Attr {
		switch field := own[a.Name.Local]; {
		case field != nil:
			*field = a.Value
		case a.Name.Local == "directed" && a.Value == "false":
			g.note(undirectedNote)
		case a.Name.Space == "" && a.Name.Local != "xmlns" && a.Name.Local != "directed" && !strings.Contains(a.Name.Local, "."):
			e.Extra = append(e.Extra, graphData{Key: a.Name.Local, Text: a.Value})
		}
	}
	e.LabelsOfAPOC = e.Labels != ""
	e.Text, err = g.content(func(child *xml.StartElement) (err error) {
		data := graphData{Key: attribute(child, "key")}
		switch name := child.Name.Local; name {
		case "graph":
			_, err = g.content(func(inner *xml.StartElement) error { return g.element(inner, e.ID) })
		case "data":
			data.Text, err = g.readData(&data)
			e.Data = append(e.Data, data)
		case "desc":
			data.Text, err = g.content(nil)
			e.Extra = append(e.Extra, graphData{Key: name, Text: data.Text})
		default:
			if start.Name.Local != "data" {
				g.note("left out: the <%.40s> of each %.40s", name, start.Name.Local)
			}
			_, err = g.content(nil)
		}
		return err
	})
	return e, err
}

// readData returns the text of the open element, and collects the captions within it.
func (g *graphML) readData(data *graphData) (string, error) {
	return g.content(func(child *xml.StartElement) (err error) {
		data.Nested = true
		name := child.Name.Local
		if name == "Realizers" {
			return g.readActiveRealizer(child, data)
		}
		text, err := g.readData(data)
		text = strings.TrimSpace(cmp.Or(attribute(child, "Text"), text))
		if text != "" && (strings.HasSuffix(name, "Label") || name == "Label.Text") {
			data.Captions = append(data.Captions, text)
		}
		return err
	})
}

// readActiveRealizer reads the look that a group of yEd has at present. It has one for being open and one for being closed.
func (g *graphML) readActiveRealizer(start *xml.StartElement, data *graphData) error {
	active, _ := strconv.Atoi(attribute(start, "active")) // without one it is the first
	_, err := g.content(func(*xml.StartElement) (err error) {
		active--
		if active == -1 {
			_, err = g.readData(data)
		} else {
			_, err = g.content(nil)
		}
		return err
	})
	return err
}

func (g *graphML) readKey(start *xml.StartElement) (*graphKey, error) {
	key := &graphKey{
		ID: attribute(start, "id"), For: attribute(start, "for"), Name: attribute(start, "attr.name"), Type: attribute(start, "attr.type"),
		List: attribute(start, "attr.list"), Exact: attribute(start, "nexus.type"), Graphics: attribute(start, "yfiles.type") != "",
	}
	_, err := g.content(func(child *xml.StartElement) error {
		var data graphData
		text, err := g.readData(&data)
		if child.Name.Local == "default" && !data.Nested {
			key.Default = &text
		}
		return err
	})
	return key, err
}
