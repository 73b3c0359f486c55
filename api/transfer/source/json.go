package source

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// A file in JSON has one or more collections of records. Records are nodes and relationships as APOC writes them (jsonl.go), or
// plain objects, which are read as the rows of a table.

// maxFields bounds the fields of all plain records of a collection, and the members of a document.
const maxFields = 1 << 14

// keyedRecords is the beginning of the content of an object that has APOC's records under their ids.
var keyedRecords = regexp.MustCompile(`^"[^"]*"\s*:\s*\{\s*"(?:type|id)"`)

// jsonShape is what the first value of a text shows.
type jsonShape struct {
	array, multiline, alone bool
	// collections are the members of an object that hold records; others are the rest, of which scalars hold one value.
	collections, others []string
	scalars             int
	// within is the member that has the nodes and edges, as Cytoscape's elements do; inner is its shape.
	within string
	inner  *jsonShape
}

func (in *input) jsonShape(text io.Reader) (shape jsonShape, err error) {
	s := in.plan.scanJSON(text)
	first, err := s.peek()
	shape.array = first == '['
	if err != nil || first != '{' {
		return shape, err
	}
	began := s.line
	err = s.children(func(name string) error {
		shape.multiline = shape.multiline || s.line > began
		return shape.addMember(s, name, true)
	})
	if err != nil {
		return shape, err
	}
	shape.multiline = shape.multiline || s.line > began
	if _, err = s.peek(); err == io.EOF {
		shape.alone, err = true, nil
	}
	return shape, err
}

// addMember reads a member of an object.
func (shape *jsonShape) addMember(s *jsonScanner, name string, outer bool) error {
	if len(shape.collections)+len(shape.others) == maxFields {
		return fmt.Errorf("line %d: the object has more than %d members: use an array of records", s.line, maxFields)
	}
	kind, err := s.peek()
	if err != nil {
		return s.within(err)
	}
	ahead, _ := s.in.Peek(256) // an error comes again below
	inner := bytes.TrimLeft(ahead[1:], " \t\r\n")
	switch {
	case kind == '[' && bytes.HasPrefix(inner, []byte("{")), kind == '{' && (name == "nodes" || name == "rels") && keyedRecords.Match(inner):
		shape.collections = append(shape.collections, name)
	case kind == '{' && outer && shape.inner == nil && (name == "elements" || name == "graph"):
		return shape.addGraph(s, name)
	case kind != '[' && kind != '{':
		shape.scalars++
		fallthrough
	default:
		shape.others = append(shape.others, name)
	}
	_, err = s.value(false)
	return err
}

// addGraph reads an object that may have nodes and edges.
func (shape *jsonShape) addGraph(s *jsonScanner, name string) error {
	inner := &jsonShape{}
	err := s.children(func(name string) error { return inner.addMember(s, name, false) })
	if slices.Contains(inner.collections, "nodes") || name == "elements" && slices.Contains(inner.collections, "edges") {
		shape.within = name
		shape.inner = inner
	} else {
		shape.others = append(shape.others, name)
	}
	return err
}

// addJSON adds the parts and tables of a file in JSON.
func (in *input) addJSON() error {
	var shape jsonShape
	var malformed error
	err := in.look(func(text io.Reader) error {
		shape, malformed = in.jsonShape(text) // lines tell again what is wrong with them
		return nil
	})
	p, format := in.plan, in.given.one("format")
	inLines := format == "jsonl" || format == "" && slices.Contains([]string{".jsonl", ".ndjson"}, extension(in.Name))
	if shape.inner != nil {
		shape.others = slices.Concat(shape.others, shape.collections, shape.inner.others)
		shape.collections = shape.inner.collections
	} else if len(shape.collections) == 2 && slices.Contains(shape.collections, "elements") && slices.Contains(shape.collections, "style") { // of Cytoscape
		shape.others = append(shape.others, "style")
		shape.collections = []string{"elements"}
	}
	switch {
	case err != nil:
		return err
	case errors.Is(malformed, ErrHeadEnd) && shape.collections != nil && !inLines:
		return errors.New("the JSON document is too large to be read several times: send an array or lines of records, or use nexus import")
	case malformed != nil && (shape.multiline || shape.collections != nil && !inLines):
		return in.named(malformed)
	case shape.alone && shape.collections != nil && !inLines && format == "" && shape.others != nil && !shape.isGraph():
		return in.named(fmt.Errorf("the JSON object may be one record, or hold the records in %.100q: say --format jsonl for the object, or --format json for its arrays", shape.collections))
	case shape.alone && shape.collections != nil && !inLines:
		return in.addDocument(shape)
	case shape.alone && shape.scalars == 0 && shape.others != nil && !inLines:
		return in.named(errors.New(`the JSON object holds no array of records, as in [{"name":"Ada"}]; pandas writes one with orient="records"`))
	case shape.array, shape.multiline:
		return in.addCollection(p.jsonSequence)
	}
	return in.addCollection(p.jsonLines)
}

