package exec

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// minHashedList is the length from which a list is worth a hash table.
const minHashedList = 12

// hashedIn compiles IN. It builds a hash table for a list that it meets again and again.
func (c *compiler) hashedIn(x *ast.Binary) eval {
	left := c.expr(x.Left)
	right := c.expr(x.Right)
	place := c.cachePlace()
	return func(r *run) (value.Value, error) {
		before := r.built
		a, err := left(r)
		if err != nil {
			return value.Null, err
		}
		list, err := right(r)
		if err != nil {
			return value.Null, err
		}
		defer func() { r.built = before }()
		// Only lists and maps compare as null with an item that is not null.
		if list.Kind() != value.KindList || len(list.List()) < minHashedList || a.IsNull() || a.Kind() == value.KindList || a.Kind() == value.KindMap {
			return in(a, list), nil
		}
		items := list.List()
		table := r.hashedList(place, list.List())
		if table == nil {
			return in(a, list), r.steps(len(items) / cellsPerStep)
		}
		for at := table.hashed.first(value.Hash(a, hashSeed)); at >= 0; at = table.hashed.after(at) {
			if value.Equal(a, items[at]) == value.True {
				return value.Bool(true), nil
			}
		}
		if table.hasNull {
			return value.Null, nil
		}
		return value.Bool(false), nil
	}
}

// hashedList returns the cache with the hash table of a list, or nil. A list is recognised by its memory, as values never change.
func (r *run) hashedList(place int, items []value.Value) *cache {
	c := r.caching().cacheAt(place)
	if len(c.list) != len(items) || &c.list[0] != &items[0] {
		r.caching().empty(c)
		c.list = items
	}
	if c.hashed.built() {
		return c
	}
	c.uses++
	if c.uses <= 2*scansBeforeHashing || len(items) > math.MaxInt32 || !r.caching().enlarge(c, int64(len(items))*hashIndexBytes) {
		return nil
	}
	hashes := make([]uint64, len(items))
	for i, item := range items {
		if r.step() != nil { // the caller's next step reports it
			return nil
		}
		c.hasNull = c.hasNull || item.IsNull()
		if item.Kind() != value.KindList && item.Kind() != value.KindMap {
			hashes[i] = value.Hash(item, hashSeed)
		}
	}
	c.hashed = newHashIndex(hashes)
	return c
}
