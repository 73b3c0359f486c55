package sheet

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// sampled is the shape of a row.
type sampled struct {
	line, width, filled int
	header, indexed     bool
	comment             bool // it begins with #
	reach               int  // the number of its last filled cell
	// data is set if a cell has a number other than a year, or a date; caption, if one ends with a colon.
	data, caption bool
	// numbers has a bit for each of the first 64 cells that has such data, and words for each that has something else.
	numbers, words uint64
}

var year = regexp.MustCompile(`^(?:19|20)\d\d$`)

func shapeOf(line int, cells []Cell) sampled {
	s := sampled{line: line, filled: filled(cells), indexed: indexed(cells)}
	for at, cell := range cells {
		if text := cell.Text; text != "" {
			s.reach, s.caption = at+1, s.caption || strings.HasSuffix(text, ":")
			if digits(strings.TrimPrefix(text, "-")) > 0 && strings.Trim(text, "0123456789.,-/:T") == "" && !year.MatchString(text) {
				s.data, s.numbers = true, s.numbers|1<<at
			} else {
				s.words |= 1 << at
			}
		}
	}
	return s
}

// FindHeader returns the position of the first row that is no title, among the first rows of a worksheet. Empty rows count.
func FindHeader(rows [][]string) int {
	shapes := make([]sampled, len(rows))
	for i, row := range rows {
		cells := make([]Cell, len(row))
		for at, text := range row {
			cells[at].Text = text
		}
		shapes[i] = shapeOf(i+1, cells)
	}
	return findHeader(shapes) - 1
}

// indexed reports whether only the first cells of a row are empty, as in the header that pandas and R write above row names.
func indexed(cells []Cell) bool {
	first := slices.IndexFunc(cells, func(c Cell) bool { return c.Text != "" })
	return first > 0 && filled(cells) == len(cells)-first
}

// findHeader returns the line of the first row that is no title. A title fills at most half of the columns, or not all of them
// if an empty row sets it apart.
func findHeader(rows []sampled) int {
	width, _ := usualWidth(rows)
	// Several lines that begin with # are comments. One may be a header, as "#,name" is.
	if first := slices.IndexFunc(rows, func(r sampled) bool { return !r.comment }); first > 1 || first == 1 && rows[0].width != width {
		rows = rows[first:]
	}
	full := 1
	for _, row := range rows {
		if row.width == width {
			full = max(full, row.filled)
		}
	}
	first := slices.IndexFunc(rows, func(r sampled) bool { return r.header || r.filled >= full })
	if first >= 0 && (rows[first].header || first > 0 && rows[first-1].filled == 0) {
		return rows[headerAbove(rows, first)].line
	}
	for i, row := range rows[:min(len(rows), titleRows)] {
		if 2*row.filled > full || row.indexed && row.width == width && 2*row.filled == full {
			return rows[headerAbove(rows, i)].line
		}
	}
	return 1
}

// headerAbove returns the header of the table that a wide row belongs to, or that row if only a title is above it. A row of data
// is wider than its header if it has a remark beside it, or if the header lacks a name.
func headerAbove(rows []sampled, wide int) int {
	if rows[wide].header {
		return wide
	}
	for at, row := range rows[:wide] {
		if row.filled < 2 || row.data || row.caption || row.comment {
			continue
		}
		_, between := countWithin(rows[at+1:wide], row)
		fitting, below := countWithin(rows[wide+1:], row)
		nearlyFull := 2*row.filled > rows[wide].filled
		switch {
		case numbersBelow(rows[at:wide]) >= tableRows:
			return at
		case isTitleBlock(rows[at:]):
		case (between > 0 || rows[wide].data) && 2*fitting >= below: // the table goes on below the wide row
			return at
		case row.filled > 2 && row.filled+1 == rows[wide].filled && below > 0 && fitting == below && numbersBelow(rows[wide:]) == 0: // the first row has the remark
			return at
		case nearlyFull && (rows[wide].data || row.filled > 2 && at+1 < wide && rows[at+1].filled >= row.filled):
			return at
		}
	}
	return wide
}

// From tableRows rows of numbers below a name, a block is a table. A title has at most blockRows lines such as "Author, Bob".
const tableRows, blockRows = 3, 12

// numbersBelow counts the rows after the first, if all of them have a number below one of its words. Empty rows do not count.
func numbersBelow(rows []sampled) (count int) {
	columns := rows[0].words
	for _, row := range rows[1:] {
		if row.filled > 0 {
			columns, count = columns&row.numbers, count+1
		}
	}
	if columns == 0 {
		return 0
	}
	return count
}

// isTitleBlock reports whether a wider header follows the first empty row. Two of three signs tell one from a row with a remark: it is
// wider by several cells, later rows are wider too, and it has a word above a column of numbers.
func isTitleBlock(rows []sampled) bool {
	at := slices.IndexFunc(rows, func(r sampled) bool { return r.filled == 0 })
	if at < 0 || at > blockRows {
		return false
	}
	at += max(0, slices.IndexFunc(rows[at:], func(r sampled) bool { return r.filled > 0 }))
	title, header := rows[0], rows[at]
	if header.data || header.filled <= title.filled {
		return false
	}
	var numbers, words uint64
	for _, row := range rows[at+1:] {
		numbers, words = numbers|row.numbers, words|row.words
	}
	fitting, all := countWithin(rows[at+1:], title)
	wider, used, named := header.filled > title.filled+1, fitting < all, header.words&numbers&^words != 0
	return wider && (used || named) || used && named
}

// countWithin counts the rows that stay within the columns of a header, and all that are not empty.
func countWithin(rows []sampled, header sampled) (fitting, all int) {
	for _, row := range rows {
		if row.filled == 0 {
			continue
		}
		if all++; row.reach <= header.reach && row.filled <= header.filled {
			fitting++
		}
	}
	return fitting, all
}

// Fold returns the letters and digits of a name in lower case, so that "Order ID" equals "order_id".
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}
