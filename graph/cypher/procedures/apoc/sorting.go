package apoc

import (
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func sortFunctions() []*fn.Function {
	coll := need("coll", fn.List)
	numbers := need("numbers", fn.List)
	none := fill("coll", fn.List, empty)
	return []*fn.Function{
		define("apoc.coll.sort", "the list in ascending order", fn.List, sortList, none),
		define("apoc.coll.sortText", "the texts in the order of a dictionary: an English one, or that of `{locale: 'sv'}`", fn.List, sortText, none, or("conf", fn.Map, noEntries)),
		reads(define("apoc.coll.sortNodes", "the nodes by a property, descending, or ascending for `'^name'`", fn.List, sortHolders, none, must("prop", fn.Text))),
		reads(define("apoc.coll.sortMaps", "the maps by a key, descending, or ascending for `'^name'`", fn.List, sortHolders, none, must("prop", fn.Text))),
		reads(define("apoc.coll.sortMulti", "the maps by several keys, each descending, or ascending for `'^name'`", fn.List, sortMulti,
			coll, or("orderFields", fn.List, empty), or("limit", fn.Integer, value.Int(-1)), or("skip", fn.Integer, value.Int(0)))),
		define("apoc.coll.min", "the lowest item", fn.Any, extreme(-1), none),
		define("apoc.coll.max", "the highest item", fn.Any, extreme(1), none),
		define("apoc.coll.sum", "the sum of the numbers; `null` if there are none", fn.Float, sum, numbers),
		define("apoc.coll.sumLongs", "the sum of the numbers, as an integer", fn.Integer, sumLongs, numbers),
		define("apoc.coll.avg", "the average of the numbers", fn.Float, average, numbers),
		define("apoc.coll.stdev", "the standard deviation of a sample, or of an entire population without `isBiasCorrected`", fn.Number, wholeDeviation,
			numbers, or("isBiasCorrected", fn.Boolean, value.Bool(true))),
		define("apoc.coll.runningTotal", "for each number the sum up to it", fn.List, runningTotal, numbers),
		volatile(define("apoc.coll.shuffle", "the list in random order", fn.List, shuffle, none)),
		volatile(define("apoc.coll.randomItem", "a random item", fn.Any, randomItem, none)),
		volatile(define("apoc.coll.randomItems", "several random items, each at most once without `allowRepick`", fn.List, randomItems,
			none, need("itemCount", fn.Integer), or("allowRepick", fn.Boolean, value.Bool(false)))),
	}
}

// sortedBy returns a sorted copy of a list.
func sortedBy(c *fn.Context, list []value.Value, compare func(a, b value.Value) int) (value.Value, error) {
	copied, err := c.ListOf(len(list), func(i int) (value.Value, error) { return list[i], nil })
	if err != nil {
		return value.Null, err
	}
	steps, stopped := 0, error(nil)
	slices.SortStableFunc(copied.List(), func(a, b value.Value) int {
		steps++
		if stopped == nil {
			stopped = c.Poll(steps)
		}
		if stopped != nil {
			return 0
		}
		return compare(a, b)
	})
	return copied, stopped
}

func sortList(c *fn.Context, args []value.Value) (value.Value, error) {
	return sortedBy(c, args[0].List(), value.Compare)
}

// order is a key to sort by.
type order struct {
	key       string
	ascending bool
}

// orderBytes is the size of an order.
const orderBytes = 24

func orderOf(field string) order {
	key, ascending := strings.CutPrefix(field, "^")
	return order{key, ascending}
}

func sortHolders(c *fn.Context, args []value.Value) (value.Value, error) {
	return sortByKeys(c, args[0].List(), []order{orderOf(args[1].Str())})
}

func sortMulti(c *fn.Context, args []value.Value) (value.Value, error) {
	if err := c.Charge(len(args[1].List()) * orderBytes); err != nil {
		return value.Null, err
	}
	orders := make([]order, 0, len(args[1].List()))
	for _, field := range args[1].List() {
		if field.Kind() != value.KindString {
			return value.Null, invalid("orderFields must be texts, found %s", field.Kind())
		}
		orders = append(orders, orderOf(field.Str()))
	}
	sorted, err := sortByKeys(c, args[0].List(), orders)
	if err != nil {
		return value.Null, err
	}
	count := int64(len(sorted.List()))
	from := min(max(args[3].Int(), 0), count)
	to := count
	if limit := args[2].Int(); limit >= 0 {
		to = min(count, from+min(limit, count))
	}
	return sorted.Part(int(from), int(to)), nil
}

// sortByKeys sorts nodes, relationships and maps. One without a key is lower than all others.
func sortByKeys(c *fn.Context, list []value.Value, orders []order) (value.Value, error) {
	rows, err := c.ListOf(len(list), func(i int) (value.Value, error) { return sortRow(c, list[i], orders) })
	if err != nil {
		return value.Null, err
	}
	sorted, err := sortedBy(c, rows.List(), func(a, b value.Value) int {
		for i, o := range orders {
			if compared := compareNullFirst(a.List()[1+i], b.List()[1+i]); compared != 0 && o.ascending {
				return compared
			} else if compared != 0 {
				return -compared
			}
		}
		return 0
	})
	if err != nil {
		return value.Null, err
	}
	return c.ListOf(len(list), func(i int) (value.Value, error) { return sorted.List()[i].List()[0], nil })
}

// sortRow returns a list of an item and the values to sort it by.
func sortRow(c *fn.Context, v value.Value, orders []order) (value.Value, error) {
	if !holder.Has(v.Kind()) {
		return value.Null, invalid("expected nodes, relationships and maps, found %s", v.Kind())
	}
	properties, err := fn.PropertiesOf(c, v)
	if err != nil {
		return value.Null, err
	}
	if err := c.Charge((1 + len(orders)) * valueBytes); err != nil {
		return value.Null, err
	}
	row := make([]value.Value, 1, 1+len(orders))
	row[0] = v
	for _, o := range orders {
		by, _ := properties.Lookup(o.key)
		row = append(row, by)
	}
	return value.List(row), nil
}

// compareNullFirst is the order of ORDER BY, but with null first.
func compareNullFirst(a, b value.Value) int {
	if a.IsNull() || b.IsNull() {
		return -value.Compare(a, b)
	}
	return value.Compare(a, b)
}

// extreme returns the body of a function that finds the highest item, or the lowest for a negative sign.
func extreme(sign int) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		best := value.Null
		for i, v := range args[0].List() {
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
			if !v.IsNull() && (best.IsNull() || sign*value.Compare(v, best) > 0) {
				best = v
			}
		}
		return best, nil
	}
}

