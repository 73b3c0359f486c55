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
	t.use("totals")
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
		found := sheet.FindHeader(top.rows)
		t.layout.HeaderLine = top.first + found.Line - 1
		for { // the last row of a header has the names, those above it group them
			line := t.layout.HeaderLine
			continues, doubtful := top.continues(line + 1 - top.first)
			if doubtful {
				t.doubt = record.Faultf(line+1, 0, "this row shares a merged cell with the header, and may be data or a part of the header: say --header-line %d or --header-line %d", line, line+1)
			}
			if !continues {
				break
			}
			t.layout.HeaderLine++
		}
		if rival := top.first + found.Rival - 1; found.Rival > 0 && rival > t.layout.HeaderLine {
			t.doubtHeader(rival)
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
	cells [][]Cell
}

func (top *sheetTop) cell(row, at int) Cell {
	if at < len(top.cells[row]) {
		return top.cells[row][at]
	}
	return Cell{}
}

// continues reports whether a row is a part of the header that the row above it begins. It is if they share a merged cell that names a
// column of the table, or if all its own cells stand below names of groups. A merged box beside the table says nothing.
func (top *sheetTop) continues(row int) (continues, doubtful bool) {
	if row >= len(top.cells) || slices.ContainsFunc(top.cells[row], isMeasure) {
		return false, false
	}
	shares, grouped, ungrouped := false, false, false
	for at, cell := range top.cells[row] {
		switch above := top.cell(row-1, at); {
		case cell.FromAbove:
			filled, rows := top.below(row, at)
			shares, continues, doubtful = true, continues || filled > 0 && 2*filled >= rows, doubtful || filled > 0
		case cell.Value.IsNull():
		case above.FromLeft || top.cell(row-1, at+1).FromLeft:
			grouped = true
		default:
			ungrouped = true
		}
	}
	continues = continues || shares && grouped && !ungrouped
	return continues, doubtful && !continues
}

// below counts the rows below a merged cell, and those of them that have a value in its column.
func (top *sheetTop) below(row, at int) (filled, rows int) {
	for row < len(top.cells) && top.cell(row, at).FromAbove {
		row++
	}
	for ; row < len(top.cells); row++ {
		if cell := top.cell(row, at); !cell.Value.IsNull() && !cell.FromLeft {
			filled++
		}
		if top.cells[row] != nil {
			rows++
		}
	}
	return filled, rows
}

func (t *table) worksheetTop(from int) (sheetTop, error) {
	var top sheetTop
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
			if !cell.FromLeft { // a title across all columns is one cell
				texts[at] = cellText(cell.Value)
			}
		}
		top.cells = append(append(top.cells, make([][]Cell, line-top.first-len(top.cells))...), slices.Clone(cells))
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
func (t *table) worksheetRows(_ io.Reader, row func(int, []Cell) error, bad func(*record.Fault) error) error {
	previous, told, left := 0, map[string]bool{}, make([]bool, len(t.names)) // left: the column has left the cell of its name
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
		for at := range left {
			if left[at] = left[at] || at >= len(cells) || !cells[at].FromAbove || t.layout.HeaderLine == 0; !left[at] {
				cells[at] = Cell{}
			}
		}
		if !slices.ContainsFunc(cells, func(cell Cell) bool { return !cell.Value.IsNull() }) {
			return nil
		}
		heading := isHeading(cells)
		for at, cell := range cells {
			switch {
			case cell.FromLeft && t.names[at] == "": // the column only makes the one before it wider
				cells[at] = Cell{}
			case cell.FromLeft && heading:
				return bad(record.Faultf(line, 0, "the row has only a cell across several columns, as a heading has: delete it, or unmerge the cell"))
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
