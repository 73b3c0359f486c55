package plan

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// The share of rows that pass most conditions is a guess, and their author often knows better. So another order replaces the
// written one only if it stays bearable when a guess is wrong. Where the choice hangs on the written start, the run measures it.

const (
	// maxLoss is by which factor an order may lose against the written one if a guess is wrong. It may lose more if it is
	// expected to gain the square of that.
	maxLoss = 2
	// negligibleCost is added to the written order's cost in that comparison, so that a few microseconds are no loss.
	negligibleCost = 100
	// maxGuesses bounds the conditions that are varied one by one, and maxProbes the probes of a query.
	maxGuesses, maxProbes = 8, 8
)

// Probe asks whether the written start of a pattern finds many rows, with the parameters of a run. The plan assumes that it does
// not. Otherwise one that is made with Fact is cheaper.
type Probe struct {
	// Start finds the candidates, and Checks filters them. Neither reads the incoming row.
	Start  Op
	Checks Pipeline
	// The rows are many from Rows on, or once Start has found Candidates.
	Rows, Candidates uint64
	Fact             Fact
	// Page, if not nil, asks another question. Candidates then bounds its work.
	Page *Page
	// Degree, if not nil, asks for the number of Fact, from up to Candidates nodes.
	Degree *Degree
}

// scenario replaces the shares of some conditions, given by their indexes.
type scenario struct {
	conditions []int
	share      float64
}

// priceIn prices a candidate in a scenario.
func (m *costModel) priceIn(s scenario, c candidate, k *counting) candidate {
	estimated := m.weighed
	defer func() { m.weighed = estimated }()
	m.weighed = slices.Clone(estimated)
	for _, i := range s.conditions {
		m.weighed[i].share = s.share
		m.weighed[i].varied = true
	}
	p := m.begin()
	for _, step := range c.steps() {
		p = m.extend(p, step)
	}
	return m.complete(p, k)
}

// choose returns the cheapest order that is bearable if the estimates are wrong.
func (m *costModel) choose(written *partial) candidate {
	k := new(m.counting())
	semis := m.semiJoins()
	start := written.first()
	base := m.complete(written, k)
	probed := m.probedConditions(start)
	bearable := m.bearable(base, k, probed)
	best := m.search(written, k, semis, bearable)
	keepsStart := func(c candidate) bool { return c.first().last == start.last }
	if probed == nil || keepsStart(best) {
		return best
	}
	few := scenario{conditions: probed}
	least := m.priceIn(few, base, k).first().cost // if the start finds nothing
	if m.priceIn(few, best, k).total <= maxLoss*(least+negligibleCost) {
		return best
	}
	key := factKey{kind: factManyStarts, name: strconv.Itoa(start.last.symbol().Slot)}
	if m.stats.keyed(key).number > 0 {
		return best
	}
	kept := m.search(written, k, nil, func(c candidate) bool { return keepsStart(c) && bearable(c) })
	if kept.total > max(least, best.total) {
		probe := m.probe(start.last, probed)
		breakEven := start.rows * max(0, best.total-least) / (kept.total - least)
		probe.Rows = uint64(breakEven) + 1
		probe.Candidates = uint64(min(best.total/scanCost, maxEstimate))
		probe.Fact = Fact{Kind: uint8(key.kind), Name: key.name, Number: 1}
		m.plan.Probes = append(m.plan.Probes, probe)
	}
	return kept
}

// bearable returns the test of a candidate against the written order, if any one guess passes next to no row, or all pass every
// row. It takes the estimates of the probed conditions for granted.
func (m *costModel) bearable(written candidate, k *counting, probed []int) func(candidate) bool {
	var guesses []int
	for i, w := range m.weighed {
		if w.needs != 0 && m.isGuess(w.condition) && !slices.Contains(probed, i) {
			guesses = append(guesses, i)
		}
	}
	var scenarios []scenario
	if guesses != nil {
		scenarios = append(scenarios, scenario{guesses, 1})
	}
	for i := range min(len(guesses), maxGuesses) {
		scenarios = append(scenarios, scenario{conditions: guesses[i : i+1]})
	}
	costs := make([]float64, len(scenarios))
	for i, s := range scenarios {
		costs[i] = m.priceIn(s, written, k).total + negligibleCost
	}
	return func(c candidate) bool {
		for i, s := range scenarios {
			if loss := m.priceIn(s, c, k).total / costs[i]; loss > maxLoss && loss*loss > written.total/c.total {
				return false
			}
		}
		return true
	}
}

