package exec

import (
	"math/bits"
	"unsafe"

	"github.com/hivellm/nexus/graph"
)

// endTable has the matches of a branch from one node, by their far nodes: a hash table with open addressing.
type endTable struct {
	places []branchEnd // a free one has no rows
	width  int         // log2 of their number
	// filter has a bit for each far node, so that most others are told apart without a mispredicted branch.
	filter [1 << endFilterWidth / 64]uint64
	// round is advanced to let take return each node's matches again.
	round uint64
}

type branchEnd struct {
	matches
	node    graph.NodeID
	takenIn uint64
}

const endFilterWidth = 12

// reset empties the table for up to so many nodes, and reports whether a cache has the memory.
func (t *endTable) reset(r *run, c *cache, nodes uint64) bool {
	t.width = bits.Len64(nodes) + 1
	size := 1 << t.width
	if more := int64(size-cap(t.places)) * int64(unsafe.Sizeof(branchEnd{})); more > 0 {
		if !r.caching().hasRoomFor(c, more) || !r.caching().enlarge(c, more) {
			return false
		}
		t.places = make([]branchEnd, size)
	}
	t.places = t.places[:size]
	clear(t.places)
	clear(t.filter[:])
	return true
}

// at returns the place of a node, which is free if the table lacks it.
func (t *endTable) at(node graph.NodeID) *branchEnd {
	for i := scatter(node, t.width); ; i++ {
		if end := &t.places[i&uint64(len(t.places)-1)]; end.rows == 0 || end.node == node {
			return end
		}
	}
}

func (t *endTable) add(node graph.NodeID, m matches) {
	end := t.at(node)
	bit := scatter(node, endFilterWidth)
	end.node = node
	end.matches = end.plus(m)
	t.filter[bit/64] |= 1 << (bit % 64)
}

func (t *endTable) mayHave(node graph.NodeID) bool {
	bit := scatter(node, endFilterWidth)
	return t.filter[bit/64]>>(bit%64)&1 != 0
}

// take returns the matches of a node once in each round, since parallel relationships lead to it several times.
func (t *endTable) take(node graph.NodeID) matches {
	end := t.at(node)
	if end.takenIn == t.round {
		return matches{}
	}
	end.takenIn = t.round
	return end.matches
}
