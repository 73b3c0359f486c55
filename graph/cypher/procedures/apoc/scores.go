package apoc

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// scoreFunctions return floats: scores, years and the limits of the type.
func scoreFunctions() []*fn.Function {
	score := need("score", fn.Integer)
	float := func(f float64) fn.Body {
		return func(*fn.Context, []value.Value) (value.Value, error) { return value.Float(f), nil }
	}
	return []*fn.Function{
		define("apoc.scoring.existence", "the score if `exists` is true, else 0", fn.Float, existenceScore, score, need("exists", fn.Boolean)),
		define("apoc.scoring.pareto", "0 below the threshold; else a score that nears `maximumValue`, and is 80% of it at `eightyPercentValue`", fn.Float, paretoScore,
			need("minimumThreshold", fn.Integer), need("eightyPercentValue", fn.Integer), need("maximumValue", fn.Integer), score),
		define("apoc.math.maxDouble", "the largest float", fn.Float, float(math.MaxFloat64)),
		define("apoc.math.minDouble", "the smallest float above 0", fn.Float, float(math.SmallestNonzeroFloat64)),
		define("apoc.date.toYears", "milliseconds in years of 365 days, or the year of a date in a text, with a fraction", fn.Float, toYears,
			need("value", fn.Number|fn.Text), or("format", fn.Text, value.String(defaultFormat))),
	}
}

func existenceScore(_ *fn.Context, args []value.Value) (value.Value, error) {
	if !args[1].Bool() {
		return value.Float(0), nil
	}
	return value.Float(float64(args[0].Int())), nil
}

func paretoScore(_ *fn.Context, args []value.Value) (value.Value, error) {
	if args[3].Int() < args[0].Int() {
		return value.Float(0), nil
	}
	missing := math.Pow(0.2, float64(args[3].Int())/float64(args[1].Int()))
	return value.Float(float64(args[2].Int()) * (1 - missing)), nil
}

func toYears(c *fn.Context, args []value.Value) (value.Value, error) {
	const year = 365 * 24 * 3600 * 1000.0
	if ms, ok := args[0].Number(); ok {
		return value.Float(math.Trunc(ms) / year), nil
	}
	ms, err := parseDate(c, []value.Value{args[0], value.String("ms"), args[1], value.String("")})
	if err != nil || ms.IsNull() {
		return value.Null, err
	}
	return value.Float(1970 + float64(ms.Int())/year), nil
}
