package fn

import "github.com/hivellm/nexus/graph/value"

// countRows counts rows.
type countRows struct{ n int64 }

func (c *countRows) Add([]value.Value) error      { c.n++; return nil }
func (c *countRows) Result() (value.Value, error) { return value.Int(c.n), nil }
func (c *countRows) Size() int64                  { return 8 }

// collect builds a list in row order.
type collect struct {
	items []value.Value
	bytes int64
}

func (c *collect) Add(args []value.Value) error {
	c.items = value.Append(c.items, args[0])
	c.bytes += args[0].Spread()
	return nil
}

func (c *collect) Result() (value.Value, error) {
	return value.List(c.items[:len(c.items):len(c.items)]), nil
}

func (c *collect) Size() int64 { return c.bytes }

// extreme keeps the smallest (sign -1) or largest (sign 1) value in Cypher's sort order.
type extreme struct {
	sign int
	any  bool
	best value.Value
}

func (e *extreme) Add(args []value.Value) error {
	if !e.any || CompareWithMaps(args[0], e.best)*e.sign > 0 {
		e.any, e.best = true, args[0]
	}
	return nil
}

func (e *extreme) Result() (value.Value, error) { return e.best, nil }
func (e *extreme) Size() int64                  { return e.best.Spread() }
