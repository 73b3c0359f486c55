package apoc

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// datePattern is a compiled pattern of Java's DateTimeFormatter, such as "yyyy-MM-dd HH:mm:ss".
type datePattern []dateElement

// dateElement is a letter of a pattern with how often it is repeated, or a literal text if the letter is 0.
type dateElement struct {
	letter  rune
	count   int
	literal string
}

// String returns the element's letters, as a pattern has them.
func (e dateElement) String() string {
	return strings.Repeat(string(cmp.Or(map[rune]rune{letterMillis: 'S', letterFraction: 'S', letterWeekday: 'u'}[e.letter], e.letter)), e.count)
}

// Letters of our own, for what the named formats need.
const (
	// letterFraction has as many digits as necessary.
	letterFraction = 'f'
	// letterZoneName and letterOffset, which is like X, write nothing for a value that has none.
	letterZoneName, letterOffset = 'N', 'o'
	// letterGMT is like Z, but writes GMT for no offset.
	letterGMT = 'g'
	// letterWeekYear and letterWeek count weeks as ISO 8601 does.
	letterWeekYear, letterWeek = 'j', 'J'

	ownLetters = string(letterFraction) + string(letterZoneName) + string(letterOffset) + string(letterGMT) + string(letterWeekYear) + string(letterWeek) +
		string(letterWeekday)
)

const (
	// patternLetters are the letters with a meaning. Others are refused, as Java does.
	patternLetters = "yuMLdDHhkKmsSnaEQwYzVXxZOecGWF"
	// maxPattern is the maximum length of a pattern, and maxDigits that of a number in it.
	maxPattern, maxDigits = 1 << 10, 19
)

// parsePattern compiles a pattern; with simple, one of SimpleDateFormat.
func parsePattern(text string, simple bool) (datePattern, error) {
	letters := patternLetters
	if simple && text == "" {
		text = defaultFormat
	}
	if named, ok := elasticPatterns[formatName(text)]; ok && !simple {
		text = named
	}
	if named, ok := isoPatterns[formatName(text)]; ok {
		text = named
		letters = patternLetters + ownLetters
	}
	return compilePattern(text, letters, simple)
}

// compilePattern compiles a pattern in which some letters, and perhaps brackets, have a meaning.
func compilePattern(text, letters string, simple bool) (datePattern, error) {
	if len(text) > maxPattern {
		return nil, invalid("a date format can have at most %d characters", maxPattern)
	}
	var p datePattern
	for runes := []rune(text); len(runes) > 0; {
		r, count := runes[0], 1
		switch {
		case r == '\'':
			var literal string
			literal, runes = quotedLiteral(runes[1:])
			p = append(p, dateElement{literal: literal})
			continue
		case r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z':
			for count < len(runes) && runes[count] == r {
				count++
			}
			if !strings.ContainsRune(letters, r) || count > maxDigits {
				return nil, invalid("the date format %q has %q, which is not supported", text, strings.Repeat(string(r), count))
			}
			e := dateElement{letter: r, count: count}
			if simple {
				e = e.simplified()
			}
			p = append(p, e)
		case strings.ContainsRune(letters, r):
			p = append(p, dateElement{letter: r, count: 1})
		case !simple && strings.ContainsRune("[]{}#", r):
			return nil, invalid("the date format %q has %q, which is not supported", text, r)
		default:
			p = append(p, dateElement{literal: string(r)})
		}
		runes = runes[count:]
	}
	return p, nil
}

// quotedLiteral reads a literal up to its closing quote. Two quotes stand for one.
func quotedLiteral(runes []rune) (string, []rune) {
	if len(runes) > 0 && runes[0] == '\'' {
		return "'", runes[1:]
	}
	var b strings.Builder
	for i := 0; i < len(runes); i++ {
		if runes[i] != '\'' {
			b.WriteRune(runes[i])
			continue
		}
		if i+1 >= len(runes) || runes[i+1] != '\'' {
			return b.String(), runes[i+1:]
		}
		b.WriteRune('\'')
		i++
	}
	return b.String(), nil
}

