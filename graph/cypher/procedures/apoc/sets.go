package apoc

import (
	"errors"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// setFunctions compare items as DISTINCT does.
func setFunctions() []*fn.Function {
	coll := need("coll", fn.List)
	none := fill("coll", fn.List, empty)
	item := may("item", fn.Any)
	first := may("first", fn.List)
	second := may("second", fn.List)
	values := may("values", fn.List)
	orEmpty := func(p param) param { return fill(p.Name, fn.List, empty) }
	return []*fn.Function{
		define("apoc.coll.toSet", "the items without duplicates", fn.List, toSet, coll),
		define("apoc.coll.containsAll", "whether the list is not empty and contains all of the values", fn.Boolean, containsAll(false), may("coll", fn.List), values),
		define("apoc.coll.containsAllSorted", "whether the sorted list contains all of the values", fn.Boolean, containsAll(true), may("coll", fn.List), values),
		define("apoc.coll.containsDuplicates", "whether an item occurs twice", fn.Boolean, containsDuplicates, none),
		define("apoc.coll.different", "whether no item occurs twice", fn.Boolean, different, may("coll", fn.List)),
		define("apoc.coll.isEqualCollection", "whether both lists have the same items, equally often and in any order", fn.Boolean, isEqualCollection, first, second),
		define("apoc.coll.union", "the items of both lists, without duplicates", fn.List, unlessNull(union), first, second),
		define("apoc.coll.unionAll", "the items of both lists", fn.List, unlessNull(unionAll), first, second),
		define("apoc.coll.intersection", "the items that are in both lists, without duplicates", fn.List, intersection, orEmpty(first), orEmpty(second)),
		define("apoc.coll.subtract", "the items that are only in the first list, without duplicates", fn.List, unlessNull(subtract), need("first", fn.List), second),
		define("apoc.coll.removeAll", "the first list without the items of the second", fn.List, removeAll, need("first", fn.List), orEmpty(second)),
		define("apoc.coll.disjunction", "the items that are in only one of the lists, without duplicates", fn.List, unlessNull(disjunction), first, second),
		define("apoc.coll.dropDuplicateNeighbors", "the list without items that equal the one before", fn.List, dropDuplicateNeighbors, coll),
		define("apoc.coll.duplicates", "the items that occur more than once", fn.List, duplicates, none),
		define("apoc.coll.duplicatesWithCount", "maps of each `item` that occurs more than once and its `count`", fn.List, counted(2), none),
		define("apoc.coll.frequencies", "maps of each `item` and its `count`", fn.List, counted(1), none),
		define("apoc.coll.frequenciesAsMap", "a map from each item, as a text, to how often it occurs", fn.Map, frequenciesAsMap, none),
		define("apoc.coll.occurrences", "how often the item occurs", fn.Integer, occurrences, none, item),
	}
}

func toSet(c *fn.Context, args []value.Value) (value.Value, error) {
	set, err := bagOf(c, args[0].List())
	if err != nil {
		return value.Null, err
	}
	return set.list(always)
}

// unlessNull returns the body of a function of two lists that returns the other one if one is null.
func unlessNull(run fn.Body) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		switch {
		case args[0].IsNull():
			return args[1], nil
		case args[1].IsNull():
			return args[0], nil
		}
		return run(c, args)
	}
}

// containsAll returns the body of a function that is false for null, and ifEmpty for two empty lists.
func containsAll(ifEmpty bool) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if args[0].IsNull() || args[1].IsNull() {
			return value.Bool(false), nil
		}
		set, err := bagOf(c, args[0].List())
		if err != nil {
			return value.Null, err
		}
		for i, v := range args[1].List() {
			if set.count(v) == 0 || v.IsNull() {
				return value.Bool(false), nil
			}
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
		}
		return value.Bool(ifEmpty || len(set.entries) > 0), nil
	}
}

func containsDuplicates(c *fn.Context, args []value.Value) (value.Value, error) {
	set, err := bagOf(c, args[0].List())
	if err != nil {
		return value.Null, err
	}
	return value.Bool(len(set.entries) < len(args[0].List())), nil
}

func different(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() {
		return value.Bool(false), nil
	}
	twice, err := containsDuplicates(c, args)
	if err != nil {
		return value.Null, err
	}
	return value.Bool(!twice.Bool()), nil
}

