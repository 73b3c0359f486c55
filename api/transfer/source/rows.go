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
	if t.typed != nil {
		return t.eachTyped(text, row, bad)
	}
	r, err := sheet.Open(text, t.layout)
	if err != nil {
		return err
	}
	if len(r.Header) != len(t.names) {
		return fmt.Errorf("the header in line %d has changed while the file was read", r.Line)
	}
	return t.eachOf(r, row, bad)
}

// scan reads the good rows of the table, or of a stream's head, while the plan is made. io.EOF ends it early.
func (t *table) scan(row rowFunc) error {
	return t.look(func(text io.Reader) error { return t.each(text, row, ignoreFault) })
}

func (t *table) eachOf(r *sheet.Reader, row func(line int, cells []sheet.Cell) error, bad func(*record.Fault) error) (err error) {
	ended := false // the last row of an export has been read
	row = withoutStrays(t, row, bad)
	for ; err == nil; t.plan.memory.next() {
		if err := t.plan.memory.checkpoint(0); err != nil {
			return err
		}
		var cells []sheet.Cell
		if cells, err = r.Next(); err == nil {
			if t.marked && cells[t.id.at].Quoted {
				ended = true
				if r.Unterminated { // its last cell may be cut
					return bad(record.Faultf(r.Line, 0, "the export is incomplete: its last line has no end"))
				}
			}
			t.isApart = r.Apart
			err = row(r.Line, append(cells, t.partition...))
		} else if fault, ok := err.(*record.Fault); ok {
			err = bad(fault)
		}
	}
	if err == io.EOF {
		noteSkippedTotals(t)
	}
	if r.Blanks > 0 && err == io.EOF {
		t.note("left out: %d rows whose cells are all empty, from line %d on", r.Blanks, r.FirstBlank)
	}
	if err == io.EOF && t.marked && !ended {
		return bad(cutFault(r.Line - 1))
	}
	return err
}

// readRows gives a record for each row.
func (t *table) readRows(text io.Reader, sink Sink) error {
	var r, end record.Record
	name, row := t.linkSpace(), 0
	return t.each(text, func(line int, cells []sheet.Cell) error {
		r.Reset(record.Node, line)
		row++
		r.Table = name
		r.Row = row
		r.MergeKey = t.mergeProperty
		if fault := t.convert(&r, cells); fault != nil {
			return sink.Fault(fault)
		}
		if t.mergesByNeptuneID() {
			r.KeyAdvice = "--column '~id:string:_id' or --column '~id:string:id'"
		}
		if r.Kind == record.Relationship && t.createsEnds && r.From.Text != "" && r.To.Text != "" {
			if err := t.from.implied.give(sink, &end, line, r.From); err != nil {
				return err
			}
			if err := t.to.implied.give(sink, &end, line, r.To); err != nil {
				return err
			}
		}
		return sink.Record(&r)
	}, sink.Fault)
}

// impliedNode describes the nodes that a column names and no file has.
type impliedNode struct {
	labels   []string
	property string // "" if the key is not stored
	integer  bool
}

// give gives the node with a key, in a record that it reuses. A nil impliedNode gives none.
func (n *impliedNode) give(sink Sink, r *record.Record, line int, key record.Key) error {
	if n == nil {
		return nil
	}
	r.Reset(record.Node, line)
	r.Implied = true
	r.Key = key
	r.Names = append(r.Names, n.labels...)
	r.MergeKey = n.property
	v := value.String(key.Text)
	if number, err := strconv.ParseInt(key.Text, 10, 64); n.integer && err == nil && strconv.FormatInt(number, 10) == key.Text { // 007 is another key than 7
		v = value.Int(number)
	}
	if n.property != "" {
		r.Set(n.property, v)
	}
	return sink.Record(r)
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
		if c.unnamed && c.property == "" && cells[c.at].Text != "" {
			return record.Faultf(r.Line, c.at+1, "%.40q is in a column that has no name in line %d: say --column %s:auto:NAME or --column %[3]s:ignore; --header-line names another header",
				cells[c.at].Text, t.layout.HeaderLine, c.name)
		}
	}
	if fault := cmp.Or(t.checkCells(r.Line), t.surveyor().checkUnsurveyed(r.Line, cells), t.checkLinks(r.Line, cells)); fault != nil {
		return fault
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
		r.Key = t.keyIn(t.key, cells)
		if r.Key.Text == "" {
			return record.Faultf(r.Line, r.Key.Column, "%s is empty, but it is the node's id", t.key.name)
		}
	}
	if !t.labelled {
		r.Names = append(r.Names, t.labels...)
	}
	separator := t.separator
	if t.dialect == apocCSV {
		separator = ":"
	}
	for _, c := range t.labelColumns {
		r.Names = appendLabels(r.Names, t.cell(c, cells), separator)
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
		label = strings.TrimSpace(label)
		if label != "" {
			labels = append(labels, label)
		}
	}
	return labels
}

