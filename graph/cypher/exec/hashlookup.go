package exec

import (
	"math"
	"math/bits"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// minHashedList is the length from which a list is worth a hash table.
const minHashedList = 12

// hashedIn compiles IN. It builds a hash table for a list that it meets again and again.
func (c *compiler) hashedIn(x *ast.Binary) eval {
	left, right, place := c.expr(x.Left), c.expr(x.Right), c.cachePlace()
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
		items, table := list.List(), r.hashedList(place, list.List())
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
	c := r.cacheAt(place)
	if len(c.list) != len(items) || &c.list[0] != &items[0] {
		r.empty(c)
		c.list = items
	}
	if c.hashed.built() {
		return c
	}
	if c.uses++; c.uses <= 2*scansBeforeHashing || len(items) > math.MaxInt32 || !r.enlarge(c, int64(len(items))*hashIndexBytes) {
		return nil
	}
	hashes := make([]uint64, len(items))
	for i, item := range items {
		if r.step() != nil { // the caller's next step reports it
			return nil
		}
		if c.hasNull = c.hasNull || item.IsNull(); item.Kind() != value.KindList && item.Kind() != value.KindMap {
			hashes[i] = value.Hash(item, hashSeed)
		}
	}
	c.hashed = newHashIndex(hashes)
	return c
}

// neighbours is a Bloom filter over the neighbours of one node. An expansion between two known nodes builds it for the one that
// stays the same from row to row, and then needs no search for most pairs without a relationship.
type neighbours struct {
	version *graph.Graph
	node    graph.NodeID
	// met counts the rows with the node, until there is a filter.
	met   uint64
	width int // of a position in bits; 0 without a filter
	bits  []uint64
}

const (
	// rowsBeforeFiltering is the least number of rows with the same node that are searched without a filter. More are for a high
	// degree: a search costs as much as adding edgesPerSearch relationships.
	rowsBeforeFiltering, edgesPerSearch = 3, 8
	// bitsPerNeighbour is the least size of a filter, and maxFilterWidth bounds it to 128 KiB.
	bitsPerNeighbour, maxFilterWidth = 16, 20
)

// excludes reports whether a node is surely not a neighbour of this one.
func (n *neighbours) excludes(r *run, place int, node, other graph.NodeID, d graph.Direction, types []graph.Type) (bool, error) {
	g := r.graph()
	if n.node != node || n.version != g {
		n.version, n.node, n.met, n.width = g, node, 0, 0
	}
	if n.width == 0 {
		if n.met++; n.met < rowsBeforeFiltering || n.met&(n.met+1) != 0 { // the degree is asked for ever less often
			return false, nil
		}
		degree := g.Degree(node, d, types)
		if degree > (n.met+1)*edgesPerSearch || degree > 1<<maxFilterWidth/bitsPerNeighbour {
			return false, nil
		}
		if err := n.fill(r, place, degree, d, types); err != nil || n.width == 0 {
			return false, err
		}
	}
	at := scatter(other, n.width)
	return n.bits[at>>6]>>(at&63)&1 == 0, nil
}

func (n *neighbours) fill(r *run, place int, degree uint64, d graph.Direction, types []graph.Type) error {
	width := min(max(bits.Len64(degree*bitsPerNeighbour), 6), maxFilterWidth)
	words := 1 << (width - 6)
	if c := r.cacheAt(place); words > cap(n.bits) {
		if more := int64(8*words) - c.bytes; more > 0 && !r.enlarge(c, more) {
			return nil
		}
		n.bits = make([]uint64, words)
	}
	n.bits = n.bits[:words]
	clear(n.bits)
	for e := n.version.Expand(n.node, d, types); e.Next(); {
		at := scatter(e.Other(), width)
		n.bits[at>>6] |= 1 << (at & 63)
	}
	n.width = width
	return r.steps(int(degree) / edgesPerSearch)
}
