package fn

import (
	"errors"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// textual holds the types that toString accepts.
const textual = Boolean | Number | Text | Temporal | Duration | Point | Vector

// conversion is one target type, with the functions to<Name>, to<Name>OrNull and to<Name>List.
type conversion struct {
	name   string
	takes  Types
	result Types
	// convert converts a value of a kind in takes, or returns null if its text or number has no equivalent.
	convert func(v value.Value) (value.Value, error)
}

func conversions() []conversion {
	return []conversion{
		{"Boolean", Boolean | Text | Integer, Boolean, toBoolean},
		{"Integer", Boolean | Number | Text, Integer, toInteger},
		{"Float", Number | Text, Float, toFloat},
		{"String", textual, Text, toText},
	}
}

func conversionFunctions() []*Function {
	var all []*Function
	for _, k := range conversions() {
		lists := List
		if k.result&Number != 0 {
			lists |= Vector
		}
		all = append(all,
			define("to"+k.name, k.result, params(Param{"value", k.takes}), k.one),
			define("to"+k.name+"OrNull", k.result, params(Param{"value", Any}), k.orNull),
			define("to"+k.name+"List", List, params(Param{"list", lists}), k.list))
	}
	return all
}

func (k conversion) one(c *Context, args []value.Value) (value.Value, error) {
	if err := k.reads(c, args[0]); err != nil {
		return value.Null, err
	}
	return k.convert(args[0])
}

// reads charges for a long text that is about to be parsed: strconv copies invalid numbers into its error.
func (k conversion) reads(c *Context, v value.Value) error {
	if k.result == Text || v.Kind() != value.KindString {
		return nil
	}
	if len(v.Str()) < partBytes {
		return c.Worked(v)
	}
	return c.Charge(2 * len(v.Str()))
}

// orNull returns null where one returns an error.
func (k conversion) orNull(c *Context, args []value.Value) (value.Value, error) {
	if !k.takes.Has(args[0].Kind()) {
		return value.Null, nil
	}
	if err := k.reads(c, args[0]); err != nil {
		return value.Null, err
	}
	v, err := k.convert(args[0])
	if err != nil {
		return value.Null, nil
	}
	return v, nil
}

func (k conversion) list(c *Context, args []value.Value) (value.Value, error) {
	if args[0].Kind() == value.KindVector {
		v := args[0].Vector()
		return c.ListOf(v.Len(), func(i int) (value.Value, error) { return k.convert(v.Number(i)) })
	}
	if args[0].Packed() != nil {
		if first, _ := k.orNull(c, []value.Value{args[0].Item(0)}); first.Kind() == value.KindFloat {
			return args[0], nil
		}
	}
	from := args[0].List()
	return c.ListOf(len(from), func(i int) (value.Value, error) { return k.orNull(c, from[i:i+1]) })
}

func toBoolean(v value.Value) (value.Value, error) {
	switch v.Kind() {
	case value.KindInt:
		return value.Bool(v.Int() != 0), nil
	case value.KindString:
		switch text := strings.TrimSpace(v.Str()); {
		case strings.EqualFold(text, "true"):
			return value.Bool(true), nil
		case strings.EqualFold(text, "false"):
			return value.Bool(false), nil
		}
		return value.Null, nil
	}
	return v, nil
}

func toInteger(v value.Value) (value.Value, error) {
	switch v.Kind() {
	case value.KindBool:
		if v.Bool() {
			return value.Int(1), nil
		}
		return value.Int(0), nil
	case value.KindFloat:
		return truncated(v.Float())
	case value.KindString:
		if !strings.ContainsFunc(v.Str(), unicode.IsDigit) { // the parsers would allocate an error each
			return value.Null, nil
		}
		if n, err := strconv.ParseInt(v.Str(), 10, 64); err == nil {
			return value.Int(n), nil
		}
		return parseInteger(decimal(strings.Map(asciiDigit, v.Str())))
	}
	return v, nil
}

// truncated drops the fraction of a float, or fails if the result is not a 64-bit integer. NaN gives 0, as in Neo4j.
func truncated(f float64) (value.Value, error) {
	if math.IsNaN(f) {
		return value.Int(0), nil
	}
	if f >= -(1<<63) && f < 1<<63 {
		return value.Int(int64(f)), nil
	}
	return value.Null, overflow("toInteger")
}

// asciiDigit maps a decimal digit of any script to that of ASCII. Each script has its ten in a row.
func asciiDigit(r rune) rune {
	if r < utf8.RuneSelf || !unicode.IsDigit(r) {
		return r
	}
	zero := r
	for unicode.IsDigit(zero - 1) {
		zero--
	}
	return '0' + (r-zero)%10
}

// numberLiteral matches a number as a query has it. Its groups are the sign, and the digits in another base or in ten.
var numberLiteral = regexp.MustCompile(`^(?:(-)\s*)?(?:(0x(?:_?[0-9a-fA-F])+|0o(?:_?[0-7])+)|((?:\d(?:_?\d)*)?(?:\.(?:_?\d)+)?(?:[eE][-+]?\d(?:_?\d)*)?))$`)

// decimal returns the plain decimal form of a text that is a number literal, and any other text as it is.
func decimal(text string) string {
	if len(text) > maxNumberBytes {
		return text
	}
	text = strings.TrimSpace(text)
	parts := numberLiteral.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	if n, ok := new(big.Int).SetString(parts[2], 0); ok {
		return parts[1] + n.String()
	}
	return parts[1] + strings.ReplaceAll(parts[3], "_", "")
}

// parseInteger reads a decimal number, and drops its fraction.
func parseInteger(text string) (value.Value, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return value.Int(n), nil
	}
	f, ok := parseFloat(text)
	switch {
	case !ok || math.IsNaN(f) || strings.HasSuffix(text, "Infinity"):
		return value.Null, nil
	case math.Abs(f) < 1:
		return value.Int(0), nil
	case math.Abs(f) <= 1<<63 && len(text) <= maxNumberBytes: // a float would lose digits
		if exact, ok := new(big.Rat).SetString(text); ok {
			if whole := new(big.Int).Quo(exact.Num(), exact.Denom()); whole.IsInt64() {
				return value.Int(whole.Int64()), nil
			}
		}
	case math.Abs(f) < 1<<63:
		return truncated(f)
	}
	return value.Null, &Error{
		Type: ArithmeticError, Detail: IntegerOverflow, Message: "the result of toInteger() does not fit in a 64-bit integer", Condition: apierror.ConditionWrongType,
	}
}

