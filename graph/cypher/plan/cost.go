package plan

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Costs, in units of about 10 ns.
const (
	scanCost      = 1.5 // a node of a scan
	seekCost      = 30  // one look-up in an index
	hashCost      = 12  // a node that enters a hash table, or a look-up there
	takeCost      = 8   // a relationship of a scan, with its nodes
	expandCost    = 6   // finding the relationships of a node
	edgeCost      = 2   // a relationship that is followed
	compareCost   = 0.5 // a relationship that is only counted, or compared with a known node
	trailCost     = 4   // a variable-length path
	conditionCost = 6
	patternCost   = 30 // a condition with a pattern or a subquery
	rowCost       = 3  // a row for the next clause
	groupCost     = 12 // one that an aggregation must find the group of
	// maxIntoDegree caps the degree between two known nodes: the run remembers the neighbours of one that it meets again.
	maxIntoDegree = 32
	// amortized is the share of a hash table's cost that one incoming row bears.
	amortized = 0.01
)

// elements is a set of the nodes and relationships of a query graph, a bit for each.
type elements uint64

func (e elements) has(all elements) bool { return e&all == all }

// step is one decision of a join order: to start at a node or a relationship, or to follow a relationship.
type step struct {
	node         *bind.Node
	relationship *bind.Relationship
	// starts is true if the relationship is found by a scan, an index or its id. semi, if set, finds the node.
	starts bool
	semi   *semiJoin
}

// partial is the beginning of a join order, with what it yields and costs for one incoming row.
type partial struct {
	known      elements
	rows, cost float64
	tried      float64 // candidates of the last step, for each row
	last       step
	before     *partial
}

// weighed is a condition with the elements that it needs, the share of rows that pass it, and its cost.
type weighed struct {
	*condition
	needs       elements
	share, cost float64
	// varied is true if the share is that of a scenario.
	varied bool
}

// link is a relationship with the estimates for its left and its right side.
type link struct {
	*bind.Relationship
	bit                        elements
	ends                       [2]elements
	degree, cautious, arriving [2]float64
	// measured is the real degree of a node that is found by its key, or 0.
	measured [2]float64
}

// accessCost is what a way to find nodes or relationships yields and costs: once, and for each incoming row.
type accessCost struct {
	rows, once, each float64
	// scans is true if nothing narrows it.
	scans bool
}

// costModel prices the steps for one query graph. Its ordering plans nothing: it is only asked how it would find something.
type costModel struct {
	*ordering
	bits       map[*bind.Symbol]elements
	all, bound elements
	population map[*bind.Node]float64
	links      []link
	weighed    []weighed
	accesses   map[[2]elements]accessCost
}

func newCostModel(o *ordering) *costModel {
	m := &costModel{ordering: o, bits: map[*bind.Symbol]elements{}, population: map[*bind.Node]float64{}, accesses: map[[2]elements]accessCost{}}
	next := func(symbol *bind.Symbol) elements {
		m.bits[symbol] = 1 << len(m.bits)
		m.all |= m.bits[symbol]
		return m.bits[symbol]
	}
	for _, node := range o.pattern.Nodes {
		if bit := next(node.Symbol); node.Bound {
			m.bound |= bit
		}
	}
	for _, r := range o.pattern.Relationships {
		l := link{Relationship: r, bit: next(r.Symbol), ends: [2]elements{m.bits[r.Left.Symbol], m.bits[r.Right.Symbol]}}
		for i := range 2 {
			s := sideOf(r, i == 1)
			l.degree[i], l.arriving[i] = o.estimates.degree(s), o.estimates.arriving(s)
			// A plan must be bearable if the node is a hub, so a cost lies between that of the mean degree and a hub's.
			l.cautious[i] = max(l.degree[i], math.Sqrt(l.degree[i]*o.estimates.hubDegree(s)))
			m.population[s.node] = max(m.population[s.node], o.estimates.population(s))
		}
		m.links = append(m.links, l)
	}
	for _, node := range o.pattern.Nodes {
		if m.population[node] == 0 {
			m.population[node] = o.estimates.population(side{node: node})
		}
	}
	for _, c := range o.filters {
		m.weighed = append(m.weighed, m.weigh(c))
	}
	return m
}

