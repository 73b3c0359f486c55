package fn

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// field is a part of a date or time that a text can give.
type field uint8

const (
	era field = iota
	yearOfEra
	year
	weekYear
	julianDay
	quarter
	month
	week
	weekOfMonth
	alignedWeek // of the month: its days 1 to 7 are the first
	ordinalDay
	day
	weekday // from 1 for Sunday
	afternoon
	hour
	clockHour // 1 to 24
	halfHour  // 0 to 11
	halfClockHour
	minute
	second
	nanosecond
	milliOfDay
	nanoOfDay
	offset
	fieldCount
)

var fieldOfLetter = map[byte]field{
	'G': era, 'y': yearOfEra, 'u': year, 'Y': weekYear, 'g': julianDay, 'Q': quarter, 'q': quarter, 'M': month, 'L': month, 'w': week,
	'W': weekOfMonth, 'F': alignedWeek, 'D': ordinalDay, 'd': day, 'E': weekday, 'e': weekday, 'c': weekday, 'a': afternoon, 'H': hour,
	'k': clockHour, 'K': halfHour, 'h': halfClockHour, 'm': minute, 's': second, 'S': nanosecond, 'n': nanosecond, 'A': milliOfDay, 'N': nanoOfDay,
}

// fields are what a text has given so far.
type fields struct {
	values [fieldCount]int64
	given  [fieldCount]bool
	zone   namedZone
}

// set reports false if the field has another value already.
func (f *fields) set(which field, n int64) bool {
	if f.given[which] && f.values[which] != n {
		return false
	}
	f.values[which] = n
	f.given[which] = true
	return true
}

// scanner reads a text. A copy of it is a point to return to.
type scanner struct {
	fields
	rest string
}

// parseByPattern reads a value of a temporal kind, or a duration. Its errors are for the author of the query.
func parseByPattern(kind value.Kind, text, pattern string) (value.Value, error) {
	if kind == value.KindDuration {
		return parseDuration(text, pattern)
	}
	elements, err := compile(pattern)
	if err != nil {
		return value.Null, err
	}
	s := scanner{rest: text}
	if !s.all(elements) || s.rest != "" {
		return value.Null, mismatch(text, pattern, s.rest)
	}
	v, err := s.resolve(kind)
	if err != nil {
		return value.Null, fmt.Errorf("%.80q with the pattern %.80q is no %s: %w", text, pattern, kind, err)
	}
	return v, nil
}

func mismatch(text, pattern, rest string) error {
	return fmt.Errorf("%.80q does not match the pattern %.80q at %.20q", text, pattern, rest)
}

// all reads elements. A section in brackets that does not match is skipped.
func (s *scanner) all(elements []element) bool {
	var sections []scanner
	for i := 0; i < len(elements); i++ {
		switch e := &elements[i]; {
		case e.letter == '[':
			sections = append(sections, *s)
		case e.letter == ']':
			sections = sections[:len(sections)-1]
		case s.padded(e):
		case len(sections) == 0:
			return false
		default:
			*s = sections[len(sections)-1]
			sections = sections[:len(sections)-1]
			i = endOfSection(elements, i)
		}
	}
	return true
}

// endOfSection returns the position of the bracket that closes the section around an element.
func endOfSection(elements []element, i int) int {
	for depth := 1; depth > 0; {
		i++
		switch elements[i].letter {
		case '[':
			depth++
		case ']':
			depth--
		}
	}
	return i
}

func (s *scanner) padded(e *element) bool {
	if e.width == 0 {
		return s.one(e)
	}
	if len(s.rest) < e.width {
		return false
	}
	after := s.rest[e.width:]
	s.rest = strings.TrimLeft(s.rest[:e.width], " ")
	if !s.one(e) || s.rest != "" {
		return false
	}
	s.rest = after
	return true
}

func (s *scanner) one(e *element) bool {
	switch {
	case e.letter == 0:
		return s.skip(e.literal)
	case e.most > 0:
		return s.number(e)
	case e.letter == 'V' || e.letter == 'z':
		return s.zoneName(e.letter == 'z')
	case strings.IndexByte("OXxZ", e.letter) >= 0:
		seconds, ok := s.offsetOf(e.token)
		return ok && s.set(offset, seconds)
	}
	return s.name(fieldOfLetter[e.letter], e.count)
}

func (s *scanner) skip(literal string) (found bool) {
	s.rest, found = strings.CutPrefix(s.rest, literal)
	return found
}

// leadingDigits counts the digits at the start of a text, up to a maximum.
func leadingDigits(text string, most int) (count int) {
	for count < min(most, len(text)) && text[count] >= '0' && text[count] <= '9' {
		count++
	}
	return count
}

func (s *scanner) number(e *element) bool {
	negative := e.signs != noSign && s.skip("-")
	positive := !negative && e.signs == plusWhenLonger && s.skip("+")
	length := leadingDigits(s.rest, e.most+e.reserved)
	if length < e.least {
		return false
	}
	length = max(e.least, length-e.reserved)
	n, err := strconv.ParseInt(s.rest[:length], 10, 64)
	if err != nil || negative && n == 0 || e.signs == plusWhenLonger && !negative && positive != (length > e.least) {
		return false
	}
	s.rest = s.rest[length:]
	which := fieldOfLetter[e.letter]
	switch {
	case negative:
		n = -n
	case e.letter == 'S':
		n = asNanoseconds(n, length)
	case e.count == 2 && (which == year || which == yearOfEra || which == weekYear):
		n += 2000
	}
	return s.set(which, n)
}

// asNanoseconds converts the digits after a decimal point.
func asNanoseconds(n int64, digits int) int64 {
	for ; digits < 9; digits++ {
		n *= 10
	}
	return n
}

// namedValues has the values that have names. Of equal narrow names, such as J for months, the first counts.
var namedValues = map[field][]int64{
	era: {0, 1}, afternoon: {0, 1}, quarter: {1, 2, 3, 4}, month: {12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1}, weekday: {1, 7, 6, 5, 4, 3, 2},
}

// name reads the name of a field's value.
func (s *scanner) name(which field, count int) bool {
	for _, n := range namedValues[which] {
		if s.skip(nameOf(which, n, count)) {
			return s.set(which, n)
		}
	}
	return false
}

// nameOf returns the short name of a value, or for a letter that is repeated four or five times, its full or its narrow name.
func nameOf(which field, n int64, count int) string {
	var forms [3]string
	switch which {
	case afternoon:
		return [...]string{"AM", "PM"}[n]
	case era:
		forms = [...][3]string{{"BC", "Before Christ", "B"}, {"AD", "Anno Domini", "A"}}[n]
	case quarter:
		digit := strconv.FormatInt(n, 10)
		forms = [3]string{"Q" + digit, digit + [...]string{"st", "nd", "rd", "th"}[n-1] + " quarter", digit}
	default:
		full := time.Weekday(n - 1).String()
		if which == month {
			full = time.Month(n).String()
		}
		forms = [3]string{full[:3], full, full[:1]}
	}
	return forms[max(count-3, 0)]
}
