package tablefile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// numberFormat is what a cell's format says about its number.
type numberFormat struct {
	// kind is that of a date, a time of day, a duration or a float.
	kind value.Kind
	// masks are the sections of a format for codes, such as 00000, 000-00-0000 or 0.00. The first that applies counts.
	masks []mask
}

// mask writes the digits of a number into a pattern.
type mask struct {
	comparison string // "" if it applies to all numbers
	bound      float64
	// whole has what stands before the decimal point: 0 or # for a digit, or a quote and a literal text.
	whole    []string
	decimals int
}

var general = &numberFormat{kind: value.KindFloat}

// maxFormatBytes is above the 255 characters that Excel allows.
const maxFormatBytes = 1 << 10

// literals are the parts of a number format that show nothing of the value: texts, colors, locales, and padding.
var literals = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|e[+-]`)

// elapsed shows hours, minutes or seconds without an upper bound.
var elapsed = regexp.MustCompile(`\[(?:h+|m+|s+)\]`)

// builtinFormat knows formats by their numbers in ECMA-376, part 1, 18.8.30.
func builtinFormat(id string) *numberFormat {
	switch n, _ := strconv.Atoi(id); { // 0 is the general format
	case n == 2:
		return parseFormat("0.00")
	case n == 46, n == 79:
		return &numberFormat{kind: value.KindDuration}
	case n >= 14 && n <= 17, n == 22, n >= 27 && n <= 31, n >= 34 && n <= 36, n >= 50 && n <= 58, n >= 71 && n <= 74, n == 77, n == 81:
		return &numberFormat{kind: value.KindDate}
	case n >= 18 && n <= 21, n == 32, n == 33, n == 45, n == 47, n == 75, n == 76, n == 78, n == 80:
		return &numberFormat{kind: value.KindLocalTime}
	}
	return general
}

// currency matches the code of one that a program has written without quotes, and that has the letters of a date.
var currency = regexp.MustCompile(`^[#0,. ]+ [a-z]{3}(?:;|$)|^[a-z]{3} ?[#0]`)

func parseFormat(code string) *numberFormat {
	lower := strings.ToLower(code)
	switch parts := literals.ReplaceAllString(lower, ""); {
	case elapsed.MatchString(lower):
		return &numberFormat{kind: value.KindDuration}
	case currency.MatchString(parts), len(code) > maxFormatBytes:
		return general
	case strings.ContainsAny(parts, "yd"), strings.Contains(parts, "mmm"), strings.Contains(parts, "ge"), parts == "m", parts == "mm":
		return &numberFormat{kind: value.KindDate}
	case strings.ContainsAny(parts, "hs"):
		return &numberFormat{kind: value.KindLocalTime}
	}
	return &numberFormat{kind: value.KindFloat, masks: parseMasks(code)}
}

var (
	formatToken = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|\.0+|(?i:general|e[+-])|.`)
	condition   = regexp.MustCompile(`^\[([<>=]+)([\d.]+)\]$`)
)

// parseMasks returns the sections for numbers that are not negative, as far as they are masks.
func parseMasks(code string) (masks []mask) {
	var m mask
	for _, token := range append(formatToken.FindAllString(code, -1), ";") {
		switch parts := condition.FindStringSubmatch(token); {
		case token == ";":
			masks = append(masks, m)
			if m.comparison == "" {
				return masks
			}
			m = mask{}
		case parts != nil:
			m.comparison = parts[1]
			m.bound, _ = strconv.ParseFloat(parts[2], 64) // a spreadsheet would not have saved a wrong one
		case strings.ContainsAny(token[:1], "[_*"): // a color, a locale, or padding
		case m.whole != nil && strings.EqualFold(token, "general"):
			m.whole = append(m.whole, "0")
		case m.decimals > 0, strings.Contains(",.%?@", token), len(token) > 1 && strings.ContainsAny(token[:1], "gGeE"):
			return masks
		case token[0] == '.':
			m.decimals = len(token) - 1
		case token == "0", token == "#":
			m.whole = append(m.whole, token)
		default:
			m.whole = append(m.whole, `"`+strings.Trim(strings.TrimPrefix(token, `\`), `"`))
		}
	}
	return masks
}

// show returns a number as a mask shows it; "" if the format has none for it, or would round it.
func (f *numberFormat) show(x float64) string {
	for _, m := range f.masks {
		if m.comparison == "" || x < m.bound && strings.Contains(m.comparison, "<") || x > m.bound && strings.Contains(m.comparison, ">") ||
			x == m.bound && strings.Contains(m.comparison, "=") {
			return m.show(x)
		}
	}
	return ""
}

func (m mask) show(x float64) string {
	first := slices.IndexFunc(m.whole, func(token string) bool { return token[0] != '"' })
	digits, fraction, _ := strings.Cut(strconv.FormatFloat(x, 'f', -1, 64), ".")
	if first < 0 || !(x >= 0 && x < 1<<53) || len(fraction) > m.decimals {
		return ""
	}
	shown := make([]string, len(m.whole))
	for at, token := range slices.Backward(m.whole) {
		switch {
		case token[0] == '"':
			shown[at] = token[1:]
		case digits == "":
			shown[at] = strings.TrimPrefix(token, "#")
		case at == first:
			shown[at] = digits
		default:
			digits, shown[at] = digits[:len(digits)-1], digits[len(digits)-1:]
		}
	}
	if m.decimals > 0 {
		shown = append(shown, ".", fraction, strings.Repeat("0", m.decimals-len(fraction)))
	}
	return strings.TrimSpace(strings.Join(shown, ""))
}
