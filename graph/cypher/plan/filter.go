package plan

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// condition is one condition of a pattern, with the pattern's own symbols that it needs.
type condition struct {
	expr ast.Expr
	// test is set instead of expr for a property in the pattern.
	test  *PropertyFilter
	needs []*bind.Symbol
	// each is set instead of both for a condition of a quantified path that had to wait for other symbols.
	each *CheckRepetitions
	// after says that it follows the pattern, and so a selector.
	after bool
	// drawn says that it calls a function like rand(), and so must be evaluated for each whole match.
	drawn bool
	// placed is true once the condition is in the pipeline.
	placed bool
	// part is the index of its part of the query graph. undecided is true from its placement until its errors have a place too.
	part      int
	undecided bool
	filter    Filter // the operator for expr
}

// PropertyFilter checks a property in the pattern of a node or of a single relationship.
type PropertyFilter struct {
	Symbol *bind.Symbol
	Test   bind.PropertyTest
	// Moved is as in Filter.
	Moved bool
}

// conjuncts splits a condition at its ANDs.
func conjuncts(e ast.Expr) []ast.Expr {
	if e == nil {
		return nil
	}
	if b, ok := e.(*ast.Binary); ok && b.Operator == ast.OpAnd {
		return append(conjuncts(b.Left), conjuncts(b.Right)...)
	}
	return []ast.Expr{e}
}

// gather collects the conditions of one part of the query graph.
func (o *ordering) gather(index int) {
	part := o.parts[index]
	first := len(o.filters)
	if part.pattern != nil {
		o.gatherInside(part.pattern)
	}
	inside := len(o.filters)
	o.conditions(part.where)
	for _, c := range o.filters[inside:] {
		c.after = true
	}
	for _, c := range o.filters[first:] {
		c.part = index
		for _, of := range o.requires(c) {
			if o.owned[of.symbol] {
				o.present[of] = true
			}
		}
		if index > 0 && !o.mayPrecede(c) {
			c.needs = append(c.needs, o.ownedBefore(index)...)
		}
	}
}

func (o *ordering) gatherInside(pattern *bind.Pattern) {
	for _, node := range pattern.Nodes {
		for _, test := range node.Properties {
			o.property(o.original(node.Symbol), test)
		}
		for _, e := range node.Wheres {
			o.conditions(conjuncts(e))
		}
	}
	for _, r := range pattern.Relationships {
		if !r.Variable {
			for _, test := range r.Properties {
				o.property(r.Symbol, test)
			}
		}
		o.conditions(conjuncts(r.Where))
	}
}

// mayPrecede reports whether a condition may be checked before the clauses that precede it.
func (o *ordering) mayPrecede(c *condition) bool {
	own := func(symbol *bind.Symbol) bool { return o.owned[symbol] }
	if c.test != nil {
		return o.isCheapOperand(c.test.Test.Value, own)
	}
	return o.isCheap(c.expr, own)
}

// ownedBefore returns the symbols that the parts before one bind.
func (o *ordering) ownedBefore(index int) []*bind.Symbol {
	earlier := queryGraph{parts: o.parts[:index]}
	owned := earlier.owned()
	for _, path := range o.pattern.Paths {
		filtered := slices.ContainsFunc(o.filters, func(c *condition) bool { return c.part < index && slices.Contains(c.needs, path.Symbol) })
		if !filtered {
			delete(owned, path.Symbol) // it need not be built yet
		}
	}
	return slices.SortedFunc(maps.Keys(owned), func(a, b *bind.Symbol) int { return a.Slot - b.Slot })
}

func (o *ordering) property(symbol *bind.Symbol, test bind.PropertyTest) {
	c := &condition{test: &PropertyFilter{Symbol: symbol, Test: test}}
	c.needs = o.needs(test.Value)
	if o.owned[symbol] {
		c.needs = append(c.needs, symbol)
	}
	o.filters = append(o.filters, c)
}

func (o *ordering) conditions(list []ast.Expr) {
	for _, e := range list {
		o.filters = append(o.filters, &condition{expr: e, filter: Filter{Expr: e}, needs: o.needs(e), drawn: o.draws(e)})
	}
}

// draws reports whether an expression calls a function that may give another result each time, whatever the graph holds.
func (p *planner) draws(e ast.Expr) (found bool) {
	ast.Walk(e, func(n ast.Node) bool {
		if call, ok := n.(*ast.FunctionCall); ok {
			f, known := library.Lookup(call.FullName())
			found = found || known && f.Volatile && !f.Reads
		}
		return p.query.Volatile && !found
	})
	return found
}

// needs returns the pattern's own symbols that an expression reads.
func (o *ordering) needs(e ast.Expr) []*bind.Symbol {
	var list []*bind.Symbol
	o.visit(e, func(symbol *bind.Symbol) {
		if o.owned[symbol] {
			list = append(list, symbol)
		}
	})
	return list
}

// placeFilters appends every condition whose symbols are known to the pipeline, or all remaining ones.
func (o *ordering) placeFilters(all bool) {
	for _, c := range o.filters {
		if c.placed || !all && (c.drawn || !o.ready(c)) {
			continue
		}
		if !all && !o.rules.has(RulePushFilters) {
			continue
		}
		o.placeBeforeSubquery(c)
		o.ops = append(o.ops, o.place(c))
	}
}

// placeBeforeSubquery places the ready conditions that the written order checks before one that searches the graph, although they
// follow it in the text. Its cost is a guess, and they may spare it every row.
func (o *ordering) placeBeforeSubquery(c *condition) {
	at := slices.Index(o.writtenChecks, c)
	if at <= 0 || !searches(c.reads()) {
		return
	}
	for _, earlier := range o.writtenChecks[:at] {
		if !earlier.placed && !earlier.drawn && o.ready(earlier) {
			o.ops = append(o.ops, o.place(earlier))
		}
	}
}

// checksOf returns the conditions of o in the order in which another ordering of its query graph has placed them.
func (o *ordering) checksOf(other *ordering) (list []*condition) {
	for _, op := range other.ops {
		if i := slices.IndexFunc(other.filters[:len(o.filters)], func(c *condition) bool { return c.op() == op }); i >= 0 {
			list = append(list, o.filters[i])
		}
	}
	return list
}

// op returns the operator that checks a condition.
func (c *condition) op() Op {
	switch {
	case c.test != nil:
		return c.test
	case c.each != nil:
		return c.each
	}
	return &c.filter
}

func (o *ordering) ready(c *condition) bool {
	for _, symbol := range c.needs {
		if !o.known[symbol] {
			return false
		}
	}
	return true
}
