package apoc

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// treeUpdate adds entries to the maps of a tree, by the value that each has for a key.
type treeUpdate struct {
	context *fn.Context
	key     string
	// ids holds those values. The count of each is 1 plus the index of its pair in pairs.
	ids   *bag
	pairs []value.Value
}

func updateTree(c *fn.Context, args []value.Value) (value.Value, error) {
	u := &treeUpdate{context: c, key: args[1].Str(), pairs: args[2].List()}
	u.ids, _ = bagOf(c, nil)
	for i, pair := range u.pairs {
		if pair.Kind() != value.KindList || itemAt(pair.List(), 1).Kind() != value.KindMap {
			return value.Null, invalid("each item of data must be a list of a value and a map")
		}
		id := pair.List()[0]
		if _, err := u.ids.add(id); err != nil {
			return value.Null, err
		}
		u.ids.lookup(id, value.Hash(id, 0)).count = int64(i + 1)
		if err := c.Worked(id); err != nil {
			return value.Null, err
		}
	}
	updated, err := u.apply(args[0], 0)
	return updated, cmp.Or(err, value.CheckShape(updated))
}

// apply updates a map, or the maps in a list, and then what they contain.
func (u *treeUpdate) apply(v value.Value, depth int) (value.Value, error) {
	if depth > maxTreeDepth {
		return value.Null, invalid("a tree can have at most %d levels", maxTreeDepth)
	}
	if v.Kind() == value.KindList {
		return u.context.ListOf(len(v.List()), func(i int) (value.Value, error) {
			if v.List()[i].Kind() == value.KindList {
				return v.List()[i], nil
			}
			return u.apply(v.List()[i], depth)
		})
	}
	if v.Kind() != value.KindMap {
		return v, nil
	}
	id, _ := v.Map().Lookup(u.key)
	var added *value.Map
	if at := u.ids.count(id); at > 0 {
		added = u.pairs[at-1].List()[1].Map()
	}
	if err := cmp.Or(u.context.Charge(mapEntryBytes), u.context.Worked(id)); err != nil {
		return value.Null, err
	}
	out := entries{context: u.context}
	for _, m := range []*value.Map{v.Map(), added} {
		for i := range m.Len() {
			key, item := m.At(i)
			item, err := u.apply(item, depth+1)
			if err = cmp.Or(err, out.set(key, item)); err != nil {
				return value.Null, err
			}
		}
	}
	return out.value(), nil
}
