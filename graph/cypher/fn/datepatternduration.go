package fn

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// fraction stands for the digits after the decimal point of the seconds.
const fraction = "fraction"

// unitOfLetter has the letters of durations. Each reads an integer of any length.
var unitOfLetter = map[byte]string{
	'y': "years", 'Y': "years", 'u': "years", 'q': "quarters", 'Q': "quarters", 'M': "months", 'L': "months", 'w': "weeks", 'W': "weeks",
	'd': "days", 'D': "days", 'h': "hours", 'H': "hours", 'k': "hours", 'K': "hours", 'm': "minutes", 's': "seconds",
	'A': "milliseconds", 'N': "nanoseconds", 'S': fraction, 'n': fraction,
}

// errSign refuses "-1:30", which may be 30 or 90 minutes back.
var errSign = errors.New("after a negative number, each further one needs a sign of its own")

// parseDuration adds the amounts in a text. Each has a sign of its own.
func parseDuration(text, pattern string) (value.Value, error) {
	tokens, err := tokenize(pattern, "")
	if err != nil {
		return value.Null, err
	}
	s := scanner{rest: text}
	sum := value.DurationOf(value.Duration{})
	seen := map[string]bool{}
	negative := false
	for _, t := range tokens {
		unit, isUnit := unitOfLetter[t.letter]
		switch {
		case t.letter == 'p':
			s.rest = strings.TrimLeft(s.rest, " ")
			continue
		case t.letter == 0 && s.skip(t.literal):
			continue
		case t.letter == 0:
			return value.Null, mismatch(text, pattern, s.rest)
		case !isUnit:
			return value.Null, fmt.Errorf("the pattern has %q, which is no unit of a duration: put literal text in single quotes", t.String())
		case seen[unit]:
			return value.Null, fmt.Errorf("the pattern has the %s twice", unit)
		}
		seen[unit] = true
		signed := strings.HasPrefix(s.rest, "-") || strings.HasPrefix(s.rest, "+")
		minus := strings.HasPrefix(s.rest, "-")
		n, ok := s.amount(unit == fraction)
		if !ok {
			return value.Null, mismatch(text, pattern, s.rest)
		}
		if negative && !signed && n != 0 {
			return value.Null, errSign
		}
		negative = negative || minus
		if sum, err = addAmount(sum, unit, n); err != nil {
			return value.Null, err
		}
	}
	if s.rest != "" {
		return value.Null, mismatch(text, pattern, s.rest)
	}
	return sum, nil
}

// amount reads an integer, or the digits of a fraction as nanoseconds.
func (s *scanner) amount(isFraction bool) (n int64, ok bool) {
	const longest = 64 // with leading zeros
	length := 0
	if strings.HasPrefix(s.rest, "-") || strings.HasPrefix(s.rest, "+") {
		length++
	}
	length += leadingDigits(s.rest[length:], longest)
	n, err := strconv.ParseInt(s.rest[:length], 10, 64)
	if err != nil {
		return 0, false
	}
	s.rest = s.rest[length:]
	if isFraction {
		n = asNanoseconds(n, length)
	}
	return n, true
}

func addAmount(sum value.Value, unit string, n int64) (value.Value, error) {
	if unit == fraction {
		unit = "nanoseconds"
	}
	amount, err := value.DurationFromMap(value.NewMap([]string{unit}, []value.Value{value.Int(n)}))
	if err != nil {
		return value.Null, err
	}
	return value.Add(sum, amount)
}
