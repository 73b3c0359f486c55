package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

var empty = value.List(nil)

func listFunctions() []*fn.Function {
	coll := need("coll", fn.List)
	item := may("value", fn.Any)
	none := fill("coll", fn.List, empty)
	position := must("index", fn.Integer)
	return []*fn.Function{
		define("apoc.coll.contains", "whether the list contains the value", fn.Boolean, contains, none, item),
		define("apoc.coll.containsSorted", "whether the sorted list contains the value", fn.Boolean, contains, none, item),
		define("apoc.coll.indexOf", "the position of the value, or -1", fn.Integer, indexOf, none, item),
		define("apoc.coll.insert", "the list with the value inserted at a position", fn.List, insert, coll, position, item),
		define("apoc.coll.insertAll", "the list with a second one inserted at a position", fn.List, insertAll, coll, position, fill("values", fn.List, empty)),
		define("apoc.coll.set", "the list with another value at a position", fn.List, setItem, coll, position, item),
		define("apoc.coll.remove", "the list without `length` items from a position on", fn.List, removeItems, coll, position, or("length", fn.Integer, value.Int(1))),
		define("apoc.coll.fill", "a list that repeats the item", fn.List, repeatItem, may("item", fn.Any), need("count", fn.Integer)),
		define("apoc.coll.flatten", "the items of the lists in the list; of all inner lists if `recursive`", fn.List, flatten, none, or("recursive", fn.Boolean, value.Bool(false))),
		define("apoc.coll.pairs", "each item with the next one, the last with `null`", fn.List, pairs(1, false), coll),
		define("apoc.coll.pairsMin", "each item with the next one", fn.List, pairs(1, true), coll),
		define("apoc.coll.pairWithOffset", "each item with the one `offset` places further on, or `null`", fn.List, pairWithOffset, coll, need("offset", fn.Integer)),
		define("apoc.coll.partition", "the list cut into lists of this size", fn.List, partition, none, need("batchSize", fn.Integer)),
		define("apoc.coll.zip", "pairs of the items at the same positions of two lists", fn.List, zip, need("first", fn.List), need("second", fn.List)),
		define("apoc.coll.combinations", "all combinations of `minSelect` to `maxSelect` items", fn.List, combinations,
			none, need("minSelect", fn.Integer), or("maxSelect", fn.Integer, value.Int(-1))),
	}
}

func contains(c *fn.Context, args []value.Value) (value.Value, error) {
	at, err := position(c, args[0].List(), args[1])
	return value.Bool(at >= 0), err
}

func indexOf(c *fn.Context, args []value.Value) (value.Value, error) {
	at, err := position(c, args[0].List(), args[1])
	return value.Int(int64(at)), err
}

func position(c *fn.Context, list []value.Value, v value.Value) (int, error) {
	if v.IsNull() { // no list contains it
		return -1, nil
	}
	for i, item := range list {
		if value.Equivalent(item, v) {
			return i, nil
		}
		if err := c.Poll(i); err != nil {
			return -1, err
		}
	}
	return -1, nil
}

// within returns an index, or false if it is not from 0 to limit.
func within(v value.Value, limit int) (int, bool) {
	return int(v.Int()), v.Int() >= 0 && v.Int() <= int64(limit)
}

// splice returns a list with the items from..to replaced by others.
func splice(c *fn.Context, list []value.Value, from, to int, others []value.Value) (value.Value, error) {
	moved := len(others) - (to - from)
	return c.ListOf(len(list)+moved, func(i int) (value.Value, error) {
		switch {
		case i < from:
			return list[i], nil
		case i < from+len(others):
			return others[i-from], nil
		}
		return list[i-moved], nil
	})
}

func insert(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[2].IsNull() {
		return args[0], nil
	}
	return insertAt(c, args[0], args[1], args[2:3])
}

func insertAll(c *fn.Context, args []value.Value) (value.Value, error) {
	if len(args[2].List()) == 0 {
		return args[0], nil
	}
	return insertAt(c, args[0], args[1], args[2].List())
}

func setItem(c *fn.Context, args []value.Value) (value.Value, error) {
	at, ok := within(args[1], len(args[0].List())-1)
	if !ok && args[1].Kind() == value.KindInt && args[1].Int() >= 0 {
		return value.Null, invalid("the position is outside of the list, which has %d items", len(args[0].List()))
	}
	if !ok || args[2].IsNull() { // nothing is there to replace, as after an indexOf() that gives -1
		return args[0], nil
	}
	return splice(c, args[0].List(), at, at+1, args[2:3])
}

