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
}

func (in *input) jsonShape(text io.Reader) (shape jsonShape, err error) {
	s := in.plan.scanJSON(text)
	first, err := s.peek()
	if shape.array = first == '['; err != nil || first != '{' {
		return shape, err
	}
	began := s.line
	err = s.children(func(name string) error {
		if len(shape.collections)+len(shape.others) == maxFields {
			return fmt.Errorf("line %d: the object has more than %d members: use an array of records", s.line, maxFields)
		}
		shape.multiline = shape.multiline || s.line > began
		kind, err := s.peek()
		if err != nil {
			return s.within(err)
		}
		ahead, _ := s.in.Peek(256) // an error comes again below
		inner := bytes.TrimLeft(ahead[1:], " \t\r\n")
		switch {
		case kind == '[' && bytes.HasPrefix(inner, []byte("{")), kind == '{' && (name == "nodes" || name == "rels") && keyedRecords.Match(inner):
			shape.collections = append(shape.collections, name)
		case kind != '[' && kind != '{':
			shape.scalars++
			fallthrough
		default:
			shape.others = append(shape.others, name)
		}
		_, err = s.value(false)
		return err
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

// addJSON adds the parts and tables of a file in JSON.
func (in *input) addJSON() error {
	var shape jsonShape
	var malformed error
	err := in.look(func(text io.Reader) error {
		shape, malformed = in.jsonShape(text) // lines tell again what is wrong with them
		return nil
	})
	p, inLines := in.plan, slices.Contains([]string{".jsonl", ".ndjson"}, extension(in.Name))
	switch {
	case err != nil:
		return err
	case errors.Is(malformed, ErrHeadEnd) && shape.collections != nil:
		return errors.New("the JSON document is too large to be read several times: send an array or lines of records, or use nexus import")
	case malformed != nil && (shape.multiline || shape.collections != nil && !inLines):
		return in.named(malformed)
	case shape.alone && shape.collections != nil && (!inLines || shape.scalars == 0 || slices.Contains(shape.collections, "nodes")):
		return in.addDocument(shape)
	case shape.alone && shape.scalars == 0 && shape.others != nil && !inLines:
		return in.named(errors.New(`the JSON object holds no array of records, as in [{"name":"Ada"}]; pandas writes one with orient="records"`))
	case shape.array, shape.multiline:
		return in.addCollection(p.jsonSequence)
	}
	return in.addCollection(p.jsonLines)
}

// addDocument adds each array of records in an object, such as the nodes and links of NetworkX and D3.
func (in *input) addDocument(shape jsonShape) error {
	if shape.others != nil {
		in.note("left out: the members %.200q, which hold no records", shape.others)
	}
	if len(shape.collections) > maxCollections {
		return in.named(fmt.Errorf("the JSON object has more than %d arrays of records: use one array", maxCollections))
	}
	for i, name := range shape.collections {
		if slices.Contains(shape.collections[:i], name) {
			return in.named(fmt.Errorf("the JSON object has the member %.40q twice", name))
		}
		member := *in
		if len(shape.collections) > 1 {
			member.Name, member.member = path.Join(in.Name, name), true
		}
		if err := member.addCollection(in.plan.jsonMember(name)); err != nil {
			return err
		}
	}
	return nil
}

// maxCollections bounds the arrays of a document, each of which takes passes over the whole file.
const maxCollections = 64

// addCollection looks at the records: the first tells what they are, and all of them which fields plain ones have.
func (in *input) addCollection(items jsonItems) error {
	positions, seen, entities := map[string]int{}, 0, false
	var names []string
	err := in.look(func(text io.Reader) error {
		return items(text, func(line int, text []byte) error {
			object, fault := parseJSON(line, text)
			if seen++; fault != nil || object.Kind() != value.KindMap {
				return nil
			}
			if entities = names == nil && isEntity(object); entities {
				return io.EOF
			}
			for i := range object.Map().Len() {
				name, _ := object.Map().At(i)
				if _, known := positions[name]; !known {
					positions[name], names = len(names), append(names, name)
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
	default:
		in.plan.tables = append(in.plan.tables, &table{input: in, names: names, typed: plainRecords(items, positions)})
	}
	return nil
}

// columnBytes estimates the memory of a column.
const columnBytes = 1 << 10

// plainRecords reads objects as rows, given the position of each field.
func plainRecords(items jsonItems, positions map[string]int) typedRows {
	return func(text io.Reader, row func(int, []value.Value) error, bad func(*record.Fault) error) error {
		cells := make([]value.Value, len(positions))
		return items(text, func(line int, text []byte) error {
			object, fault := parseJSON(line, text)
			if fault == nil && object.Kind() != value.KindMap {
				fault = record.Faultf(line, 0, "%.40q is not a JSON object like the other records", text)
			}
			if fault != nil {
				return bad(fault)
			}
			clear(cells)
			for i := range object.Map().Len() {
				name, v := object.Map().At(i)
				at, known := positions[name]
				if !known {
					return bad(record.Faultf(line, 0, "no record at the beginning of the stream has the field %.40q: use nexus import", name))
				}
				cells[at] = v
			}
			return row(line, cells)
		})
	}
}