// elementsOf returns the elements that own symbols stand for.
func (m *costModel) elementsOf(symbols []*bind.Symbol) (set elements) {
	for _, symbol := range symbols {
		if bit, ok := m.bits[symbol]; ok {
			set |= bit
		} else if m.owned[symbol] {
			set |= m.elementsOfPath(symbol)
		}
	}
	return set
}

func (m *costModel) elementsOfPath(symbol *bind.Symbol) elements {
	at := slices.IndexFunc(m.pattern.Paths, func(path *bind.PathUse) bool { return path.Symbol == symbol })
	return m.elementsOf(symbolsOf(m.pattern.Paths[at]))
}

func (m *costModel) nodeFor(symbol *bind.Symbol) *bind.Node {
	for _, node := range m.pattern.Nodes {
		if node.Symbol == symbol {
			return node
		}
	}
	if symbol == nil {
		return nil
	}
	return m.estimates.nodeOf(symbol)
}

func (m *costModel) weigh(c *condition) weighed {
	w := weighed{condition: c, needs: m.elementsOf(c.needs), cost: conditionCost}
	if c.test != nil {
		w.share = m.estimates.equalShareOf(m.nodeFor(c.test.Symbol), c.test.Test.Key)
	} else {
		w.share = m.estimates.share(c.expr, func(v *ast.Variable) *bind.Node { return m.nodeFor(m.ref(v)) })
	}
	if searches(c.reads()) {
		w.cost = patternCost + m.pathsCost(c.reads())
	}
	return w
}

// pathsCost prices the patterns in a condition that are longer than one relationship.
func (m *costModel) pathsCost(e ast.Expr) (cost float64) {
	add := func(pattern *bind.Pattern) {
		rows := 1.0
		for i, r := range pattern.Relationships {
			rows = min(rows*paths(r, m.estimates.degree(sideOf(r, false))), maxEstimate)
			if i > 0 || r.Variable {
				cost += rows * edgeCost
			}
		}
	}
	ast.Walk(e, func(n ast.Node) bool {
		x, _ := n.(ast.Expr)
		subquery, _ := n.(*ast.Subquery)
		switch use, u := m.query.Patterns[x], m.query.Subqueries[subquery]; {
		case use != nil:
			add(use.Pattern)
		case u != nil:
			for _, clause := range u.Parts[0].Clauses {
				if match, ok := clause.(*bind.Match); ok {
					add(match.Pattern)
				}
			}
		}
		return true
	})
	return cost
}

// checks returns the share of rows that pass the conditions that more elements make ready, and their cost for one row.
func (m *costModel) checks(before, after elements) (share, cost float64) {
	share = 1
	for i := range m.weighed {
		if w := &m.weighed[i]; after.has(w.needs) && !before.has(w.needs) {
			share, cost = share*w.share, cost+share*w.cost
		}
	}
	return share, cost
}

// accessOf prices the best way to find a node or a relationship when some elements are known.
func (m *costModel) accessOf(s step, known elements) accessCost {
	var bit, relevant elements
	if s.node != nil {
		bit = m.bits[s.node.Symbol]
	} else {
		bit = m.bits[s.relationship.Symbol]
	}
	for i := range m.weighed {
		if m.weighed[i].needs.has(bit) {
			relevant |= m.weighed[i].needs & known
		}
	}
	a, found := m.accesses[[2]elements{bit, relevant}]
	if !found {
		for symbol, bit := range m.bits {
			m.known[symbol] = relevant.has(bit)
		}
		if s.node != nil {
			a = m.nodeAccess(s.node)
		} else {
			a = m.relationshipAccessCost(s.relationship)
		}
		m.accesses[[2]elements{bit, relevant}] = a
	}
	return a
}

func (m *costModel) nodeAccess(node *bind.Node) accessCost {
	op, rows := m.access(node)
	rows = max(rows, 1)
	if !isScan(op) {
		return accessCost{rows: rows, each: seekCost + rows*scanCost}
	}
	scan := accessCost{rows: rows, each: rows * scanCost, scans: true}
	join := m.hashJoin(node, op)
	if join == nil || !m.varies(join.Probe) {
		return scan
	}
	scan.once = rows * hashCost
	scan.rows = max(1, rows*equalShare)
	if join.Property != "" {
		scan.rows = max(1, rows*m.estimates.equalShareOf(node, join.Property))
	}
	if len(m.needs(join.Probe)) == 0 { // it joins with the incoming rows
		scan.once *= amortized
	}
	return accessCost{rows: scan.rows, once: scan.once, each: hashCost + scan.rows*scanCost}
}

