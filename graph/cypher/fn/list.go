package fn

import (
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// maxRangeLength is the maximum length of the list that range() returns, whatever the budget.
const maxRangeLength = 1 << 26

func listFunctions() []*Function {
	list := params(Param{"list", List})
	sequence := params(Param{"value", List | Text})
	bounds := params(Param{"start", Integer}, Param{"end", Integer}, Param{"step", Integer})
	return []*Function{
		define("size", Integer, params(Param{"value", List | Text | Vector}), size),
		define("cardinality", Integer, params(Param{"value", List | Map | Path}), cardinality),
		define("isEmpty", Boolean, params(Param{"value", List | Text | Map}), isEmpty),
		define("head", Any, list, head),
		define("last", Any, list, last),
		define("tail", List, list, tail, takesSingles),
		define("reverse", List|Text, sequence, reverse),
		define("range", List, bounds, rangeList, optional(1), typesAtRuntime),
	}
}

func size(_ *Context, args []value.Value) (value.Value, error) {
	switch v := args[0]; v.Kind() {
	case value.KindString:
		return value.Int(int64(utf8.RuneCountInString(v.Str()))), nil
	case value.KindVector:
		return value.Int(int64(v.Vector().Len())), nil
	default:
		return value.Int(int64(v.Len())), nil
	}
}

// cardinality counts the items of a list, the keys of a map, or the nodes and relationships of a path.
func cardinality(_ *Context, args []value.Value) (value.Value, error) {
	switch v := args[0]; v.Kind() {
	case value.KindMap:
		return value.Int(int64(v.Map().Len())), nil
	case value.KindPath:
		return value.Int(int64(len(v.Path().Nodes) + len(v.Path().Relationships))), nil
	default:
		return value.Int(int64(v.Len())), nil
	}
}

func isEmpty(_ *Context, args []value.Value) (value.Value, error) {
	switch v := args[0]; v.Kind() {
	case value.KindString:
		return value.Bool(v.Str() == ""), nil
	case value.KindList:
		return value.Bool(v.Len() == 0), nil
	default:
		return value.Bool(v.Map().Len() == 0), nil
	}
}

func head(_ *Context, args []value.Value) (value.Value, error) {
	if items := args[0].List(); len(items) > 0 {
		return items[0], nil
	}
	return value.Null, nil
}

func last(_ *Context, args []value.Value) (value.Value, error) {
	if items := args[0].List(); len(items) > 0 {
		return items[len(items)-1], nil
	}
	return value.Null, nil
}

// tail shares its items with the argument, as lists are immutable.
func tail(_ *Context, args []value.Value) (value.Value, error) {
	items := args[0].List()
	if len(items) < 2 {
		return value.List(nil), nil
	}
	return args[0].Part(1, len(items)), nil
}

func reverse(c *Context, args []value.Value) (value.Value, error) {
	if args[0].Kind() == value.KindString {
		return c.reverseText(args[0].Str())
	}
	items := args[0].List()
	return c.ListOf(len(items), func(i int) (value.Value, error) { return items[len(items)-1-i], nil })
}

func (c *Context) reverseText(text string) (value.Value, error) {
	if err := c.Charge(len(text)); err != nil {
		return value.Null, err
	}
	var b strings.Builder
	b.Grow(len(text))
	for i := 0; text != ""; i++ {
		_, width := utf8.DecodeLastRuneInString(text)
		b.WriteString(text[len(text)-width:])
		text = text[:len(text)-width]
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	return value.String(b.String()), nil
}

func rangeList(c *Context, args []value.Value) (value.Value, error) {
	start := args[0].Int()
	end := args[1].Int()
	step := int64(1)
	if len(args) == 3 {
		step = args[2].Int()
	}
	if step == 0 {
		return value.Null, outOfRange("the step of range() cannot be 0")
	}
	n := rangeLength(start, end, step)
	if n > maxRangeLength {
		return value.Null, outOfRange("range() cannot return more than %d items", maxRangeLength)
	}
	return c.ListOf(int(n), func(i int) (value.Value, error) { return value.Int(start + int64(i)*step), nil })
}

// Range returns the arguments of range() as a start, a step and a number of items, for callers that iterate without
// building the list. It returns false if range() would return null or an error.
func Range(args []value.Value) (start, step int64, n uint64, ok bool) {
	for _, a := range args {
		if a.Kind() != value.KindInt {
			return 0, 0, 0, false
		}
	}
	start, step = args[0].Int(), 1
	if len(args) == 3 {
		step = args[2].Int()
	}
	if step == 0 {
		return 0, 0, 0, false
	}
	n = rangeLength(start, args[1].Int(), step)
	return start, step, n, n <= maxRangeLength
}

// rangeLength returns the number of items from start to end, inclusive. Unsigned differences cannot overflow.
func rangeLength(start, end, step int64) uint64 {
	switch {
	case step > 0 && start <= end:
		return addOne((uint64(end) - uint64(start)) / uint64(step))
	case step < 0 && start >= end:
		return addOne((uint64(start) - uint64(end)) / (-uint64(step)))
	}
	return 0
}

func addOne(n uint64) uint64 {
	if n == 1<<64-1 {
		return n
	}
	return n + 1
}

// ListOf returns a list of count items.
func (c *Context) ListOf(count int, item func(i int) (value.Value, error)) (value.Value, error) {
	if err := c.Charge(count * valueBytes); err != nil {
		return value.Null, err
	}
	items := make([]value.Value, count)
	for i := range items {
		made, err := item(i)
		if err == nil {
			err = c.Poll(i)
		}
		if err != nil {
			return value.Null, err
		}
		items[i] = made
	}
	return value.List(items), nil
}
