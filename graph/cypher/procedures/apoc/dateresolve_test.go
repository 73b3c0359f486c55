package apoc

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// fieldLimits has the elements that patterns are drawn from, each with a number that is beyond its range.
var fieldLimits = []struct {
	element string
	beyond  int
}{{"yyyy", 2031}, {"YYYY", 2031}, {"MM", 14}, {"dd", 33}, {"DDD", 368}, {"ww", 56}, {"u", 9}, {"HH", 26}, {"kk", 26}, {"mm", 62}, {"ss", 62}}

// The law: a text is accepted only if writing the result with the same pattern gives that text again.
func TestDateReader_AcceptsOnlyWhatItWouldWrite(t *testing.T) {
	random, accepted := seed.Rand(t), 0
	for range 20_000 {
		format, text := drawDateText(t, random)
		r, err := readParts(text, format, true)
		if err != nil {
			continue
		}
		v, err := r.value(text, "", &value.Instant{})
		if err != nil {
			continue
		}
		accepted++
		if r.byWeek() && !r.has("weekYear") { // yyyy beside a week is that week's year
			format = strings.ReplaceAll(format, "yyyy", "YYYY")
		}
		if r.has("dayOfWeek") && !r.has("year") && !r.byWeek() { // without a year, a day can be any of the week
			continue
		}
		again, err := written(nil, v, format, true)
		if err != nil || again.Str() != text {
			t.Fatalf("%q as %s is %v, which is written %v (%v)", text, format, v, again, err)
		}
	}
	if accepted < 2000 {
		t.Errorf("only %d texts were accepted", accepted)
	}
}

// drawDateText returns a pattern, and a date written in it in which some numbers are replaced.
func drawDateText(t *testing.T, random *rand.Rand) (format, text string) {
	v, err := value.DateTimeFromEpochMillis(time.Date(2027, 1, 1, 0, 0, random.IntN(3*365*86400), 0, time.UTC).UnixMilli())
	if err != nil {
		t.Fatal(err)
	}
	var elements, numbers []string
	for range 1 + random.IntN(6) {
		field := fieldLimits[random.IntN(len(fieldLimits))]
		number, err := written(nil, v, field.element, true)
		if err != nil {
			t.Fatal(err)
		}
		if random.IntN(4) == 0 {
			other := field.beyond - random.IntN(min(field.beyond, 8))
			number = value.String(fmt.Sprintf("%0*d", len(field.element), other))
		}
		elements = append(elements, field.element)
		numbers = append(numbers, number.Str())
	}
	return strings.Join(elements, " "), strings.Join(numbers, " ")
}