// isGuess reports whether no statistics stand behind the share of a condition.
func (m *costModel) isGuess(c *condition) bool {
	sampled := func(of *bind.Symbol) bool { return m.owned[of] && m.estimates.labelOf(m.nodeFor(of)) != "" }
	if c.test != nil {
		return !sampled(c.test.Symbol)
	}
	known := func(e ast.Expr) bool {
		if args := argumentsOf(e, "id", "elementid"); len(args) == 1 {
			e = args[0]
		}
		of, _ := m.propertyOf(e)
		v, isVariable := e.(*ast.Variable)
		return sampled(of) || isVariable && m.owned[m.ref(v)]
	}
	return slices.ContainsFunc(disjuncts(c.expr), func(e ast.Expr) bool {
		b, ok := e.(*ast.Binary)
		if !ok || b.Operator != ast.OpEqual && b.Operator != ast.OpNotEqual && b.Operator != ast.OpIn {
			return true
		}
		return !known(b.Left) && (b.Operator == ast.OpIn || !known(b.Right))
	})
}

// probedConditions returns the conditions of the first step, or nil if it cannot run without an incoming row.
func (m *costModel) probedConditions(start *partial) (list []int) {
	semiJoin := m.parts[0].copied // it may not become a part of the plan
	scannable := start.last.node != nil || start.last.starts && typeNames(start.last.relationship) != nil && m.rules.has(RuleTypeScan)
	if !scannable || semiJoin || m.query.Volatile || len(m.plan.Probes) == maxProbes {
		return nil
	}
	for i, w := range m.weighed {
		switch e := w.reads(); {
		case w.needs == 0 || !start.known.has(w.needs) || searches(e):
		case w.needs&m.bound != 0 || m.readsIncoming(e):
			return nil
		default:
			list = append(list, i)
		}
	}
	return list
}

// readsIncoming reports whether an expression reads the row that the query graph gets.
func (o *ordering) readsIncoming(e ast.Expr) bool {
	firstSlot := o.query.Width
	for symbol := range o.owned {
		firstSlot = min(firstSlot, symbol.Slot)
	}
	return o.readsSlots(e) || slices.ContainsFunc(o.used(e, nil), func(s *bind.Symbol) bool { return s.Slot < firstSlot })
}

// probe plans a start alone, with some of the conditions.
func (m *costModel) probe(start step, conditions []int) Probe {
	o := m.orderingOf(m.queryGraph)
	all := o.filters
	o.filters = nil
	for _, i := range conditions {
		all[i].markMoved()
		o.filters = append(o.filters, all[i])
	}
	if start.node != nil {
		op, _ := o.access(start.node)
		o.startAt(start.node, op)
	} else {
		op, _ := o.relationshipAccess(start.relationship)
		o.startAtRelationship(start.relationship, op)
	}
	return Probe{Start: o.ops[0], Checks: o.ops[1:]}
}

// upTo returns an ordering without the conditions of the parts after one; o itself if there are none.
func (o *ordering) upTo(part int) *ordering {
	later := func(c *condition) bool { return c.part > part }
	if !slices.ContainsFunc(o.filters, later) {
		return o
	}
	own := *o
	own.filters = slices.DeleteFunc(slices.Clone(o.filters), later)
	return &own
}

// clearGain is by which factor the condition of a later clause must beat a seek of the written one.
const clearGain = 30

// cautiousAccess returns the cheapest access to a symbol. But a seek by the conditions of its own clause may find far less than is
// estimated, so that of a later clause replaces it only if it is clearly better.
func (o *ordering) cautiousAccess(symbol *bind.Symbol, cheapest func(*ordering) (Op, float64)) (Op, float64) {
	op, rows := cheapest(o)
	own := o.upTo(o.clause[symbol])
	if own == o || rows <= maxSecondStart {
		return op, rows
	}
	written, expected := cheapest(own)
	if _, all := written.(*TypeScan); all || written == nil || isScan(written) || scansWhole(written) || expected >= clearGain*rows {
		return op, rows
	}
	if scan, ok := written.(*IndexScan); ok && (scan.From != nil || scan.To != nil) { // a later clause may close an open range
		from, to := o.bounds(symbol, scan.Keys[scan.fixed()])
		scan.From = cmp.Or(scan.From, from)
		scan.To = cmp.Or(scan.To, to)
	}
	return written, expected
}

// first returns the partial order after the first step, or the empty one.
func (p *partial) first() *partial {
	for p.before != nil && p.before.before != nil {
		p = p.before
	}
	return p
}

func (s step) symbol() *bind.Symbol {
	if s.node != nil {
		return s.node.Symbol
	}
	return s.relationship.Symbol
}
