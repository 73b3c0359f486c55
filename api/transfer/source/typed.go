package source

import (
	"errors"
	"io"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Table is a file whose cells have types of their own, and which the caller has decoded.
type Table struct {
	// Format is parquet or xlsx.
	Format string
	// Columns has the names. A worksheet has none, but Width columns, and its header is among its rows.
	Columns []string
	Width   int
	// Notes tell what was decided or left out when it was decoded.
	Notes []string
	// ReadCells calls row for each row in order, with its number from 1. Cells are valid during the call; missing ones are null.
	// It returns the error of row, and after the last row nil or io.EOF.
	ReadCells func(row func(line int, cells []Cell) error) error
}

// Cell is a value with what its file says about it. A reader decides nothing: what becomes of a cell depends on its column.
type Cell struct {
	Value value.Value
	// Text is how the file shows a number, such as 01581 or 3.10; "" if it says nothing about that.
	Text string
	// Error is set if the cell has no value that can be read. Value is then a string that says what it has, such as #N/A.
	Error bool
	// FromAbove and FromLeft mark the parts of a merged cell that repeat its value.
	FromAbove, FromLeft bool
	// absent is set for a field that a record in JSON lacks, which unlike null says nothing about a stored value.
	absent bool
}

// Uncomputed is the value of the Error cell for a formula that no spreadsheet program has computed.
const Uncomputed = "a formula without a result"

// written returns the cell as its file shows it.
func (c Cell) written() string {
	if c.Text != "" {
		return c.Text
	}
	return cellText(c.Value)
}

// typedRows reads the rows of a Table, or the records of a text in JSON.
type typedRows func(text io.Reader, row func(line int, cells []Cell) error, bad func(*record.Fault) error) error

// typedTable returns the table of a file that the caller has decoded.
func (in *input) typedTable() (*table, error) {
	if in.given.one("format") == in.Table.Format {
		in.use("format")
	}
	for _, note := range in.Table.Notes {
		in.note("%s", note)
	}
	t := &table{input: in, names: in.Table.Columns}
	if t.names == nil {
		t.typed = t.worksheetRows
		return t, in.named(t.findWorksheetHeader())
	}
	t.typed = func(_ io.Reader, row func(int, []Cell) error, _ func(*record.Fault) error) error {
		return in.Table.ReadCells(row)
	}
	return t, nil
}

// cellText returns a value as a cell of CSV would have it.
func cellText(v value.Value) string {
	switch v.Kind() {
	case value.KindNull:
		return ""
	case value.KindString:
		return v.Str()
	case value.KindInt:
		return strconv.FormatInt(v.Int(), 10)
	case value.KindList, value.KindMap:
		return string(value.AppendJSON(nil, v))
	}
	return record.Type{Kind: v.Kind()}.Format(v)
}

// eachTyped reads typed rows as cells, whose text serves for keys, labels and declared types. t.cells has them as they were read.
func (t *table) eachTyped(text io.Reader, row rowFunc, bad func(*record.Fault) error) error {
	cells, row := make([]sheet.Cell, len(t.columns)), withoutStrays(t, row, bad)
	t.cells = make([]Cell, len(t.columns))
	defer noteSkippedTotals(t)
	return t.typed(text, func(line int, read []Cell) error {
		clear(t.cells[copy(t.cells, read):])
		for i, cell := range t.partition {
			if cell.Text != "" {
				t.cells[len(t.names)+i].Value = value.String(cell.Text)
			}
		}
		for at, cell := range t.cells {
			switch c, v := t.columns[at], cell.Value; {
			case v.Kind() == value.KindList && c.declared && (c.typ.List || c.typ.Kind == value.KindVector):
				cells[at] = sheet.Cell{Text: t.joinItems(v.List())}
			case v.Kind() == value.KindList && !c.declared && c.property != "" && c != t.key: // its text is long, and never read
				cells[at] = sheet.Cell{Text: "[]"}
			case cell.Text != "" && (c.asWritten || c.declared && c.typ.Kind == value.KindString):
				cells[at] = sheet.Cell{Text: cell.Text}
			default:
				cells[at] = sheet.Cell{Text: cellText(v), Quoted: v.Kind() == value.KindString}
			}
		}
		return row(line, cells)
	}, bad)
}

// checkCells refuses a typed row with an error in a column that is imported.
func (t *table) checkCells(line int) *record.Fault {
	for at, cell := range t.cells {
		c := t.columns[at]
		takesText := t.worksheet && t.plain && c.declared && c.typ == stringType
		if !cell.Error || slices.Contains(t.nulls, cell.Value.Str()) || takesText && cell.Value.Str() != Uncomputed {
			continue
		}
		if c.property != "" || t.surveyor().hasKeys(c) || c == t.typeColumn || slices.Contains(t.labelColumns, c) {
			return record.Faultf(line, at+1, "%s has no value but %.80s: correct it, or say --null '%.80[2]s' or --column %[1]s:ignore", c.name, cell.Value.Str())
		}
	}
	return nil
}

// itemSeparator stands between the items of a typed list while they get a declared type.
const itemSeparator = "\x00"

func (t *table) joinItems(items []value.Value) string {
	var text []byte
	for i, item := range items {
		if i > 0 {
			text = append(text, itemSeparator...)
		}
		text = append(text, cellText(item)...)
	}
	return string(text)
}

// typedProperty returns a value as it can be stored: what no property can hold becomes its JSON.
func (t *table) typedProperty(c *column, v value.Value) value.Value {
	if v.Kind() != value.KindMap && v.Kind() != value.KindList {
		return v
	}
	if restored, err := record.Restore(v, value.Null); err == nil && !isNested(restored) {
		return restored
	}
	if !c.nested {
		c.nested = true
		t.note("%s has objects or lists that no property can hold, so these are stored as JSON text", c.name)
	}
	return value.String(cellText(v))
}

// maxExactInteger is the last integer up to which a double holds them all.
const maxExactInteger = 1 << 53

// isNested reports whether a property cannot hold a value, or would round one of its integers because it has floats too.
func isNested(v value.Value) bool {
	if refused, ok := errors.AsType[*value.NotStorableError](value.Storable(v)); ok {
		return refused.Size == 0
	}
	return v.Kind() == value.KindList && slices.ContainsFunc(v.List(), func(item value.Value) bool {
		return item.Kind() == value.KindInt && (item.Int() > maxExactInteger || item.Int() < -maxExactInteger)
	}) && slices.ContainsFunc(v.List(), func(item value.Value) bool { return item.Kind() == value.KindFloat })
}
