package apoc

import (
	"math"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// aggregateFunctions are functions of a list. In a query, their first argument is a value of each row: the binder puts
// collect() around it.
func aggregateFunctions() []*fn.Function {
	v := need("value", fn.List)
	number := need("number", fn.List)
	shares := or("percentiles", fn.List, usualPercentiles)
	limit := or("groupLimit", fn.Integer, value.Int(-1))
	return []*fn.Function{
		define("apoc.agg.first", "aggregates: the first value", fn.Any, nth(0), v),
		define("apoc.agg.last", "aggregates: the last value", fn.Any, nth(-1), v),
		define("apoc.agg.nth", "aggregates: the value at this place, from 0, or the last one for -1", fn.Any, func(c *fn.Context, args []value.Value) (value.Value, error) {
			return nth(args[1].Int())(c, args)
		}, v, need("offset", fn.Integer)),
		define("apoc.agg.slice", "aggregates: a list of `length` values from a place on", fn.List, sliceItems, v, or("from", fn.Integer, value.Int(0)), or("length", fn.Integer, value.Int(-1))),
		define("apoc.agg.median", "aggregates: the median of the numbers", fn.Float, median, number),
		define("apoc.agg.product", "aggregates: the product", fn.Number, product, number),
		define("apoc.agg.percentiles", "aggregates: a list of the given percentiles", fn.List, percentiles, number, shares),
		define("apoc.agg.statistics", "aggregates: a map of `min`, `minNonZero`, `max`, `total` (the count), `mean`, `stdev` and the given percentiles", fn.Map, statistics, number, shares),
		define("apoc.agg.maxItems", "aggregates: the highest `value` and the `items` that have it, as a map", fn.Map, extremeItems(1), need("item", fn.List), may("value", fn.Any), limit),
		define("apoc.agg.minItems", "aggregates: the lowest `value` and the `items` that have it, as a map", fn.Map, extremeItems(-1), need("item", fn.List), may("value", fn.Any), limit),
		reads(define("apoc.agg.graph", "aggregates: all `nodes` and `relationships` of paths, lists and maps, as a map", fn.Map, graphOf, need("element", fn.List))),
	}
}

// Collects reports how many arguments of a function are values of each row: none, one, or two that belong together.
func Collects(name string) int {
	lower := strings.ToLower(name)
	switch {
	case !strings.HasPrefix(lower, "apoc.agg."):
		return 0
	case lower == "apoc.agg.maxitems" || lower == "apoc.agg.minitems":
		return 2
	}
	return 1
}

// nth returns the body of a function that returns an item, counted from the end if negative.
func nth(at int64) fn.Body {
	return func(_ *fn.Context, args []value.Value) (value.Value, error) {
		list := args[0].List()
		if at < 0 {
			return itemAt(list, len(list)-1), nil
		}
		return itemAt(list, int(min(at, int64(len(list))))), nil
	}
}

func sliceItems(_ *fn.Context, args []value.Value) (value.Value, error) {
	count := int64(len(args[0].List()))
	from := min(max(args[1].Int(), 0), count)
	to := count
	if length := args[2].Int(); length >= 0 {
		to = min(count, from+min(length, count))
	}
	return args[0].Part(int(from), int(to)), nil
}

// sortedNumbers returns the numbers of a list in ascending order.
func sortedNumbers(c *fn.Context, list value.Value) ([]value.Value, error) {
	if err := eachNumber(c, list.List(), func(value.Value, float64) error { return nil }); err != nil {
		return nil, err
	}
	sorted, err := sortedBy(c, list.List(), value.Compare)
	if err != nil {
		return nil, err
	}
	numbers := sorted.List()
	for len(numbers) > 0 && numbers[len(numbers)-1].IsNull() {
		numbers = numbers[:len(numbers)-1]
	}
	return numbers, nil
}

func median(c *fn.Context, args []value.Value) (value.Value, error) {
	only, err := filter(c, args[0].List(), func(v value.Value) bool { return fn.Number.Has(v.Kind()) })
	if err != nil {
		return value.Null, err
	}
	numbers, err := sortedNumbers(c, only)
	if err != nil || len(numbers) == 0 {
		return value.Null, err
	}
	a, _ := numbers[(len(numbers)-1)/2].Number()
	b, _ := numbers[len(numbers)/2].Number()
	if len(numbers)%2 == 1 {
		return value.Float(a), nil
	}
	return value.Float((a + b) / 2), nil
}

func product(c *fn.Context, args []value.Value) (value.Value, error) {
	made := value.Null
	err := eachNumber(c, args[0].List(), func(v value.Value, _ float64) error {
		if made.IsNull() {
			made = v
			return nil
		}
		next, err := value.Mul(made, v)
		made = next
		return outOfRange(err)
	})
	if made.IsNull() {
		return value.Float(0), err
	}
	return made, err
}

var usualPercentiles = value.List([]value.Value{value.Float(0.5), value.Float(0.75), value.Float(0.9), value.Float(0.95), value.Float(0.99)})

// percentile returns the nearest number at or above a percentile.
func percentile(numbers []value.Value, share value.Value) (value.Value, error) {
	p, ok := share.Number()
	if !ok || !(p >= 0 && p <= 1) {
		return value.Null, invalid("a percentile must be a number from 0 to 1")
	}
	return itemAt(numbers, max(0, int(math.Ceil(p*float64(len(numbers))))-1)), nil
}

func percentiles(c *fn.Context, args []value.Value) (value.Value, error) {
	numbers, err := sortedNumbers(c, args[0])
	if err != nil {
		return value.Null, err
	}
	if len(numbers) == 0 && value.Equal(args[1], usualPercentiles) == value.True {
		return value.List(make([]value.Value, 6)), nil // APOC's placeholder has one null more than its default has percentiles
	}
	return c.ListOf(len(args[1].List()), func(i int) (value.Value, error) { return percentile(numbers, args[1].List()[i]) })
}

func statistics(c *fn.Context, args []value.Value) (value.Value, error) {
	numbers, err := sortedNumbers(c, args[0])
	if err != nil {
		return value.Null, err
	}
	if len(numbers) == 0 {
		return record("min", value.Null, "minNonZero", value.Float(math.MaxInt64), "max", value.Null, "total", value.Int(0), "mean", value.Float(0), "stdev", value.Float(0)), nil
	}
	out := entries{context: c}
	sorted := value.List(numbers)
	for _, share := range args[1].List() {
		found, err := percentile(numbers, share)
		if err != nil {
			return value.Null, err
		}
		name, err := textOf(c, share)
		if err == nil {
			err = out.set(name, found)
		}
		if err != nil {
			return value.Null, err
		}
	}
	notZero := value.Null
	for i, v := range numbers {
		if f, _ := v.Number(); f > 0 {
			notZero = value.Float(f)
			break
		}
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	sum, count, err := total(c, numbers)
	if err != nil {
		return value.Null, err
	}
	spread, err := deviation(c, []value.Value{sorted, value.Bool(false)})
	if err != nil {
		return value.Null, err
	}
	return mergeMaps(c, []value.Value{out.value(), record(
		"min", numbers[0], "minNonZero", notZero, "max", numbers[len(numbers)-1], "total", value.Int(int64(count)), "mean", value.Float(sum/count), "stdev", spread,
	)})
}

// extremeItems returns the body of a function of pairs of an item and a value. The binder leaves its second argument
// null.
func extremeItems(sign int) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		best := value.Null
		found := items{context: c}
		for _, pair := range args[0].List() {
			if pair.Kind() != value.KindList || len(pair.List()) != 2 {
				return value.Null, invalid("expected pairs of an item and a value")
			}
			item := pair.List()[0]
			v := pair.List()[1]
			if item.IsNull() || v.IsNull() {
				continue
			}
			compared := 1
			if !best.IsNull() {
				compared = sign * value.Compare(v, best)
			}
			if compared > 0 {
				best, found.list = v, nil
			}
			if compared >= 0 && (args[2].Int() < 0 || int64(len(found.list)) < args[2].Int()) {
				if err := found.add(item); err != nil {
					return value.Null, err
				}
			}
		}
		return record("items", found.value(), "value", best), nil
	}
}

