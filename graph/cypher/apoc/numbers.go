package apoc

import (
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func numberFunctions() []*fn.Function {
	text, pattern, lang := need("text", fn.Text), or("pattern", fn.Text, value.String("")), or("lang", fn.Text, value.String("en"))
	angle := need("value", fn.Number)
	all := []*fn.Function{
		define("apoc.number.format", "the number as a text, by a pattern such as `'#,##0.00'`", fn.Text, formatNumber, need("number", fn.Number), pattern, lang),
		define("apoc.number.parseInt", "the integer at the start of a text such as `'1,234'`, or `null`", fn.Integer, parseNumber(true), text, pattern, lang),
		define("apoc.number.parseFloat", "the number at the start of a text such as `'1,234.5'`, or `null`", fn.Float, parseNumber(false), text, pattern, lang),
		define("apoc.number.arabicToRoman", "the number in Roman numerals", fn.Text, toRoman, need("number", fn.Integer)),
		define("apoc.number.romanToArabic", "the number that Roman numerals stand for", fn.Integer, fromRoman, need("romanNumber", fn.Text)),
		define("apoc.bitwise.op", "two integers combined bit by bit. Operators: `&`, `|`, `^`, `~`, `<<`, `>>`, `>>>`", fn.Integer, bitwise,
			need("a", fn.Integer), need("operator", fn.Text), or("b", fn.Integer, value.Int(0))),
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

// decimalPattern is a pattern of Java's DecimalFormat.
type decimalPattern struct {
	prefix, suffix                    string
	grouped                           bool
	leastWhole, leastParts, mostParts int
}

func parseDecimalPattern(text string) (decimalPattern, error) {
	if text == "" {
		text = "#,##0.###"
	}
	start, end := strings.IndexAny(text, "#0"), strings.LastIndexAny(text, "#0.")
	if start < 0 || len(text) > maxPattern || strings.ContainsAny(text, ";E%") {
		return decimalPattern{}, invalid("the number format %q is not supported: it can have #, 0, a comma and a point", text)
	}
	whole, parts, _ := strings.Cut(text[start:end+1], ".")
	return decimalPattern{
		prefix: text[:start], suffix: text[end+1:], grouped: strings.Contains(whole, ","), leastWhole: strings.Count(whole, "0"),
		leastParts: strings.Count(parts, "0"), mostParts: len(parts),
	}, nil
}

func formatNumber(_ *fn.Context, args []value.Value) (value.Value, error) {
	p, err := parseDecimalPattern(args[1].Str())
	if err != nil {
		return value.Null, err
	}
	number := ""
	if args[0].Kind() == value.KindInt {
		number = strconv.FormatInt(args[0].Int(), 10)
	} else {
		number = strconv.FormatFloat(args[0].Float(), 'f', p.mostParts, 64)
	}
	number, negative := strings.CutPrefix(number, "-")
	whole, parts, _ := strings.Cut(number, ".")
	if strings.Trim(number, "0123456789.") != "" { // NaN and Infinity
		return value.String(number), nil
	}
	whole = strings.Repeat("0", max(0, p.leastWhole-len(whole))) + whole
	if p.grouped {
		whole = thousands(whole, ",")
	}
	for len(parts) > p.leastParts && strings.HasSuffix(parts, "0") {
		parts = parts[:len(parts)-1]
	}
	if parts += strings.Repeat("0", max(0, p.leastParts-len(parts))); parts != "" {
		whole += "." + parts
	}
	if negative {
		whole = "-" + whole
	}
	whole, err = localized(whole, args[2].Str())
	return value.String(p.prefix + whole + p.suffix), err
}

// numberIn returns the number that a text begins with, in English and without separators of thousands. It returns "" if the text
// lacks what the pattern has around its digits.
func numberIn(text, pattern, language string) (string, error) {
	text = strings.TrimSpace(text)
	var suffix string
	if pattern != "" {
		p, err := parseDecimalPattern(pattern)
		if err != nil {
			return "", err
		}
		unsigned, negative := strings.CutPrefix(text, "-")
		if !strings.HasPrefix(unsigned, p.prefix) {
			return "", nil
		}
		if text, suffix = unsigned[len(p.prefix):], p.suffix; negative {
			text = "-" + text
		}
	}
	rest := strings.TrimLeft(strings.TrimLeft(text, "+-"), "0123456789.,")
	if exponent := exponentPart.FindString(rest); exponent != "" {
		rest = rest[len(exponent):]
	}
	if !strings.HasPrefix(rest, suffix) {
		return "", nil
	}
	number, err := localized(text[:len(text)-len(rest)], language) // it swaps both ways
	return strings.ReplaceAll(number, ",", ""), err
}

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
		if !whole {
			return value.Float(f), nil
		}
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return value.Int(n), nil
		}
		if math.Abs(f) >= 1<<63 || math.IsNaN(f) {
			return value.Null, nil
		}
		return value.Int(int64(f)), nil
	}
}

var numerals = []struct {
	text string
	n    int64
}{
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

func fromRoman(_ *fn.Context, args []value.Value) (value.Value, error) {
	if len(args[0].Str()) > maxDigits {
		return value.Null, invalid("%q is not a Roman number", args[0].Str())
	}
	rest, n := strings.ToUpper(args[0].Str()), int64(0)
	for _, one := range numerals {
		for strings.HasPrefix(rest, one.text) {
			rest, n = rest[len(one.text):], n+one.n
		}
	}
	if rest != "" || n == 0 {
		return value.Null, invalid("%q is not a Roman number", args[0].Str())
	}
	return value.Int(n), nil
}

func bitwise(_ *fn.Context, args []value.Value) (value.Value, error) {
	a, b := args[0].Int(), args[2].Int()
	shift := uint64(b) & 63
	results := map[string]int64{"&": a & b, "|": a | b, "^": a ^ b, "~": ^a, "<<": a << shift, ">>": a >> shift, ">>>": int64(uint64(a) >> shift)}
	result, ok := results[args[1].Str()]
	if !ok {
		return value.Null, invalid("there is no operator %q: use &, |, ^, ~, <<, >> or >>>", args[1].Str())
	}
	return value.Int(result), nil
}
