package fn

import (
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// Convert returns an argument as one of the types that its parameter declares, by Neo4j's rules: a number as the other kind of
// number, a node or relationship as its properties, and bytes or a path as the list of their elements. It returns any other value as it is.
func (c *Context) Convert(v value.Value, want Types) (value.Value, error) {
	switch kind := v.Kind(); {
	case want.Has(kind):
	case kind == value.KindInt && want&Float != 0:
		return value.Float(float64(v.Int())), nil
	case kind == value.KindFloat && want&^(Entity|List) == Integer: // a count or an id; toBoolean() tells the kinds of numbers apart
		return value.Int(saturated(v.Float())), nil
	case kind == value.KindBytes && want&List != 0:
		return AsList(v), c.Charge(len(v.Bytes()) * valueBytes)
	case c.Graph == nil: // nodes and relationships cannot be read
	case Entity.Has(kind) && want&Map != 0:
		m, err := properties(c, []value.Value{v})
		if err != nil {
			return value.Null, err
		}
		return m, c.Charge(int(m.Spread()))
	case kind == value.KindPath && want == List:
		return c.pathElements(v.Path())
	}
	return v, nil
}

// AsList returns a list as it is, bytes as signed integers, and any other value as a list of one.
func AsList(v value.Value) value.Value {
	switch v.Kind() {
	case value.KindList:
		return v
	case value.KindBytes:
		items := make([]value.Value, len(v.Bytes()))
		for i, b := range v.Bytes() {
			items[i] = value.Int(int64(int8(b)))
		}
		return value.List(items)
	}
	return value.List([]value.Value{v})
}

// List is AsList within the budget.
func (c *Context) List(v value.Value) (value.Value, error) {
	if v.Kind() == value.KindBytes {
		return c.Convert(v, List)
	}
	return AsList(v), nil
}

// saturated drops the fraction of a number. As in Java, NaN is 0, and a number out of range is the nearest integer.
func saturated(f float64) int64 {
	switch {
	case math.IsNaN(f):
		return 0
	case f >= 1<<63:
		return math.MaxInt64
	}
	return int64(max(f, math.MinInt64))
}

func (c *Context) pathElements(p *value.Path) (value.Value, error) {
	size := len(p.Nodes) + len(p.Relationships)
	if err := c.Charge(size * valueBytes); err != nil {
		return value.Null, err
	}
	elements := make([]value.Value, size)
	for i := range elements {
		elements[i] = value.Node(p.Nodes[i/2])
		if i%2 == 1 {
			elements[i] = value.Relationship(p.Relationships[i/2])
		}
	}
	return value.List(elements), nil
}
