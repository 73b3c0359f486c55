package apoc

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// decimalPattern is a pattern of Java's DecimalFormat.
type decimalPattern struct {
	prefix, suffix string
	// minusPrefix and minusSuffix stand around a negative number.
	minusPrefix, minusSuffix string
	// factor is 100 for per cent, 1000 for per mille, and else 1.
	factor float64
	// group is the number of digits between two separators, and exponent the least of an exponent; 0 for none.
	group, exponent                   int
	leastWhole, leastParts, mostParts int
}

func parseDecimalPattern(text string) (decimalPattern, error) {
	if text == "" {
		text = "#,##0.###"
	}
	positive, negative, _ := strings.Cut(text, ";")
	prefix, digits, suffix, factor := splitDecimalPattern(positive[:min(len(positive), maxPattern)])
	digits, exponent, _ := strings.Cut(digits, "E")
	whole, parts, _ := strings.Cut(digits, ".")
	if digits == "" || len(text) > maxPattern || exponent != "" && whole != "0" {
		return decimalPattern{}, invalid("the number format %q is not supported: it needs # or 0, and one 0 before the point if it has an exponent", text)
	}
	p := decimalPattern{
		prefix: prefix, suffix: suffix, minusPrefix: "-" + prefix, minusSuffix: suffix, factor: factor, exponent: len(exponent),
		leastWhole: strings.Count(whole, "0"), leastParts: strings.Count(parts, "0"), mostParts: len(parts),
	}
	if comma := strings.LastIndex(whole, ","); comma >= 0 {
		p.group = len(whole) - comma - 1
	}
	if !strings.Contains(digits, "0") && whole != "" {
		p.leastWhole = 1
	}
	if before, digits, after, _ := splitDecimalPattern(negative); digits != "" && (before != prefix || after != suffix) {
		p.minusPrefix = before
		p.minusSuffix = after
	}
	return p, nil
}

// splitDecimalPattern separates the digits from the texts around them, which may have quotes.
func splitDecimalPattern(text string) (prefix, digits, suffix string, factor float64) {
	var parts [3][]rune
	at, factor := 0, 1.0
	for runes := []rune(text); len(runes) > 0; {
		r := runes[0]
		runes = runes[1:]
		if at < 2 && strings.ContainsRune("#0,.", r) || at == 1 && r == 'E' && len(runes) > 0 && runes[0] == '0' {
			at = 1
			parts[1] = append(parts[1], r)
			continue
		}
		literal := string(r)
		at += at % 2
		switch r {
		case '\'':
			literal, runes = quotedLiteral(runes)
		case '%':
			factor = 100
		case '‰':
			factor = 1000
		}
		parts[at] = append(parts[at], []rune(literal)...)
	}
	return string(parts[0]), string(parts[1]), string(parts[2]), factor
}

func (p decimalPattern) format(v value.Value, language string) (string, error) {
	x, _ := v.Number()
	if math.Signbit(x) {
		p.prefix = p.minusPrefix
		p.suffix = p.minusSuffix
	}
	var number, exponent string
	x = math.Abs(x * p.factor)
	switch {
	case math.IsNaN(x):
		return "NaN", nil
	case math.IsInf(x, 0):
		return p.prefix + "∞" + p.suffix, nil
	case p.exponent > 0:
		number, exponent, _ = strings.Cut(strconv.FormatFloat(x, 'E', p.mostParts, 64), "E")
		exponent = "E" + strings.TrimPrefix(exponent[:1], "+") + padded(strings.TrimLeft(exponent[1:], "0"), p.exponent)
	case v.Kind() == value.KindInt && p.factor == 1:
		number = strings.TrimPrefix(strconv.FormatInt(v.Int(), 10), "-")
	default:
		number = strconv.FormatFloat(x, 'f', p.mostParts, 64)
	}
	whole, parts, _ := strings.Cut(number, ".")
	parts = strings.TrimRight(parts, "0")
	parts += strings.Repeat("0", max(0, p.leastParts-len(parts)))
	whole = inGroups(padded(strings.TrimLeft(whole, "0"), max(p.leastWhole, when(parts == "", 1, 0))), p.group)
	number, err := localized(whole+when(parts == "", "", ".")+parts, language)
	return p.prefix + number + exponent + p.suffix, err
}

func padded(digits string, least int) string {
	return strings.Repeat("0", max(0, least-len(digits))) + digits
}

// inGroups puts commas between the groups of digits of a whole number. With the size 0 there are none.
func inGroups(digits string, size int) string {
	var b strings.Builder
	for i, digit := range digits {
		if i > 0 && size > 0 && (len(digits)-i)%size == 0 {
			b.WriteByte(',')
		}
		b.WriteRune(digit)
	}
	return b.String()
}

// hasItsGroups reports whether each comma of a number in English separates groups of digits as the pattern does. All groups but the
// last may be shorter by one, as in India.
func (p decimalPattern) hasItsGroups(number string) bool {
	end := strings.IndexAny(number+".", ".eE")
	groups := strings.Split(strings.TrimLeft(number[:end], "+-"), ",")
	if strings.Contains(number[end:], ",") {
		return false
	}
	if len(groups) == 1 {
		return true
	}
	first := groups[0]
	last := groups[len(groups)-1]
	if p.group == 0 || first == "" || len(first) > p.group || first[0] == '0' && p.leastWhole <= p.group || len(last) != p.group {
		return false
	}
	return !slices.ContainsFunc(groups[1:], func(group string) bool { return len(group) != p.group && len(group) != p.group-1 })
}
