package plan

import (
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// An ordered start begins a query graph at the index that has the order of ORDER BY, so that LIMIT ends it early. If few entries
// lead to a match it reads the whole index, so wherever other conditions decide that, a probe tries it first. The choice ignores SKIP:
// two plans order ties differently, so pages from both would repeat some rows and lose others. The last page of a short
// list never fills, so the scan narrows itself to what the other plan would reach (IndexScan.Reaching).

const (
	// sortCost is that of a row in a TopK, and minOrderedGain the least cost of a plan that an ordered start replaces.
	sortCost, minOrderedGain = 12, 2000
	// assumedPage stands for a LIMIT that is no literal.
	assumedPage = 10
	// maxUnprobedLoss is by which factor an ordered start without a probe may lose if it must read everything.
	maxUnprobedLoss = 8
	// A probe may read probeSlack times the expected entries, at no more than probeShare of the other plan's cost.
	probeSlack, probeShare = 8, 0.5
)

// Page makes a Probe ask whether an ordered start soon finds the rows for Limit.
type Page struct {
	Limit ast.Expr
	// Candidates is how many the start may take for each row.
	Candidates float64
	// Rival is the seek with which the other plan starts, or nil. That plan is cheaper if it finds fewer than RivalCandidates for
	// each row.
	Rival           Op
	RivalCandidates float64
}

// orderedStart is the scan of an index in the wanted order, or a union of such scans.
type orderedStart struct {
	of   indexed
	scan Op
	// rows estimates its entries, ties those with the same value, and lacking the entities that it visits first to find nulls.
	rows, ties, lacking float64
}

// orderedStart returns the narrowest one. Its scan is nil if there is none.
func (o *ordering) orderedStart() (best orderedStart) {
	try := func(x indexed, e ast.LabelExpr) {
		if s := o.orderedUnion(x, e); s.scan != nil && (best.scan == nil || s.rows < best.rows) {
			best = s
		}
	}
	for _, n := range o.pattern.Nodes {
		if n.Bound {
			return orderedStart{}
		}
		for i := 0; n.Symbol == o.wanted.symbol && i < len(n.Labels); i++ {
			for _, term := range ast.Terms(n.Labels[i]) {
				try(ofNode(n), term)
			}
		}
	}
	for _, r := range o.pattern.Relationships {
		if r.Symbol == o.wanted.symbol && !r.Variable && o.rules.has(RuleRelationshipIndex) {
			try(ofRelationship(r), r.Types)
		}
	}
	return best
}

// orderedUnion returns the start for one label or type, or for alternatives of them.
func (o *ordering) orderedUnion(x indexed, e ast.LabelExpr) (all orderedStart) {
	names, _ := ast.Disjunction(e)
	if len(names) > maxNestedUnions || len(names) > 1 && o.wanted.grouped {
		return all
	}
	union := &DistinctNodes{Node: x.node, Relationship: x.relationship}
	for _, name := range names {
		s := o.orderedIndex(x, name.Text)
		if s.scan == nil || len(names) == 1 {
			return s
		}
		union.Parts = append(union.Parts, Pipeline{s.scan})
		all = orderedStart{x, union, all.rows + s.rows, all.ties + s.ties, all.lacking + s.lacking}
	}
	return all
}

func (o *ordering) orderedIndex(x indexed, over string) (best orderedStart) {
	w, count := o.wanted, o.stats.label
	if x.relationship != nil {
		count = o.stats.typ
	}
	for _, d := range o.stats.indexes(x.entity(), over) {
		if d.Kind != graph.RangeIndex || !slices.Contains(d.Properties, w.key) {
			continue
		}
		scan, rows := o.indexUse(x, d)
		if scan == nil {
			scan = o.wholeIndex(x, over, d.Properties, true)
			rows = count(over)
		}
		if scan == nil || scan.sortedBy() != w.key || w.grouped && !scan.ordersAll() || best.scan != nil && rows >= best.rows {
			continue
		}
		entries, distinct := o.stats.indexSize(d)
		scan.Order = w.order
		best = orderedStart{of: x, scan: scan, rows: max(rows, 1), ties: entries / distinct}
		if scan.Nulls && w.order == Descending && entries < rows {
			best.ties = max(best.ties, rows-entries)
			best.lacking = rows
		}
	}
	return best
}

// from plans the query graph from a start, and then in the order of the text.
func (o *ordering) from(start orderedStart) Pipeline {
	o.begin()
	o.lastPart = len(o.parts) - 1
	if start.of.node != nil {
		o.startAt(start.of.node, start.scan)
	} else {
		o.startAtRelationship(start.of.relationship, start.scan)
	}
	for o.expandAll(); o.start(); {
		o.expandAll()
	}
	return o.end()
}

// planInOrder plans a query graph from an ordered start if it wants one and that is cheaper, and otherwise as planEstimated does.
func (p *planner) planInOrder(q *queryGraph) Pipeline {
	if q.wanted == nil || !reorderable(q.pattern) {
		return p.planEstimated(q, false).ops
	}
	o := p.orderingOf(q)
	start := o.orderedStart()
	other := p.planEstimated(q, start.scan != nil)
	total := other.cost + other.rows*sortCost
	if start.scan == nil || total < minOrderedGain {
		return other.ops
	}
	for _, op := range other.ops {
		if startSymbol(op) == q.wanted.symbol && p.inOrderOf(op, q.wanted.key, q.wanted.order) != nil {
			return other.ops
		}
	}
	o.from(start)
	if !o.prefersOrdered(start, other, total) {
		return other.ops
	}
	if scan, ok := start.scan.(*IndexScan); ok && scan.Node != nil && !p.query.Writes {
		scan.Reaching = reaching(other.ops, scan.Node, p.harmless)
	}
	delete(p.weights, q.consumer) // the other plan may have counted branches
	return o.ops
}

// reaching returns the start and the expansions by which a plan reaches a node; nil if it has another way. Of the conditions it
// keeps those on the start that have a harmless form.
func reaching(ops Pipeline, node *bind.Node, harmless func(Op) Op) (way Pipeline) {
	expanded := false
	for _, op := range ops {
		switch o := op.(type) {
		case *Filter, *PropertyFilter, *NodeFilter:
			if test := harmless(op); way != nil && !expanded && test != nil {
				way = append(way, test)
			}
		case *Expand:
			if way == nil || o.Into {
				return nil
			}
			way = append(way, o)
			expanded = true
			if o.To.Symbol == node.Symbol {
				return way
			}
		default:
			if way != nil || !findsNodes(op) {
				return nil
			}
			way = Pipeline{op}
		}
	}
	return nil
}

// findsNodes reports whether an operator is a scan or seek of nodes, or a union of seeks.
func findsNodes(op Op) bool {
	switch o := op.(type) {
	case *IndexScan:
		return o.Node != nil
	case *DistinctNodes:
		return o.Node != nil && !slices.ContainsFunc(o.Parts, func(part Pipeline) bool { return len(part) != 1 || !findsNodes(part[0]) })
	}
	return is[*LabelScan](op) || is[*NodeByID](op)
}

// harmless returns a form of a filter that cannot fail and passes every row that may match, or nil.
func (p *planner) harmless(op Op) Op {
	switch o := op.(type) {
	case *Filter:
		if p.isTotalCondition(o.Expr) {
			return op
		} else if !searches(o.Expr) && !p.draws(o.Expr) {
			return &Filter{Expr: o.Expr, Moved: true}
		}
	case *PropertyFilter:
		if p.isTotal(o.Test.Value) {
			return op
		}
	}
	return nil
}

// prefersOrdered reports whether the ordering, which is planned from an ordered start, replaces another plan with a total cost.
func (o *ordering) prefersOrdered(start orderedStart, other planned, total float64) bool {
	w, whole := o.wanted, o.wholeCost(start)
	share := literal(w.limit, assumedPage, func(_, n float64) float64 { return n }) / other.rows
	if w.ties {
		share += start.ties / start.rows
	}
	if share*whole+start.lacking*conditionCost > probeShare*total {
		return false
	}
	if whole <= maxUnprobedLoss*total && !slices.ContainsFunc(o.filters, not(o.onlyBoundsOrder)) {
		return true
	}
	rival := other.ops[o.firstScan(other.ops)]
	scans := isScan(rival) || is[*TypeScan](rival)
	if !o.mayProbeWhole() {
		return scans && whole <= maxLoss*total
	}
	key := factKey{kind: factManyStarts, name: "ordered " + strconv.Itoa(w.symbol.Slot)}
	if o.stats.keyed(key).number > 0 {
		return true
	}
	ops := o.orderingOf(o.queryGraph).from(start)
	probe := Probe{
		Start: start.scan, Checks: ops[o.firstScan(ops)+1:], Candidates: uint64(min(start.rows*probeShare*total/whole, maxEstimate)),
		Page: &Page{Limit: w.limit, Candidates: probeSlack * max(1, start.rows/other.rows)},
		Fact: Fact{Kind: uint8(key.kind), Name: key.name, Number: 1},
	}
	if is[*IndexScan](rival) || is[*TypedIndexScan](rival) {
		probe.Page.Rival = rival
		probe.Page.RivalCandidates = other.starts * whole / other.rows / total
	}
	o.plan.Probes = append(o.plan.Probes, probe)
	return false
}

// wholeCost prices the steps of the ordering if its ordered start is read to the end.
func (o *ordering) wholeCost(start orderedStart) float64 {
	m := newCostModel(o.orderingOf(o.queryGraph))
	access := accessCost{rows: start.rows, each: start.rows * scanCost, scans: true}
	if start.of.relationship != nil {
		access.each = start.rows * takeCost
	}
	m.accesses[[2]elements{m.bits[o.wanted.symbol]}] = access
	order := m.begin()
	for _, s := range o.steps {
		order = m.extend(order, s)
	}
	return order.cost + order.rows*sortCost
}

// onlyBoundsOrder reports whether a condition needs nothing of the pattern, or is answered by an index on the wanted property.
func (o *ordering) onlyBoundsOrder(c *condition) bool {
	if test, ok := c.expr.(*ast.IsNull); ok && test.Negated {
		return o.isProperty(test.Operand, o.wanted.symbol, o.wanted.key)
	}
	from, to := (&ordering{planner: o.planner, owned: o.owned}).boundsIn(c.expr, o.wanted.property, true)
	return len(c.needs) == 0 || from != nil || to != nil
}

// mayProbeWhole reports whether the query graph can be matched without an incoming row, and searches no paths.
func (o *ordering) mayProbeWhole() bool {
	return len(o.plan.Probes) < maxProbes && !slices.ContainsFunc(o.pattern.Relationships, func(r *bind.Relationship) bool { return r.Variable }) &&
		!slices.ContainsFunc(o.filters, func(c *condition) bool { return o.readsIncoming(c.reads()) })
}
