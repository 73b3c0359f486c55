package algorithm

import "math/bits"

// nodeSorter sorts the large levels of a breadth-first search, so that their edges are read in sequence and not at random.
// It has a bit for each node, and all are 0 between calls.
type nodeSorter []uint64

func nodeSorterBytes(nodes int) int { return 8 * (nodes/64 + 1) }

func newNodeSorter(nodes int) nodeSorter { return make(nodeSorter, nodes/64+1) }

// sortIfLarge sorts distinct nodes, unless they are so few that scanning the bits would cost more than they do.
func (set nodeSorter) sortIfLarge(m *meter, nodes []uint32) {
	if len(nodes) < len(set) {
		return
	}
	for s := whole(len(nodes)); m.next(&s); {
		for _, u := range nodes[s.lo:s.hi] {
			set[u/64] |= 1 << (u % 64)
		}
	}
	sorted := nodes[:0]
	for i := 0; i < len(set) && !m.spend(1+bits.OnesCount64(set[i])); i++ {
		for word := set[i]; word != 0; word &= word - 1 {
			sorted = append(sorted, uint32(i*64+bits.TrailingZeros64(word)))
		}
		set[i] = 0
	}
}
