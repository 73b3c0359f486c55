package plan

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
)

const (
	// maxSearched is the number of nodes and relationships up to which join orders are searched.
	maxSearched = 64
	// maxWeighed is the same for conditions, and maxPriced bounds the steps that all searches of a query price.
	maxWeighed, maxPriced = 256, 20_000
	// searchEffort divided by that number is how many partial orders of each length are extended.
	searchEffort = 256
	// margin is how much of the written order's cost another may have. Estimates are rough, and authors often know better.
	margin = 0.7
	// In a graph of fewer than smallGraph entities, the written order is kept unless it costs more than smallGraphCost.
	smallGraph, smallGraphCost = 2000, 20_000
	// maxSecondStart is the number of candidates up to which a node is sought although a relationship could be followed.
	maxSecondStart = 64
	// assumedLimit stands for a LIMIT that is no literal.
	assumedLimit = 100
)

// planned is the pipeline for a query graph. Rows and cost are for one incoming row, and 0 if they were not estimated.
type planned struct {
	ops        Pipeline
	rows, cost float64
	// starts is the number of candidates of the first step.
	starts float64
}

// candidate is a whole join order: the steps that list matches, and the branches that are counted afterwards.
type candidate struct {
	*partial
	counted elements
	total   float64
}

// planGraph plans a query graph.
func (p *planner) planGraph(q *queryGraph) Pipeline {
	p.aliases = q.renamed
	defer func() { p.aliases = nil }()
	ops := p.planInOrder(q)
	p.advise(q, ops)
	return ops
}

// planEstimated plans a query graph in the order of its text, each clause from its cheapest start, and then looks for a cheaper
// order. With always it estimates even where there is no choice.
func (p *planner) planEstimated(q *queryGraph, always bool) planned {
	written := p.orderingOf(q)
	result := planned{ops: written.asWritten()}
	size := len(q.pattern.Nodes) + len(q.pattern.Relationships)
	if !reorderable(q.pattern) || size > maxSearched || len(written.filters) > maxWeighed || p.priced > maxPriced || !written.hasChoices() && !always {
		return result
	}
	if slices.ContainsFunc(q.pattern.Relationships, p.mayFailToExpand) {
		return result
	}
	m := newCostModel(p.orderingOf(q))
	m.measureDegrees()
	first := m.begin()
	for _, s := range written.steps {
		first = m.extend(first, s)
	}
	result.rows, result.cost, result.starts = first.rows, first.cost, first.first().tried
	total := first.cost + first.rows*m.consuming()
	if total < smallGraphCost && p.isSmall() {
		return result
	}
	best := m.choose(first)
	margin := margin
	if q.distant != nil && first.beginsWith(best.partial) { // counting what the written order would list takes no risk
		margin = 1
	}
	if best.total >= margin*total || best.total >= margin*total*written.readShare(first.rows) {
		return result
	}
	reordered := p.orderingOf(q)
	reordered.writtenChecks = reordered.checksOf(written)
	return planned{reordered.inOrder(m, best), best.rows, best.cost, best.first().tried}
}

func (p *planner) isSmall() bool { return p.stats.nodes()+p.stats.relationships() < smallGraph }

// hasChoices reports whether a search could improve on the written order. It spares most short queries all estimates.
func (o *ordering) hasChoices() bool {
	if !o.rules.has(RuleJoinOrder | RuleSemiJoin | RulePushAggregates) {
		return false
	}
	if o.rules.has(RuleSemiJoin) && slices.ContainsFunc(o.filters, func(c *condition) bool { return o.existence(c) != nil }) {
		return true
	}
	starts := len(o.steps) - len(o.pattern.Relationships)
	switch variable := slices.ContainsFunc(o.pattern.Relationships, func(r *bind.Relationship) bool { return r.Variable }); {
	case len(o.steps) == 0, len(o.steps) == 1 && o.consumer == nil && o.distant == nil && !o.steps[0].starts && len(o.filters) == 0, len(o.pattern.Nodes) == 1:
		return false
	case starts <= 1 && len(o.pattern.Relationships) <= 2 && !variable:
		return !o.isSmall()
	}
	return true
}

// readShare returns how much of the written order's work is done if an index gives its rows in the order of ORDER BY, and
// LIMIT ends it early.
func (o *ordering) readShare(rows float64) float64 {
	c := o.consumer
	if c == nil || o.preceded {
		return 1
	}
	if ops := slices.Clone(o.ops); len(o.minOrMax(ops, c)) > len(ops) {
		return 1 / rows
	}
	if c.Limit == nil || !o.sortByIndex(append(slices.Clone(o.ops), &Project{Items: c.Items}), c, true) {
		return 1
	}
	wanted := literal(c.Limit, assumedLimit, func(_, n float64) float64 { return n })
	return min(1, literal(c.Skip, wanted, func(rows, n float64) float64 { return rows + n })/rows)
}

func (m *costModel) begin() *partial { return &partial{known: m.bound, rows: 1} }

