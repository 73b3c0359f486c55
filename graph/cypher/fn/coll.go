package fn

import (
	"cmp"

	"github.com/hivellm/nexus/graph/value"
)

func collFunctions() []*Function {
	list := Param{"list", List}
	index := Param{"index", Integer}
	item := Param{"value", Any}
	return []*Function{
		define("coll.distinct", List, params(list), distinctItems),
		define("coll.flatten", List, params(list, Param{"depth", Integer}), flattenItems, optional(1)),
		define("coll.indexOf", Integer, params(list, item), indexOfItem),
		define("coll.insert", List, params(list, index, item), insertItem, takesNull),
		define("coll.max", Any, params(list), extremeItem(1)),
		define("coll.min", Any, params(list), extremeItem(-1)),
		define("coll.remove", List, params(list, index), removeItem),
		define("coll.sort", List, params(list), sortItems),
	}
}

// read counts the work of hashing or comparing item i of a list.
func (c *Context) read(i int, item value.Value) error { return cmp.Or(c.Poll(i), c.Worked(item)) }

func distinctItems(c *Context, args []value.Value) (value.Value, error) {
	var seen distinctSet
	var out []value.Value
	const itemBytes = grownBytes + 4*distinctEntryBytes
	paid := false // for the next new item
	for i, item := range args[0].List() {
		err := c.read(i, item)
		if err == nil && !paid {
			paid = true
			err = c.Charge(itemBytes)
		}
		if err != nil {
			return value.Null, err
		}
		if seen.add(item) {
			out = value.Append(out, item)
			paid = false
		}
	}
	return value.List(out), nil
}

func flattenItems(c *Context, args []value.Value) (value.Value, error) {
	depth := int64(1)
	if len(args) > 1 {
		depth = args[1].Int()
	}
	if depth < 0 {
		return value.Null, outOfRange("the depth of coll.flatten() cannot be negative, found %d", depth)
	}
	out, err := c.appendFlat(nil, args[0].List(), depth)
	return value.List(out), err
}

func (c *Context) appendFlat(out, items []value.Value, depth int64) (_ []value.Value, err error) {
	for _, item := range items {
		if item.Kind() == value.KindList && depth > 0 {
			out, err = c.appendFlat(out, item.List(), depth-1)
		} else if err = c.Charge(grownBytes); err == nil {
			out = value.Append(out, item)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, c.Charge(0)
}

func indexOfItem(c *Context, args []value.Value) (value.Value, error) {
	for i, item := range args[0].List() {
		if err := c.read(i, item); err != nil {
			return value.Null, err
		}
		if value.Equivalent(item, args[1]) {
			return value.Int(int64(i)), nil
		}
	}
	return value.Int(-1), nil
}

func insertItem(c *Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return value.Null, nil
	}
	items := args[0].List()
	at := args[1].Int()
	if at < 0 || at > int64(len(items)) {
		return value.Null, outOfRange("the index of coll.insert() must be from 0 to %d, found %d", len(items), at)
	}
	return c.ListOf(len(items)+1, func(i int) (value.Value, error) {
		switch {
		case int64(i) < at:
			return items[i], nil
		case int64(i) == at:
			return args[2], nil
		}
		return items[i-1], nil
	})
}

func removeItem(c *Context, args []value.Value) (value.Value, error) {
	items := args[0].List()
	at := args[1].Int()
	if at < 0 || at >= int64(len(items)) {
		return value.Null, outOfRange("coll.remove() finds no index %d in a list of %d items", at, len(items))
	}
	return c.ListOf(len(items)-1, func(i int) (value.Value, error) {
		if int64(i) >= at {
			i++
		}
		return items[i], nil
	})
}

// extremeItem returns the body of coll.max(), or of coll.min() for a negative sign. Null is greater than all other values.
func extremeItem(sign int) Body {
	return func(c *Context, args []value.Value) (value.Value, error) {
		best := value.Null
		for i, item := range args[0].List() {
			if err := c.read(i, item); err != nil {
				return value.Null, err
			}
			if i == 0 || sign*value.Compare(item, best) > 0 {
				best = item
			}
		}
		return best, nil
	}
}

func sortItems(c *Context, args []value.Value) (value.Value, error) {
	items := args[0].List()
	if err := c.Charge(len(items) * valueBytes); err != nil {
		return value.Null, err
	}
	sorted := append([]value.Value(nil), items...)
	var stopped error
	steps := 0
	err := Sort(sorted, func(a, b value.Value) int {
		steps++
		stopped = c.read(steps, a)
		return value.Compare(a, b)
	}, func() error { return stopped })
	return value.List(sorted), cmp.Or(err, stopped)
}
