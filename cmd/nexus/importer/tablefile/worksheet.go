package tablefile

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxColumns is as many as a spreadsheet has.
	maxColumns = 1 << 14
	// maxSheetCells bounds the rows with values times the columns, for an import looks at the gaps too.
	maxSheetCells = 250_000_000
)

// worksheet is a sheet that is being decoded.
type worksheet struct {
	*workbook
	line, rows, width int
	// Of the current row: its cells up to the last that has a value, the bytes of their strings, and the last column that was read.
	cells            []source.Cell
	rowBytes, column int
	text             []byte
	merged           []area
	// For the notes: the first of each, as a spreadsheet names it.
	hiddenRow             string
	hiddenColumn          int // from 1
	hasComments, hasLinks bool
}

// table decodes a sheet, or says why it is left out.
func (w *workbook) table(part string) (_ *source.Table, leftOut string, _ error) {
	s := &worksheet{workbook: w}
	from := w.scratch.size
	switch err := w.readPart(part, s.readSection); {
	case err != nil:
		return nil, "", err
	case s.rows == 0:
		return nil, "the sheet has no cells", nil
	}
	read, err := w.scratch.rows(from)
	if err == nil && s.merged != nil {
		read, err = withMerged(read, s.merged, s.width)
	}
	table := &source.Table{Format: "xlsx", Width: s.width, Notes: s.notes(), ReadCells: read}
	return table, "", err
}

func (s *worksheet) notes() (notes []string) {
	if s.hiddenRow != "" {
		notes = append(notes, "rows that are hidden or filtered out, such as line "+s.hiddenRow+", are read like any other")
	}
	if s.hiddenColumn > 0 && s.hiddenColumn <= s.width {
		notes = append(notes, "hidden columns, such as "+columnName(s.hiddenColumn-1)+", are read like any other")
	}
	if s.hasComments {
		notes = append(notes, "left out: comments and controls")
	}
	if s.hasLinks {
		notes = append(notes, "left out: the targets of hyperlinks; their cells have the text that they show")
	}
	return notes
}

func (s *worksheet) readSection(x *xmlReader, e xml.StartElement) error {
	switch e.Name.Local {
	case "cols":
		return x.each("col", func(e xml.StartElement) (err error) {
			if s.hiddenColumn == 0 && isTrue(attribute(e, "hidden")) {
				s.hiddenColumn, err = strconv.Atoi(attribute(e, "min"))
			}
			return err
		})
	case "sheetData":
		return x.each("row", func(e xml.StartElement) error { return s.readRow(x, e) })
	case "mergeCells":
		return x.each("mergeCell", func(e xml.StartElement) error {
			a, err := parseArea(attribute(e, "ref"))
			s.merged = append(s.merged, a)
			return cmp.Or(err, checkListed(len(s.merged), "merged cells"))
		})
	case "legacyDrawing":
		s.hasComments = true
	case "hyperlinks":
		s.hasLinks = true
	}
	return nil
}

func (s *worksheet) readRow(x *xmlReader, e xml.StartElement) error {
	s.line++
	if number := attribute(e, "r"); number != "" {
		line, err := strconv.ParseInt(number, 10, 32)
		if err != nil || int(line) < s.line {
			return fmt.Errorf("it is damaged: row %.20q follows row %d", number, s.line-1)
		}
		s.line = int(line)
	}
	s.cells = s.cells[:0]
	s.rowBytes = 0
	s.column = -1
	if err := x.each("c", func(e xml.StartElement) error { return s.readCell(x, e) }); err != nil || len(s.cells) == 0 {
		return err
	}
	if s.hiddenRow == "" && isTrue(attribute(e, "hidden")) {
		s.hiddenRow = strconv.Itoa(s.line)
	}
	s.rows++
	s.width = max(s.width, len(s.cells))
	if s.rows*s.width > maxSheetCells {
		return fmt.Errorf("it has more than %d cells up to column %s: save it as CSV", maxSheetCells, columnName(s.width-1))
	}
	return s.scratch.add(s.line, s.cells)
}

func (s *worksheet) readCell(x *xmlReader, e xml.StartElement) (err error) {
	s.column++
	if reference := attribute(e, "r"); reference != "" {
		if s.column, _, err = parseReference(reference); err != nil {
			return err
		}
	} else if s.column == maxColumns {
		return fmt.Errorf("row %d has more than %d cells", s.line, maxColumns)
	}
	formula, stored, err := s.readContent(x)
	kind := attribute(e, "t")
	switch {
	case err == nil && len(s.text) == 0 && formula && (kind != "str" || !stored): // a result may be the empty string
		return s.set(source.Cell{Value: value.String(source.Uncomputed), Error: true})
	case err != nil || len(s.text) == 0:
		return err
	}
	cell, err := s.cell(kind, attribute(e, "s"), string(s.text))
	if err != nil {
		return fmt.Errorf("cell %s: %w", s.reference(), err)
	}
	return s.set(cell)
}

// readContent reads the text of a cell, and reports whether it has a formula and a value.
func (s *worksheet) readContent(x *xmlReader) (formula, stored bool, err error) {
	s.text = s.text[:0]
	err = x.each("", func(e xml.StartElement) (err error) {
		switch e.Name.Local {
		case "f":
			formula = true
		case "v":
			stored = true
			s.text, err = x.appendText(s.text[:0])
		case "is":
			s.text, err = x.appendRichText(s.text[:0])
		}
		return err
	})
	return formula, stored, err
}

func (s *worksheet) set(cell source.Cell) error {
	if cell.Value.Kind() == value.KindString {
		if cell.Value.Str() == "" {
			return nil
		}
		s.rowBytes += len(cell.Value.Str())
		if s.rowBytes > sheet.MaxRowBytes {
			return rowTooLarge(s.line)
		}
	}
	for len(s.cells) <= s.column {
		s.cells = append(s.cells, source.Cell{})
	}
	s.cells[s.column] = cell
	return nil
}

func (s *worksheet) reference() string { return columnName(s.column) + strconv.Itoa(s.line) }

// columnName returns A for 0.
func columnName(column int) (name string) {
	for ; column >= 0; column = column/26 - 1 {
		name = string(rune('A'+column%26)) + name
	}
	return name
}

// parseReference returns column 0 and line 1 for A1.
func parseReference(reference string) (column, line int, err error) {
	rest := strings.ToUpper(strings.ReplaceAll(reference, "$", ""))
	for ; rest != "" && rest[0] >= 'A' && rest[0] <= 'Z' && column <= maxColumns; rest = rest[1:] {
		column = 26*column + int(rest[0]-'A') + 1
	}
	if line, err = strconv.Atoi(rest); err != nil || line < 1 || column < 1 || column > maxColumns {
		return 0, 0, fmt.Errorf("it is damaged: %.20q is no cell", reference)
	}
	return column - 1, line, nil
}