// complete returns the candidate that counts all that a partial order lacks.
func (m *costModel) complete(p *partial, k *counting) candidate {
	c := candidate{partial: p, counted: m.all &^ p.known, total: p.cost + p.rows*m.consuming()}
	if c.counted != 0 {
		c.total += k.cost(p)
	}
	return c
}

// search returns the cheapest acceptable order that a beam search finds. Of the partial orders with the same elements it keeps
// the cheapest, so for small patterns it is dynamic programming.
func (m *costModel) search(written *partial, k *counting, semis []step, acceptable func(candidate) bool) candidate {
	best := m.complete(written, k)
	finish := func(p *partial) {
		if c := m.complete(p, k); c.total < best.total && acceptable(c) {
			best = c
		}
	}
	for p := written; p != nil; p = p.before {
		finish(p)
	}
	width := max(1, searchEffort/bits.OnesCount64(uint64(m.all)))
	for beam := []*partial{m.begin()}; len(beam) > 0 && m.priced <= maxPriced; {
		cheapest := map[elements]*partial{}
		for _, p := range beam {
			for _, s := range m.choices(p, written, semis) {
				next := m.extend(p, s)
				if other := cheapest[next.known]; next.cost < best.total && (other == nil || next.rank() < other.rank()) {
					cheapest[next.known] = next
				}
			}
		}
		beam = beam[:0]
		for _, p := range cheapest {
			beam = append(beam, p)
		}
		slices.SortFunc(beam, func(a, b *partial) int { return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.known, b.known)) })
		beam = beam[:min(len(beam), width)]
		for _, p := range beam {
			finish(p)
		}
	}
	return best
}

// rank orders partial orders: each of their rows will cost something.
func (p *partial) rank() float64 { return p.cost + p.rows*expandCost }

// choices returns the steps that may follow. Without RuleJoinOrder that is the first written one whose elements are missing.
func (m *costModel) choices(p, written *partial, semis []step) (steps []step) {
	if p.known == m.bound {
		steps = slices.Clone(semis)
	}
	if !m.rules.has(RuleJoinOrder) {
		for _, s := range written.steps() {
			if s.node != nil && !p.known.has(m.bits[s.node.Symbol]) {
				return append(steps, s)
			}
			if l := m.linkOf(s.relationship); l != nil && !p.known.has(l.bit) {
				s.starts = s.starts && p.known&(l.ends[0]|l.ends[1]) == 0
				return append(steps, s)
			}
		}
		return steps
	}
	for i := range m.links {
		if l := &m.links[i]; !p.known.has(l.bit) && p.known&(l.ends[0]|l.ends[1]) != 0 {
			steps = append(steps, step{relationship: l.Relationship})
		}
	}
	follows := slices.ContainsFunc(steps, func(s step) bool { return s.relationship != nil })
	reachable := m.reachableFrom(p.known)
	start := func(s step) {
		if follows && !reachable.has(m.bits[s.symbol()]) { // it would repeat an unrelated pattern for each row so far
			return
		}
		if a := m.accessOf(s, p.known); !math.IsInf(a.each, 1) && (!follows || !a.scans && a.rows <= maxSecondStart) {
			steps = append(steps, s)
		}
	}
	for _, node := range m.pattern.Nodes {
		if !p.known.has(m.bits[node.Symbol]) {
			start(step{node: node})
		}
	}
	for i := range m.links {
		if l := &m.links[i]; !l.Variable && p.known&(l.bit|l.ends[0]|l.ends[1]) == 0 {
			start(step{relationship: l.Relationship, starts: true})
		}
	}
	return steps
}

// reachableFrom returns some elements with all that relationships connect them to.
func (m *costModel) reachableFrom(set elements) elements {
	for before := elements(0); before != set; {
		before = set
		for i := range m.links {
			if l := &m.links[i]; set&(l.ends[0]|l.ends[1]) != 0 {
				set |= l.bit | l.ends[0] | l.ends[1]
			}
		}
	}
	return set
}

func (p *partial) beginsWith(other *partial) bool {
	return p != nil && (p == other || p.before.beginsWith(other))
}

func (p *partial) steps() (list []step) {
	for ; p.before != nil; p = p.before {
		list = append(list, p.last)
	}
	slices.Reverse(list)
	return list
}

// inOrder plans the steps of a candidate.
func (o *ordering) inOrder(m *costModel, c candidate) Pipeline {
	o.begin()
	for _, s := range c.steps() {
		switch {
		case s.semi != nil:
			o.place(o.filters[s.semi.condition])
			o.startAt(s.node, s.semi.op)
		case s.node != nil:
			op, _ := o.access(s.node)
			o.startAt(s.node, op)
		case s.starts:
			op, _ := o.relationshipAccess(s.relationship)
			o.startAtRelationship(s.relationship, op)
		default:
			o.take(s.relationship, nil)
		}
	}
	if c.counted == 0 {
		return o.end()
	}
	return o.end(m.counting().operator(o, c.partial))
}