// eachNumber calls visit for each number of a list that is not null.
func eachNumber(c *fn.Context, list []value.Value, visit func(v value.Value, f float64) error) error {
	for i, v := range list {
		if err := c.Poll(i); err != nil {
			return err
		}
		if v.IsNull() {
			continue
		}
		f, ok := v.Number()
		if !ok {
			return invalid("expected numbers, found %s", v.Kind())
		}
		if err := visit(v, f); err != nil {
			return err
		}
	}
	return nil
}

// total returns the sum of a list and how many numbers it has.
func total(c *fn.Context, list []value.Value) (sum, count float64, err error) {
	err = eachNumber(c, list, func(_ value.Value, f float64) error {
		sum, count = sum+f, count+1
		return nil
	})
	return sum, count, err
}

func sum(c *fn.Context, args []value.Value) (value.Value, error) {
	sum, count, err := total(c, args[0].List())
	if err != nil || count == 0 {
		return value.Null, err
	}
	return value.Float(sum), nil
}

func sumLongs(c *fn.Context, args []value.Value) (value.Value, error) {
	sum := value.Int(0)
	err := eachNumber(c, args[0].List(), func(v value.Value, f float64) error {
		if v.Kind() == value.KindFloat {
			if math.Abs(f) >= 1<<63 || math.IsNaN(f) {
				return invalid("the sum is out of range")
			}
			v = value.Int(int64(f))
		}
		added, err := value.Add(sum, v)
		sum = added
		return outOfRange(err)
	})
	return sum, err
}

func average(c *fn.Context, args []value.Value) (value.Value, error) {
	sum, count, err := total(c, args[0].List())
	if err != nil || count == 0 {
		return value.Null, err
	}
	return value.Float(sum / count), nil
}

func deviation(c *fn.Context, args []value.Value) (value.Value, error) {
	sum, count, err := total(c, args[0].List())
	if err != nil || count == 0 {
		return value.Null, err
	}
	squares, mean := 0.0, sum/count
	_ = eachNumber(c, args[0].List(), func(_ value.Value, f float64) error {
		squares += (f - mean) * (f - mean)
		return nil
	})
	if args[1].Bool() {
		count = max(1, count-1)
	}
	return value.Float(math.Sqrt(squares / count)), nil
}

func wholeDeviation(c *fn.Context, args []value.Value) (value.Value, error) {
	v, err := deviation(c, args)
	return integerIfWhole(v), err
}

// integerIfWhole returns a float without a fraction as an integer, and any other value as it is.
func integerIfWhole(v value.Value) value.Value {
	if v.Kind() == value.KindFloat && v.Float() == math.Trunc(v.Float()) && math.Abs(v.Float()) < 1<<63 {
		return value.Int(int64(v.Float()))
	}
	return v
}

func runningTotal(c *fn.Context, args []value.Value) (value.Value, error) {
	if len(args[0].List()) == 0 {
		return value.Null, nil
	}
	sum := value.Int(0)
	out := items{context: c}
	err := eachNumber(c, args[0].List(), func(v value.Value, _ float64) error {
		added, err := value.Add(sum, v)
		if err != nil {
			return outOfRange(err)
		}
		sum = added
		return out.add(integerIfWhole(sum))
	})
	return out.value(), err
}

// random returns a random number below n.
func random(c *fn.Context, n int) (int, error) {
	if c.Random == nil {
		return 0, invalid("there are no random numbers here")
	}
	return int(c.Random() % uint64(n)), nil
}

func shuffle(c *fn.Context, args []value.Value) (value.Value, error) {
	return randomItems(c, []value.Value{args[0], value.Int(int64(len(args[0].List()))), value.Bool(false)})
}

func randomItem(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	if len(list) == 0 {
		return value.Null, nil
	}
	at, err := random(c, len(list))
	return list[at], err
}

func randomItems(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	count := max(args[1].Int(), 0)
	if len(list) == 0 {
		return empty, nil
	}
	if args[2].Bool() {
		if count > maxItems {
			return value.Null, invalid("apoc.coll.randomItems() cannot return more than %d items", maxItems)
		}
		return c.ListOf(int(count), func(int) (value.Value, error) { return randomItem(c, args) })
	}
	left, err := c.ListOf(len(list), func(i int) (value.Value, error) { return list[i], nil })
	if err != nil {
		return value.Null, err
	}
	pool := left.List()
	return c.ListOf(int(min(count, int64(len(list)))), func(i int) (value.Value, error) {
		at, err := random(c, len(pool)-i)
		pool[i], pool[i+at] = pool[i+at], pool[i]
		return pool[i], err
	})
}
