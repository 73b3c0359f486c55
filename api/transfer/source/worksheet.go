package source

import (
	"fmt"
	"io"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// headerRows is how many rows of a worksheet show where its header is.
const headerRows = 30

func (t *table) findWorksheetHeader() error {
	given, err := t.given.layout()
	if err != nil {
		return err
	}
	t.use("header-line")
	t.use("names")
	t.use("totals")
	t.worksheet = true
	t.layout.HeaderLine = given.HeaderLine
	t.names = make([]string, max(t.Table.Width, len(given.Names)))
	if given.Names != nil {
		copy(t.names, given.Names)
		return nil
	}
	top, err := t.worksheetTop(given.HeaderLine)
	if err != nil {
		return err
	} else if top == nil || given.HeaderLine > 0 && top[0].line != given.HeaderLine {
		return fmt.Errorf("line %d has no header", given.HeaderLine)
	}
	if given.HeaderLine == 0 {
		shapes := make([]sheet.Shape, len(top))
		for i, row := range top {
			values := slices.DeleteFunc(row.texts(), func(text string) bool { return text == "" })
			shapes[i] = sheet.Shape{Several: len(values) > 1, Apart: i > 0 && row.line > top[i-1].line+1}
		}
		top = top[sheet.FindHeader(shapes):]
		if line := top[0].line; len(top) > 1 && top[1].line == line+1 && top[1].continues(top[0]) {
			return record.Faultf(line, 0, "a merged cell joins this row and the next: say --header-line %d or --header-line %d", line, line+1)
		}
	}
	t.layout.HeaderLine = top[0].line
	copy(t.names, top[0].texts())
	return nil
}

// sheetRow is a row of a worksheet.
type sheetRow struct {
	line  int
	cells []Cell
}

func (r sheetRow) texts() []string {
	texts := make([]string, len(r.cells))
	for at, cell := range r.cells {
		if !cell.FromLeft && !cell.Error { // a title across all columns is one cell, and an error is no name
			texts[at] = cellText(cell.Value)
		}
	}
	return texts
}

// continues reports whether a row may be a part of the header above it: it shares a merged cell with that, or divides one.
func (r sheetRow) continues(above sheetRow) bool {
	for at, cell := range r.cells {
		if cell.FromAbove || at < len(above.cells) && above.cells[at].FromLeft && !cell.FromLeft && !cell.Value.IsNull() {
			return true
		}
	}
	return false
}

// worksheetTop returns the first rows from a line on that are not empty.
func (t *table) worksheetTop(from int) (top []sheetRow, err error) {
	err = t.Table.ReadCells(func(line int, cells []Cell) error {
		if line >= from && slices.ContainsFunc(cells, func(cell Cell) bool { return !cell.Value.IsNull() }) {
			top = append(top, sheetRow{line, slices.Clone(cells)})
		}
		if len(top) == headerRows {
			return io.EOF
		}
		return nil
	})
	if err == io.EOF {
		err = nil
	}
	return top, err
}

// worksheetRows is the typedRows of what stands below the header.
func (t *table) worksheetRows(_ io.Reader, row func(int, []Cell) error, bad func(*record.Fault) error) error {
	// left: the column has left the cell of its name
	previous := 0
	left := make([]bool, len(t.names))
	return t.Table.ReadCells(func(line int, cells []Cell) error {
		if line <= t.layout.HeaderLine {
			return nil
		}
		for at := range left {
			left[at] = left[at] || at >= len(cells) || !cells[at].FromAbove || t.layout.HeaderLine == 0
			if !left[at] {
				cells[at] = Cell{}
			}
		}
		if !slices.ContainsFunc(cells, func(cell Cell) bool { return !cell.Value.IsNull() }) {
			return nil
		}
		t.isApart = line > previous+1
		previous = line
		heading := isHeading(cells)
		for at, cell := range cells {
			switch {
			case cell.FromLeft && t.names[at] == "": // the column only makes the one before it wider
				cells[at] = Cell{}
			case cell.FromLeft && heading:
				return bad(record.Faultf(line, 0, "the row has only a cell across several columns, as a heading has: delete it, or unmerge the cell"))
			case cell.FromLeft, cell.FromAbove:
				t.note("a merged cell gives its value to each of its rows and columns")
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
