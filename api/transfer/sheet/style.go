package sheet

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"github.com/hivellm/nexus/graph/value"
)

// Order is the order of day and month in a date such as 01/02/2024.
type Order uint8

// The orders; the zero Order is unknown.
const (
	DayFirst Order = iota + 1
	MonthFirst
)

// Style is how numbers and dates are spelled. What is zero is unknown.
type Style struct {
	// Decimal is '.' or ','. The other one, a space or an apostrophe may stand between thousands.
	Decimal byte
	Order   Order
}

// Plain returns the text of a value as programs write it; a text that is no such value is returned as it is.
func (s Style) Plain(kind value.Kind, text string) string {
	switch kind {
	case value.KindInt, value.KindFloat:
		if isDigits(text) {
			return text
		}
		plain, ok := number(Narrow(strings.TrimSpace(text)), s.Decimal)
		switch {
		case !ok && s.Decimal == ',' && strings.Contains(text, "."):
			return "" // not a number in this style, though it would be in the plain one
		case !ok:
			return text
		case kind == value.KindInt:
			return Whole(plain)
		}
		return plain
	case value.KindDate, value.KindLocalDateTime, value.KindDateTime:
		if plain, found := date(strings.TrimSpace(text), s.Order); found != value.KindNull {
			if day, clock, _ := strings.Cut(plain, "T"); kind == value.KindDate && strings.Trim(clock, "0:.") == "" {
				return day
			}
			return plain
		}
	}
	return text
}

// Narrow returns a text that begins with a wide digit, as ３２ does, in ASCII.
func Narrow(text string) string {
	if text >= "０" && text < "：" {
		return width.Fold.String(text)
	}
	return text
}

// Whole returns 12 for 12.0, and any other text as it is.
func Whole(text string) string {
	if whole, fraction, found := strings.Cut(text, "."); found && strings.Trim(fraction, "0") == "" && isDigits(strings.TrimPrefix(whole, "-")) {
		return whole
	}
	return text
}

// digits returns how many a text begins with.
func digits(text string) (n int) {
	for n < len(text) && text[n] >= '0' && text[n] <= '9' {
		n++
	}
	return n
}

func isDigits(text string) bool { return text != "" && digits(text) == len(text) }

// number returns a number with a decimal point and without marks between its thousands.
func number(text string, decimal byte) (plain string, ok bool) {
	point, thousands := ".", ","
	if decimal == ',' {
		point, thousands = ",", "."
	}
	rest := strings.TrimPrefix(text, "-")
	count := digits(rest)
	grouped := count > 0 && count <= 3 && rest[0] != '0'
	plain, rest = text, rest[count:]
	if rest == "" {
		return plain, count > 0
	}
	for _, mark := range [...]string{thousands, "\u00a0", "\u202f", " ", "'", "’"} {
		if grouped && strings.HasPrefix(rest, mark) {
			for strings.HasPrefix(rest, mark) && digits(rest[len(mark):]) == 3 {
				rest = rest[len(mark)+3:]
			}
			plain = strings.ReplaceAll(plain, mark, "")
			grouped = false
		}
	}
	if after, found := strings.CutPrefix(rest, point); found {
		count = digits(after)
		rest = after[digits(after):]
		plain = strings.Replace(plain, point, ".", 1)
	}
	if len(rest) > 1 && rest[0]|0x20 == 'e' && (isDigits(rest[1:]) || strings.ContainsAny(rest[1:2], "+-") && isDigits(rest[2:])) {
		rest = ""
	}
	return plain, count > 0 && rest == ""
}

// datePattern has three parts of a date, the first mark between them, and hour, rest of the time, half of the day and zone.
var datePattern = regexp.MustCompile(`^(\d{1,4}|\pL{3,9})([-./ ]) ?(\d\d?|\pL{3,9})[-./, ] ?(\d{1,4})` +
	`(?:(?:T|,? )(\d\d?)(:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?([AaPp][Mm])?((?:Z|[-+]\d\d(?::?\d\d)?)(?:\[.+\])?)?)?$`)

var months = []string{"january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december"}

// date returns a date, perhaps with a time, in ISO 8601, and its kind; KindNull if the text is none, or needs an order.
func date(text string, order Order) (string, value.Kind) {
	if len(text) == len("2024-01-31") && digits(text) == 4 && text[4] == '-' && text[7] == '-' && text[5:7] <= "12" && isDigits(text[8:]) && text[8:] <= "31" {
		return text, value.KindDate
	}
	if len(text) < len("1/1/2024") || len(text) > 80 || !strings.ContainsAny(text[:min(len(text), 10)], "-./ ") || !strings.ContainsAny(text, "0123456789") {
		return "", value.KindNull
	}
	parts := datePattern.FindStringSubmatch(text)
	if parts == nil {
		return "", value.KindNull
	}
	day := parts[1]
	month := parts[3]
	year := parts[4]
	switch {
	case digits(day) == 4:
		day, year = year, day
	case !isDigits(month):
	case !isDigits(day), order == MonthFirst:
		day, month = month, day
	case order != DayFirst && strings.TrimLeft(day, "0") != strings.TrimLeft(month, "0"):
		return "", value.KindNull
	}
	m, err := strconv.Atoi(month)
	if err != nil {
		m = 1 + slices.IndexFunc(months, func(name string) bool { return strings.HasPrefix(name, strings.ToLower(month)) })
	}
	d, _ := strconv.Atoi(day)
	if len(year) != 4 || year < "1" || year >= "3" || m < 1 || m > 12 || d < 1 || d > 31 {
		return "", value.KindNull
	}
	return withTime(fmt.Sprintf("%s-%02d-%02d", year, m, d), parts[5:])
}

func withTime(day string, parts []string) (string, value.Kind) {
	hour, err := strconv.Atoi(parts[0])
	if err != nil {
		return day, value.KindDate
	}
	if parts[2] != "" && hour > 12 {
		return "", value.KindNull
	}
	switch strings.ToLower(parts[2]) {
	case "am":
		hour %= 12
	case "pm":
		hour = hour%12 + 12
	}
	text := fmt.Sprintf("%sT%02d%s%s", day, hour, parts[1], parts[3])
	if parts[3] == "" {
		return text, value.KindLocalDateTime
	}
	return text, value.KindDateTime
}
