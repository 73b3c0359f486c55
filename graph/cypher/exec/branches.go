package exec

import (
	"math"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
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

// minus needs an m below tooMany.
func (m matches) minus(o matches) matches { return matches{m.rows - o.rows, m.counted - o.counted} }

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
	// hop is set if nothing but labels and the counted property is asked of the far node, so that the graph may count by itself.
	hop *hop
	// place and nodePlace locate the caches by the near node and by the far node, or -1. tablesPlace has the branchTables.
	place, nodePlace, tablesPlace int
	// number is its index among all branches of the operator.
	number int
	taken  []takenRelationship
	avoids []int // the slots of nodes
	pair   *pairing
}

// excludes reports whether the row rules out some matches of the branch.
func (b *branch) excludes() bool { return b.taken != nil || b.avoids != nil }

// takenRelationship has the slots of a known relationship and of its nodes. If it is directed, left is its start.
type takenRelationship struct {
	slot, left, right int
	directed          bool
}

// branchState is what one execution keeps for a branch.
type branchState struct {
	version   *graph.Graph
	types     []graph.Type
	any       bool
	reach     *graph.Reach
	flatBytes int64 // of reach.Flattened
	// linkTypes are the relationship types of pairing.unlinked; empty but not nil if the graph has none of them.
	linkTypes []graph.Type
}

type countBranches struct {
	through
	pipe     *pipe
	branches []*branch
	exists   bool
	marked   []int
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
		for _, node := range o.Branches[i].Avoids {
			b.avoids = append(b.avoids, node.Symbol.Slot)
		}
		for _, known := range o.Branches[i].Unique {
			t := takenRelationship{known.Symbol.Slot, known.Left.Symbol.Slot, known.Right.Symbol.Slot, known.Direction != ast.DirectionBoth}
			if known.Direction == ast.DirectionLeft {
				t.left, t.right = t.right, t.left
			}
			b.taken = append(b.taken, t)
		}
	}
	for i, b := range branches {
		if !o.Branches[i].Once {
			c.cacheByNearNode(b)
		}
	}
	marked := slots(o.Marked)
	return func(next operator, p *pipe) operator {
		return &countBranches{through: through{next}, pipe: p, branches: branches, exists: o.Exists, marked: marked, states: make([]branchState, all)}
	}
}

// cacheByNearNode lets a branch on a known node remember what does not depend on the row.
func (c *compiler) cacheByNearNode(b *branch) {
	if p := b.pair; p != nil && b.from == p.with.from && !b.excludes() && !p.with.excludes() {
		p.place = c.cachePlace()
	} else {
		b.place = c.cachePlace()
	}
}

func (c *compiler) branches(planned []*plan.Branch, all *int) (list []*branch) {
	for _, p := range planned {
		b := &branch{expansion: c.expansion(&p.Expand), edge: c.tests(p.Edge), node: c.tests(p.Node), counted: -1, place: -1, nodePlace: -1, tablesPlace: c.cachePlace(), number: *all}
		b.recheck = c.strictFilters(p.Recheck)
		*all++
		b.children = c.branches(p.Branches, all)
		if p.Counted != "" {
			b.counted = c.key(p.Counted)
		}
		if !p.OnlyLabels() {
			b.nodePlace = c.cachePlace()
		}
		uncounted := *p
		uncounted.Counted = ""
		if h, plain := uncounted.Hop(); plain {
			b.hop = new(c.hop(h))
		}
		list = append(list, b)
	}
	for i, p := range planned {
		if p.Pair != nil {
			c.pair(p.Pair, list[i], list[slices.Index(planned, p.Pair.With)])
		}
	}
	return list
}

func (o *countBranches) push(r *run) error {
	total, err := o.multiply(r, o.branches, oneMatch)
	if err != nil || total.rows == 0 {
		return err
	}
	if r.suppressed != nil {
		if err := o.recheck(r, o.branches); err != nil {
			return err
		}
	}
	for _, slot := range o.marked {
		r.row[slot] = value.Bool(true)
	}
	if o.exists {
		return o.next.push(r)
	}
	return o.pipe.passWeighted(r, o.next, total)
}

