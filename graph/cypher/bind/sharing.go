package bind

import (
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// root returns the first symbol that had the value of this one.
func (s *Symbol) root() *Symbol {
	for s.source != nil {
		s = s.source
	}
	return s
}

// structure returns a string that is equal for two bound expressions only if they compute the same. A symbol from before the
// projection is identified by its root, and one that the expression declares by its position, so that its name does not matter.
func (g *grouping) structure(e ast.Expr) string {
	var local map[*Symbol]int
	named, byName := false, false
	identify := func(v *ast.Variable) string {
		symbol, id := g.query.Refs[v], ""
		switch {
		case symbol == nil:
			return ast.Backtick(v.Name)
		case symbol.root().Slot < g.slots:
			id = "#" + strconv.Itoa(symbol.root().Slot)
		default:
			if local == nil {
				local = map[*Symbol]int{}
			}
			if local[symbol] == 0 {
				local[symbol] = len(local) + 1
			}
			id = "@" + strconv.Itoa(local[symbol])
			byName = byName || symbol.declaration == nil
		}
		if symbol.declaration == v {
			id += "!"
		}
		if named {
			id += ast.Backtick(v.Name)
		}
		return id
	}
	key := ast.Structure(e, identify)
	// Only their names connect the columns of a UNION, and a variable that WITH passes on to the one before.
	ast.Walk(e, func(n ast.Node) bool {
		q, ok := n.(*ast.RegularQuery)
		byName = byName || ok && len(q.Parts) > 1
		return !byName
	})
	named = byName
	if named {
		return ast.Structure(e, identify)
	}
	return key
}

// slotOf returns the slot in which the projection has computed an expression. Items with aggregates can only read keys.
func (g *grouping) slotOf(e ast.Expr) (int, bool) {
	if g.computed == nil {
		g.computed = map[string]int{}
		items := g.project.Items
		if g.sorting {
			items = g.project.all()
			for _, a := range g.project.Aggregates {
				g.computed[g.structure(a.Call)] = a.Slot
			}
		}
		for _, item := range items {
			if _, plain := item.Expr.(*ast.Variable); !plain {
				g.computed[g.structure(item.Expr)] = item.Out.Slot
			}
		}
	}
	if len(g.computed) == 0 {
		return 0, false
	}
	slot, ok := g.computed[g.structure(e)]
	return slot, ok
}

// share makes a bound expression read what the projection has computed, and fails if it still reads an ungrouped symbol.
func (g *grouping) share(e ast.Expr) error {
	s := sharing{grouping: g, aggregating: aggregates(e) && !g.filtering}
	s.visit(e, false, false)
	if s.err == nil && s.added != nil {
		g.project.Aggregates = append(g.project.Aggregates, s.added...)
		g.project.Aggregating = true
	}
	return s.err
}

// sharing is one walk of share.
type sharing struct {
	*grouping
	// aggregating is true if the whole expression has an aggregate, and is no WHERE.
	aggregating bool
	// added are the aggregates of a sort key or condition that no item has.
	added []Aggregate
	err   error
}

// visit shares a part of the expression. inSearch is true within a pattern or subquery, and inSubquery within the latter, which has
// aggregates of its own.
func (s *sharing) visit(n ast.Node, inSearch, inSubquery bool) {
	if s.err != nil {
		return
	}
	switch x := n.(type) {
	case *ast.Variable:
		s.variable(x)
		return
	case *ast.IntegerLiteral, *ast.FloatLiteral, *ast.StringLiteral, *ast.BooleanLiteral, *ast.NullLiteral, *ast.Parameter, *ast.CaseOperand:
		return
	case ast.Expr:
		if !inSubquery && isAggregate(x) {
			s.aggregate(x)
			return
		}
		if s.mayReplace(x, inSearch) && s.replace(x) {
			return
		}
	default:
		s.variable(ast.PatternVariable(n))
	}
	_, subquery := n.(*ast.Subquery)
	ast.Children(n, func(child ast.Node) { s.visit(child, inSearch || searches(n), inSubquery || subquery) })
}

// mayReplace reports whether an expression is worth comparing with the items.
func (s *sharing) mayReplace(e ast.Expr, inSearch bool) bool {
	if p, ok := e.(*ast.Property); ok {
		if v, ok := p.Target.(*ast.Variable); ok {
			return s.isUngrouped(s.query.Refs[v]) || s.sorting && !inSearch
		}
	}
	if !s.sorting { // beside an aggregate, only variables and their properties count as grouping keys
		return false
	}
	if !inSearch {
		return true
	}
	if b, ok := e.(*ast.Binary); ok && b.Operator == ast.OpAnd { // the planner splits it
		return false
	}
	return !aggregates(e) && s.readsUngrouped(e)
}

// replace makes an expression read the slot of an item, if there is one that computes the same.
func (s *sharing) replace(e ast.Expr) bool {
	slot, ok := s.slotOf(e)
	if !ok {
		return false
	}
	if s.aggregating && !simple(e) && !aggregates(e) && s.readsUngrouped(e) {
		s.err = s.fail(e, ast.SyntaxError, "AmbiguousAggregationExpression", "ORDER BY can combine an aggregate only with variables: give this expression an alias")
	}
	s.readFrom(e, slot)
	return true
}

func (s *sharing) aggregate(call ast.Expr) {
	if !s.sorting {
		return
	}
	if slot, ok := s.slotOf(call); ok {
		s.readFrom(call, slot)
		return
	}
	switch at := slices.IndexFunc(*s.collect, func(a Aggregate) bool { return a.Call == call && a.Slot == s.query.Slots[call] }); {
	case s.query.Cypher25 && at >= 0: // openCypher's tests demand the refusal otherwise
		s.added = append(s.added, (*s.collect)[at])
	case s.filtering:
		s.err = s.fail(call, ast.SyntaxError, "InvalidAggregation", "WHERE can only use aggregates that are also in its WITH, unless the query begins with CYPHER 25")
	default:
		s.err = s.fail(call, ast.SyntaxError, "UndefinedVariable", "ORDER BY can only use aggregates that are also in its WITH or RETURN, unless the query begins with CYPHER 25")
	}
}

// readFrom makes an expression read a slot. Its patterns and subqueries then need no plan.
func (s *sharing) readFrom(e ast.Expr, slot int) {
	s.query.Slots[e] = slot
	ast.Walk(e, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Subquery:
			delete(s.query.Subqueries, x)
		case *ast.PatternExpr:
			delete(s.query.Patterns, x)
		case *ast.PatternComprehension:
			delete(s.query.Patterns, x)
		}
		return true
	})
}

func (s *sharing) variable(v *ast.Variable) {
	switch {
	case v == nil || !s.isUngrouped(s.query.Refs[v]):
	case s.sorting:
		s.err = s.undefined(v)
	default:
		s.err = s.notAKey(v)
	}
}

func (g *grouping) readsUngrouped(e ast.Expr) (found bool) {
	ast.Walk(e, func(n ast.Node) bool {
		found = found || g.isUngrouped(g.symbolAt(n))
		return !found
	})
	return found
}

// unshare undoes share for an expression without subqueries.
func (g *grouping) unshare(e ast.Expr) {
	ast.WalkExpr(e, func(x ast.Expr) bool {
		delete(g.query.Slots, x)
		return true
	})
}

// simple reports whether an expression is a variable or a property of one.
func simple(e ast.Expr) bool {
	if p, ok := e.(*ast.Property); ok {
		e = p.Target
	}
	_, ok := e.(*ast.Variable)
	return ok
}
