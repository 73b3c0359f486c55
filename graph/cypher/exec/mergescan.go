package exec

import (
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// mergesBeforeHashing is how many rows of a MERGE scan the label.
	mergesBeforeHashing = 8
	// mergeEntryBytes is the most that a node takes in a mergeTable.
	mergeEntryBytes = 96
)

// mergeScan is a plan.LabelScan with Hashed. It falls back on the scan wherever it has no table.
type mergeScan struct {
	slot, place, label int
	keys               []int
	values             []eval
}

// mergeTable has the nodes of a label by the hash of the merged properties. A node may also remain under an earlier hash.
type mergeTable struct {
	nodes map[uint64][]graph.NodeID // each sorted
	// passed are the candidates of the last row, which ON MATCH may have changed.
	passed []graph.NodeID
}

func (c *compiler) mergeScan(o *plan.LabelScan) stage {
	m, scan := &mergeScan{slot: o.Node.Symbol.Slot, place: c.cachePlace(), label: c.label(o.Label)}, c.labelScan(o)
	for _, test := range o.Node.Properties {
		m.keys, m.values = append(m.keys, c.key(test.Key)), append(m.values, c.expr(test.Value))
	}
	return func(next operator, p *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			nodes, found, err := m.find(r)
			if err == nil && !found {
				return scan(next, p).push(r)
			}
			for i := 0; i < len(nodes) && err == nil; i++ {
				if r.row[m.slot], err = value.Node(nodes[i]), r.visit(); err == nil {
					err = r.pass(next)
				}
			}
			return err
		}}
	}
}

// find returns the candidates for the current row, or false without a table. A transaction reads what an index on each of the
// properties would.
func (m *mergeScan) find(r *run) (_ []graph.NodeID, found bool, _ error) {
	c := r.cacheAt(m.place)
	label, known := r.label(m.label)
	if c.uses++; c.uses <= mergesBeforeHashing || c.off || !known {
		return nil, false, nil
	}
	if err := m.update(r, c, label); err != nil || c.off {
		return nil, false, err
	}
	t, hash, built := c.merged, uint64(0), r.built
	for i, probe := range m.values {
		v, err := probe(r) // MERGE needs the value in any case
		if r.built = built; err != nil {
			return nil, false, err
		}
		if key, used := r.key(m.keys[i]); used && r.graph().Tracked() {
			r.graph().Look(label, key, graph.SpanOf(v))
		}
		hash = extendHash(hash, v)
	}
	r.hit()
	t.passed, r.merged = append(t.passed[:0], t.nodes[hash]...), value.Null
	return t.passed, true, nil
}

func extendHash(hash uint64, v value.Value) uint64 {
	return bits.RotateLeft64(hash, 7) ^ value.Hash(v, hashSeed)
}

// update adds the nodes that the last row has created or matched, or all of them at first.
func (m *mergeScan) update(r *run, c *cache, label graph.Label) (err error) {
	g, t := r.graph().Untracked(), c.merged
	if t == nil {
		c.merged = &mergeTable{nodes: map[uint64][]graph.NodeID{}}
		all := g.NodesWithLabel(label)
		for id, ok := all.Next(); ok && err == nil && !c.off; id, ok = all.Next() {
			err = m.add(r, c, g, id)
		}
		return err
	}
	if r.merged.Kind() == value.KindNode {
		t.passed = append(t.passed, r.merged.NodeID())
	}
	for i := 0; i < len(t.passed) && err == nil && !c.off; i++ {
		err = m.add(r, c, g, t.passed[i])
	}
	return err
}

func (m *mergeScan) add(r *run, c *cache, g *graph.Graph, id graph.NodeID) error {
	hash, nodes := uint64(0), c.merged.nodes
	for _, name := range m.keys {
		v := value.Null
		if key, used := r.key(name); used {
			v = g.NodeProperty(id, key)
		}
		if v.IsNull() {
			return r.visit()
		}
		hash = extendHash(hash, v)
	}
	if at, has := slices.BinarySearch(nodes[hash], id); !has && r.enlarge(c, mergeEntryBytes) {
		nodes[hash] = slices.Insert(nodes[hash], at, id)
	}
	return r.visit()
}
