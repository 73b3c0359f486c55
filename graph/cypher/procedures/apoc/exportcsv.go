package apoc

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// csvExport writes the CSV of an export.
type csvExport struct {
	*export
	delimiter, quotes  string
	differentiateNulls bool
	// inLine is true after the first field of a line.
	inLine bool
}

func newCSVExport(e *export) (*csvExport, error) {
	s := &e.config
	w := &csvExport{export: e, delimiter: cmp.Or(s.text("delim"), ","), differentiateNulls: s.flag("differentiateNulls", false), quotes: "always"}
	if given, _ := s.m.Lookup("quotes"); given.Kind() != value.KindBool {
		own := settings{m: s.m}
		w.quotes = own.choice("quotes", "always", "ifNeeded", "none")
		if own.err != nil {
			s.fail(rejected("The string value of the field quote is not valid"))
		}
	} else if !given.Bool() {
		w.quotes = "none"
	}
	if w.delimiter == `\t` || w.delimiter == "TAB" {
		w.delimiter = "\t"
	}
	if len(w.delimiter) > utf8.UTFMax || utf8.RuneCountInString(w.delimiter) != 1 || strings.ContainsAny(w.delimiter, "\"\r\n") {
		s.fail(invalid("delim must be one character, and no quote or line break"))
	}
	return w, s.err
}

// blank writes fields that have no value.
func (w *csvExport) blank(count int) {
	for range count {
		if w.inLine {
			w.add(w.delimiter)
		}
		w.inLine = true
	}
}

func (w *csvExport) fields(list ...string) {
	for _, text := range list {
		w.blank(1)
		if w.quotes == "none" || w.quotes == "ifNeeded" && !w.needsQuotes(text) {
			w.add(text)
			continue
		}
		w.add(`"`)
		for found := true; found && w.text.Err() == nil; {
			var part string
			part, text, found = strings.Cut(text, `"`)
			if found {
				w.add(part, `""`)
			} else {
				w.add(part)
			}
		}
		w.add(`"`)
	}
}

func (w *csvExport) needsQuotes(text string) bool {
	return text == "" && w.differentiateNulls || strings.ContainsAny(text, "\"\r\n") || strings.Contains(text, w.delimiter)
}

func (w *csvExport) endLine() {
	w.add("\n")
	w.inLine = false
}

func (w *csvExport) value(v value.Value) error {
	if v.IsNull() && w.differentiateNulls {
		w.blank(1)
		return nil
	}
	text, err := w.textOf(v)
	w.fields(text)
	return cmp.Or(err, w.text.Err(), w.scratch.Charge(0))
}

func (w *csvExport) textOf(v value.Value) (string, error) {
	c := &w.scratch.Context
	switch kind := v.Kind(); {
	case v.IsNull():
		return "", nil
	case kind == value.KindString:
		return v.Str(), nil
	case kind == value.KindFloat:
		return value.FormatFloat(v.Float()), nil
	case (fn.Temporal | fn.Duration).Has(kind):
		return value.FormatTemporal(v), nil
	}
	flat, err := w.flat(v)
	if err != nil {
		return "", err
	}
	return jsonOf(c, flat)
}

// flat returns a node or relationship as a map, a path as a list of those, and any other value as it is.
func (w *csvExport) flat(v value.Value) (value.Value, error) {
	c := &w.scratch.Context
	if v.Kind() == value.KindPath {
		p := v.Path()
		return c.ListOf(len(p.Nodes)+len(p.Relationships), func(i int) (value.Value, error) {
			if i%2 == 0 {
				return w.flat(value.Node(p.Nodes[i/2]))
			}
			return w.flat(value.Relationship(p.Relationships[i/2]))
		})
	}
	if !fn.Entity.Has(v.Kind()) {
		return v, nil
	}
	properties, err := fn.PropertiesOf(c, v)
	if err = cmp.Or(err, c.Charge(5*mapEntryBytes)); err != nil {
		return value.Null, err
	}
	if v.Kind() == value.KindNode {
		labels, err := w.labelsOf(v)
		return record("id", value.Int(int64(v.NodeID())), "labels", texts(labels), "properties", value.MapOf(properties)), err
	}
	r, _ := c.Graph.Relationship(v.RelationshipID())
	return record(
		"id", value.Int(int64(v.RelationshipID())), "type", value.String(c.Graph.TypeName(r.Type)),
		"start", value.Int(int64(r.Start)), "end", value.Int(int64(r.End)), "properties", value.MapOf(properties),
	), nil
}

func writeCSVRows(e *export, q *exportQuery) error {
	w, err := newCSVExport(e)
	if err != nil {
		return err
	}
	w.fields(q.columns...)
	w.endLine()
	return e.eachRow(q, &e.batch.tab, func(row []value.Value) error {
		for _, v := range row {
			switch v.Kind() {
			case value.KindNode:
				e.nodes++
			case value.KindRelationship:
				e.relationships++
			default:
				e.properties++
			}
			if err := w.value(v); err != nil {
				return err
			}
		}
		w.endLine()
		return e.next()
	})
}

// keysOf returns the sorted property keys of entities.
func (e *export) keysOf(entities entitySequence) ([]string, error) {
	keys := map[string]bool{}
	err := entities.each(func(entity value.Value) error {
		properties, err := fn.PropertiesOf(&e.scratch.Context, entity)
		for i := 0; err == nil && i < properties.Len(); i++ {
			if key, _ := properties.At(i); !keys[key] {
				keys[key], err = true, e.context.Charge(2*entryBytes)
			}
		}
		return cmp.Or(err, e.scratch.release())
	})
	return slices.Sorted(maps.Keys(keys)), err
}

func writeCSVGraph(e *export, s *selection) error {
	w, err := newCSVExport(e)
	if err != nil {
		return err
	}
	nodeKeys, err := e.keysOf(s.nodes)
	if err != nil {
		return err
	}
	relationshipKeys, err := e.keysOf(s.relationships)
	if err != nil {
		return err
	}
	w.fields(slices.Concat([]string{"_id", "_labels"}, nodeKeys, []string{"_start", "_end", "_type"}, relationshipKeys)...)
	w.endLine()
	err = s.nodes.each(func(node value.Value) error {
		labels, err := e.labelsOf(node)
		if err != nil {
			return err
		}
		w.fields(idText(node), strings.Join(append([]string{""}, labels...), ":"))
		return w.finishEntity(node, nodeKeys, 3+len(relationshipKeys))
	})
	if err != nil {
		return err
	}
	return s.relationships.each(func(relationship value.Value) error {
		r, _ := e.scratch.Graph.Relationship(relationship.RelationshipID())
		w.blank(2 + len(nodeKeys))
		w.fields(idText(value.Node(r.Start)), idText(value.Node(r.End)), e.scratch.Graph.TypeName(r.Type))
		return w.finishEntity(relationship, relationshipKeys, 0)
	})
}

// finishEntity writes the properties of an entity and the blank fields after them, and ends its line.
func (w *csvExport) finishEntity(entity value.Value, keys []string, blanks int) error {
	properties, err := w.count(entity)
	for i := 0; err == nil && i < len(keys); i++ {
		v, _ := properties.Lookup(keys[i])
		err = w.value(v)
	}
	if err != nil {
		return err
	}
	w.blank(blanks)
	w.endLine()
	return w.next()
}
