package source

import (
	"fmt"
	"io"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// headerRows is how many rows of a worksheet show where its header is.
const headerRows = 200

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
	top, err := t.worksheetTop(given.HeaderLine)
	switch {
	case err != nil:
		return err
	case top.rows == nil, given.HeaderLine > 0 && top.first != given.HeaderLine:
		return fmt.Errorf("line %d has no header", given.HeaderLine)
	case given.HeaderLine == 0:
		t.layout.HeaderLine = top.first + sheet.FindHeader(top.rows)
		for top.continues[t.layout.HeaderLine+1] { // the last row of a header has the names, those above it group them
			t.layout.HeaderLine++
		}
	}
	copy(t.names, top.rows[t.layout.HeaderLine-top.first])
	t.noteGap(top.rows[t.layout.HeaderLine-top.first:])
	return nil
}

// noteGap tells of an empty column between two names.
func (t *table) noteGap(rows [][]string) {
	previous := -1
	for at, name := range t.names {
		if name == "" {
			continue
		}
		if previous >= 0 && at > previous+1 && !slices.ContainsFunc(rows, func(row []string) bool { return at <= len(row) && row[at-1] != "" }) {
			t.note("column %d is empty, and both sides of it are read as one table: give a second table a sheet of its own", at)
			return
		}
		previous = at
	}
}

// sheetTop has the texts of a worksheet from the line first on.
type sheetTop struct {
	first int
	rows  [][]string
	// continues has the lines that share a merged cell with the one above.
	continues map[int]bool
}

func (t *table) worksheetTop(from int) (sheetTop, error) {
	top := sheetTop{continues: map[int]bool{}}
	err := t.Table.read(func(line int, cells []Cell) error {
		if line < from {
			return nil
		} else if top.first == 0 {
			top.first = line
		}
		if line-top.first >= headerRows {
			return errEnough
		}
		texts := make([]string, len(cells))
		for at, cell := range cells {
			if top.continues[line] = top.continues[line] || cell.FromAbove; !cell.FromLeft { // a title across all columns is one cell
				texts[at] = cellText(cell.Value)
			}
		}
		top.continues[line] = top.continues[line] && !slices.ContainsFunc(cells, isMeasure)
		top.rows = append(append(top.rows, make([][]string, line-top.first-len(top.rows))...), texts)
		return nil
	})
	if err == errEnough || err == io.EOF {
		err = nil
	}
	return top, err
}

// isMeasure reports whether a cell has what no column is named: neither a text nor a year.
func isMeasure(cell Cell) bool {
	return !cell.Value.IsNull() && cell.Value.Kind() != stringType.Kind && !year.MatchString(cellText(cell.Value))
}

// worksheetRows is the typedRows of what stands below the header. It tells of rows that may not belong to the table.
func (t *table) worksheetRows(_ io.Reader, row func(int, []Cell) error, _ func(*record.Fault) error) error {
	previous, told := 0, map[string]bool{}
	tell := func(format string, line int) {
		if !told[format] {
			told[format] = true
			t.note(format, line)
		}
	}
	return t.Table.read(func(line int, cells []Cell) error {
		if line <= t.layout.HeaderLine {
			return nil
		}
		if previous == 0 && line > t.layout.HeaderLine+1 && t.given.one("header-line")+t.given.one("names") == "" {
			tell("an empty row follows the header, which may be a title: then say --header-line %d", line)
		} else if previous > 0 && line > previous+1 {
			tell("line %d follows an empty row, and is read like any other: delete it if it begins a remark or another table", line)
		}
		previous = line
		heading := isHeading(cells)
		for at, cell := range cells {
			switch {
			case cell.FromLeft && t.names[at] == "": // the column only makes the one before it wider
				cells[at] = Cell{}
			case cell.FromLeft && heading:
				tell("line %d has only a cell across several columns, which is read as a row with one value: delete it if it is a heading", line)
				return row(line, cells[:at])
			case cell.FromLeft, cell.FromAbove:
				tell("a merged cell gives its value to each of its rows and columns, as in line %d", line)
			}
		}
		return row(line, cells)
	})
}

// isHeading reports whether a row has one cell, however wide.
func isHeading(cells []Cell) bool {
	own := func(cell Cell) bool { return !cell.FromLeft && !cell.Value.IsNull() }
	return !slices.ContainsFunc(cells[slices.IndexFunc(cells, own)+1:], own)
}
