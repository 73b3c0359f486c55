package source

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// graphKey declares a property in GraphML.
type graphKey struct {
	ID, For, Name, Type string

	List     string // APOC's
	Exact    string // of an export
	Graphics bool   // yEd's
	Default  *string
	typ      record.Type
}

// property returns the name of the property. Only an export can mean the empty one.
func (k *graphKey) property(exported bool) string {
	if exported {
		return k.Name
	}
	return cmp.Or(k.Name, k.ID)
}

// graphML is a file that is being read.
type graphML struct {
	*input
	sink    Sink
	decoder *xml.Decoder
	// text is what decoder reads, and plainLines the number of line ends that takePlain has read instead.
	text       *bufio.Reader
	plainLines int
	keys       map[string]*graphKey
	names      map[string]bool // of the declared properties, after their kind
	defaults   []*graphKey
	record     record.Record
	depth      int  // of open elements
	began      bool // a node or an edge has been read
}

// addGraphML adds a file of GraphML. An edge without a type gets RELATED, as in APOC.
func (in *input) addGraphML(start []byte) error {
	file := graphFile{input: in, read: in.readGraphML, defaultType: defaultType, defaultKey: "id"}
	return file.add(bytes.Contains(start, []byte(`<key id="nexus.schema"`)) && bytes.Contains(start, []byte("<node ")))
}

func (in *input) readGraphML(text io.Reader, sink Sink) error {
	limited := &io.LimitedReader{R: text, N: sheet.MaxRowBytes}
	buffered := bufio.NewReaderSize(limited, plainBufferBytes)
	g := &graphML{input: in, sink: sink, decoder: xml.NewDecoder(buffered), text: buffered, keys: map[string]*graphKey{}, names: map[string]bool{}}
	g.decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	for rooted := false; ; {
		token, err := g.token()
		if start, ok := token.(xml.StartElement); ok {
			rooted = rooted || start.Name.Local == "graphml"
			if !rooted {
				return errors.New("the file is XML, but not GraphML")
			}
			err = g.element(&start, "")
			for taken := start.Name.Local == "node" || start.Name.Local == "edge"; err == nil && taken; taken, err = g.takePlain() {
				limited.N = sheet.MaxRowBytes
				in.plan.memory.next()
				if err := in.plan.memory.checkpoint(0); err != nil {
					return err
				}
			}
		}
		switch {
		case err != nil && limited.N == 0:
			return fmt.Errorf("line %d: an element has more than %d MiB", g.record.Line, sheet.MaxRowBytes>>20)
		case err == io.EOF && !rooted:
			return errors.New("the file is not GraphML: --format names another format")
		case err != nil:
			return err
		}
	}
}

// line returns the line that has been reached.
func (g *graphML) line() int {
	line, _ := g.decoder.InputPos()
	return line + g.plainLines
}

// element reads a child of the root or of a graph. parent is the id of the node that contains that graph.
func (g *graphML) element(start *xml.StartElement, parent string) error {
	line := g.line()
	r, name := &g.record, start.Name.Local
	r.Reset(record.Node, line)
	switch {
	case name == "hyperedge", g.began && (name == "key" || name == "graph" || name == "graphml"):
		return fmt.Errorf("line %d: a <%s> is not supported here", line, name)
	case name == "key":
		return g.declare(start)
	case name == "graph" && attribute(start, "edgedefault") == "undirected":
		g.note(undirectedNote)
		return nil
	case name == "graph", name == "graphml":
		return nil
	}
	g.began = g.began || name == "node" || name == "edge"
	e, err := g.readElement(start)
	if err != nil {
		return err
	}
	r.Reset(record.Node, line) // a nested graph has used it
	r.ID = ownID(strings.TrimLeft(e.ID, "nes"))
	e.Parent = parent
	switch {
	case name == "data" && e.Key == "nexus.schema":
		return give(g.sink, r, takeSchema(r, e.Text))
	case name == "node", name == "edge":
		return give(g.sink, r, g.take(&e, name))
	case name != "data":
		g.note("left out: the graph's <%.40s>", name)
	case strings.TrimSpace(e.Text) != "":
		key := cmp.Or(g.keys["graph "+e.Key], g.keys["all "+e.Key], &graphKey{})
		g.note("left out: %.40q, which is data of the graph itself", cmp.Or(key.Name, e.Key))
	}
	return nil
}

const undirectedNote = "each undirected edge becomes one relationship, from its source to its target: match it without an arrow"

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
	key.For = cmp.Or(key.For, "all")
	if key.Default != nil && !key.Graphics {
		g.defaults = append(g.defaults, key)
	}
	g.keys[key.For+" "+key.ID] = key
	g.names[key.For+" "+cmp.Or(key.Name, key.ID)] = true
	return nil
}

// graphCells are the properties of an element by their names.
type graphCells map[string]graphCell

type graphCell struct {
	typ   record.Type
	text  string
	given bool // it is no default
}

var stringType = record.Type{Kind: value.KindString}

// generatedID reports whether an id is one that APOC and nexus export make of a database's own.
func generatedID(id string) bool {
	return len(id) > 1 && (id[0] == 'n' || id[0] == 'e') && !strings.ContainsFunc(id[1:], func(r rune) bool { return r < '0' || r > '9' })
}