var (
	monthNames = []string{
		"January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November", "December",
	}
	dayNames = []string{"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"}
)

// numericComponents maps letters to the components that they write as numbers.
var numericComponents = map[rune]string{
	'y': "year", 'u': "year", 'M': "month", 'L': "month", 'd': "day", 'D': "ordinalDay", 'Q': "quarter", 'w': "week", 'Y': "weekYear",
	'e': "dayOfWeek", 'c': "dayOfWeek", 'W': "day", 'F': "day",
	'H': "hour", 'h': "hour", 'k': "hour", 'K': "hour", 'm': "minute", 's': "second", 'n': "nanosecond", letterMillis: "millisecond", letterWeekday: "dayOfWeek",
	letterWeekYear: "weekYear", letterWeek: "week",
}

// otherComponents maps the other letters to the components that they write.
var otherComponents = map[rune]string{
	'G': "year", 'S': "nanosecond", letterFraction: "nanosecond", 'a': "hour", 'E': "dayOfWeek", 'z': "timezone", 'V': "timezone", letterZoneName: "timezone",
	'X': "offsetSeconds", 'x': "offsetSeconds", 'Z': "offsetSeconds", 'O': "offsetSeconds", letterOffset: "offsetSeconds", letterGMT: "offsetSeconds",
}

// format writes a temporal value.
func (p datePattern) format(v value.Value) (string, error) {
	var b strings.Builder
	for _, e := range p {
		if e.letter == 0 {
			b.WriteString(e.literal)
			continue
		}
		written, err := e.format(v)
		if err != nil {
			return "", err
		}
		b.WriteString(written)
	}
	return b.String(), nil
}

// optional reports whether a value or a text may lack the element.
func (e dateElement) optional() bool { return e.letter == letterOffset || e.letter == letterZoneName }

func (e dateElement) format(v value.Value) (string, error) {
	name := cmp.Or(otherComponents[e.letter], numericComponents[e.letter])
	part, ok := value.Component(v, name)
	if !ok && e.optional() {
		return "", nil
	}
	if !ok {
		return "", invalid("%s has no %s for the date format", v.Kind(), name)
	}
	switch e.letter {
	case 'S', letterFraction:
		return e.fraction(part.Int()), nil
	case 'a':
		return map[bool]string{true: "AM", false: "PM"}[part.Int() < 12], nil
	case 'E':
		return e.shortened(dayNames[part.Int()-1]), nil
	case 'z':
		return e.abbreviation(v, part.Str()), nil
	case 'V', letterZoneName:
		return e.zone(part.Str()), nil
	case 'X', 'x', 'Z', 'O':
		return e.offset(part.Int()), nil
	case letterOffset:
		return dateElement{letter: 'X', count: e.count}.offset(part.Int()), nil
	case letterGMT:
		return when(part.Int() == 0, "GMT", dateElement{letter: 'Z', count: 1}.offset(part.Int())), nil
	case 'G':
		return when(part.Int() > 0, "AD", "BC"), nil
	case 'w', 'Y', 'W', 'e', 'c':
		return e.inWeeks(v), nil
	}
	return e.number(part.Int()), nil
}

// weekOf returns the week of a date, its year, and the days since it began. As in Java's default locale that is on Sunday, and the
// first week of a year or month is the one with its first day.
func weekOf(v value.Value) (week, year, sinceSunday int64) {
	sinceSunday = componentOf(v, "dayOfWeek") % 7
	saturday := time.Date(int(componentOf(v, "year")), time.January, int(componentOf(v, "ordinalDay")+6-sinceSunday), 0, 0, 0, 0, time.UTC)
	return int64(saturday.YearDay()+6) / 7, int64(saturday.Year()), sinceSunday
}

func componentOf(v value.Value, name string) int64 {
	n, _ := value.Component(v, name)
	return n.Int()
}

