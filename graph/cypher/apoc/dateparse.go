package apoc

import (
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// dateReader reads a text by a pattern into the components of a date and time.
type dateReader struct {
	left  string
	parts map[string]int64
	zone  string
	// region is the time zone that an abbreviation in the text stands for; zone is then its offset.
	region string
	// afternoon is 12 after PM.
	afternoon int64
	half      bool // the text has AM or PM
	// twelve is true if the hour is 12 on a clock that goes from 1 to 12.
	twelve bool
	// twice is a component for which the text has two values, or "".
	twice string
	// shortYear is true if the year had two digits.
	shortYear bool
}

// parse reads a text into components, in the given time zone unless the text has one.
func (p datePattern) parse(text, zone string) (*dateReader, error) {
	r := &dateReader{left: text, zone: zoneNamed(zone), parts: map[string]int64{}}
	for i, e := range p {
		if !r.read(e, i+1 < len(p) && p[i+1].numeric()) {
			return nil, invalid("%q does not match the date format at %q", text, r.left)
		}
	}
	if r.left != "" {
		return nil, invalid("%q does not match the date format at %q", text, r.left)
	}
	return r, nil
}

func (e dateElement) numeric() bool {
	return e.letter == 'S' || numericComponents[e.letter] != "" && (e.count < 3 || e.letter != 'M' && e.letter != 'L')
}

// value returns the date and time that was read. What the pattern lacks is as in 1970-01-01T00:00. With now, it reads short years and
// weeks as SimpleDateFormat does.
func (r *dateReader) value(text string, now *value.Instant) (value.Value, error) {
	has := func(name string) bool { _, ok := r.parts[name]; return ok }
	if has("weekYear") && !has("week") && (has("month") || has("day")) {
		return value.Null, invalid("%q is not a date and time: YYYY is the year of a week, so write yyyy", text)
	}
	if r.twice != "" {
		return value.Null, invalid("%q is not a date and time: the pattern reads two values for the %s", text, r.twice)
	}
	if r.half && r.afternoon == 0 && r.parts["hour"] > 12 {
		return value.Null, invalid("%q is not a date and time: its hour is not AM", text)
	}
	if r.twelve && !r.half {
		return value.Null, invalid("%q is not a date and time: hh without a does not say whether 12 is noon or midnight, so write HH", text)
	}
	week, byWeek := takeWeek(r.parts)
	if byWeek && now == nil {
		return value.Null, invalid("only apoc.date.parse can read weeks and their years")
	}
	if _, ok := r.parts["year"]; !ok {
		r.parts["year"] = 1970
	}
	if r.half && r.parts["hour"] <= 12 {
		r.parts["hour"] = r.parts["hour"]%12 + r.afternoon
	}
	if _, byDay := r.parts["ordinalDay"]; !byDay {
		if _, ok := r.parts["month"]; !ok {
			r.parts["month"] = 1
		}
		if _, ok := r.parts["day"]; !ok {
			r.parts["day"] = 1
		}
	}
	if now != nil {
		if r.shortYear {
			inCentury(r.parts, *now)
		}
		if byWeek {
			week.setDay(r.parts)
		}
	}
	if byWeek {
		r.parts = rolledOver(r.parts)
	}
	var b value.MapBuilder
	for name, n := range r.parts {
		b.Set(name, value.Int(n))
	}
	if r.zone == "" {
		r.zone = "UTC"
	}
	b.Set("timezone", value.String(r.zone))
	v, err := value.MakeTemporal(value.KindDateTime, value.MapOf(b.Map()), value.Instant{})
	if err != nil {
		return value.Null, invalid("%q is not a date and time: %v", text, err)
	}
	return v, nil
}

// read reads one element. With exact, a number has exactly as many digits as the element has letters.
func (r *dateReader) read(e dateElement, exact bool) bool {
	switch e.letter {
	case 0:
		return r.literal(e.literal)
	case 'S', letterFraction:
		return r.fraction(e, exact)
	case 'a':
		r.half = true
		switch {
		case r.fold("PM"):
			r.afternoon = 12
			return true
		}
		return r.fold("AM")
	case 'E':
		r.parts["dayOfWeek"] = int64(r.name(dayNames, e))
		return r.parts["dayOfWeek"] > 0
	case 'M', 'L':
		if e.count > 2 {
			month := int64(r.name(monthNames, e))
			r.set("month", month)
			return month > 0
		}
	case 'z', 'V', letterZoneName, 'X', 'x', 'Z', 'O', letterGMT:
		return r.zoneText(e)
	case letterOffset:
		return !strings.ContainsAny(r.left[:min(1, len(r.left))], "+-Z") || r.zoneText(e) && (e.count < 3 || r.zone == "Z" || strings.Contains(r.zone, ":"))
	case 'Q', 'G', 'W', 'F', 'e', 'c', letterWeekYear, letterWeek:
		return false // only for writing
	}
	return r.numberOf(e, exact)
}

func (r *dateReader) set(component string, n int64) {
	if earlier, has := r.parts[component]; has && earlier != n {
		r.twice = component
	}
	r.parts[component] = n
}

func (r *dateReader) literal(text string) bool {
	left, found := strings.CutPrefix(r.left, text)
	r.left = left
	return found
}

func (r *dateReader) fold(word string) bool {
	if len(r.left) < len(word) || !strings.EqualFold(r.left[:len(word)], word) {
		return false
	}
	r.left = r.left[len(word):]
	return true
}

// name reads one of several names and returns its number, from 1, or 0.
func (r *dateReader) name(names []string, e dateElement) int {
	for i, name := range names {
		if r.fold(name) || r.fold(e.shortened(name)) {
			return i + 1
		}
	}
	return 0
}

func (r *dateReader) digits(most int) string {
	end := 0
	for end < len(r.left) && end < most && r.left[end] >= '0' && r.left[end] <= '9' {
		end++
	}
	digits := r.left[:end]
	r.left = r.left[end:]
	return digits
}

func (r *dateReader) numberOf(e dateElement, exact bool) bool {
	most := maxDigits
	if exact {
		most = e.count
	}
	negative := e.letter != 'd' && strings.HasPrefix(r.left, "-")
	if negative {
		r.left = r.left[1:]
	}
	digits := r.digits(most)
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || exact && len(digits) < e.count {
		return false
	}
	if negative {
		n = -n
	}
	switch e.letter {
	case 'y', 'u', 'Y':
		delete(r.parts, "weekYear") // the last year in the text counts
		if r.shortYear = e.count == 2 && len(digits) == 2 && !negative; r.shortYear {
			n += 2000
		}
	case 'h':
		r.twelve = n == 12
	case 'k':
		n = when(n == 24, 0, n)
	}
	if numericComponents[e.letter] == "millisecond" && len(digits) != 3 && n != 0 { // .5 may be 5 or 500 ms
		r.left = digits + r.left
		return false
	}
	r.set(numericComponents[e.letter], n)
	return true
}

func (r *dateReader) fraction(e dateElement, exact bool) bool {
	if e.letter == letterFraction && !r.literal(".") {
		return true
	}
	most := maxDigits
	if exact {
		most = e.count
	}
	digits := r.digits(most)
	n, err := strconv.ParseInt((digits + "000000000")[:9], 10, 64)
	r.parts["nanosecond"] = n
	return err == nil && digits != ""
}

// zoneText reads an offset or the name of a time zone.
func (r *dateReader) zoneText(e dateElement) bool {
	if e.letter == letterZoneName && !r.literal("[") {
		return true
	}
	end := strings.IndexFunc(r.left, func(c rune) bool {
		return !(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || strings.ContainsRune("+-:/_", c))
	})
	if end < 0 {
		end = len(r.left)
	}
	zone := r.left[:end]
	r.left = r.left[end:]
	r.zone = zoneNamed(zone)
	if known, ok := zoneAbbreviations[zone]; ok && e.letter != letterZoneName && e.letter != 'V' {
		r.zone, r.region = known.offset, known.region
	}
	return zone != "" && (e.letter != letterZoneName || r.literal("]"))
}
