package exec

import (
	"math"
	"math/bits"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// matches is a number of matches, and of those among them that have the counted property. Both stop at tooMany.
type matches struct{ rows, counted uint64 }

const tooMany = math.MaxInt64

var oneMatch = matches{1, 1}

func (m matches) plus(o matches) matches {
	return matches{min(m.rows+o.rows, tooMany), min(m.counted+o.counted, tooMany)}
}

func (m matches) times(o matches) matches {
	return matches{product(m.rows, o.rows), product(m.counted, o.counted)}
}

func product(a, b uint64) uint64 {
	if high, low := bits.Mul64(a, b); high == 0 {
		return min(low, tooMany)
	}
	return tooMany
}

// branch is a compiled plan.Branch.
type branch struct {
	expansion
	edge, node, recheck []condition
	counted             int // the program's index of a property, or -1
	children            []*branch
	// hop is set if nothing but labels is asked of the far node, so that the graph can count by itself.
	hop *hop
	// place is that of the cache: by the near node for a branch on a known node. nodePlace is by the far node, or -1.
	place, nodePlace int
	// number is its index among all branches of the operator.
	number int
	taken  []takenRelationship
}

// takenRelationship has the slots of a known relationship and of its nodes. If it is directed, left is its start.
type takenRelationship struct {
	slot, left, right int
	directed          bool
}

// branchState is what one execution keeps for a branch.
type branchState struct {
	version *graph.Graph
	types   []graph.Type
	any     bool
	reach   *graph.Reach
}

type countBranches struct {
	through
	pipe     *pipe
	branches []*branch
	exists   bool
	states   []branchState
	// edges counts the relationships that were visited.
	edges int
}

// A count is remembered if it has taken rememberedEdges relationships, or once its cache was asked rememberedAfter times.
const rememberedEdges, rememberedAfter = 32, 128

func (c *compiler) countBranches(o *plan.CountBranches) stage {
	all := 0
	branches := c.branches(o.Branches, &all)
	for i, b := range branches {
		b.place = c.cachePlace()
		for _, known := range o.Branches[i].Unique {
			t := takenRelationship{known.Symbol.Slot, known.Left.Symbol.Slot, known.Right.Symbol.Slot, known.Direction != ast.DirectionBoth}
			if known.Direction == ast.DirectionLeft {
				t.left, t.right = t.right, t.left
			}
			b.taken = append(b.taken, t)
		}
	}
	return func(next operator, p *pipe) operator {
		return &countBranches{through: through{next}, pipe: p, branches: branches, exists: o.Exists, states: make([]branchState, all)}
	}
}

func (c *compiler) branches(planned []*plan.Branch, all *int) (list []*branch) {
	for _, p := range planned {
		b := &branch{expansion: c.expansion(&p.Expand), edge: c.tests(p.Edge), node: c.tests(p.Node), counted: -1, nodePlace: -1, number: *all}
		b.recheck = c.strictFilters(p.Recheck)
		*all++
		if b.children = c.branches(p.Branches, all); p.Counted != "" {
			b.counted = c.key(p.Counted)
		}
		if h, plain := p.Hop(); plain {
			b.hop = new(c.hop(h))
		} else if !p.OnlyLabels() {
			b.nodePlace = c.cachePlace()
		}
		list = append(list, b)
	}
	return list
}

func (o *countBranches) push(r *run) error {
	total := oneMatch
	for _, b := range o.branches {
		from := r.row[b.from].NodeID()
		m, err := o.fromKnown(r, b, from)
		if err == nil && m.rows > 0 && b.taken != nil {
			m, err = o.withoutTaken(r, b, from, m)
		}
		if err != nil || m.rows == 0 {
			return err
		}
		total = total.times(m)
	}
	if r.suppressed != nil {
		if err := o.recheck(r, o.branches); err != nil {
			return err
		}
	}
	o.pipe.weight = total
	return o.next.push(r)
}

// fromKnown returns the matches of a branch on a known node.
func (o *countBranches) fromKnown(r *run, b *branch, from graph.NodeID) (matches, error) {
	c := r.cacheFor(b.place)
	if m, found := c.counts.get(from); found {
		return m, r.step()
	}
	before := o.edges
	m, err := o.count(r, b, from)
	if err == nil {
		o.keep(r, c, from, m, before)
	}
	return m, err
}

func (o *countBranches) keep(r *run, c *cache, id graph.NodeID, m matches, edgesBefore int) {
	if c.uses++; !c.off && (c.uses > rememberedAfter || o.edges-edgesBefore >= rememberedEdges) {
		r.remember(c, id, m)
	}
}

func (o *countBranches) state(r *run, b *branch) *branchState {
	s, g := &o.states[b.number], r.graph()
	if s.version != g {
		*s = branchState{version: g}
		if s.types, s.any = b.choice.types(r, nil); b.hop != nil && !g.Tracked() {
			var h graph.Hop
			if h, s.any = b.hop.resolve(r); s.any {
				s.reach = new(g.Reach(h))
			}
		}
	}
	return s
}

// count adds up the matches beyond each relationship of a node.
func (o *countBranches) count(r *run, b *branch, from graph.NodeID) (sum matches, err error) {
	s := o.state(r, b)
	if r.hit(); !s.any {
		return sum, nil
	}
	first := o.exists && b.taken == nil
	if s.reach != nil && !first {
		n, err := s.reach.Count(from, r.step)
		if o.edges += int(n); err == nil {
			err = r.step()
		}
		return matches{n, n}, err
	}
	c := b.nodeCache(r)
	e := r.graph().Expand(from, b.direction, s.types)
	for e.Next() && !(first && sum.rows > 0) {
		o.edges++
		if err := r.visit(); err != nil {
			return sum, err
		}
		if !b.choice.allows(r, e.Type()) {
			continue
		}
		m, err := o.beyond(r, b, c, e.Relationship(), e.Other())
		if err != nil {
			return sum, err
		}
		sum = sum.plus(m)
	}
	return sum, nil
}

// nodeCache returns the cache of the far nodes, or nil.
func (b *branch) nodeCache(r *run) *cache {
	if b.nodePlace < 0 {
		return nil
	}
	return r.cacheFor(b.nodePlace)
}

// beyond returns the matches that begin with one relationship. c is the cache of the far nodes, or nil.
func (o *countBranches) beyond(r *run, b *branch, c *cache, over graph.RelationshipID, to graph.NodeID) (matches, error) {
	if b.edge != nil {
		r.row[b.rel], r.row[b.to] = value.Relationship(over), value.Node(to)
		if ok, err := allHold(r, b.edge); !ok {
			return matches{}, err
		}
	}
	if c == nil {
		return o.at(r, b, to)
	}
	if m, found := c.counts.get(to); found {
		return m, nil
	}
	before := o.edges
	m, err := o.at(r, b, to)
	if err == nil {
		o.keep(r, c, to, m, before)
	}
	return m, err
}

// at returns the matches of the far node of a branch with all that hangs on it.
func (o *countBranches) at(r *run, b *branch, node graph.NodeID) (matches, error) {
	r.row[b.to] = value.Node(node)
	if ok, err := allHold(r, b.node); !ok {
		return matches{}, err
	}
	total := oneMatch
	if b.counted >= 0 {
		r.hit()
		if key, used := r.key(b.counted); !used || r.graph().NodeProperty(node, key).IsNull() {
			total.counted = 0
		}
	}
	for _, child := range b.children {
		m, err := o.count(r, child, node)
		if err != nil || m.rows == 0 {
			return matches{}, err
		}
		total = total.times(m)
	}
	return total, nil
}

func allHold(r *run, conditions []condition) (bool, error) {
	for _, holds := range conditions {
		if ok, err := holds(r); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}

// withoutTaken subtracts the matches that begin with a relationship that the row has already.
func (o *countBranches) withoutTaken(r *run, b *branch, from graph.NodeID, m matches) (matches, error) {
	for _, t := range b.taken {
		starts, ends := r.row[t.left].NodeID() == from, r.row[t.right].NodeID() == from
		if !starts && !ends || t.directed && (b.direction == graph.Outgoing && !starts || b.direction == graph.Incoming && !ends) || m.rows == tooMany {
			continue
		}
		id := r.row[t.slot].RelationshipID()
		known, _ := r.graph().Relationship(id)
		to := known.End
		if known.Start != from || b.direction == graph.Incoming {
			to = known.Start
		}
		if b.direction == graph.Outgoing && known.Start != from || b.direction == graph.Incoming && known.End != from || !o.follows(r, b, known.Type) {
			continue
		}
		again, err := o.beyond(r, b, b.nodeCache(r), id, to)
		if err != nil {
			return m, err
		}
		m = matches{m.rows - again.rows, m.counted - again.counted}
	}
	return m, nil
}

func (o *countBranches) follows(r *run, b *branch, t graph.Type) bool {
	types := o.state(r, b).types
	for _, one := range types {
		if one == t {
			return true
		}
	}
	return types == nil && b.choice.allows(r, t)
}

// addWeighted is add for a row that stands for the matches of a countBranches.
func (o *aggregate) addWeighted(r *run, c *call, state fn.Accumulator, weight plan.Weight) error {
	n := o.pipe.weight.rows
	switch weight {
	case plan.WeightOnce:
		return o.add(r, c, state)
	case plan.WeightRepeat:
		for range n {
			if err := o.add(r, c, state); err != nil {
				return err
			}
			if err := r.step(); err != nil {
				return err
			}
		}
		return nil
	case plan.WeightCounted:
		n = o.pipe.weight.counted
	case plan.WeightCount:
		before := r.built
		v, err := c.args[0](r)
		if r.built = before; err != nil || v.IsNull() {
			return err
		}
	}
	if sofar, _ := state.Result(); n >= tooMany-uint64(sofar.Int()) {
		return convertError(c.at, value.ErrIntegerOverflow)
	}
	fn.CountRows(state, int64(n))
	return nil
}
