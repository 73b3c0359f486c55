package apoc

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// The letters of Cypher's format() for dates and times, and for durations.
const (
	instantLetters  = "GuyDMLdgQqYwWEecFahKkHmsSAnNVzOXxZp[]"
	durationLetters = "yYuqQMLwWdDhHkKmsnSAN"
)

// perPatternByte is the estimated memory for compiling and applying one byte of a pattern.
const perPatternByte = 256

// Format is the body of Cypher's own format(), which shares its patterns with apoc.temporal.format. Names are English, and
// weeks begin on Sunday.
func Format(c *fn.Context, args []value.Value) (value.Value, error) {
	v := args[0]
	if len(args) == 1 {
		return value.String(fn.ShortTemporal(v)), c.Charge(perPatternByte)
	}
	if err := c.Charge(perPatternByte * min(len(args[1].Str()), maxPattern)); err != nil {
		return value.Null, err
	}
	letters, write := instantLetters, datePattern.formatInstant
	if v.Kind() == value.KindDuration {
		letters, write = durationLetters, datePattern.formatDuration
	}
	pattern, err := compilePattern(args[1].Str(), letters, false)
	if err != nil {
		return value.Null, err
	}
	text, err := write(pattern, v)
	return value.String(text), err
}

// maxRepeats is how often a letter can be repeated, where that is less than maxDigits. The full name of a zone is not known.
var maxRepeats = map[rune]int{
	'd': 2, 'H': 2, 'h': 2, 'K': 2, 'k': 2, 'm': 2, 's': 2, 'w': 2, 'V': 2, 'D': 3, 'z': 3, 'F': 1, 'W': 1, 'a': 1, 'S': 9, 'O': 4,
	'G': 5, 'M': 5, 'L': 5, 'Q': 5, 'q': 5, 'E': 5, 'e': 5, 'c': 5, 'X': 5, 'x': 5, 'Z': 5,
}

// formatInstant writes a date or time. A section in brackets is left out if the value lacks one of its fields.
func (p datePattern) formatInstant(v value.Value) (string, error) {
	type section struct {
		start   int
		lacking bool
	}
	var out []byte
	var open []section
	width := 0
	closeSection := func() {
		if last := open[len(open)-1]; last.lacking {
			out = out[:last.start]
		}
		open = open[:len(open)-1]
	}
	for _, e := range p {
		switch {
		case e.count > cmp.Or(maxRepeats[e.letter], maxDigits):
			return "", invalid("the date format has %q, which is not supported", strings.Repeat(string(e.letter), e.count))
		case e.letter == '[':
			open = append(open, section{start: len(out)})
		case e.letter == ']' && len(open) == 0:
			return "", invalid("the date format has ] without [")
		case e.letter == ']':
			closeSection()
		case e.letter == 'p':
			width = e.count
		default:
			text, err := e.formatField(v)
			if err != nil && len(open) == 0 {
				return "", err
			} else if err != nil {
				open[len(open)-1].lacking = true
			}
			out = fmt.Appendf(out, "%*s", width, text)
			width = 0
		}
	}
	for len(open) > 0 {
		closeSection()
	}
	return string(out), nil
}

// formatField writes one element. Its only error is that the value lacks the field.
func (e dateElement) formatField(v value.Value) (string, error) {
	switch {
	case e.letter == 0:
		return e.literal, nil
	case strings.ContainsRune("GygQqYwWecF", e.letter):
		year, ok := value.Component(v, "year")
		if !ok {
			return "", invalid("%s has no date for the date format", v.Kind())
		}
		day, _ := value.Component(v, "ordinalDay")
		return e.calendarField(time.Date(int(year.Int()), 1, int(day.Int()), 0, 0, 0, 0, time.UTC)), nil
	case e.letter == 'A' || e.letter == 'N':
		nanos := int64(0)
		for i, name := range []string{"hour", "minute", "second", "nanosecond"} {
			part, ok := value.Component(v, name)
			if !ok {
				return "", invalid("%s has no time for the date format", v.Kind())
			}
			nanos += part.Int() * []int64{3600e9, 60e9, 1e9, 1}[i]
		}
		if e.letter == 'A' {
			nanos /= 1e6
		}
		return e.number(nanos), nil
	case e.letter == 'Z' && e.count == 5:
		e.letter = 'X'
	case e.letter == 'Z' && e.count == 4:
		e.letter = 'O'
	case e.letter == 'z':
		if zone, ok := value.Component(v, "timezone"); ok && zone.Str() == "Z" {
			return "Z", nil
		}
	}
	return e.format(v)
}

