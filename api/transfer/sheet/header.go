package sheet

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// sampled is the shape of a row.
type sampled struct {
	line, end       int // a quote may span lines
	width, filled   int
	spaced          bool // a space follows a separator, as one follows the comma of a sentence
	keyed           bool // a cell matches keyName
	header, indexed bool
	// comment is set if it begins with #, and prose if a space follows that.
	comment, prose bool
	reach          int // the number of its last filled cell
	// numbers has a bit for each of the first 64 cells that has a date or a number other than a year, and words for each that has something else.
	numbers, words uint64
}

var (
	year = regexp.MustCompile(`^(?:19|20)\d\d$`)
	// keyName matches what most tables have a column for. A header without it only causes a question.
	keyName = regexp.MustCompile(`^(?i:id|name)$|\p{Ll}I[dD]$|_(?i:id)$`)
)

func shapeOf(line int, cells []Cell) sampled {
	s := sampled{line: line, end: line, width: len(cells), filled: filled(cells), indexed: indexed(cells)}
	for at, cell := range cells {
		if text := cell.Text; text != "" {
			s.keyed = s.keyed || line <= titleRows && keyName.MatchString(text)
			s.reach, s.spaced = at+1, s.spaced || at > 0 && cell.spaced
			if digits(strings.TrimLeft(text, "+-")) > 0 && strings.Trim(text, "0123456789.,+-/:T") == "" && !year.MatchString(text) {
				s.numbers |= 1 << at
			} else if !slices.Contains([]string{"NA", "NULL", "null", `\N`, "NaN", "nan", "inf"}, text) {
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
	shapes, width := make([]sampled, len(rows)), 0
	for _, row := range rows {
		width = max(width, len(row))
	}
	for i, row := range rows {
		cells := make([]Cell, width)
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

// findHeader returns the first row with several cells below the comments. A row of words shortly below it may be the header too. That one is
// taken if it is clearly wider, and otherwise the user must decide.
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
	if first < 0 && len(rows) > 2 && apart(rows, 1) && !apart(rows, 2) && rows[1].numbers == 0 {
		return Header{rows[0].line, rows[1].line}
	} else if first < 0 {
		return Header{Line: rows[0].line}
	}
	row, below := rows[first], rows[first+1:]
	for at := first + 1; at <= first+blockRows && at < len(rows); at++ {
		next, after := rows[at], rows[at+1:]
		if next.numbers != 0 || next.filled < 2 || at > first+1 && !apart(rows, at) {
			continue
		}
		wider := next.filled > row.filled && mostly(after, row.isNarrowerThan) && !(at > first+2 && row.namesNumbers(rows[first+1:at]))
		switch named := next.namesNumbers(after); {
		case wider && apart(rows, at) && (named || next.filled > row.filled+1), named && 2*row.filled <= next.filled && at == first+1 && !row.indexed:
			return Header{Line: next.line}
		case named && !wider, next.filled > row.filled && apart(rows, at), at == first+1 && len(after) > 0 && (apart(rows, at) && !apart(rows, at+1) || row.spaced && !next.spaced):
			return Header{row.line, next.line}
		}
	}
	// Lines of one cell may be the table itself, unless an empty row, an id or the numbers below show its header.
	if first > 0 && (!apart(rows, first) && !row.keyed && !row.namesNumbers(below) || !mostly(below, func(r sampled) bool { return r.filled > 1 })) && (len(below) > 0 || !apart(rows, first)) || first >= titleRows {
		return Header{rows[0].line, row.line}
	}
	if at := slices.IndexFunc(below, row.isNarrowerThan); at >= 0 && (mostly(below, row.isNarrowerThan) || at == 0 && below[0].numbers == 0) {
		return Header{row.line, below[at].line}
	}
	return Header{Line: row.line}
}

// apart reports whether an empty row precedes one of the rows that are not empty.
func apart(rows []sampled, at int) bool { return rows[at].line > rows[at-1].end+1 }

// isNarrowerThan reports whether a row, as a header, would leave the last cell of another without a name, or half of its cells.
func (s sampled) isNarrowerThan(other sampled) bool {
	return other.width > s.width || other.reach > s.reach || 2*s.filled <= other.filled && !s.indexed
}

// namesNumbers reports whether a row has a word above a column in which the other rows have only numbers.
func (s sampled) namesNumbers(below []sampled) bool {
	var numbers, words uint64
	for _, row := range below {
		numbers, words = numbers|row.numbers, words|row.words
	}
	return s.words&numbers&^words != 0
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
