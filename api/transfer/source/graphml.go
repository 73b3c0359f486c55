package source

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// graphKey declares a property in GraphML.
type graphKey struct {
	ID, For, Name, Type string

	List    string // APOC's
	Exact   string // of an export
	Default *string
	typ     record.Type
}

// graphML is a file that is being read.
type graphML struct {
	decoder  *xml.Decoder
	keys     map[string]*graphKey
	defaults []*graphKey
	record   record.Record
	depth    int  // of open elements
	began    bool // a node or an edge has been read
}

// readGraphML reads what nexus export and apoc.export.graphml write. An edge without a label gets the type RELATED, as in APOC.
func (p *Plan) readGraphML(text io.Reader, sink Sink) error {
	limited := &io.LimitedReader{R: text, N: sheet.MaxRowBytes}
	g := &graphML{decoder: xml.NewDecoder(limited), keys: map[string]*graphKey{}}
	g.decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	for rooted := false; ; {
		token, err := g.token()
		if start, ok := token.(xml.StartElement); ok {
			if rooted = rooted || start.Name.Local == "graphml"; !rooted {
				return errors.New("the file is XML, but not GraphML")
			}
			if err = g.element(&start, sink); err == nil && (start.Name.Local == "node" || start.Name.Local == "edge") {
				limited.N = sheet.MaxRowBytes
				p.memory.next()
			}
		}
		if err != nil && limited.N == 0 {
			return fmt.Errorf("line %d: an element has more than %d MiB", g.record.Line, sheet.MaxRowBytes>>20)
		} else if err != nil {
			return err
		}
	}
}

func (g *graphML) element(start *xml.StartElement, sink Sink) error {
	line, _ := g.decoder.InputPos()
	r, name := &g.record, start.Name.Local
	switch r.Reset(record.Node, line); {
	case name == "hyperedge", g.began && (name == "key" || name == "graph" || name == "graphml"):
		return fmt.Errorf("line %d: a <%s> is not supported here", line, name)
	case name == "key":
		return g.declare(start)
	case name == "graph", name == "graphml":
		return nil
	}
	e, err := g.readElement(start)
	if err != nil {
		return err
	}
	switch r.ID = ownID(strings.TrimLeft(e.ID, "nes")); {
	case name == "data" && e.Key == "nexus.schema":
		return give(sink, r, takeSchema(r, e.Text))
	case e.Nested:
		return fmt.Errorf("line %d: nested graphs are not supported", line)
	case name == "node", name == "edge":
		g.began = true
		return give(sink, r, g.take(&e, name))
	}
	return nil
}

func (g *graphML) declare(start *xml.StartElement) error {
	key, err := g.readKey(start)
	if err != nil {
		return err
	}
	if key.List != "" {
		key.Exact = "json"
	}
	if key.typ, err = record.ParseType(cmp.Or(key.Exact, key.Type, "string")); err != nil {
		return fmt.Errorf("line %d: %w", g.record.Line, err)
	}
	if key.For = cmp.Or(key.For, "all"); key.Default != nil {
		g.defaults = append(g.defaults, key)
	}
	g.keys[key.For+" "+key.ID] = key
	return nil
}

func (g *graphML) take(e *graphElement, kind string) *record.Fault {
	type cell struct {
		typ  record.Type
		text string
	}
	r, cells := &g.record, map[string]cell{}
	for _, key := range g.defaults {
		if key.For == kind || key.For == "all" {
			cells[cmp.Or(key.Name, key.ID)] = cell{key.typ, *key.Default}
		}
	}
	for _, data := range e.Data {
		switch key := cmp.Or(g.keys[kind+" "+data.Key], g.keys["all "+data.Key]); {
		case kind == "node" && data.Key == "labels":
			e.Labels = data.Text
		case kind == "edge" && data.Key == "label":
			e.Label = data.Text
		case key == nil:
			cells[data.Key] = cell{record.Type{Kind: value.KindString}, data.Text}
		default:
			cells[cmp.Or(key.Name, key.ID)] = cell{key.typ, data.Text}
		}
	}
	if kind == "node" {
		r.Key.Text, r.Names = e.ID, appendLabels(r.Names, e.Labels, ":")
	} else {
		r.Kind, r.From.Text, r.To.Text, r.Names = record.Relationship, e.Source, e.Target, append(r.Names, cmp.Or(e.Label, "RELATED"))
	}
	for _, name := range slices.Sorted(maps.Keys(cells)) {
		v, err := cells[name].typ.Parse(cells[name].text, record.Separator, nil)
		if err != nil {
			return record.Faultf(r.Line, 0, "%s: %v", name, err)
		}
		r.Set(name, v)
	}
	return nil
}
