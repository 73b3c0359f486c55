package sheet

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// seen counts cells of one sort, and keeps the first.
type seen struct {
	count, line int
	text        string
}

func (s *seen) add(line int, text string) {
	if s.count++; s.count == 1 {
		s.line, s.text = line, fmt.Sprintf("%.40q", text)
	}
}

// readings counts the cells that can be read only in the first way, only in the second, and in both with different results.
type readings struct{ first, second, both seen }

func (r *readings) add(line int, text string, first, second, differ bool) {
	switch {
	case !second:
		r.first.add(line, text)
	case !first:
		r.second.add(line, text)
	case differ:
		r.both.add(line, text)
	}
}

// choose returns the way that more cells need; zero if none needs any.
func choose[T any](r *readings, first, second T) (none T) {
	switch {
	case r.second.count > r.first.count:
		return second
	case r.first.count > 0:
		return first
	}
	return none
}

// Tally finds out the type and the style of a column from its cells. The zero value is ready for use.
type Tally struct {
	all, numbers, dates, booleans int
	texts                         seen
	codes                         int  // digits that a number would not keep, such as 01581
	amounts, shortDates           seen // texts such as $18.00 and 1/2/24
	decimals, orders              readings
	fractions                     [2]bool // whether some number has one, with a decimal point and with a comma
	broken                        bool    // some fraction is not zero
	dateKind                      value.Kind
}

// Add counts a cell that is not empty.
func (t *Tally) Add(line int, text string) {
	t.all++
	switch {
	case t.texts.count > plainText && 2*(t.texts.count-t.amounts.count-t.shortDates.count) > t.all:
		t.texts.count++
	case len(text) < 19 && isDigits(text) && text[0] != '0': // the most common number, which says nothing about a style
		t.numbers++
	case t.addNumber(line, text), t.addDate(line, text):
	case strings.EqualFold(text, "true"), strings.EqualFold(text, "false"):
		t.booleans++
	default:
		t.texts.add(line, text)
		if bare := strings.Trim(text, "$€£¥% \u00a0"); bare != text && bare != "" && strings.Trim(bare, "0123456789.,-") == "" {
			t.amounts.add(line, text)
		} else if parts := dateParts(text); parts != nil && len(parts[4]) == 2 {
			t.shortDates.add(line, text)
		}
	}
}

// plainText is the number of texts from which a column that has mostly texts is no longer looked at.
const plainText = 1000

func (t *Tally) addNumber(line int, text string) bool {
	withPoint, point := number(text, '.')
	withComma, comma := number(text, ',')
	if !point && !comma {
		return false
	}
	t.numbers++
	t.decimals.add(line, text, point, comma, withPoint != withComma)
	if point && comma && withPoint == withComma {
		_, err := strconv.ParseInt(withPoint, 10, 64)
		if err != nil && !strings.ContainsAny(text[1:], "+-") || len(text) > 1 && text[0] == '0' { // too long, 12E45, or 007
			t.codes++
		}
		if err == nil {
			return true
		}
	}
	t.broken = t.broken || !isWhole(withPoint) && !isWhole(withComma)
	t.fractions[0] = t.fractions[0] || point && strings.ContainsAny(withPoint, ".eE")
	t.fractions[1] = t.fractions[1] || comma && strings.ContainsAny(withComma, ".eE")
	return true
}

func isWhole(number string) bool {
	x, err := strconv.ParseFloat(number, 64)
	return err == nil && x == math.Trunc(x)
}

func (t *Tally) addDate(line int, text string) bool {
	dayFirst, kind := date(text, DayFirst)
	monthFirst, other := dayFirst, kind
	if n := digits(text); n == 1 || n == 2 {
		monthFirst, other = date(text, MonthFirst)
	}
	if kind == value.KindNull && other == value.KindNull {
		return false
	}
	t.dates++
	t.dateKind = max(t.dateKind, kind, other)
	t.orders.add(line, text, kind != value.KindNull, other != value.KindNull, dayFirst != monthFirst)
	return true
}

// mostly reports whether so many cells are of one type that the others are mistakes: nine of ten, or all but one.
func (t *Tally) mostly(n int) bool { return n > 0 && (10*n >= 9*t.all || n >= 3 && n == t.all-1) }

// Kind returns the type of the column in a style.
func (t *Tally) Kind(s Style) value.Kind {
	switch {
	case t.mostly(t.booleans):
		return value.KindBool
	case t.mostly(t.dates):
		return t.dateKind
	case !t.mostly(t.numbers) || t.codes > 0:
		return value.KindString
	case s.Decimal == ',' && t.fractions[1], s.Decimal != ',' && t.fractions[0]:
		return value.KindFloat
	}
	return value.KindInt
}

// AllWhole reports whether all numbers are whole, however they are written.
func (t *Tally) AllWhole() bool { return !t.broken }

// WhyText says why a column is text although it looks like something else; "" if it does not.
func (t *Tally) WhyText() string {
	switch {
	case 2*t.amounts.count > t.texts.count:
		return fmt.Sprintf("its numbers have a unit, as %s in line %d", t.amounts.text, t.amounts.line)
	case 2*t.shortDates.count > t.texts.count:
		return fmt.Sprintf("%s in line %d has no year of four digits", t.shortDates.text, t.shortDates.line)
	case t.codes == 0 && t.texts.count > 0 && 2*t.texts.count <= t.all:
		return fmt.Sprintf("line %d has %s", t.texts.line, t.texts.text)
	}
	return ""
}

// Evidence returns the style as far as the cells show it.
func (t *Tally) Evidence() Style {
	return Style{choose[byte](&t.decimals, '.', ','), choose(&t.orders, DayFirst, MonthFirst)}
}

// Or fills what is unknown from another style.
func (s Style) Or(other Style) Style {
	return Style{cmp.Or(s.Decimal, other.Decimal), cmp.Or(s.Order, other.Order)}
}

// Doubt returns a cell that a style leaves ambiguous; line 0 if there is none. Numbers such as 1.234 count only if points
// between thousands are likely.
func (t *Tally) Doubt(s Style, pointsGroup bool) (line int, why string) {
	if n := t.decimals.both; s.Decimal == 0 && n.count > 0 && (pointsGroup || strings.Contains(n.text, ",")) {
		return n.line, n.text + " may have a decimal mark or a mark between thousands: say --decimal point or --decimal comma"
	}
	if d := t.orders.both; s.Order == 0 && d.count > 0 {
		return d.line, d.text + " may begin with the day or with the month: say --dates dmy or --dates mdy"
	}
	return 0, ""
}
