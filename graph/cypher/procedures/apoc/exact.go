package apoc

import (
	"cmp"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// exactFunctions compute with decimal numbers in strings, as Java's BigDecimal does.
func exactFunctions() []*fn.Function {
	a := need("stringA", fn.Text)
	b := need("stringB", fn.Text)
	text := need("string", fn.Text)
	precision := or("precision", fn.Integer, value.Int(0))
	mode := or("roundingMode", fn.Text, value.String("HALF_UP"))
	return []*fn.Function{
		define("apoc.number.exact.add", "the exact sum of two decimal numbers of up to 1000 digits", fn.Text, exactly(2, exactSum(1)), a, b),
		define("apoc.number.exact.sub", "the exact difference of two decimal numbers", fn.Text, exactly(2, exactSum(-1)), a, b),
		define("apoc.number.exact.mul", "the product of two decimal numbers, with `precision` significant digits; 0 means all", fn.Text, exactly(2, exactProduct), a, b, precision, mode),
		define("apoc.number.exact.div", "the quotient of two decimal numbers. One that does not end needs a `precision`", fn.Text, exactly(2, exactQuotient), a, b, precision, mode),
		define("apoc.number.exact.toFloat", "the number as a float", fn.Float, exactly(1, exactFloat), text, precision, mode),
		define("apoc.number.exact.toInteger", "the number without its fraction", fn.Integer, exactly(1, exactInteger), text, precision, mode),
		define("apoc.number.exact.toExact", "the integer, unchanged", fn.Integer, func(_ *fn.Context, args []value.Value) (value.Value, error) { return args[0], nil },
			need("number", fn.Integer)),
	}
}

// exactNumber is digits / 10^scale.
type exactNumber struct {
	digits *big.Int
	scale  int
}

// rounding is a number of significant digits, 0 for all, and the name of a rounding mode.
type rounding struct {
	precision int
	mode      string
}

const (
	// maxExactDigits bounds digits, exponents and precision, and exactBytes is what a computation with them may allocate.
	maxExactDigits = 1000
	exactBytes     = 128 << 10
)

var exactSyntax = regexp.MustCompile(`^([+-]?\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$`)

func parseExact(text string) (exactNumber, error) {
	if len(text) <= maxExactDigits {
		if m := exactSyntax.FindStringSubmatch(text); m != nil {
			digits, ok := new(big.Int).SetString(m[1]+m[2], 10)
			exponent, err := strconv.Atoi(cmp.Or(m[3], "0"))
			if ok && err == nil && -maxExactDigits <= exponent && exponent <= maxExactDigits {
				return exactNumber{digits, len(m[2]) - exponent}, nil
			}
		}
	}
	return exactNumber{}, invalid("%q is no decimal number of up to %d digits", text, maxExactDigits)
}

// exactly returns the body of a function whose first arguments are numbers. A precision and a rounding mode may follow.
func exactly(count int, compute func(n []exactNumber, r rounding) (value.Value, error)) fn.Body {
	return func(c *fn.Context, args []value.Value) (result value.Value, err error) {
		if err := c.Charge(exactBytes); err != nil {
			return value.Null, err
		}
		numbers := make([]exactNumber, count)
		for i := range numbers {
			if args[i].Str() == "" {
				return value.Null, nil
			}
			if numbers[i], err = parseExact(args[i].Str()); err != nil {
				return value.Null, err
			}
		}
		r := rounding{mode: "HALF_UP"}
		if len(args) > count {
			if p := args[count].Int(); p < 0 || p > maxExactDigits {
				return value.Null, invalid("the precision must be from 0 to %d", maxExactDigits)
			}
			r = rounding{int(args[count].Int()), args[count+1].Str()}
		}
		if _, known := r.awayFromZero(1, 0, false); !known {
			return value.Null, invalid("the rounding mode must be UP, DOWN, CEILING, FLOOR, HALF_UP, HALF_DOWN or HALF_EVEN, found %q", r.mode)
		}
		return compute(numbers, r)
	}
}

// awayFromZero decides on a number with a sign whose dropped part is less than, equal to or more than one half.
func (r rounding) awayFromZero(sign, half int, odd bool) (away, known bool) {
	switch r.mode {
	case "UP", "DOWN":
		return r.mode == "UP", true
	case "CEILING", "FLOOR":
		return (sign > 0) == (r.mode == "CEILING"), true
	case "HALF_UP", "HALF_DOWN", "HALF_EVEN":
		return half > 0 || half == 0 && (r.mode == "HALF_UP" || r.mode == "HALF_EVEN" && odd), true
	}
	return false, false
}

func powerOfTen(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

func digitCount(n *big.Int) int { return len(strings.TrimPrefix(n.String(), "-")) }

// at returns the digits at a scale that is not smaller.
func (n exactNumber) at(scale int) *big.Int {
	return new(big.Int).Mul(n.digits, powerOfTen(scale-n.scale))
}

func (n exactNumber) rounded(r rounding) exactNumber {
	drop := digitCount(n.digits) - r.precision
	if r.precision == 0 || drop <= 0 {
		return n
	}
	unit := powerOfTen(drop)
	kept, rest := new(big.Int).QuoRem(n.digits, unit, new(big.Int))
	if away, _ := r.awayFromZero(n.digits.Sign(), new(big.Int).Lsh(rest, 1).CmpAbs(unit), kept.Bit(0) == 1); away && rest.Sign() != 0 {
		kept.Add(kept, big.NewInt(int64(n.digits.Sign())))
	}
	return exactNumber{kept, n.scale - drop}.rounded(r) // 999 may have become 1000
}

// text writes the number without an exponent.
func (n exactNumber) text() string {
	if n.scale <= 0 {
		return n.at(0).String()
	}
	digits := new(big.Int).Abs(n.digits).String()
	sign := ""
	if n.digits.Sign() < 0 {
		sign = "-"
	}
	digits = strings.Repeat("0", max(0, n.scale+1-len(digits))) + digits
	return sign + digits[:len(digits)-n.scale] + "." + digits[len(digits)-n.scale:]
}

func exactSum(sign int64) func([]exactNumber, rounding) (value.Value, error) {
	return func(n []exactNumber, _ rounding) (value.Value, error) {
		scale := max(n[0].scale, n[1].scale)
		sum := new(big.Int).Mul(n[1].at(scale), big.NewInt(sign))
		return value.String(exactNumber{sum.Add(sum, n[0].at(scale)), scale}.text()), nil
	}
}

func exactProduct(n []exactNumber, r rounding) (value.Value, error) {
	return value.String(exactNumber{new(big.Int).Mul(n[0].digits, n[1].digits), n[0].scale + n[1].scale}.rounded(r).text()), nil
}

func exactQuotient(n []exactNumber, r rounding) (value.Value, error) {
	if n[1].digits.Sign() == 0 {
		return value.Null, invalid("division by zero")
	}
	// A quotient that ends has at most one more digit for each bit of the divisor.
	more := r.precision + n[1].digits.BitLen() + 1
	preferred := n[0].scale - n[1].scale
	digits, rest := new(big.Int).QuoRem(n[0].at(n[0].scale+more), n[1].digits, new(big.Int))
	if rest.Sign() == 0 {
		text := digits.String()
		zeros := min(more, len(text)-len(strings.TrimRight(text, "0")))
		if digits.Sign() == 0 {
			zeros = more
		}
		return value.String(exactNumber{digits.Quo(digits, powerOfTen(zeros)), preferred + more - zeros}.rounded(r).text()), nil
	}
	if r.precision == 0 {
		return value.Null, invalid("the quotient does not end: give a precision")
	}
	digits.Mul(digits, big.NewInt(10)).Add(digits, big.NewInt(int64(digits.Sign()))) // a last digit stands for the rest
	return value.String(exactNumber{digits, preferred + more + 1}.rounded(r).text()), nil
}

func exactFloat(n []exactNumber, r rounding) (value.Value, error) {
	f, _ := strconv.ParseFloat(n[0].rounded(r).text(), 64) // an infinity if it is too large
	return value.Float(f), nil
}

// exactInteger rounds as APOC does: to precision * 10^precision digits.
func exactInteger(n []exactNumber, r rounding) (value.Value, error) {
	r.precision *= int(powerOfTen(min(r.precision, 4)).Int64())
	whole, _, _ := strings.Cut(n[0].rounded(r).text(), ".")
	i, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return value.Null, invalid("%s does not fit in a 64-bit integer", whole)
	}
	return value.Int(i), nil
}
