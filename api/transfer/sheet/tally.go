package sheet

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/graph/value"
)

// Place is where a column first has a cell of some sort. Its Line is 0 if it has none.
type Place struct {
	Line int
	Text string
}

// Note keeps a cell if it is the first.
func (p *Place) Note(line int, text string) {
	if p.Line == 0 {
		*p = Place{line, strings.Clone(text)}
	}
}

// readings has the cells that can be read only in the first way, only in the second, and in both with different results.
type readings struct{ first, second, both Place }

func (r *readings) add(line int, text string, first, second, differ bool) {
	switch {
	case !second:
		r.first.Note(line, text)
	case !first:
		r.second.Note(line, text)
	case differ:
		r.both.Note(line, text)
	}
}

// choose returns the one way in which all cells can be read, or else the zero value.
func choose[T any](r *readings, first, second T) (none T) {
	switch {
	case r.first.Line > 0 && r.second.Line == 0:
		return first
	case r.second.Line > 0 && r.first.Line == 0:
		return second
	}
	return none
}

// Tally finds out the type and the style of a column from its cells. The zero value is ready for use.
type Tally struct {
	// Given is what the user has said of the style. Exact is for a file of a program that spells each value in one way.
	// Both are set before the first cell is added.
	Given Style
	Exact bool

	// Marked is the first number with a comma or with groups of digits. It may be a list or a phone number as well.
	Marked Place
	// Text is the first cell that is neither a number, a date nor a truth value.
	Text Place
	// Figure is the first cell that no column would be named like: a value of a type, or digits without a letter.
	// LastWord is the line of the last other cell.
	Figure   Place
	LastWord int

	all, numbers, nonFinite, dates, booleans int
	fractions                                [2]bool // whether some number has one, with a decimal point and with a comma
	decimals, orders                         readings
	dateKind                                 value.Kind
	// A code has digits that no number would keep, as 01581 has. An inexact number would be rounded as a double.
	code, inexact, localDate Place
	// odd is a date that may be a version or a code, or whose marks are not dateMark, which the first of those with an order has.
	odd      Place
	dateMark byte
}

// plainText is the number of cells from which a column that has nothing but texts is no longer looked at.
const plainText = 1000

// nonFinite has the spellings of pandas, R and Java. They are numbers only beside others.
var nonFinite = []string{"inf", "Inf", "Infinity", "NaN", "nan"}

// Add counts a cell that is not empty.
func (t *Tally) Add(line int, text string) {
	t.all++
	switch {
	case t.all > plainText && t.Figure.Line == 0:
		return
	case len(text) <= exactDigits && isDigits(text) && text[0] != '0': // the most common number, which says nothing about a style
		t.numbers++
	case t.addNumber(line, text):
		t.numbers++
	case slices.Contains(nonFinite, strings.TrimPrefix(text, "-")):
		t.nonFinite++
	case t.addDate(line, text):
		t.dates++
	case strings.EqualFold(text, "true"), strings.EqualFold(text, "false"):
		t.booleans++
	default:
		t.Text.Note(line, text)
		if strings.ContainsFunc(text, unicode.IsLetter) || !strings.ContainsFunc(text, unicode.IsDigit) {
			t.LastWord = line
			return
		}
	}
	t.Figure.Note(line, text)
}

// IsUniform reports whether all cells are numbers, all are dates, or all are truth values.
func (t *Tally) IsUniform() bool { return max(t.numbers+t.nonFinite, t.dates, t.booleans) == t.all }

// Fits reports whether one of the added cells has the type of most. Parsers accept more, such as 2024 for a date and 1 for true.
func (t *Tally) Fits(text string) bool {
	if t.IsUniform() {
		return true
	}
	alone := Tally{Given: t.Given}
	alone.Add(1, text)
	return alone.numbers+alone.nonFinite > 0 && t.mostly(t.numbers+t.nonFinite) || alone.dates > 0 && t.mostly(t.dates) || alone.booleans > 0 && t.mostly(t.booleans)
}

// addNumber reports whether a text can be read as a number.
func (t *Tally) addNumber(line int, text string) bool {
	text = Narrow(text)
	withPoint, point := number(text, '.')
	withComma, comma := number(text, ',')
	point = point && t.Given.Decimal != ','
	comma = comma && t.Given.Decimal != '.'
	if !point && !comma {
		return false
	} else if _, err := netip.ParseAddr(text); err == nil {
		return false
	}
	t.decimals.add(line, text, point, comma, withPoint != withComma)
	t.fractions[0] = t.fractions[0] || point && strings.ContainsAny(withPoint, ".eE")
	t.fractions[1] = t.fractions[1] || comma && strings.ContainsAny(withComma, ".eE")
	plain := withPoint
	if !point {
		plain = withComma
	}
	if plain != text {
		t.Marked.Note(line, text)
	}
	bare := strings.TrimPrefix(plain, "-")
	if _, err := strconv.ParseInt(plain, 10, 64); digits(bare) > 1 && bare[0] == '0' || err != nil && !strings.Contains(bare, ".") && (digits(bare) > 1 || !strings.ContainsAny(bare, "+-")) { // too long, or 12E45
		t.code.Note(line, text)
	} else if isRounded(bare) {
		t.inexact.Note(line, text)
	}
	return true
}

// exactDigits is the length up to which every integer and every decimal fraction survives as a double.
const exactDigits = 15