func (m *costModel) relationshipAccessCost(r *bind.Relationship) accessCost {
	op, rows := m.relationshipAccess(r)
	if op == nil {
		return accessCost{each: math.Inf(1), scans: true}
	}
	rows = max(rows, 1)
	if r.Direction == ast.DirectionBoth {
		rows *= 2
	}
	_, scans := op.(*TypeScan)
	return accessCost{rows: rows, each: seekCost + rows*takeCost, scans: scans}
}

func (m *costModel) linkOf(r *bind.Relationship) *link {
	for i := range m.links {
		if m.links[i].Relationship == r {
			return &m.links[i]
		}
	}
	return nil
}

// extend prices one more step.
func (m *costModel) extend(from *partial, s step) *partial {
	m.priced += 1 + len(m.weighed)/16
	next := &partial{last: s, before: from}
	// For one row: how many candidates the step tries at what cost, and how many it would find without any condition.
	var tried, cost, unfiltered, once float64
	seeks := false
	switch {
	case s.semi != nil:
		next.known = from.known | m.bits[s.node.Symbol]
		tried = s.semi.rows
		cost = s.semi.cost + s.semi.rows*hashCost
		unfiltered = s.semi.rows / patternShare
	case s.node != nil:
		a := m.accessOf(s, from.known)
		next.known = from.known | m.bits[s.node.Symbol]
		tried = a.rows
		cost = a.each
		once = a.once
		unfiltered = m.population[s.node]
		seeks = !a.scans
	case s.starts:
		a := m.accessOf(s, from.known)
		l := m.linkOf(s.relationship)
		next.known = from.known | l.bit | l.ends[0] | l.ends[1]
		tried = a.rows
		cost = a.each
		unfiltered = m.population[l.Left] * l.degree[0] * l.arriving[1]
		seeks = !a.scans
	default:
		l := m.linkOf(s.relationship)
		next.known = from.known | l.bit | l.ends[0] | l.ends[1]
		tried, cost = m.follow(l, from.known)
		unfiltered = tried
	}
	share, checking := m.checks(from.known, next.known)
	if seeks && slices.ContainsFunc(m.weighed, func(w weighed) bool { return w.varied && next.known.has(w.needs) && !from.known.has(w.needs) }) {
		tried = max(1, unfiltered*share) // in a scenario, an index finds what its conditions pass
		cost = seekCost + tried*scanCost
	}
	next.rows = min(max(1, from.rows*min(tried, unfiltered*share)), maxEstimate)
	next.tried = tried
	next.cost = from.cost + once + from.rows*(cost+tried*checking)
	return next
}

// follow returns how many rows a relationship makes of one, before conditions, and at what cost.
func (m *costModel) follow(l *link, known elements) (rows, cost float64) {
	from, to := 0, l.Right
	if !known.has(l.ends[0]) {
		from, to = 1, l.Left
	}
	into := known.has(l.ends[0] | l.ends[1])
	degree, cautious := l.degree[from], l.cautious[from]
	if l.measured[from] > 0 && !into {
		degree, cautious = l.measured[from], l.measured[from]
	}
	rows = paths(l.Relationship, degree) * l.arriving[1-from]
	if into {
		rows /= m.population[to]
	}
	switch {
	case l.Variable:
		return rows, expandCost + paths(l.Relationship, cautious)*trailCost
	case into:
		return rows, 2*expandCost + min(l.degree[0], l.degree[1], maxIntoDegree)*compareCost
	}
	_, checking := m.checks(known, known|l.bit|l.ends[1-from])
	return rows, expandCost + cautious*edgeCost + (cautious-degree)*checking
}

// consuming returns the cost of one row for the next clause.
func (m *costModel) consuming() float64 {
	if c := m.consumer; c != nil && (c.Distinct || c.Aggregating && len(c.Items) > 0) {
		return groupCost
	}
	return rowCost
}

func isScan(op Op) bool {
	_, label := op.(*LabelScan)
	return label || isAll(op)
}

// directionFrom returns the direction of a relationship as seen from one of its nodes.
func directionFrom(r *bind.Relationship, from *bind.Node) graph.Direction {
	return direction(r.Direction, from != r.Left)
}
