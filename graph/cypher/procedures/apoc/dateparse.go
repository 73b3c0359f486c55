package apoc

import (
	"strconv"
	"strings"
)

// dateReader reads a text by a pattern into fields. It decides nothing about them: dateresolve.go does.
type dateReader struct {
	left string
	// fields are the numbers in the text, in its order.
	fields []textField
	// offsets and regions are the time zones in the text.
	offsets, regions []string
	// abbreviated is the time zone that an abbreviation in the text stands for, whose offset is among offsets.
	abbreviated string
	// zoneWord is the last zone in the text, as it is written.
	zoneWord string
}

// textField is a number of a text. Its component is one of Cypher's, or "afternoon".
type textField struct {
	component string
	n         int64
	element   dateElement
	// short is true for a year of two digits.
	short bool
}

// parse reads a text into its fields.
func (p datePattern) parse(text string) (*dateReader, error) {
	r := &dateReader{left: text}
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

// read reads one element. With exact, a number has exactly as many digits as the element has letters.
func (r *dateReader) read(e dateElement, exact bool) bool {
	switch e.letter {
	case 0:
		return r.literal(e.literal)
	case 'S', letterFraction:
		return r.fraction(e, exact)
	case 'a':
		afternoon := r.fold("PM")
		r.add(e, "afternoon", when[int64](afternoon, 1, 0))
		return afternoon || r.fold("AM")
	case 'E':
		day := int64(r.name(dayNames, e))
		r.add(e, "dayOfWeek", day)
		return day > 0
	case 'M', 'L':
		if e.count > 2 {
			month := int64(r.name(monthNames, e))
			r.add(e, "month", month)
			return month > 0
		}
	case 'z', 'V', letterZoneName, 'X', 'x', 'Z', 'O', letterGMT:
		return r.zoneText(e)
	case letterOffset:
		if !strings.ContainsAny(r.left[:min(1, len(r.left))], "+-Z") {
			return true
		}
		whole := r.left
		return r.zoneText(e) && (e.count < 3 || strings.ContainsAny(whole[:len(whole)-len(r.left)], "Z:"))
	case 'Q', 'G', 'W', 'F', 'e', 'c', letterWeekYear, letterWeek:
		return false // only for writing
	}
	return r.numberOf(e, exact)
}

func (r *dateReader) add(e dateElement, component string, n int64) {
	r.fields = append(r.fields, textField{component: component, n: n, element: e})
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
	field := textField{component: numericComponents[e.letter], n: n, element: e}
	whole := true
	switch field.component {
	case "year", "weekYear":
		field.short = e.count == 2 && len(digits) == 2 && !negative
		whole = field.short || len(digits) > 2 // 27 for yyyy may be 2027 or the year 27
	case "millisecond":
		whole = len(digits) == 3 || n == 0 // .5 may be 5 or 500 ms
	}
	if !whole {
		r.left = digits + r.left
		return false
	}
	r.fields = append(r.fields, field)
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
	r.add(e, "nanosecond", n)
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
	r.zoneWord = zone
	known, isAbbreviation := zoneAbbreviations[zone]
	switch name := zoneNamed(zone); {
	case isAbbreviation && e.letter != letterZoneName && e.letter != 'V':
		r.offsets = append(r.offsets, known.offset)
		r.abbreviated = known.region
	case isOffset(name):
		r.offsets = append(r.offsets, name)
	default:
		r.regions = append(r.regions, name)
	}
	return zone != "" && (e.letter != letterZoneName || r.literal("]"))
}
