package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// countEnds counts the distinct nodes at which the last Expands would end.
type countEnds struct {
	through
	into   *aggregate
	from   int
	hops   []hop
	unique *unique
	// walk has the hops in version, and none if that lacks one of their names.
	version *graph.Graph
	walk    graph.Walk
}

func (c *compiler) countEnds(o *plan.CountEnds) stage {
	hops := c.hops(o.Hops)
	u := uniqueOf(o.First.Unique)
	return func(next operator, p *pipe) operator {
		return &countEnds{through: through{next}, into: p.aggregate, from: o.First.From.Symbol.Slot, hops: hops, unique: &u}
	}
}

func (o *countEnds) push(r *run) error {
	g := r.graph()
	from := r.row[o.from]
	if g.Tracked() || r.suppressed != nil || from.Kind() != value.KindNode {
		return o.next.push(r)
	}
	if o.version != g {
		o.version, o.walk = g, o.resolve(r)
	}
	if o.walk.Hops == nil {
		return nil
	}
	o.walk.Taken = o.unique.matched(r, o.walk.Taken[:0])
	return o.walk.From(from.NodeID())
}

func (o *countEnds) resolve(r *run) graph.Walk {
	hops := make([]graph.Reach, len(o.hops))
	for i := range o.hops {
		h, known := o.hops[i].resolve(r)
		if !known {
			return graph.Walk{}
		}
		hops[i] = r.graph().Paths().Reach(h)
	}
	return graph.Walk{Hops: hops, Pause: r.steps, Yield: func(ends []graph.NodeID) error { return o.into.countNodes(r, ends) }}
}
