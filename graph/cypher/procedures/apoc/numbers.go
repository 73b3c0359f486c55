package apoc

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func numberFunctions() []*fn.Function {
	text := need("text", fn.Text)
	pattern := or("pattern", fn.Text, value.String(""))
	lang := or("lang", fn.Text, value.String("en"))
	angle := need("value", fn.Number)
	all := []*fn.Function{
		define("apoc.number.format", "the number as a text, by a pattern such as `'#,##0.00'` or `'0.0;(0.0)'`", fn.Text, formatNumber, need("number", fn.Any), pattern, lang),
		define("apoc.number.parseInt", "the integer at the start of a text such as `'1,234'`, or `null`", fn.Integer, parseNumber(true), text, pattern, lang),
		define("apoc.number.parseFloat", "the number in a text such as `'1,234.5'`, or `null`", fn.Float, parseNumber(false), text, pattern, lang),
		define("apoc.number.arabicToRoman", "the number in Roman numerals", fn.Text, toRoman, need("number", fn.Integer)),
		define("apoc.number.romanToArabic", "the number that the Roman numerals at the start of a text stand for, or 0", fn.Integer, fromRoman,
			fill("romanNumber", fn.Text, value.String(""))),
		define("apoc.bitwise.op", "two integers combined bit by bit. Operators: `&`, `|`, `^`, `~`, `<<`, `>>`, `>>>`, or words such as `'xor'` and `'left shift'`", fn.Integer, bitwise,
			need("a", fn.Integer), need("operator", fn.Text), opt("b", fn.Integer)),
	}
	for name, v := range map[string]int64{
		"maxLong": math.MaxInt64, "minLong": math.MinInt64, "maxInt": math.MaxInt32, "minInt": math.MinInt32, "maxByte": math.MaxInt8, "minByte": math.MinInt8,
	} {
		all = append(all, define("apoc.math."+name, "`"+strconv.FormatInt(v, 10)+"`", fn.Integer, func(*fn.Context, []value.Value) (value.Value, error) { return value.Int(v), nil }))
	}
	for _, one := range []struct {
		name, description string
		of                func(x float64) float64
	}{
		{"sinh", "the hyperbolic sine", math.Sinh}, {"cosh", "the hyperbolic cosine", math.Cosh}, {"tanh", "the hyperbolic tangent", math.Tanh},
		{"coth", "the hyperbolic cotangent", func(x float64) float64 { return 1 / math.Tanh(x) }},
		{"sech", "the hyperbolic secant", func(x float64) float64 { return 1 / math.Cosh(x) }},
		{"csch", "the hyperbolic cosecant", func(x float64) float64 { return 1 / math.Sinh(x) }},
		{"sigmoid", "1 / (1 + e⁻ˣ)", sigmoid},
		{"sigmoidPrime", "the derivative of `apoc.math.sigmoid()`", func(x float64) float64 { return sigmoid(x) * (1 - sigmoid(x)) }},
	} {
		all = append(all, define("apoc.math."+one.name, one.description, fn.Float, func(_ *fn.Context, args []value.Value) (value.Value, error) {
			x, _ := args[0].Number()
			if x == 0 && math.IsInf(one.of(x), 0) {
				return value.Null, nil
			}
			return value.Float(one.of(x)), nil
		}, angle))
	}
	return all
}

func sigmoid(x float64) float64 { return 1 / (1 + math.Exp(-x)) }

// isLanguage reports whether a code is empty or begins with that of a language.
func isLanguage(code string) bool {
	base, _, _ := strings.Cut(strings.Replace(code[:min(len(code), maxShown)], "_", "-", 1), "-")
	_, err := language.ParseBase(base)
	return code == "" || err == nil
}

func formatNumber(_ *fn.Context, args []value.Value) (value.Value, error) {
	if !fn.Number.Has(args[0].Kind()) || !isLanguage(args[2].Str()) {
		return value.Null, nil
	}
	p, err := parseDecimalPattern(args[1].Str())
	if err != nil {
		return value.Null, err
	}
	text, err := p.format(args[0], args[2].Str())
	return value.String(text), err
}