func (g *graphML) take(e *graphElement, kind string) *record.Fault {
	r := &g.record
	cells := graphCells{}
	for _, key := range g.defaults {
		if key.For == kind || key.For == "all" {
			cells[cmp.Or(key.Name, key.ID)] = graphCell{typ: key.typ, text: *key.Default}
		}
	}
	for _, data := range e.Data {
		if fault := g.takeData(e, kind, data, cells); fault != nil {
			return fault
		}
	}
	g.takeTinkerPopLabel(e, kind, cells)
	// The ids of a database's export are kept as ids. Those of other programs are data: NetworkX has the name there.
	exported := g.keys["node labels"] != nil || e.Labels != "" && e.LabelsOfAPOC
	if e.ID != "" && !(generatedID(e.ID) && (exported || kind == "edge")) {
		e.Extra = append(e.Extra, graphData{Key: "id", Text: e.ID})
	}
	if e.Parent != "" && kind == "node" {
		e.Extra = append(e.Extra, graphData{Key: "parent", Text: e.Parent})
	}
	for _, extra := range e.Extra {
		g.addExtra(kind, extra, cells)
	}
	space := ""
	if !exported && g.plan.files > 1 && g.keys["edge label"] == nil {
		space = g.Name
	}
	if kind == "node" {
		r.Key, r.Names = record.Key{Space: space, Text: e.ID}, appendLabels(r.Names, e.Labels, e.LabelSeparator)
	} else {
		r.Kind = record.Relationship
		r.From = record.Key{Space: space, Text: e.Source}
		r.To = record.Key{Space: space, Text: e.Target}
		r.Names = append(r.Names, e.Label)
	}
	return cells.set(r)
}

func (cells graphCells) set(r *record.Record) *record.Fault {
	names := make([]string, 0, 16)
	for name := range cells {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		cell := cells[name]
		if cell.typ.Kind != value.KindString && cell.typ.Kind != value.KindBytes && strings.TrimSpace(cell.text) == "" {
			r.Empty = append(r.Empty, name)
			continue
		} else if cell.text == "" {
			r.Empty = append(r.Empty, name)
		}
		v, err := cell.typ.Parse(cell.text, record.Separator, nil)
		if err != nil {
			return record.Faultf(r.Line, 0, "%s: %v", name, err)
		}
		r.Set(name, v)
	}
	return nil
}

func (g *graphML) takeData(e *graphElement, kind string, data graphData, cells graphCells) *record.Fault {
	key := cmp.Or(g.keys[kind+" "+data.Key], g.keys["all "+data.Key])
	name, typ := data.Key, stringType
	if key != nil {
		name = key.property(g.keys["graph nexus.schema"] != nil)
		typ = key.typ
	}
	// Gephi declares label for nodes too, and means a caption by it.
	captions := g.keys["node label"] != nil && g.keys["node labels"] == nil && e.Label == ""
	switch {
	case kind == "node" && data.Key == "labels":
		e.Labels = data.Text
		e.LabelsOfAPOC = true
	case kind == "edge" && data.Key == "label" && !captions:
		e.Label = data.Text
	case data.Nested && strings.TrimSpace(data.Text) == "", key != nil && key.Graphics:
		if data.Captions != nil {
			e.Extra = append(e.Extra, graphData{Key: "label", Text: strings.Join(data.Captions, "\n")})
		}
		if key != nil && key.Graphics {
			g.note("left out: yEd's shapes, positions and colors")
		} else {
			g.note("left out: the XML within the data %.40q", name)
		}
	case cells[name].given && cells[name].text != data.Text:
		return record.Faultf(g.record.Line, 0, "%s has two values", name)
	default:
		cells[name] = graphCell{typ, data.Text, true}
		if data.Nested {
			g.note("left out: the XML within the data %.40q", name)
		}
	}
	return nil
}

// takeTinkerPopLabel reads labelV and labelE. Neptune writes :: between several labels, and APOC, with its ids, a colon.
func (g *graphML) takeTinkerPopLabel(e *graphElement, kind string, cells graphCells) {
	if g.keys["graph nexus.schema"] != nil {
		return
	}
	if cell, found := cells["labelV"]; found && kind == "node" && e.Labels == "" {
		e.Labels = cell.text
		if !generatedID(e.ID) {
			e.LabelSeparator = "::"
		}
		delete(cells, "labelV")
	}
	if cell, found := cells["labelE"]; found && kind == "edge" && (e.Label == "" || e.Label == cell.text) {
		e.Label = cell.text
		delete(cells, "labelE")
	}
}

// maxUnderscores bounds the search for a name that no key has.
const maxUnderscores = 8

// addExtra adds what is not <data> as a string, with underscores before its name if a key has that.
func (g *graphML) addExtra(kind string, extra graphData, cells graphCells) {
	name := extra.Key
	if cell, found := cells[name]; found && cell.text == extra.Text {
		return
	}
	for cells[name].given || g.names[kind+" "+name] || g.names["all "+name] {
		name = "_" + name
		if len(name) > len(extra.Key)+maxUnderscores {
			break
		}
	}
	cells[name] = graphCell{stringType, extra.Text, true}
	g.note("the %s of each %s is stored in the property %.60s", extra.Key, kind, name)
}
