package source

import (
	"math"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Sums show which rows have totals. They are computed before a column has its style, so for a decimal point and for a comma.

// readingsOf returns a cell's number in both styles; 0 for none.
func readingsOf(text string) (numbers [2]float64) {
	for i, mark := range []byte(".,") {
		numbers[i], _ = strconv.ParseFloat(sheet.Style{Decimal: mark}.Plain(value.KindFloat, text), 64)
	}
	return numbers
}

func plus(a, b [2]float64) [2]float64 { return [2]float64{a[0] + b[0], a[1] + b[1]} }

func isSum(cell, above [2]float64) bool {
	equals := func(i int) bool { return math.Abs(above[i]-cell[i]) < 1e-9*math.Abs(cell[i]) }
	return equals(0) || equals(1)
}

// sum adds up the numbers of a column, with a decimal point and with a comma. last is the latest, which is not in above yet.
type sum struct {
	above, last     [2]float64
	lastLine, terms int // terms counts all but zeros
}

func (s *sum) add(line int, text string) {
	if text[0] > '9' {
		return
	}
	s.above = plus(s.above, s.last)
	s.last = readingsOf(text)
	s.lastLine = line
	if s.last != [2]float64{} {
		s.terms++
	}
}

// endsIn reports whether a line has the sum of three or more numbers above it. Two are too often so by chance, as 1, 2 and 3.
func (s *sum) endsIn(line int) bool {
	return s.lastLine == line && s.terms > 3 && isSum(s.last, s.above)
}

// totalsProof decides which rows --totals skip leaves out. A word is not enough, since Suma is also a name.
type totalsProof struct {
	key *column
	// lastLine is that of the table's last row; 0 if that is not known.
	lastLine int
	// group has the sums of the columns since the last row of totals, and all since the beginning. groupRows counts the rows in group.
	group, all [][2]float64
	groupRows  int
}

// next reports whether a row has totals, and otherwise adds it to the sums. hasWord says that a cell is a word for totals.
// Such a row must also lack its id, or have a sum, or be the last one.
func (p *totalsProof) next(line int, cells []sheet.Cell, hasWord bool) bool {
	lacksID := p.key != nil && cells[p.key.at].Text == ""
	if hasWord && (lacksID || line == p.lastLine || p.hasSum(cells)) {
		clear(p.group)
		p.groupRows = 0
		return true
	}
	for at, cell := range cells {
		numbers := readingsOf(cell.Text)
		p.group[at] = plus(p.group[at], numbers)
		p.all[at] = plus(p.all[at], numbers)
	}
	p.groupRows++
	return false
}

// hasSum takes the number of a single row for a sum only in a row with a gap.
func (p *totalsProof) hasSum(cells []sheet.Cell) bool {
	if p.groupRows == 1 && !slices.ContainsFunc(cells, func(c sheet.Cell) bool { return c.Text == "" }) {
		return false
	}
	for at, cell := range cells {
		numbers := readingsOf(cell.Text)
		if (p.key == nil || at != p.key.at) && (isSum(numbers, p.group[at]) || isSum(numbers, p.all[at])) {
			return true
		}
	}
	return false
}