// insertAt refuses a position outside of the list, since the new items would be lost.
func insertAt(c *fn.Context, list, position value.Value, items []value.Value) (value.Value, error) {
	at, ok := within(position, len(list.List()))
	if !ok {
		return value.Null, invalid("the position is outside of the list, which has %d items", len(list.List()))
	}
	return splice(c, list.List(), at, at, items)
}

func removeItems(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	at, ok := within(args[1], len(list)-1)
	if !ok || args[2].Int() <= 0 {
		return args[0], nil
	}
	return splice(c, list, at, at+int(min(args[2].Int(), int64(len(list)-at))), nil)
}

// maxItems is the maximum length of a list that a function builds from a number.
const maxItems = 1 << 26

func repeatItem(c *fn.Context, args []value.Value) (value.Value, error) {
	count := args[1].Int()
	if count > maxItems {
		return value.Null, invalid("apoc.coll.fill() cannot return more than %d items", maxItems)
	}
	return c.ListOf(int(max(count, 0)), func(int) (value.Value, error) { return args[0], nil })
}

func flatten(c *fn.Context, args []value.Value) (value.Value, error) {
	out := items{context: c}
	var visit func(list []value.Value, levels int) error
	visit = func(list []value.Value, levels int) error {
		for _, item := range list {
			var err error
			if item.Kind() == value.KindList && levels > 0 {
				err = visit(item.List(), levels-1)
			} else {
				err = out.add(item)
			}
			if err != nil {
				return err
			}
		}
		return c.Charge(0)
	}
	levels := 1
	if args[1].Bool() {
		levels = args[0].Depth()
	}
	err := visit(args[0].List(), levels)
	return out.value(), err
}

// pairBytes is the size of a list of two items.
const pairBytes = 96

// pairs returns the body of a function that pairs each item with a later one. With whole, items without one are left
// out.
func pairs(offset int, whole bool) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		list := args[0].List()
		count := len(list)
		if whole {
			count = max(0, count-offset)
		}
		return pairUp(c, count, func(i int) (a, b value.Value) { return list[i], itemAt(list, i+offset) })
	}
}

func pairUp(c *fn.Context, count int, pair func(i int) (a, b value.Value)) (value.Value, error) {
	if err := c.Charge(pairBytes * count); err != nil {
		return value.Null, err
	}
	return c.ListOf(count, func(i int) (value.Value, error) {
		a, b := pair(i)
		return value.List([]value.Value{a, b}), nil
	})
}

// itemAt returns an item, or null beyond the ends of the list.
func itemAt(list []value.Value, i int) value.Value {
	if i < 0 || i >= len(list) {
		return value.Null
	}
	return list[i]
}

func pairWithOffset(c *fn.Context, args []value.Value) (value.Value, error) {
	length := int64(len(args[0].List()))
	return pairs(int(min(max(args[1].Int(), -length), length)), false)(c, args)
}

func zip(c *fn.Context, args []value.Value) (value.Value, error) {
	first := args[0].List()
	second := args[1].List()
	if len(second) == 0 {
		return empty, nil
	}
	return pairUp(c, len(first), func(i int) (a, b value.Value) { return first[i], itemAt(second, i) })
}

func partition(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	size := args[1].Int()
	if size <= 0 {
		return value.Null, invalid("apoc.coll.partition() needs a positive batchSize, found %d", size)
	}
	width := int(min(size, int64(len(list)+1)))
	return c.ListOf((len(list)+width-1)/width, func(i int) (value.Value, error) {
		return args[0].Part(i*width, min((i+1)*width, len(list))), c.Charge(pairBytes)
	})
}

func combinations(c *fn.Context, args []value.Value) (value.Value, error) {
	list := args[0].List()
	least := args[1].Int()
	most := args[2].Int()
	if most < 0 {
		most = least
	}
	if least < 1 || max(least, most) > int64(len(list)) {
		return empty, nil
	}
	out := items{context: c}
	for size := int(least); size <= int(most); size++ {
		if err := combine(&out, list, size); err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

// combine adds all combinations of a size, in the order of their last positions, then of those before.
func combine(out *items, list []value.Value, size int) error {
	chosen := make([]int, size)
	for i := range chosen {
		chosen[i] = i
	}
	for {
		if err := out.context.Charge(size*valueBytes + pairBytes); err != nil {
			return err
		}
		picked := make([]value.Value, size)
		for i, at := range chosen {
			picked[i] = list[at]
		}
		if err := out.add(value.List(picked)); err != nil {
			return err
		}
		first := 0
		for ; first < size-1 && chosen[first]+1 == chosen[first+1]; first++ {
			chosen[first] = first
		}
		chosen[first]++
		if chosen[first] == len(list) {
			return nil
		}
	}
}

// valueBytes is the size of a value in a list.
const valueBytes = 24
