package exec

import (
	"math/bits"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// nodeMarks gives nodes numbers in the order in which they are added. It is a hash table with open addressing, whose memory the
// run holds until release.
type nodeMarks struct {
	nodes  []graph.NodeID
	places []int32 // 1 + a number, or 0
	held   int64
	// cache, if set, holds the memory instead.
	cache *cache
}

const (
	leastMarks = 16
	// markBytes is the memory of a node and its two places. The table grows fourfold up to quickMarks places, then twofold.
	markBytes, quickMarks = 8 + 2*4, 1 << 14
)

func (m *nodeMarks) place(id graph.NodeID) *int32 {
	mask := uint64(len(m.places) - 1)
	at := scatter(id, bits.Len64(mask))
	for m.places[at] != 0 && m.nodes[m.places[at]-1] != id {
		at = (at + 1) & mask
	}
	return &m.places[at]
}

// add returns the number of a node, and whether it is new. more is what the caller keeps for each node.
func (m *nodeMarks) add(r *run, id graph.NodeID, more int64) (number int, fresh bool, err error) {
	if 2*len(m.nodes) >= len(m.places) {
		size := max(leastMarks, 2*len(m.places), min(4*len(m.places), quickMarks))
		bytes := int64(size-len(m.places)) / 2 * (markBytes + more)
		if err := m.charge(r, bytes); err != nil {
			return 0, false, err
		}
		m.places = make([]int32, size)
		m.nodes = append(make([]graph.NodeID, 0, size/2), m.nodes...)
		for i, node := range m.nodes {
			*m.place(node) = int32(i + 1)
		}
	}
	at := m.place(id)
	fresh = *at == 0
	if fresh {
		m.nodes = append(m.nodes, id)
		*at = int32(len(m.nodes))
	}
	return int(*at) - 1, fresh, nil
}

// number returns the number of a node, or -1.
func (m *nodeMarks) number(id graph.NodeID) int {
	if m.places == nil {
		return -1
	}
	return int(*m.place(id)) - 1
}

func (m *nodeMarks) charge(r *run, bytes int64) error {
	if m.cache == nil {
		m.held += bytes
		return r.hold(bytes)
	}
	if !r.caching().enlarge(m.cache, bytes) {
		return errUndecided
	}
	m.held += bytes
	return nil
}

// release empties the table.
func (m *nodeMarks) release(r *run) {
	r.release(m.held)
	*m = nodeMarks{}
}

func (c *compiler) distinctNodes(o *plan.DistinctNodes) stage {
	slot := o.Symbol().Slot
	var parts []pipeline
	for _, part := range o.Parts {
		parts = append(parts, c.pipeline(part))
	}
	return func(next operator, p *pipe) operator {
		var seen nodeMarks
		tail := tailFunc(func(r *run) error {
			_, id, _ := kindAndID(r.row[slot])
			if _, fresh, err := seen.add(r, graph.NodeID(id), 0); !fresh {
				return err
			}
			return next.push(r)
		})
		opened := make([]operator, len(parts))
		for i, part := range parts {
			opened[i] = part.open(tail, p)
		}
		return &pushFunc{through{next}, func(r *run) error {
			defer seen.release(r)
			for _, part := range opened {
				if err := part.push(r); err != nil {
					return err
				}
			}
			return nil
		}}
	}
}
