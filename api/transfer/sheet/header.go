package sheet

import (
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// sampled is the shape of a row.
type sampled struct {
	line, end       int // a quote may span lines
	width, filled   int
	header, indexed bool
	// comment is set if it begins with #, and prose if a space follows that.
	comment, prose bool
	reach          int // the number of its last filled cell
	// numbers has a bit for each of the first 64 cells that has a date or a number other than a year, and words for each that has something else.
	numbers, words uint64
}

var year = regexp.MustCompile(`^(?:19|20)\d\d$`)

func shapeOf(line int, cells []Cell) sampled {
	s := sampled{line: line, end: line, width: len(cells), filled: filled(cells), indexed: indexed(cells)}
	for at, cell := range cells {
		if text := cell.Text; text != "" {
			s.reach = at + 1
			if digits(strings.TrimPrefix(text, "-")) > 0 && strings.Trim(text, "0123456789.,-/:T") == "" && !year.MatchString(text) {
				s.numbers |= 1 << at
			} else if !slices.Contains([]string{"NA", "NULL", "null", `\N`, "NaN", "nan"}, text) {
				s.words |= 1 << at
			}
		}
	}
	return s
}

// Header says in which line a table's header is.
type Header struct {
	Line int
	// Rival is another line that may be the header, so that the user must decide; 0 for none.
	Rival int
}

// FindHeader finds the header among the first rows of a worksheet, which count from 1. Empty rows count.
func FindHeader(rows [][]string) Header {
	shapes := make([]sampled, len(rows))
	for i, row := range rows {
		cells := make([]Cell, len(row))
		for at, text := range row {
			cells[at].Text = text
		}
		shapes[i] = shapeOf(i+1, cells)
	}
	return findHeader(shapes)
}

// indexed reports whether only the first cells of a row are empty, as in the header that pandas and R write above row names.
func indexed(cells []Cell) bool {
	first := slices.IndexFunc(cells, func(c Cell) bool { return c.Text != "" })
	return first > 0 && filled(cells) == len(cells)-first
}

// A title has at most blockRows lines with several cells, such as "Author, Bob".
const blockRows = 4

// findHeader returns the first row with several cells below the comments. If that row is narrower than the table, it is a title if an empty
// row sets it apart, and otherwise in doubt.
func findHeader(rows []sampled) Header {
	width, _ := usualWidth(rows)
	rows = slices.DeleteFunc(slices.Clone(rows), func(r sampled) bool { return r.filled == 0 })
	if at := slices.IndexFunc(rows, func(r sampled) bool { return r.header }); at >= 0 {
		return Header{Line: rows[at].line}
	}
	if at := slices.IndexFunc(rows, func(r sampled) bool { return !r.comment }); at > 0 {
		switch last := rows[at-1]; {
		case last.width != width || width == 1 && last.prose:
			rows = rows[at:]
		case at > 1 || last.prose:
			return Header{last.line, rows[at].line}
		}
	}
	if len(rows) == 0 {
		return Header{Line: 1}
	}
	first := slices.IndexFunc(rows, func(r sampled) bool { return r.filled > 1 || r.indexed && r.width == 2 })
	if first < 0 {
		return Header{Line: rows[0].line}
	}
	row, below := rows[first], rows[first+1:]
	if first > 0 && !apart(rows, first) && !mostly(below, func(r sampled) bool { return r.filled > 1 }) || first >= titleRows {
		return Header{rows[0].line, row.line} // a table of one column may have a remark
	}
	if len(below) > 1 && 2*row.filled <= below[0].filled && !row.indexed && below[0].numbers == 0 && below[0].namesNumbers(below[1:]) {
		return Header{Line: below[0].line} // the row above it names groups of columns
	}
	for at := first + 1; at <= first+blockRows && at < len(rows); at++ {
		if next := rows[at]; apart(rows, at) && next.numbers == 0 && next.filled > 1 {
			isTable := at > first+2 && row.namesNumbers(rows[first+1:at])
			switch after := rows[at+1:]; {
			case !isTable && next.filled > row.filled && mostly(after, row.isNarrowerThan) && (next.filled > row.filled+1 || next.namesNumbers(after)):
				return Header{Line: next.line}
			case next.filled > row.filled, next.namesNumbers(after):
				return Header{row.line, next.line}
			}
			break
		}
	}
	if at := slices.IndexFunc(below, row.isNarrowerThan); at >= 0 && (mostly(below, row.isNarrowerThan) || at == 0 && below[0].numbers == 0) {
		return Header{row.line, below[at].line}
	}
	if len(below) > 1 && below[0].numbers == 0 { // it may be the header below a title, or a row of units
		if named := below[0].namedNumbers(below[1:]); named > 1 || named == 1 && row.filled < below[0].filled && !row.indexed {
			return Header{row.line, below[0].line}
		}
	}
	return Header{Line: row.line}
}

// apart reports whether an empty row precedes one of the rows that are not empty.
func apart(rows []sampled, at int) bool { return rows[at].line > rows[at-1].end+1 }

// isNarrowerThan reports whether a row, as a header, would leave the last cell of another without a name, or half of its cells.
func (s sampled) isNarrowerThan(other sampled) bool {
	return other.reach > s.reach || 2*s.filled <= other.filled && !s.indexed
}

func (s sampled) namesNumbers(below []sampled) bool { return s.namedNumbers(below) > 0 }

// namedNumbers counts the words of a row above columns in which the other rows have only numbers.
func (s sampled) namedNumbers(below []sampled) int {
	var numbers, words uint64
	for _, row := range below {
		numbers, words = numbers|row.numbers, words|row.words
	}
	return bits.OnesCount64(s.words & numbers &^ words)
}

// mostly reports whether more than half of the rows meet a condition.
func mostly(rows []sampled, meets func(sampled) bool) bool {
	return 2*len(slices.DeleteFunc(slices.Clone(rows), meets)) < len(rows)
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