// isRounded reports whether a double has other digits than a number without a sign.
func isRounded(number string) bool {
	if len(number) <= exactDigits && !strings.ContainsAny(number, "eE") {
		return false
	}
	significant := func(text string) string {
		mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
		return strings.Trim(strings.Replace(mantissa, ".", "", 1), "0")
	}
	x, _ := strconv.ParseFloat(number, 64) // an infinity has other digits
	written := significant(number)
	return written != significant(strconv.FormatFloat(x, 'e', len(written)-1, 64))
}

var (
	// noDate matches phone numbers, and ranges of times such as 10:00-11:30.
	noDate = regexp.MustCompile(`^\d+( \d+[-./, ]|[-./]\d+[, ])\d+$| \d\d?:\d\d ?([AaPp][Mm])?-`)
	// clearDate matches the spellings that no version or code has: ISO 8601, a month's name, and a year from 1500 with slashes or two digits for day and month.
	clearDate = regexp.MustCompile(`^(\d{4}-\d\d-\d\d|.{0,4}\pL|(\d\d?/\d\d?/|\d\d[-.] ?\d\d[-.] ?)(1[5-9]|2[01])\d\d|(1[5-9]|2[01])\d\d(/|-\pL))`)
)

func (t *Tally) addDate(line int, text string) bool {
	dayFirst, kind := date(text, cmp.Or(t.Given.Order, DayFirst))
	monthFirst, other := dayFirst, kind
	if n := digits(text); t.Given.Order == 0 && (n == 1 || n == 2) {
		monthFirst, other = date(text, MonthFirst)
	}
	if kind == value.KindNull && other == value.KindNull || t.Exact && dayFirst != text || text != dayFirst && noDate.MatchString(text) {
		return false
	}
	t.dateKind = max(t.dateKind, kind, other)
	if max(kind, other) != value.KindDateTime {
		t.localDate.Note(line, text)
	}
	if n := digits(text); (n == 1 || n == 2) && digits(text[n+1:]) > 0 {
		t.dateMark = cmp.Or(t.dateMark, text[n])
		if text[n] != t.dateMark {
			t.odd.Note(line, text)
		}
	}
	if text != dayFirst && !clearDate.MatchString(text) {
		t.odd.Note(line, text)
	}
	t.orders.add(line, text, kind != value.KindNull, other != value.KindNull, dayFirst != monthFirst)
	return true
}

// mostly reports whether so many cells are of one type that the user is asked about the others: nine of ten, or all but one.
func (t *Tally) mostly(n int) bool {
	return n > 0 && (n == t.all || !t.Exact && (10*n >= 9*t.all || n >= 3 && n == t.all-1))
}

// Cells returns the number of cells that were added.
func (t *Tally) Cells() int { return t.all }

// Kind returns the type of the column. If it is text although most cells look like something else, why tells the reason.
func (t *Tally) Kind() (kind value.Kind, why string) {
	asText := func(p Place, reason string) (value.Kind, string) {
		return value.KindString, fmt.Sprintf("%.40q in line %d %s", p.Text, p.Line, reason)
	}
	isNumber := t.numbers > 0 && t.mostly(t.numbers+t.nonFinite)
	switch {
	case t.mostly(t.booleans):
		return value.KindBool, ""
	case t.mostly(t.dates) && t.dateKind == value.KindDateTime && t.localDate.Line > 0:
		return asText(t.localDate, "has no time zone, unlike other values")
	case t.mostly(t.dates):
		return t.dateKind, ""
	case !isNumber && t.Text.Line > 0 && t.Figure.Line > 0 && (t.LastWord == 0 || 2*(t.numbers+t.dates) >= t.all):
		return asText(t.Text, "is neither a number nor a date with a year of four digits")
	case !isNumber, t.Exact && t.Marked.Line > 0:
		return value.KindString, ""
	case t.code.Line > 0:
		return asText(t.code, "would change as a number")
	case t.nonFinite == 0 && !t.fractions[0] && t.Style().Decimal != ',', t.nonFinite == 0 && !t.fractions[1] && t.Style().Decimal == ',':
		return value.KindInt, ""
	case t.inexact.Line > 0:
		return asText(t.inexact, "would be rounded as a double")
	}
	return value.KindFloat, ""
}

// Style returns the given style, and what it lacks as far as the cells leave only one.
func (t *Tally) Style() Style {
	return Style{cmp.Or(t.Given.Decimal, choose[byte](&t.decimals, '.', ',')), cmp.Or(t.Given.Order, choose(&t.orders, DayFirst, MonthFirst))}
}

// Doubt returns a cell that the style leaves ambiguous, and the question. Numbers such as 1.234 count only if points may stand between thousands.
func (t *Tally) Doubt(pointsGroup, isDeclared bool) (Place, string) {
	style := t.Style()
	if p := cmp.Or(t.decimals.both, t.decimals.second); style.Decimal == 0 && p.Line > 0 && (pointsGroup || t.Marked.Line > 0) {
		return p, "may have a decimal mark or a mark between thousands, or be a list: say --decimal point or --decimal comma"
	}
	if p := cmp.Or(t.orders.both, t.orders.second); style.Order == 0 && p.Line > 0 {
		return p, "may begin with the day or with the month: say --dates dmy or --dates mdy"
	}
	if t.odd.Line > 0 && t.Given.Order == 0 && (!isDeclared || t.orders.both.Line > 0) {
		return t.odd, "may be a version or a code, or a date in another order than the others: say --dates dmy or --dates mdy"
	}
	return Place{}, ""
}