// maxNumberBytes is the length up to which a number is read exactly.
const maxNumberBytes = 400

func toFloat(v value.Value) (value.Value, error) {
	switch v.Kind() {
	case value.KindInt:
		return value.Float(float64(v.Int())), nil
	case value.KindString:
		text := strings.TrimSpace(v.Str())
		f, ok := parseFloat(text)
		if !ok {
			f, ok = parseFloat(decimal(text))
		}
		if !ok {
			return value.Null, nil
		}
		return value.Float(f), nil
	}
	return v, nil
}

// parseFloat parses a decimal float, NaN or Infinity. It rejects the hexadecimal form and underscores, which Go
// accepts.
func parseFloat(text string) (float64, bool) {
	switch text {
	case "NaN":
		return math.NaN(), true
	case "Infinity", "+Infinity":
		return math.Inf(1), true
	case "-Infinity":
		return math.Inf(-1), true
	}
	if strings.Trim(text, "0123456789+-.eE") != "" || strings.ContainsAny(text, "xX_pPnN") {
		return 0, false
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil && !errors.Is(err, strconv.ErrRange) {
		return 0, false
	}
	return f, true
}

// toText implements toString().
func toText(v value.Value) (value.Value, error) {
	switch v.Kind() {
	case value.KindString:
		return v, nil
	case value.KindBool:
		return value.String(strconv.FormatBool(v.Bool())), nil
	case value.KindInt:
		return value.String(strconv.FormatInt(v.Int(), 10)), nil
	case value.KindFloat:
		return value.String(value.FormatFloat(v.Float())), nil
	case value.KindPoint:
		return value.String(v.Point().Cypher()), nil
	case value.KindVector:
		return value.String(vectorText(v.Vector())), nil
	}
	return value.String(ShortTemporal(v)), nil
}

// ShortTemporal is value.FormatTemporal without zeros at the end of a fraction.
func ShortTemporal(v value.Value) string {
	text := value.FormatTemporal(v)
	whole, rest, found := strings.Cut(text, ".")
	if !found {
		return text
	}
	after := strings.TrimLeft(rest, "0123456789")
	return whole + "." + strings.TrimRight(rest[:len(rest)-len(after)], "0") + after
}
