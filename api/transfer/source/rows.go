package source

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// each reads the rows of the table.
func (t *table) each(text io.Reader, row func(line int, cells []sheet.Cell) error, bad func(*record.Fault) error) error {
	t.plan.memory.separatesItems(t.separator)
	r, err := sheet.Open(text, t.layout)
	if err == nil && len(r.Header) != len(t.columns) {
		return fmt.Errorf("the header in line %d has changed while the file was read", r.Line)
	}
	for ; err == nil; t.plan.memory.next() {
		var cells []sheet.Cell
		if cells, err = r.Next(); err == nil {
			err = row(r.Line, cells)
		} else if fault, ok := err.(*record.Fault); ok {
			err = bad(fault)
		}
	}
	return err
}

// readRows gives a record for each row.
func (t *table) readRows(text io.Reader, sink Sink) error {
	var r record.Record
	name := t.linkSpace()
	return t.each(text, func(line int, cells []sheet.Cell) error {
		r.Reset(record.Node, line)
		r.Table = name
		return give(sink, &r, t.convert(&r, cells))
	}, sink.Fault)
}

// readLinks gives the relationships of each row's node. readRows has told of the bad lines.
func (t *table) readLinks(text io.Reader, sink Sink) error {
	var r record.Record
	name := t.linkSpace()
	return t.each(text, func(line int, cells []sheet.Cell) error {
		for _, c := range t.links {
			r.Reset(record.Relationship, line)
			if r.Table, r.To, r.Names = name, t.keyIn(c, cells), append(r.Names, c.linkType); r.To.Text == "" {
				continue
			}
			if err := sink.Record(&r); err != nil {
				return err
			}
		}
		return nil
	}, func(*record.Fault) error { return nil })
}

// linkSpace returns a name of the table that no other has; "" if it has no links.
func (t *table) linkSpace() string {
	if len(t.links) == 0 {
		return ""
	}
	return fmt.Sprintf("rows of %p", t)
}

func (t *table) convert(r *record.Record, cells []sheet.Cell) *record.Fault {
	r.ID = ownID(t.cell(t.id, cells))
	if statement := t.cell(t.schema, cells); statement != "" {
		return takeSchema(r, statement)
	}
	for _, c := range t.columns {
		if c.name == "" && cells[c.at].Text != "" {
			return record.Faultf(r.Line, c.at+1, "%.40q stands in a column that has no name in line %d", cells[c.at].Text, t.layout.HeaderLine)
		}
	}
	take := t.takeNode
	if t.from != nil && (t.key == nil || cells[t.from.at].Text != "" || cells[t.to.at].Text != "") {
		take = t.takeRelationship
	}
	if fault := take(r, cells); fault != nil {
		return fault
	}
	return t.takeProperties(r, cells)
}

func (t *table) takeNode(r *record.Record, cells []sheet.Cell) *record.Fault {
	if t.key != nil {
		if r.Key = t.keyIn(t.key, cells); r.Key.Text == "" {
			return record.Faultf(r.Line, r.Key.Column, "%s is empty, but it is the node's id", t.key.name)
		}
	}
	r.Names = append(r.Names, t.labels...)
	for _, c := range t.labelColumns {
		r.Names = appendLabels(r.Names, t.cell(c, cells), t.separator)
	}
	return nil
}

// appendLabels splits a text into labels. Those that contain the separator are written as a list in JSON.
func appendLabels(labels []string, text, separator string) []string {
	if strings.HasPrefix(text, "[") {
		var listed []string
		if json.Unmarshal([]byte(text), &listed) == nil {
			return append(labels, listed...)
		}
	}
	for label := range strings.SplitSeq(text, separator) {
		if label = strings.TrimSpace(label); label != "" {
			labels = append(labels, label)
		}
	}
	return labels
}

func (t *table) takeRelationship(r *record.Record, cells []sheet.Cell) *record.Fault {
	r.Kind, r.From, r.To = record.Relationship, t.keyIn(t.from, cells), t.keyIn(t.to, cells)
	if r.Names = append(r.Names, cmp.Or(t.cell(t.typeColumn, cells), t.relationshipType)); r.Names[0] == "" {
		return record.Faultf(r.Line, t.typeColumn.at+1, "the relationship has no type")
	}
	return nil
}

func (t *table) takeProperties(r *record.Record, cells []sheet.Cell) *record.Fault {
	for _, c := range t.properties {
		if t.isNull(c, cells[c.at]) {
			continue
		}
		v, err := c.typ.Parse(t.text(cells[c.at].Text), t.separator, c.plain)
		switch {
		case err != nil && c.declared:
			return record.Faultf(r.Line, c.at+1, "%s: %v", c.name, err)
		case err != nil:
			return record.Faultf(r.Line, c.at+1, "%s: %v like the rest of the column: correct it, or say --null TEXT or --column %[1]s:string", c.name, err)
		case len(r.Keys) > 0 && r.Keys[len(r.Keys)-1] == c.property:
			return record.Faultf(r.Line, c.at+1, "%s has a value in two columns", c.name)
		}
		r.Set(c.property, v)
	}
	return nil
}

// isNull reports whether a cell has no value. As for neo4j-admin, "" and NULL are texts in a column of strings under its header.
func (t *table) isNull(c *column, cell sheet.Cell) bool {
	exact := !t.plain && c.typ.Kind == value.KindString
	if cell.Quoted && !exact {
		cell.Text = strings.TrimSpace(cell.Text)
	}
	if cell.Text == "" {
		return !exact || !cell.Quoted || c.typ.List || t.exported
	}
	return slices.Contains(t.nulls, cell.Text) && (!exact || t.given["null"] != nil)
}

// cell returns the text in a column that the table may lack.
func (t *table) cell(c *column, cells []sheet.Cell) string {
	if c == nil || t.isNull(c, cells[c.at]) {
		return ""
	}
	return t.text(cells[c.at].Text)
}

func (t *table) keyIn(c *column, cells []sheet.Cell) record.Key {
	text := t.cell(c, cells)
	if c.typ.Kind == value.KindInt || c.typ.Kind == value.KindFloat {
		text = c.plain(value.KindInt, text)
	}
	return record.Key{Space: c.space, Text: text, Column: c.at + 1}
}

// ownID returns the id that a text names, if it is a number.
func ownID(text string) record.ID {
	if text == "" {
		return 0
	}
	number, err := strconv.ParseUint(text, 10, 48)
	if err != nil {
		return 0
	}
	return record.IDOf(number)
}