func (e dateElement) calendarField(day time.Time) string {
	weekday := int(day.Weekday())
	year := day.Year()
	saturday := day.AddDate(0, 0, 6-weekday) // a week belongs to the year of its last day
	n := 0
	switch e.letter {
	case 'G':
		names := []string{"AD", "Anno Domini", "A"}
		if year < 1 {
			names = []string{"BC", "Before Christ", "B"}
		}
		return names[max(e.count-3, 0)]
	case 'y':
		n = max(year, 1-year)
	case 'g':
		const julianDayOf1970 = 40587
		n = int(day.Unix()/86400) + julianDayOf1970
	case 'Q', 'q':
		n = (int(day.Month()) + 2) / 3
		switch e.count {
		case 3:
			return "Q" + strconv.Itoa(n)
		case 4:
			return []string{"1st", "2nd", "3rd", "4th"}[n-1] + " quarter"
		case 5:
			return strconv.Itoa(n)
		}
	case 'Y':
		n = saturday.Year()
	case 'w':
		n = (saturday.YearDay() + 6) / 7
	case 'W':
		n = (day.Day() - weekday + 12) / 7
	case 'F':
		n = day.Day()
	default:
		n = weekday + 1
		if e.count > 2 {
			return e.shortened(day.Weekday().String())
		}
	}
	return e.number(int64(n))
}

// durationUnits holds the units of the months, days and nanoseconds of a duration, the larger ones first.
var durationUnits = [3][]struct {
	letters string
	size    int64
}{
	{{"yYu", 12}, {"qQ", 3}, {"ML", 1}},
	{{"wW", 7}, {"dD", 1}},
	{{"hHkK", 3600e9}, {"m", 60e9}, {"s", 1e9}, {"A", 1e6}, {"N", 1}},
}

// formatDuration writes a duration. Each unit gets what the larger units of its group in the pattern leave over.
func (p datePattern) formatDuration(v value.Value) (string, error) {
	d := v.Duration()
	nanos := new(big.Int).Mul(big.NewInt(d.Seconds), big.NewInt(1e9))
	nanos.Add(nanos, big.NewInt(int64(d.Nanos)))
	fraction := new(big.Int).Rem(nanos, big.NewInt(1e9)).Int64()
	amounts := map[rune]*big.Int{'n': big.NewInt(fraction)}
	for group, left := range []*big.Int{big.NewInt(d.Months), big.NewInt(d.Days), nanos} {
		for _, unit := range durationUnits[group] {
			if !slices.ContainsFunc(p, func(e dateElement) bool { return strings.ContainsRune(unit.letters, e.letter) }) {
				continue
			}
			var amount *big.Int
			amount, left = new(big.Int).QuoRem(left, big.NewInt(unit.size), new(big.Int))
			for _, letter := range unit.letters {
				amounts[letter] = amount
			}
		}
	}
	var b strings.Builder
	for _, e := range p {
		switch e.letter {
		case 0:
			b.WriteString(e.literal)
		case 'S':
			b.WriteString(e.fraction(max(fraction, -fraction)))
		default:
			fmt.Fprintf(&b, "%0*d", e.count, amounts[e.letter])
		}
	}
	return b.String(), nil
}