// isGraph reports whether an object has the members that NetworkX, D3, Cytoscape or APOC write.
func (shape *jsonShape) isGraph() bool {
	members := slices.Concat(shape.collections, shape.others)
	return shape.inner != nil || slices.Contains(members, "elements") && slices.Contains(members, "style") ||
		slices.ContainsFunc(members, isNodeArray) && slices.ContainsFunc(members, isLinkArray)
}

// addDocument adds each array of records in an object, such as the nodes and links of NetworkX and D3.
func (in *input) addDocument(shape jsonShape) error {
	if shape.others != nil {
		in.note("left out: the members %.200q, which are no arrays of records", shape.others)
	}
	if len(shape.collections) > maxCollections {
		return in.named(fmt.Errorf("the JSON object has more than %d arrays of records: use one array", maxCollections))
	}
	for i, name := range shape.collections {
		if slices.Contains(shape.collections[:i], name) {
			return in.named(fmt.Errorf("the JSON object has the member %.40q twice", name))
		}
		member, err := in.member(name)
		if err != nil {
			return err
		}
		if len(shape.collections) == 1 { // the file's name is the better label
			member.Name = in.Name
			member.document = nil
		}
		if err := member.addCollection(in.plan.jsonMember(shape.within, name)); err != nil {
			return err
		}
	}
	return nil
}

// member returns a part of a document, which options can name like a file in a directory.
func (in *input) member(name string) (_ *input, err error) {
	member := *in
	member.Name = path.Join(in.Name, name)
	member.document = in
	member.array = name
	member.given, member.written, err = in.plan.given.of(member.File)
	in.plan.named = append(in.plan.named, member.File)
	return &member, err
}

// maxCollections bounds the arrays of a document, each of which takes passes over the whole file.
const maxCollections = 64

// addCollection looks at the records: the first tells what they are, and all of them which fields plain ones have.
func (in *input) addCollection(items jsonItems) error {
	positions := map[string]int{}
	seen := 0
	entities := false
	var names []string
	var elements elementTally
	reader := new(value.JSONReader)
	err := in.look(func(text io.Reader) error {
		return items(text, func(line int, text []byte) error {
			object, fault := parseJSON(reader, line, text)
			seen++
			if fault != nil || object.Kind() != value.KindMap {
				return nil
			}
			entities = names == nil && isEntity(object)
			if entities {
				return io.EOF
			}
			elements.add(object)
			for i := range object.Map().Len() {
				name, _ := object.Map().At(i)
				if _, known := positions[name]; !known {
					positions[name] = len(names)
					names = append(names, name)
					if err := in.plan.memory.keep(columnBytes + len(name)); err != nil {
						return err
					}
				}
			}
			if len(names) > maxFields {
				return fmt.Errorf("line %d: the records have more than %d different fields", line, maxFields)
			}
			return nil
		})
	})
	switch {
	case err != nil:
		return err
	case seen == 0 && in.Head == nil:
		in.note("the file has no records")
		in.useAll()
	case entities, names == nil:
		return in.addEntities(items)
	case elements.areCytoscapes(in, names):
		return in.addElements(items, elements, names)
	default:
		t := &table{input: in, names: names}
		t.typed = t.plainRecords(items, positions)
		t.roles().numberNodes()
		in.plan.tables = append(in.plan.tables, t)
	}
	return nil
}

// columnBytes estimates the memory of a column.
const columnBytes = 1 << 10

// plainRecords reads objects as rows, given the position of each field.
func (t *table) plainRecords(items jsonItems, positions map[string]int) typedRows {
	return func(text io.Reader, row func(int, []Cell) error, bad func(*record.Fault) error) error {
		cells := make([]Cell, len(positions))
		reader := new(value.JSONReader)
		return items(text, func(line int, text []byte) error {
			object, fault := parseJSON(reader, line, text)
			if fault == nil && object.Kind() != value.KindMap {
				fault = record.Faultf(line, 0, "%.40q is not a JSON object like the other records", text)
			}
			if fault != nil {
				return bad(fault)
			}
			for at := range cells {
				cells[at] = Cell{absent: true}
			}
			for i := range object.Map().Len() {
				name, v := object.Map().At(i)
				at, known := positions[name]
				if !known {
					return bad(record.Faultf(line, 0, "no record at the beginning of the stream has the field %.40q: use nexus import", name))
				}
				cells[at] = Cell{Value: v}
			}
			return row(line, cells)
		})
	}
}