// both returns the bags of two lists.
func both(c *fn.Context, args []value.Value) (first, second *bag, err error) {
	if first, err = bagOf(c, args[0].List()); err != nil {
		return nil, nil, err
	}
	second, err = bagOf(c, args[1].List())
	return first, second, err
}

func isEqualCollection(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return value.Bool(args[0].IsNull() && args[1].IsNull()), nil
	}
	first, second, err := both(c, args)
	if err != nil || len(first.entries) != len(second.entries) {
		return value.Bool(false), err
	}
	for i, e := range first.entries {
		if second.count(e.item) != e.count {
			return value.Bool(false), nil
		}
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	return value.Bool(true), nil
}

func union(c *fn.Context, args []value.Value) (value.Value, error) {
	set, err := bagOf(c, args[0].List())
	if err != nil {
		return value.Null, err
	}
	for _, v := range args[1].List() {
		if _, err := set.add(v); err != nil {
			return value.Null, err
		}
	}
	return set.list(always)
}

func unionAll(c *fn.Context, args []value.Value) (value.Value, error) {
	first := args[0].List()
	return splice(c, first, len(first), len(first), args[1].List())
}

func intersection(c *fn.Context, args []value.Value) (value.Value, error) {
	first, second, err := both(c, args)
	if err != nil {
		return value.Null, err
	}
	return first.list(func(e *entry) bool { return second.count(e.item) > 0 })
}

func subtract(c *fn.Context, args []value.Value) (value.Value, error) {
	first, second, err := both(c, args)
	if err != nil {
		return value.Null, err
	}
	return first.list(func(e *entry) bool { return second.count(e.item) == 0 })
}

func removeAll(c *fn.Context, args []value.Value) (value.Value, error) {
	gone, err := bagOf(c, args[1].List())
	if err != nil {
		return value.Null, err
	}
	return filter(c, args[0].List(), func(v value.Value) bool { return gone.count(v) == 0 })
}

func filter(c *fn.Context, list []value.Value, keep func(v value.Value) bool) (value.Value, error) {
	out := items{context: c}
	for i, v := range list {
		err := c.Poll(i)
		if err == nil && keep(v) {
			err = out.add(v)
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func disjunction(c *fn.Context, args []value.Value) (value.Value, error) {
	first, second, err := both(c, args)
	if err != nil {
		return value.Null, err
	}
	out := items{context: c}
	for _, pair := range [][2]*bag{{first, second}, {second, first}} {
		for i, e := range pair[0].entries {
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
			if pair[1].count(e.item) == 0 {
				if err := out.add(e.item); err != nil {
					return value.Null, err
				}
			}
		}
	}
	return out.value(), nil
}

func dropDuplicateNeighbors(c *fn.Context, args []value.Value) (value.Value, error) {
	list, at := args[0].List(), 0
	return filter(c, list, func(v value.Value) bool {
		at++
		return at == 1 || !value.Equivalent(v, list[at-2])
	})
}

func duplicates(c *fn.Context, args []value.Value) (value.Value, error) {
	set, err := bagOf(c, args[0].List())
	if err != nil {
		return value.Null, err
	}
	return set.list(func(e *entry) bool { return e.count > 1 })
}

// countedBytes is the size of a map of an item and its count.
const countedBytes = 256

// counted returns the body of a function that returns the items that occur at least so often, with their counts.
func counted(least int64) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		set, err := bagOf(c, args[0].List())
		if err != nil {
			return value.Null, err
		}
		out := items{context: c}
		for _, e := range set.entries {
			if e.count < least {
				continue
			}
			one := value.MapOf(value.NewMap([]string{"item", "count"}, []value.Value{e.item, value.Int(e.count)}))
			if err := errors.Join(c.Charge(countedBytes), out.add(one)); err != nil {
				return value.Null, err
			}
		}
		return out.value(), nil
	}
}

func frequenciesAsMap(c *fn.Context, args []value.Value) (value.Value, error) {
	set, err := bagOf(c, args[0].List())
	if err != nil {
		return value.Null, err
	}
	out := entries{context: c}
	for _, e := range set.entries {
		name, err := when(e.item.Kind() == value.KindList, hashedText, textOf)(c, e.item)
		if err == nil {
			err = out.set(name, value.Int(e.count))
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

func occurrences(c *fn.Context, args []value.Value) (value.Value, error) {
	count := int64(0)
	for i, v := range args[0].List() {
		if value.Equivalent(v, args[1]) && !v.IsNull() {
			count++
		}
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	return value.Int(count), nil
}