// inWeeks writes what depends on the first day of the week.
func (e dateElement) inWeeks(v value.Value) string {
	week, year, sinceSunday := weekOf(v)
	switch {
	case e.letter == 'w':
		return e.number(week)
	case e.letter == 'Y':
		return e.number(year)
	case e.letter == 'W':
		return e.number((componentOf(v, "day") + 12 - sinceSunday) / 7)
	case e.count > 2:
		return e.shortened(dayNames[componentOf(v, "dayOfWeek")-1])
	}
	return e.number(sinceSunday + 1)
}

func (e dateElement) number(n int64) string {
	switch {
	case (e.letter == 'M' || e.letter == 'L') && e.count > 2:
		return e.shortened(monthNames[n-1])
	case (e.letter == 'y' || e.letter == 'u' || e.letter == 'Y') && e.count == 2:
		n = (n%100 + 100) % 100
	case e.letter == 'Q' && e.count == 3:
		return "Q" + strconv.FormatInt(n, 10)
	case e.letter == 'Q' && e.count == 4:
		return []string{"1st", "2nd", "3rd", "4th"}[n-1] + " quarter"
	case e.letter == 'F':
		n = (n + 6) / 7
	case e.letter == 'h':
		n = (n+11)%12 + 1
	case e.letter == 'K':
		n %= 12
	case e.letter == 'k':
		n = (n+23)%24 + 1
	}
	return fmt.Sprintf("%0*d", e.count, n)
}

// shortened returns a name, or its first letters if the letter is repeated less than four times.
func (e dateElement) shortened(name string) string {
	switch {
	case e.count <= 3:
		return name[:3]
	case e.count == 5:
		return name[:1]
	}
	return name
}

func (e dateElement) fraction(nanos int64) string {
	digits := fmt.Sprintf("%09d", nanos)
	if e.letter == letterFraction {
		digits = strings.TrimRight(digits, "0")
		if digits == "" {
			return ""
		}
		return "." + digits
	}
	return (digits + strings.Repeat("0", maxDigits))[:e.count]
}

func isOffset(zone string) bool {
	return strings.HasPrefix(zone, "+") || strings.HasPrefix(zone, "-") || zone == "Z"
}

func (e dateElement) zone(name string) string {
	switch {
	case e.letter == letterZoneName && isOffset(name):
		return ""
	case e.letter == letterZoneName:
		return "[" + name + "]"
	}
	return name
}

// abbreviation writes the short name of a time zone, such as CET. With four letters it is the zone's full name.
func (e dateElement) abbreviation(v value.Value, zone string) string {
	if zone == "Z" {
		return "UTC"
	}
	if v.Kind() != value.KindDateTime || v.DateTime().Zone == "" || e.count >= 4 {
		return zone
	}
	return v.DateTime().ZoneAbbreviation()
}

// offset writes an offset from UTC, as +08, +0830, +08:30, GMT+8 or Z.
func (e dateElement) offset(seconds int64) string {
	if e.letter == 'X' && seconds == 0 {
		return "Z"
	}
	sign := '+'
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	hours := seconds / 3600
	minutes := seconds / 60 % 60
	switch {
	case e.letter == 'O' && seconds == 0:
		return "GMT"
	case e.letter == 'O' && e.count < 4 && minutes == 0:
		return "GMT" + string(sign) + strconv.FormatInt(hours, 10)
	case e.letter == 'O' || e.letter == 'Z' && e.count == 4:
		return fmt.Sprintf("GMT%c%02d:%02d", sign, hours, minutes)
	case e.letter != 'Z' && e.count == 1 && minutes == 0:
		return fmt.Sprintf("%c%02d", sign, hours)
	case e.letter == 'Z' && e.count < 4 || e.letter != 'Z' && e.count%2 == 0 || e.count == 1:
		return fmt.Sprintf("%c%02d%02d", sign, hours, minutes)
	}
	return fmt.Sprintf("%c%02d:%02d", sign, hours, minutes)
}
