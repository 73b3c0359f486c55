package source

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Libraries that draw graphs write JSON with nodes and links. Cytoscape puts the fields of each into data, and may have both in one
// array. D3's links may name nodes by their position.

// elementFields are those of Cytoscape's elements.
var elementFields = []string{
	"data", "group", "position", "renderedPosition", "classes", "style", "css", "scratch", "selected", "selectable", "locked", "grabbed", "grabbable",
	"pannable", "removed",
}

// elementTally counts the records of a collection as Cytoscape's elements.
type elementTally struct{ nodes, edges, others int }

func (e *elementTally) add(object value.Value) {
	switch data := record.Field(object, "data"); {
	case data.Kind() != value.KindMap:
		e.others++
	case isEdgeElement(object):
		e.edges++
	default:
		e.nodes++
	}
}

func isEdgeElement(element value.Value) bool {
	data := record.Field(element, "data")
	group := textOf(element, "group")
	return group == "edges" || group != "nodes" && !record.Field(data, "source").IsNull() && !record.Field(data, "target").IsNull()
}

// areCytoscapes tells elements from other records that have a field data.
func (e elementTally) areCytoscapes(in *input, names []string) bool {
	if e.others > 0 || in.unwrapped {
		return false
	}
	known := !slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(elementFields, name) })
	return known && (e.edges > 0 || len(names) > 1 || in.array == "nodes" || in.array == "elements") || e.nodes > 0 && e.edges > 0 && !slices.Contains(names, "id")
}

// addElements adds a table for the data of the nodes, and one for that of the edges.
func (in *input) addElements(items jsonItems, found elementTally, names []string) error {
	if in.Head != nil {
		return errors.New("the elements of Cytoscape are too many to be read several times: use nexus import")
	}
	if others := slices.DeleteFunc(names, func(name string) bool { return name == "data" || name == "group" }); len(others) > 0 {
		in.note("left out: the fields %.200q of Cytoscape's elements; only data is read", others)
	}
	in.unwrapped = true
	if found.nodes == 0 || found.edges == 0 {
		return in.addCollection(elementData(items, found.edges > 0))
	}
	for _, name := range []string{"nodes", "edges"} {
		member, err := in.member(name)
		if err == nil {
			err = member.addCollection(elementData(items, name == "edges"))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// elementData returns the data of either the edges or the nodes. What is no element is passed on, to be a bad line.
func elementData(items jsonItems, edges bool) jsonItems {
	return func(text io.Reader, item func(int, []byte) error) error {
		reader := new(value.JSONReader)
		return items(text, func(line int, text []byte) error {
			var fields map[string]json.RawMessage
			switch element, fault := parseJSON(reader, line, text); {
			case fault != nil || element.Kind() != value.KindMap:
				return item(line, text)
			case isEdgeElement(element) != edges:
				return nil
			case json.Unmarshal(text, &fields) != nil: // Python's NaN
				return item(line, value.AppendJSON(nil, record.Field(element, "data")))
			}
			return item(line, fields["data"])
		})
	}
}

// positionField is what D3 calls the position of a node in its array.
const positionField = "index"

func isNodeArray(name string) bool { return name == "nodes" || name == "vertices" }

func isLinkArray(name string) bool {
	return slices.Contains([]string{"links", "edges", "relationships", "rels"}, name)
}

func (in *input) holdsNodes() bool { return in.document != nil && isNodeArray(in.array) }

func (in *input) holdsLinks() bool { return in.document != nil && isLinkArray(in.array) }

// numberNodes gives the nodes of a document that have no id a column with their positions.
func (t roleFinder) numberNodes() {
	if !t.holdsNodes() || slices.ContainsFunc(t.names, func(name string) bool {
		return slices.Contains([]string{"id", "nodeid", positionField}, sheet.Fold(name))
	}) {
		return
	}
	records := t.typed
	t.names = append(t.names, positionField)
	t.numbered = true
	t.typed = func(text io.Reader, row func(int, []Cell) error, bad func(*record.Fault) error) error {
		position := int64(-1)
		return records(text, func(line int, cells []Cell) error {
			position++
			return row(line, append(cells, Cell{Value: value.Int(position)}))
		}, func(fault *record.Fault) error {
			position++
			return bad(fault)
		})
	}
}

// hidePosition keeps the column of numberNodes from being stored.
func (t roleFinder) hidePosition() {
	if t.numbered {
		c := t.columns[len(t.names)-1]
		c.property = ""
		c.typ = record.Type{Kind: value.KindInt}
		c.declared = true
	}
}

// refuseLinksAsNodes refuses to make nodes of the links of a document because their ends are not recognized.
func (t roleFinder) refuseLinksAsNodes() error {
	if !t.holdsLinks() || t.from != nil || t.to != nil || t.ownOption("label") ||
		!slices.ContainsFunc(t.plan.tables, func(o *table) bool { return o.document == t.document && o.holdsNodes() }) {
		return nil
	}
	return fmt.Errorf("the records seem to be relationships, but no fields are named like their ends: say --from %s=FIELD --to %[1]s=FIELD; "+
		"or, if they are nodes, --label %[1]s=LABEL", t.array)
}
