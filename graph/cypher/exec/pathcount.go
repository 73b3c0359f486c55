package exec

import (
	"math"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// hop is a compiled plan.Hop.
type hop struct {
	direction graph.Direction
	choice    typeChoice
	labels    []int
}

func (c *compiler) hop(h plan.Hop) hop {
	return hop{h.Direction, c.typeChoice(h.Types), c.labelList(h.Labels)}
}

func (c *compiler) hops(planned []plan.Hop) (list []hop) {
	for _, h := range planned {
		list = append(list, c.hop(h))
	}
	return list
}

func (c *compiler) labelList(names []string) (list []int) {
	for _, name := range names {
		list = append(list, c.label(name))
	}
	return list
}

// resolve returns false if the graph lacks a name, so that nothing matches.
func (h *hop) resolve(r *run) (graph.Hop, bool) {
	types, any := h.choice.types(r, nil)
	labels, all := r.labelList(h.labels)
	return graph.Hop{Direction: h.direction, Types: types, Labels: labels}, any && all
}

func (r *run) labelList(labels []int) (ids []graph.Label, known bool) {
	for _, label := range labels {
		id, ok := r.label(label)
		if !ok {
			return nil, false
		}
		ids = append(ids, id)
	}
	return ids, true
}

// countPaths counts the matches of a chain in the whole graph.
type countPaths struct {
	through
	into   *aggregate
	labels []int
	hops   []hop
}

// visitsPerStart is how many nodes a count by degrees visits in the time that rows take for one start of the pattern.
const visitsPerStart = 16

func (c *compiler) countPaths(o *plan.CountPaths) stage {
	labels := c.labelList(o.Labels)
	hops := c.hops(o.Hops)
	return func(next operator, p *pipe) operator { return &countPaths{through{next}, p.aggregate, labels, hops} }
}

func (o *countPaths) push(r *run) error {
	g := r.graph()
	if g.Tracked() {
		return o.next.push(r)
	}
	chain, known := o.resolve(r)
	if !known {
		return nil
	}
	visits, bytes := g.Paths().CountPathsCost(chain)
	if visits > visitsPerStart*fewestStarts(g, chain) || !r.tryHold(int64(bytes)) {
		return o.next.push(r)
	}
	defer r.release(int64(bytes))
	if err := r.checkpoint(); err != nil { // the Pacer learns of the memory before it is taken
		return err
	}
	n, err := g.Paths().CountPaths(chain, r.step)
	if err != nil {
		return err
	}
	if n > math.MaxInt64 {
		return convertError(o.into.shared.calls[0].at, value.ErrIntegerOverflow)
	}
	return o.into.count(r, int64(n))
}

func (o *countPaths) resolve(r *run) (chain graph.Chain, known bool) {
	chain.Labels, known = r.labelList(o.labels)
	for i := range o.hops {
		h, ok := o.hops[i].resolve(r)
		chain.Hops = append(chain.Hops, h)
		known = known && ok
	}
	return chain, known
}

// fewestStarts returns the number of candidates for the rarest node or relationship of a chain.
func fewestStarts(g *graph.Graph, chain graph.Chain) uint64 {
	fewest := g.Paths().MostWith(chain.Labels)
	for _, h := range chain.Hops {
		fewest = min(fewest, g.Paths().MostWith(h.Labels), g.TypesCount(h.Types))
	}
	return fewest
}

// countDegree counts the relationships that the last Expand would follow.
type countDegree struct {
	through
	into   *aggregate
	from   int
	hop    *hop
	unique *unique
	// reach is the hop in version, if it is known there.
	version *graph.Graph
	reach   graph.Reach
	known   bool
	matched []graph.RelationshipID // buffer for the current row
}

func (c *compiler) countDegree(o *plan.CountDegree) stage {
	h := c.hop(o.Hop)
	u := uniqueOf(o.Expand.Unique)
	return func(next operator, p *pipe) operator {
		return &countDegree{through: through{next}, into: p.aggregate, from: o.Expand.From.Symbol.Slot, hop: &h, unique: &u}
	}
}

func (o *countDegree) push(r *run) error {
	g := r.graph()
	from := r.row[o.from]
	if g.Tracked() || r.suppressed != nil || from.Kind() != value.KindNode {
		return o.next.push(r)
	}
	if o.version != g {
		h, known := o.hop.resolve(r)
		o.version = g
		o.reach = g.Paths().Reach(h)
		o.known = known
	}
	if !o.known {
		return nil
	}
	n, err := o.reach.Count(from.NodeID(), r.step)
	if err != nil || n == 0 {
		return err
	}
	o.matched = o.unique.matched(r, o.matched[:0])
	for _, id := range o.matched {
		if o.reach.Takes(from.NodeID(), id) { // it was counted again
			n--
		}
	}
	return o.into.count(r, int64(n))
}
