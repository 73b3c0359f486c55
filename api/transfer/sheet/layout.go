package sheet

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
)

// How much of a file shows its layout.
const (
	sampleBytes = 256 << 10
	sampleRows  = 200
	titleRows   = 30
)

// Layout says where a table's cells are. What is zero is found out.
type Layout struct {
	Separator  byte
	HeaderLine int
	// Names stand for the header of a table that has none. If it has one, HeaderLine says where, and they replace it.
	Names []string
	// IsHeader recognizes a cell that only a header has. The rows below such a header are never mended.
	IsHeader func(cell string) bool
}

// sampled is the shape of a row.
type sampled struct {
	line, width, filled int
	header, indexed     bool
	comment             bool // it begins with #
	reach               int  // the number of its last filled cell
	// data is set if a cell has a number other than a year, or a date; caption, if one ends with a colon.
	data, caption bool
}

var year = regexp.MustCompile(`^(?:19|20)\d\d$`)

func shapeOf(line int, cells []Cell) sampled {
	s := sampled{line: line, filled: filled(cells), indexed: indexed(cells)}
	for at, cell := range cells {
		if text := cell.Text; text != "" {
			s.reach, s.caption = at+1, s.caption || strings.HasSuffix(text, ":")
			s.data = s.data || digits(strings.TrimPrefix(text, "-")) > 0 && strings.Trim(text, "0123456789.,-/:T") == "" && !year.MatchString(text)
		}
	}
	return s
}

// separatorLine tells Excel the separator.
var separatorLine = regexp.MustCompile(`^"?(?i:sep)=([[:ascii:]])"?[\r\n]`)

// Open reads a text in UTF-8 up to the end of its header.
func Open(text io.Reader, l Layout) (*Reader, error) {
	in := bufio.NewReaderSize(text, sampleBytes)
	head, err := in.Peek(sampleBytes)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if told := separatorLine.FindSubmatch(head); told != nil && l.Separator == 0 {
		l.Separator = told[1][0]
	}
	if l.Separator == 0 {
		l.Separator = l.findSeparator(head)
	}
	if l.Names != nil {
		return l.openNamed(in)
	}
	if l.HeaderLine == 0 {
		l.HeaderLine = findHeader(l.sample(head, l.Separator))
	}
	r := &Reader{lines: Lines(in), Separator: l.Separator}
	for err = nil; err == nil && r.read < l.HeaderLine-1; {
		_, err = r.line()
	}
	if err == nil {
		err = r.row()
	}
	if err == io.EOF || err == nil && filled(r.cells) == 0 {
		return nil, fmt.Errorf("line %d has no header", l.HeaderLine)
	} else if err != nil {
		return nil, err
	}
	r.cells, r.joins = joinOptions(r.cells), l.Separator == ','
	for i, cell := range r.cells {
		if !utf8.ValidString(cell.Text) {
			return nil, record.Faultf(r.Line, i+1, "%.40q is not UTF-8", cell.Text)
		}
		r.HeaderQuoted = append(r.HeaderQuoted, cell.Quoted)
		r.Header, r.joins = append(r.Header, cell.Text), r.joins && !cell.spaced && !l.IsHeader(cell.Text)
	}
	return r, nil
}

// openNamed returns a reader of a table whose names are given.
func (l Layout) openNamed(in io.Reader) (*Reader, error) {
	r := &Reader{lines: Lines(in), Separator: l.Separator, Header: l.Names, Line: l.HeaderLine}
	for r.read < l.HeaderLine {
		if _, err := r.line(); err == io.EOF {
			return nil, fmt.Errorf("line %d has no header", l.HeaderLine)
		} else if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// SplitNames returns the names in a header that stands by itself.
func SplitNames(header string) ([]string, error) {
	r, err := Open(strings.NewReader(header), Layout{HeaderLine: 1, IsHeader: func(string) bool { return false }})
	if err != nil {
		return nil, err
	}
	return r.Header, nil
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

// openOptions is the beginning of a name such as id:ID{label:A,id-type:long}, which is written without quotes.
var openOptions = regexp.MustCompile(`:[\w()]+\{[^{}]*$`)

func joinOptions(cells []Cell) (joined []Cell) {
	for _, cell := range cells {
		if n := len(joined) - 1; n >= 0 && !joined[n].Quoted && strings.HasSuffix(cell.Text, "}") && openOptions.MatchString(joined[n].Text) {
			joined[n].Text += "," + cell.Text
		} else {
			joined = append(joined, cell)
		}
	}
	return joined
}

func (l Layout) sample(head []byte, separator byte) (rows []sampled) {
	r := &Reader{lines: Lines(bytes.NewReader(head)), Separator: separator}
	for len(rows) < sampleRows {
		if err := r.row(); errors.As(err, new(*record.Fault)) {
			continue
		} else if err != nil {
			break
		}
		if r.Line >= l.HeaderLine {
			header := len(rows) < titleRows && slices.ContainsFunc(joinOptions(r.cells), func(c Cell) bool { return l.IsHeader(c.Text) })
			comment := len(r.cells) > 0 && !r.cells[0].Quoted && strings.HasPrefix(r.cells[0].Text, "#")
			shape := shapeOf(r.Line, r.cells)
			shape.width, shape.header, shape.comment = len(r.cells), header, comment
			rows = append(rows, shape)
		}
	}
	return rows
}

// findSeparator returns the one that makes the best table: without lines of one field below its header; of those the one that
// begins first; of those the largest. If none makes a table, there is one column.
func (l Layout) findSeparator(head []byte) byte {
	best, highest := byte(','), []int(nil)
	for _, separator := range []byte("\t;,|") {
		rows := l.sample(head, separator)
		width, count := usualWidth(rows)
		header, unsplit := findHeader(rows), 0
		if slices.ContainsFunc(rows, func(r sampled) bool { return r.line == header && r.width == 1 }) {
			continue
		}
		for _, row := range rows {
			if row.line >= header && row.width == 1 {
				unsplit += row.filled
			}
		}
		if rank := []int{-unsplit, -header, count * width}; width > 1 && slices.Compare(rank, highest) > 0 {
			best, highest = separator, rank
		}
	}
	return best
}

// usualWidth returns the most frequent number of fields, and how many rows have it. Lines of one field above the others count
// only if they are too many for a title.
func usualWidth(rows []sampled) (width, count int) {
	counts := map[int]int{}
	if first := slices.IndexFunc(rows, func(r sampled) bool { return r.width > 1 }); first > 0 && first < min(titleRows, len(rows)-1) {
		rows = rows[first:]
	}
	for _, row := range rows {
		if row.filled == 0 {
			continue
		}
		if counts[row.width]++; counts[row.width] > count {
			width, count = row.width, counts[row.width]
		}
	}
	return width, count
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
		case (between > 0 || rows[wide].data) && 2*fitting >= below: // the table goes on below the wide row
			return at
		case nearlyFull && (rows[wide].data || row.filled > 2 && at+1 < wide && rows[at+1].filled >= row.filled):
			return at
		}
	}
	return wide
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