func (t *table) takeRelationship(r *record.Record, cells []sheet.Cell) *record.Fault {
	r.Kind = record.Relationship
	r.From = t.keyIn(t.from, cells)
	r.To = t.keyIn(t.to, cells)
	r.Names = append(r.Names, cmp.Or(t.cell(t.typeColumn, cells), t.relationshipType))
	if r.Names[0] == "" {
		return record.Faultf(r.Line, t.typeColumn.at+1, "the relationship has no type")
	}
	if t.typed != nil && t.createsEnds {
		return t.checkEnds(r.Line)
	}
	return nil
}

func (t *table) takeProperties(r *record.Record, cells []sheet.Cell) *record.Fault {
	for _, c := range t.properties {
		isNull := t.isNull(c, cells[c.at])
		isBlank := isEmptyText(t, c, cells)
		if t.plan.Merge && (isNull || isBlank) && !t.isAbsent(c) {
			r.Empty = append(r.Empty, c.property)
		}
		if isNull {
			continue
		}
		if isBlank && t.given.one("empty") == "keep" {
			r.Blank = append(r.Blank, c.property)
			continue
		}
		v, err := t.parse(c, cells[c.at].Text)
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
	if t.plan.Merge {
		saysNothing := func(c *column) bool { return t.isAbsent(c) || t.cell(c, cells) == "" && t.given.one("empty") == "keep" }
		t.applyMergeOptions(r, r.Kind == record.Node && t.labelColumns != nil && !slices.ContainsFunc(t.labelColumns, saysNothing))
		r.HasAnyType = t.typeColumn != nil
		if r.Kind == record.Relationship && t.key != nil { // in a table of a whole graph, each type has its own columns
			r.MergeKey = firstKey(r, t.relationshipProperties)
		}
		for at := range t.links {
			if old := t.oldLinks(at, cells); old != nil {
				r.Links = append(r.Links, old)
			}
		}
		r.Links = append(r.Links, t.plan.written[cmp.Or(t.labels...)]...)
	}
	return nil
}

// isEmptyText reports whether a cell has the empty string, unless it is null.
func isEmptyText(t *table, c *column, cells []sheet.Cell) bool {
	return cells[c.at].Text == "" && (t.typed == nil || t.cells[c.at].Value.Kind() == value.KindString)
}

// isAbsent reports whether the current row is a record in JSON that lacks a field.
func (t *table) isAbsent(c *column) bool { return t.typed != nil && t.cells[c.at].absent }

// parseOwn returns the value of a cell that is not null, in the type of its column.
func (t *table) parseOwn(c *column, text string) (value.Value, error) {
	switch {
	case t.typed != nil:
		return t.parseTyped(c, text)
	case t.dialect == neptune && c.typ.List && strings.Contains(text, `\`):
		return t.parseNeptuneList(c, text)
	case t.dialect == apocCSV && c.json > 0 && c.json == c.tally.Cells() && !c.spelled:
		return record.Type{}.Parse(text, t.separator, nil)
	}
	if !c.declared && c.typ != stringType && !c.tally.Fits(text) {
		return value.Null, fmt.Errorf("%.60q is not a %s", text, c.typ)
	}
	return c.typ.Parse(t.text(text), t.separator, c.plain)
}

func (t *table) parseTyped(c *column, text string) (value.Value, error) {
	switch v := t.cells[c.at].Value; {
	case c.asWritten && isNumber(v.Kind()):
		return value.String(text), nil
	case !c.declared && t.worksheet && !c.asWritten:
		return c.worksheetValue(v), nil
	case !c.declared:
		return t.typedProperty(c, v), nil
	case v.Kind() == value.KindList:
		return c.typ.Parse(text, itemSeparator, c.plain)
	case v.Kind() != value.KindString: // the style of the column's texts is not that of its numbers
		return c.typ.Parse(text, t.separator, sheet.Style{Decimal: '.'}.Plain)
	}
	return c.typ.Parse(t.text(text), t.separator, c.plain)
}

// cell returns the text in a column that the table may lack.
func (t *table) cell(c *column, cells []sheet.Cell) string {
	if c == nil || t.isNull(c, cells[c.at]) {
		return ""
	}
	return t.text(cells[c.at].Text)
}

func (t *table) keyIn(c *column, cells []sheet.Cell) record.Key { return c.key(t.cell(c, cells)) }

// key returns the key that a text names. Integers are compared by value, and so are other numbers and dates if the import has their nodes with such keys.
func (c *column) key(text string) record.Key {
	switch named := c.namedKey; {
	case named == nil && c.typ.Kind == value.KindInt, named != nil && isNumber(c.typ.Kind) && isNumber(named.typ.Kind):
		text = c.plain(value.KindInt, text)
	case named == nil || named.typ.Kind != value.KindDate:
	case c.typ.Kind == value.KindDate:
		text = c.plain(value.KindDate, text)
	default:
		text = named.plain(value.KindDate, text)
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
