package source

import (
	"errors"
	"fmt"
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
	// Read calls row for each row in order, with its number from 1. Cells are valid during the call; missing ones are null.
	// After the last row it returns nil or io.EOF.
	Read func(row func(line int, cells []value.Value) error) error
}

// typedRows reads the rows of a Table, or the records of a text in JSON.
type typedRows func(text io.Reader, row func(line int, cells []value.Value) error, bad func(*record.Fault) error) error

// errEnough ends a reading early.
var errEnough = errors.New("enough has been read")

// headerRows is how many rows of a worksheet show where its header is.
const headerRows = 200

// typedTable returns the table of a file that the caller has decoded.
func (in *input) typedTable() (*table, error) {
	if in.given.one("format") == in.Table.Format {
		in.use("format")
	}
	for _, note := range in.Table.Notes {
		in.note("%s", note)
	}
	t := &table{input: in, names: in.Table.Columns}
	t.typed = func(_ io.Reader, row func(int, []value.Value) error, _ func(*record.Fault) error) error {
		return in.Table.Read(func(line int, cells []value.Value) error {
			if line <= t.layout.HeaderLine {
				return nil
			}
			return row(line, cells)
		})
	}
	if t.names != nil {
		return t, nil
	}
	return t, in.named(t.findWorksheetHeader())
}

func (t *table) findWorksheetHeader() error {
	given, err := t.given.layout()
	if err != nil {
		return err
	}
	t.use("header-line")
	t.use("names")
	t.worksheet, t.layout.HeaderLine, t.names = true, given.HeaderLine, make([]string, max(t.Table.Width, len(given.Names)))
	if given.Names != nil {
		copy(t.names, given.Names)
		return nil
	}
	var rows [][]string
	first := 0
	err = t.Table.Read(func(line int, cells []value.Value) error {
		if first == 0 && line < given.HeaderLine {
			return nil
		} else if first == 0 {
			first = line
		}
		if line-first >= headerRows {
			return errEnough
		}
		rows = append(rows, make([][]string, line-first+1-len(rows))...)
		for _, v := range cells {
			text := cellText(v)
			if v.Kind() == value.KindFloat { // a year above a column of fractions
				text = sheet.Whole(text)
			}
			rows[line-first] = append(rows[line-first], text)
		}
		return nil
	})
	switch {
	case err != nil && err != errEnough && err != io.EOF:
		return err
	case rows == nil, given.HeaderLine > 0 && first != given.HeaderLine:
		return fmt.Errorf("line %d has no header", given.HeaderLine)
	case given.HeaderLine == 0:
		t.layout.HeaderLine = first + sheet.FindHeader(rows)
	}
	copy(t.names, rows[t.layout.HeaderLine-first])
	return nil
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

// eachTyped reads typed rows as cells, whose text serves for keys, labels and declared types. t.values has the values.
func (t *table) eachTyped(text io.Reader, row func(line int, cells []sheet.Cell) error, bad func(*record.Fault) error) error {
	cells := make([]sheet.Cell, len(t.columns))
	t.values = make([]value.Value, len(t.columns))
	return t.typed(text, func(line int, values []value.Value) error {
		clear(t.values[copy(t.values, values):])
		for at, v := range t.values {
			switch c := t.columns[at]; {
			case v.Kind() == value.KindList && c.declared && (c.typ.List || c.typ.Kind == value.KindVector):
				cells[at] = sheet.Cell{Text: t.joinItems(v.List())}
			case v.Kind() == value.KindList && !c.declared && c.property != "": // its text is long, and never read
				cells[at] = sheet.Cell{Text: "[]"}
			default:
				cells[at] = sheet.Cell{Text: cellText(v), Quoted: v.Kind() == value.KindString}
			}
		}
		return row(line, cells)
	}, bad)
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
	var refused *value.NotStorableError
	if errors.As(value.Storable(v), &refused) {
		return refused.Size == 0
	}
	return v.Kind() == value.KindList && slices.ContainsFunc(v.List(), func(item value.Value) bool {
		return item.Kind() == value.KindInt && (item.Int() > maxExactInteger || item.Int() < -maxExactInteger)
	}) && slices.ContainsFunc(v.List(), func(item value.Value) bool { return item.Kind() == value.KindFloat })
}
