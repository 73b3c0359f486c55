package exec

import (
	"math"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// scansBeforeHashing is how often a scan or a list is read before its hash table is built, which costs about as much.
const scansBeforeHashing = 2

// joining is the compiled form of a hash join.
type joining struct {
	start       plan.Start
	slot, place int
	label       int // -1 for all nodes
	property    int // -1 if the key is an expression
	key, probe  eval
	eager       bool
}

// hashJoin falls back on its scan wherever it has no table.
type hashJoin struct {
	through
	*joining
	scan operator
}

func (c *compiler) hashJoin(o *plan.HashJoin) stage {
	j := &joining{slot: o.Node.Symbol.Slot, place: c.cachePlace(), label: -1, property: -1, key: c.optionalExpr(o.Key), probe: c.expr(o.Probe), eager: o.Eager}
	if scan, ok := o.Scan.(*plan.LabelScan); ok {
		j.label = c.label(scan.Label)
	} else {
		j.start = o.Scan.(*plan.AllNodes).Start
	}
	if o.Key == nil {
		j.property = c.key(o.Property)
	}
	scan := c.stage(o.Scan)
	return func(next operator, p *pipe) operator { return &hashJoin{through{next}, j, scan(next, p)} }
}

func (o *hashJoin) push(r *run) error {
	c := r.caching().cacheFor(o.place)
	c.uses++
	if (o.eager || c.uses > scansBeforeHashing) && !c.off && !c.hashed.built() {
		if err := o.build(r, c); err != nil {
			return err
		}
	}
	if !c.hashed.built() {
		return o.scan.push(r)
	}
	table := c.hashed
	nodes := c.nodes
	before := r.charges()
	v, err := o.probe(r)
	r.built = before.built
	if err != nil {
		if r.recovers(err, before) {
			return o.scan.push(r)
		}
		return err
	}
	r.hit()
	if label, key, looks := o.looksUp(r); looks && r.graph().Tracked() {
		r.graph().Look(label, key, graph.SpanOf(v))
	}
	for at := table.first(value.Hash(v, hashSeed)); at >= 0 && !v.IsNull(); at = table.after(at) {
		if err := r.visit(); err != nil {
			return err
		}
		r.row[o.slot] = value.Node(nodes[at])
		if err := r.pass(o.next); err != nil {
			return err
		}
	}
	return nil
}

// looksUp reports whether the join does what an index on a label and a property would. A transaction then reads only the values
// that it probes.
func (o *joining) looksUp(r *run) (graph.Label, graph.PropertyKey, bool) {
	if o.label < 0 || o.property < 0 {
		return 0, 0, false
	}
	label, known := r.label(o.label)
	key, used := r.key(o.property)
	return label, key, known && used
}

func (o *joining) build(r *run, c *cache) error {
	g := r.graph()
	if _, _, looks := o.looksUp(r); looks {
		g = g.Untracked()
	}
	cursor, count := o.candidates(r, g)
	if count > math.MaxInt32 || !r.caching().enlarge(c, int64(count)*(8+hashIndexBytes)) {
		c.off = true
		return nil
	}
	nodes := make([]graph.NodeID, 0, count)
	hashes := make([]uint64, 0, count)
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		before := r.charges()
		v, err := o.keyOf(r, g, id)
		if err != nil {
			c.off = true
			if r.recovers(err, before) {
				return nil
			}
			return err
		}
		if !v.IsNull() {
			nodes = append(nodes, id)
			hashes = append(hashes, value.Hash(v, hashSeed))
		}
	}
	if !c.off { // else a key has needed its memory
		c.nodes, c.hashed = nodes, newHashIndex(hashes)
	}
	return nil
}

func (o *joining) candidates(r *run, g *graph.Graph) (graph.NodeCursor, uint64) {
	if o.label < 0 {
		return everyStart(g, o.start), g.Untracked().Meta().Nodes
	}
	label, known := r.label(o.label)
	if !known {
		return graph.NodeCursor{}, 0
	}
	return g.NodesWithLabel(label), g.Untracked().LabelCount(label)
}

func (o *joining) keyOf(r *run, g *graph.Graph, id graph.NodeID) (value.Value, error) {
	if o.property < 0 {
		defer func(before int64) { r.built = before }(r.built)
		r.row[o.slot] = value.Node(id)
		return o.key(r)
	}
	if key, used := r.key(o.property); used {
		return g.NodeProperty(id, key), nil
	}
	return value.Null, nil
}
