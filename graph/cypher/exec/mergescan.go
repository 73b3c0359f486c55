package exec

import (
	"math"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxMergeTables bounds the tables of a run.
	maxMergeTables = 16
	// mergeEntryBytes is the most that a written node takes in a mergeTable.
	mergeEntryBytes = 96
	// writtenSlack is by how many the written nodes may outnumber those in a table before it is dropped.
	writtenSlack = 256
)

// mergeScan is a plan.LabelScan with Hashed. It falls back on the scan wherever it has no table.
type mergeScan struct {
	slot, label int
	keys        []int
	values      []eval
}

// mergeTable has the nodes of a label by the hash of some properties. It belongs to the outermost run on a draft, and so serves
// every MERGE of a statement, also in subqueries and procedures. A node stays under its earlier hashes, even if it is deleted.
type mergeTable struct {
	label graph.Label
	keys  []graph.PropertyKey
	// cache has the nodes as they were when the table was built, and later those that were written since.
	cache
}

// laterNodes are the written nodes of a mergeTable.
type laterNodes struct {
	byHash   map[uint64][]graph.NodeID // each sorted
	unhashed []graph.NodeID
}

func (c *compiler) mergeScan(o *plan.LabelScan) stage {
	m, scan := &mergeScan{slot: o.Node.Symbol.Slot, label: c.label(o.Label)}, c.labelScan(o)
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
				r.row[m.slot], err = value.Node(nodes[i]), r.visit()
				if err == nil {
					err = r.pass(next)
				}
			}
			return err
		}}
	}
}

func (r *run) outermost() *run {
	for r.outer != nil {
		r = r.outer
	}
	return r
}

// noteWritten must be called for each node that may have got a label or a property.
func (r *run) noteWritten(entity value.Value) {
	owner := r.outermost()
	for _, t := range owner.mergeTables {
		switch later := t.later; {
		case later == nil || entity.Kind() != value.KindNode:
		case len(later.unhashed) == len(t.nodes)+len(later.byHash)+writtenSlack: // building it again costs no more
			owner.caching().empty(&t.cache)
		default:
			later.unhashed = append(later.unhashed, entity.NodeID())
		}
	}
}

// table returns nil if there is no room for another, or if the graph lacks one of the names.
func (m *mergeScan) table(r *run) *mergeTable {
	var buffer [4]graph.PropertyKey
	label, known := r.label(m.label)
	keys, owner := buffer[:0], r.outermost()
	for _, name := range m.keys {
		key, used := r.key(name)
		keys = append(keys, key)
		known = known && used
	}
	at := slices.IndexFunc(owner.mergeTables, func(t *mergeTable) bool { return t.label == label && slices.Equal(t.keys, keys) })
	if !known || at < 0 && len(owner.mergeTables) == maxMergeTables {
		return nil
	}
	if at < 0 {
		at = len(owner.mergeTables)
		owner.mergeTables = append(owner.mergeTables, &mergeTable{label: label, keys: slices.Clone(keys)})
	}
	return owner.mergeTables[at]
}

// find returns the candidates for the current row in the order of a scan, or false without a table. A transaction reads what an
// index on each of the properties would.
func (m *mergeScan) find(r *run) (nodes []graph.NodeID, found bool, _ error) {
	t := m.table(r)
	if t == nil || t.off {
		return nil, false, nil
	}
	t.uses++
	if t.uses == 1 { // a table costs about as much as one scan
		return nil, false, nil
	}
	hash := uint64(0)
	before := r.charges()
	g := r.graph().Untracked()
	for i, probe := range m.values {
		v, err := probe(r)
		if err != nil && r.recovers(err, before) {
			return nil, false, nil
		}
		r.built = before.built
		if err != nil {
			return nil, false, err
		}
		if r.graph().Tracked() {
			r.graph().Look(t.label, t.keys[i], graph.SpanOf(v))
		}
		hash = extendHash(hash, v)
	}
	if err := t.update(r, g); err != nil || t.off {
		return nil, false, err
	}
	r.hit()
	nodes = slices.Clone(t.later.byHash[hash])
	for at := t.hashed.first(hash); at >= 0; at = t.hashed.after(at) {
		nodes = append(nodes, t.nodes[at])
	}
	slices.Sort(nodes)
	return slices.DeleteFunc(slices.Compact(nodes), func(id graph.NodeID) bool { return !t.covers(g, id) }), true, nil
}

func (t *mergeTable) covers(g *graph.Graph, id graph.NodeID) bool {
	return g.HasNode(id) && g.HasLabel(id, t.label)
}

func extendHash(hash uint64, v value.Value) uint64 {
	return bits.RotateLeft64(hash, 7) ^ value.Hash(v, hashSeed)
}

func (t *mergeTable) hashOf(nodes *graph.NodeReader, id graph.NodeID) (hash uint64) {
	for _, key := range t.keys {
		hash = extendHash(hash, nodes.Property(id, key))
	}
	return hash
}

// update hashes the nodes that were written since the last look-up, or all of them at first.
func (t *mergeTable) update(r *run, g *graph.Graph) error {
	later, reader := t.later, graph.NewNodeReader(g)
	if later == nil {
		return t.build(r, g)
	}
	for _, id := range slices.Compact(later.unhashed) {
		if err := r.visit(); err != nil {
			return err
		}
		if !t.covers(g, id) {
			continue
		}
		hash := t.hashOf(&reader, id)
		if at, has := slices.BinarySearch(later.byHash[hash], id); !has && r.outermost().caching().enlarge(&t.cache, mergeEntryBytes) {
			later.byHash[hash] = slices.Insert(later.byHash[hash], at, id)
		}
	}
	later.unhashed = later.unhashed[:0]
	return nil
}

func (t *mergeTable) build(r *run, g *graph.Graph) error {
	count := g.LabelCount(t.label)
	if count > math.MaxInt32 || !r.outermost().caching().enlarge(&t.cache, int64(count)*(2*8+hashIndexBytes)+8*writtenSlack) {
		t.off = true
		return nil
	}
	nodes := make([]graph.NodeID, 0, count)
	hashes := make([]uint64, 0, count)
	all := g.NodesWithLabel(t.label)
	reader := graph.NewNodeReader(g)
	for id, ok := all.Next(); ok; id, ok = all.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		nodes = append(nodes, id)
		hashes = append(hashes, t.hashOf(&reader, id))
	}
	t.nodes = nodes
	t.hashed = newHashIndex(hashes)
	t.later = &laterNodes{byHash: map[uint64][]graph.NodeID{}}
	return nil
}
