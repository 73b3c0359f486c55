package source

import (
	"encoding/xml"
	"fmt"
)

// maxXMLDepth bounds how deep elements are nested. The graphics of yEd, the deepest in use, have about ten levels.
const maxXMLDepth = 100

// graphElement is a node, an edge, or data of the graph.
type graphElement struct {
	ID, Key, Labels, Label, Source, Target string

	Text   string
	Nested bool // it contains a graph
	Data   []graphData
}

type graphData struct{ Key, Text string }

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
		if g.depth++; g.depth > maxXMLDepth {
			line, _ := g.decoder.InputPos()
			return nil, fmt.Errorf("line %d: elements are nested deeper than %d", line, maxXMLDepth)
		}
	case xml.EndElement:
		g.depth--
	}
	return token, err
}

// content reads to the end of the open element and returns its own text. child, unless nil, gets each child with its text.
func (g *graphML) content(child func(start *xml.StartElement, text string)) (string, error) {
	var own []byte
	for {
		token, err := g.token()
		if err != nil {
			return "", err
		}
		switch t := token.(type) {
		case xml.CharData:
			own = append(own, t...)
		case xml.EndElement:
			return string(own), nil
		case xml.StartElement:
			text, err := g.content(nil)
			if err != nil {
				return "", err
			}
			if child != nil {
				child(&t, text)
			}
		}
	}
}

func (g *graphML) readElement(start *xml.StartElement) (e graphElement, err error) {
	e = graphElement{
		ID: attribute(start, "id"), Key: attribute(start, "key"), Labels: attribute(start, "labels"), Label: attribute(start, "label"),
		Source: attribute(start, "source"), Target: attribute(start, "target"),
	}
	text, err := g.content(func(child *xml.StartElement, text string) {
		switch child.Name.Local {
		case "graph":
			e.Nested = true
		case "data":
			e.Data = append(e.Data, graphData{attribute(child, "key"), text})
		}
	})
	e.Text = text
	return e, err
}

func (g *graphML) readKey(start *xml.StartElement) (*graphKey, error) {
	key := &graphKey{
		ID: attribute(start, "id"), For: attribute(start, "for"), Name: attribute(start, "attr.name"), Type: attribute(start, "attr.type"),
		List: attribute(start, "attr.list"), Exact: attribute(start, "nexus.type"),
	}
	_, err := g.content(func(child *xml.StartElement, text string) {
		if child.Name.Local == "default" {
			key.Default = &text
		}
	})
	return key, err
}