// numberIn returns the number in a text, in English and without separators of thousands. It returns "" if the text
// lacks what the pattern has around its digits.
func numberIn(text, pattern, lang string) (string, error) {
	text = strings.TrimSpace(text)
	p, err := parseDecimalPattern(pattern)
	if err != nil {
		return "", err
	}
	given := text
	var suffix string
	if pattern != "" {
		if unsigned, negative := strings.CutPrefix(text, p.minusPrefix); negative && (p.minusPrefix != p.prefix || strings.HasSuffix(text, p.minusSuffix)) {
			text = "-" + unsigned
			suffix = p.minusSuffix
		} else if unsigned, positive := strings.CutPrefix(text, p.prefix); positive {
			text, suffix = unsigned, p.suffix
		} else {
			return "", nil
		}
	}
	rest := strings.TrimLeft(strings.TrimLeft(text, "+-"), "0123456789.,")
	if exponent := exponentPart.FindString(rest); exponent != "" {
		rest = rest[len(exponent):]
	}
	if !strings.HasPrefix(rest, suffix) {
		return "", nil
	}
	number, err := localized(text[:len(text)-len(rest)], lang) // it swaps both ways
	if err != nil {
		return "", err
	}
	number = strings.TrimRight(number, ",")
	if strings.ContainsAny(number, "0123456789") && (!p.hasItsGroups(number) || furtherGroup.MatchString(rest)) {
		return "", invalid("%q has a separator where its number format has none: pass the pattern and the language in which it is written", given)
	}
	if strings.ContainsAny(number, "0123456789") && rest != suffix {
		return "", invalid("%q goes on after its number: pass a pattern that has the rest, such as '#,##0.## kg'", given)
	}
	return strings.ReplaceAll(number, ",", ""), nil
}

// furtherGroup matches the rest of a number whose thousands are separated by spaces or apostrophes.
var furtherGroup = regexp.MustCompile(`^[\p{Zs}'’]\d{3}(\D|$)`)

var exponentPart = regexp.MustCompile(`^[eE][-+]?\d+`)

func parseNumber(whole bool) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if len(args[0].Str()) > maxPattern {
			return value.Null, nil
		}
		text, err := numberIn(args[0].Str(), args[1].Str(), args[2].Str())
		if err != nil {
			return value.Null, err
		}
		f, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return value.Null, nil
		}
		if p, _ := parseDecimalPattern(args[1].Str()); p.factor > 1 { // numberIn has checked it
			f, text = f/p.factor, ""
		}
		if !whole {
			return value.Float(f), nil
		}
		digits, fraction, _ := strings.Cut(text, ".")
		if n, err := strconv.ParseInt(digits, 10, 64); err == nil && !strings.ContainsAny(fraction, "eE") {
			return value.Int(n), nil
		}
		if math.Abs(f) >= 1<<63 || math.IsNaN(f) {
			return value.Null, nil
		}
		return value.Int(int64(f)), nil
	}
}

type numeral struct {
	text string
	n    int64
}

var numerals = []numeral{
	{"M", 1000}, {"CM", 900}, {"D", 500}, {"CD", 400}, {"C", 100}, {"XC", 90}, {"L", 50}, {"XL", 40}, {"X", 10}, {"IX", 9}, {"V", 5}, {"IV", 4}, {"I", 1},
}

func toRoman(_ *fn.Context, args []value.Value) (value.Value, error) {
	n := args[0].Int()
	if n < 1 || n > 3999 {
		return value.Null, invalid("Roman numerals can only stand for 1 to 3999")
	}
	var b strings.Builder
	for _, one := range numerals {
		for ; n >= one.n; n -= one.n {
			b.WriteString(one.text)
		}
	}
	return value.String(b.String()), nil
}

func fromRoman(c *fn.Context, args []value.Value) (value.Value, error) {
	rest := args[0].Str()
	n := int64(0)
	for step := 0; ; step++ {
		at := slices.IndexFunc(numerals, func(one numeral) bool { return strings.EqualFold(rest[:min(len(rest), len(one.text))], one.text) })
		if err := c.Poll(step); at < 0 || err != nil {
			return value.Int(n), err
		}
		rest = rest[len(numerals[at].text):]
		n += numerals[at].n
	}
}

// operatorWords are other names of the operators.
var operatorWords = map[string]string{"and": "&", "or": "|", "xor": "^", "not": "~", "left shift": "<<", "right shift": ">>", "right shift unsigned": ">>>"}

func bitwise(_ *fn.Context, args []value.Value) (value.Value, error) {
	operator := strings.ToLower(args[1].Str()[:min(len(args[1].Str()), maxShown)])
	operator = cmp.Or(operatorWords[operator], operator)
	if operator == "" || args[2].IsNull() && operator != "~" {
		return value.Null, nil
	}
	a := args[0].Int()
	b := when(args[2].IsNull(), args[0], args[2]).Int()
	shift := uint64(b) & 63
	results := map[string]int64{"&": a & b, "|": a | b, "^": a ^ b, "~": ^a, "<<": a << shift, ">>": a >> shift, ">>>": int64(uint64(a) >> shift)}
	result, ok := results[operator]
	if !ok {
		return value.Null, invalid("there is no operator %q: use &, |, ^, ~, <<, >> or >>>", args[1].Str())
	}
	return value.Int(result), nil
}
