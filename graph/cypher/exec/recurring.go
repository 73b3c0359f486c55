package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// After a join, an aggregate reads the same nodes again and again: sum(o.amount * item.price) reads the price of an item for each of its
// orders. Finding a node's record and the property in it is then a third of the query, so such a property keeps its numbers in a table.

const (
	// A property gets its table after readsBeforeTable reads, and loses it if fewer than a quarter of the next reads find their node there.
	readsBeforeTable = 4 << 10
	readsOnTrial     = 16 << 10
	recurringPlaces  = 16 << 10
	recurringBytes   = recurringPlaces * (8 + valueBytes)
)

// recurringNumbers has the last number for each remainder of a node's id. The nodes of a label mostly have ids near each other.
type recurringNumbers struct {
	places [recurringPlaces]struct {
		idPlusOne graph.NodeID
		number    value.Value
	}
	misses int
}

// recurringProperty is NodeReader.Property with a cache.
func (r runCaches) recurringProperty(place int, id graph.NodeID, key graph.PropertyKey) value.Value {
	c := r.cacheFor(place)
	c.uses++
	t := c.numbers
	if t == nil {
		if c.uses == readsBeforeTable && !r.graph().Tracked() && r.enlarge(c, recurringBytes) {
			c.numbers = new(recurringNumbers)
		}
		return r.nodes.Property(id, key)
	}
	known := &t.places[id%recurringPlaces]
	if known.idPlusOne == id+1 {
		return known.number
	}
	v := r.nodes.Property(id, key)
	if _, isNumber := v.Number(); isNumber {
		known.idPlusOne = id + 1
		known.number = v
	}
	t.misses++
	if t.misses == readsOnTrial*3/4 && c.uses < readsBeforeTable+readsOnTrial {
		c.numbers = nil
		r.shrink(c, recurringBytes)
	}
	return v
}