// multiply returns the product of total and the matches of the branches whose near nodes are in the row.
func (o *countBranches) multiply(r *run, branches []*branch, total matches) (_ matches, err error) {
	for _, b := range branches {
		m := oneMatch
		if b.pair == nil {
			m, err = o.allowed(r, b)
		} else if !b.pair.second {
			m, err = o.remembered(r, b, b.pair.place, (*countBranches).countPair)
		}
		if err != nil || m.rows == 0 {
			return matches{}, err
		}
		total = total.times(m)
	}
	return total, nil
}

// allowed returns the matches of a branch that the row does not rule out.
func (o *countBranches) allowed(r *run, b *branch) (matches, error) {
	place := b.place
	if s := o.state(r, b); s.reach != nil && len(b.hop.labels) == 0 { // a degree is read as fast as a table
		place = -1
	}
	m, err := o.remembered(r, b, place, (*countBranches).count)
	if err != nil || m.rows == 0 || !b.excludes() {
		return m, err
	}
	return o.withoutExcluded(r, b, m)
}

// remembered returns the result of count, from the cache by the near node if there is a place for one.
func (o *countBranches) remembered(r *run, b *branch, place int, count func(*countBranches, *run, *branch) (matches, error)) (matches, error) {
	if place < 0 {
		return count(o, r, b)
	}
	c := r.caching().cacheFor(place)
	from := r.row[b.from].NodeID()
	if m, found := c.counts.get(from); found {
		return m, r.step()
	}
	before := o.edges
	m, err := count(o, r, b)
	if err == nil {
		o.keep(r, c, from, m, before)
	}
	return m, err
}

func (o *countBranches) keep(r *run, c *cache, id graph.NodeID, m matches, edgesBefore int) {
	c.uses++
	if !c.off && (c.uses > rememberedAfter || o.edges-edgesBefore >= rememberedEdges) {
		r.caching().remember(c, id, m)
	}
}

func (o *countBranches) state(r *run, b *branch) *branchState {
	s := &o.states[b.number]
	if s.version != r.fn.Graph {
		s.resolve(r, b)
	}
	return s
}

func (s *branchState) resolve(r *run, b *branch) {
	g := r.graph()
	*s = branchState{version: g}
	s.types, s.any = b.choice.types(r, nil)
	if b.hop != nil && !g.Tracked() && b.countsEveryEnd(r) {
		var h graph.Hop
		if h, s.any = b.hop.resolve(r); s.any {
			s.reach = new(g.Paths().Reach(h))
			s.flatBytes = s.reach.FlatBytes()
		}
	}
	if b.pair != nil && b.pair.unlinked != nil {
		s.linkTypes, _ = b.pair.unlinked.choice.types(r, []graph.Type{})
	}
}

// countsEveryEnd reports whether no property is counted, or an index shows that all nodes with one of the hop's labels have it.
func (b *branch) countsEveryEnd(r *run) bool {
	return b.counted < 0 || r.draft == nil && slices.ContainsFunc(b.hop.labels, func(label int) bool {
		x := indexing{over: label, keys: []int{b.counted}}
		index, exists := x.find(r)
		return exists && index.Len() == x.count(r)
	})
}

// count adds up the matches beyond each relationship of the near node.
func (o *countBranches) count(r *run, b *branch) (sum matches, err error) {
	s := o.state(r, b)
	from := r.row[b.from].NodeID()
	r.hit()
	if !s.any {
		return sum, nil
	}
	first := o.exists && !b.excludes() && b.pair == nil
	if s.reach != nil && !first {
		n, err := b.reach(r, s).Count(from, r.step)
		if s.flatBytes > 0 {
			b.tables(r, int(n))
		}
		o.edges += int(n)
		if err == nil {
			err = r.step()
		}
		return matches{n, n}, err
	}
	c := b.nodeCache(r)
	e := r.graph().Expand(from, b.direction, s.types)
	for !first || sum.rows == 0 {
		if !first {
			if t := b.tables(r, 1); t != nil {
				rest, err := o.countInRuns(r, b, &e, &t.run)
				return sum.plus(rest), err
			}
		}
		if !e.Next() {
			break
		}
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
	return r.caching().cacheFor(b.nodePlace)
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
	return o.multiply(r, b.children, total)
}

func allHold(r *run, conditions []condition) (bool, error) {
	for _, holds := range conditions {
		if ok, err := holds(r); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}