func graphOf(c *fn.Context, args []value.Value) (value.Value, error) {
	nodes := &bag{context: c, newest: map[uint64]int32{}}
	relationships := &bag{context: c, newest: map[uint64]int32{}}
	var visit func(v value.Value) error
	visit = func(v value.Value) error {
		var inner []value.Value
		switch v.Kind() {
		case value.KindNode:
			_, err := nodes.add(v)
			return err
		case value.KindRelationship:
			known, ok := c.Graph.Relationship(v.RelationshipID())
			if !ok {
				return fn.Deleted(v)
			}
			inner = []value.Value{value.Node(known.Start), value.Node(known.End)}
			if _, err := relationships.add(v); err != nil {
				return err
			}
		case value.KindPath:
			inner = pathElements(v.Path())
		case value.KindList:
			inner = v.List()
		case value.KindMap:
			for i := range v.Map().Len() {
				_, item := v.Map().At(i)
				if err := visit(item); err != nil {
					return err
				}
			}
		}
		for _, one := range inner {
			if err := visit(one); err != nil {
				return err
			}
		}
		return c.Charge(0)
	}
	if err := visit(args[0]); err != nil {
		return value.Null, err
	}
	first, err := nodes.list(always)
	if err != nil {
		return value.Null, err
	}
	second, err := relationships.list(always)
	return record("nodes", first, "relationships", second), err
}
