package bind

import (
	"errors"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// grouping binds the expressions that are computed after a projection has grouped its rows: the items with aggregates,
// and ORDER BY and WHERE after these or after DISTINCT.
//
// By then the symbols of the input rows are ungrouped: their slots hold whichever row came last. Such an expression is bound
// in two steps. First its names are resolved as anywhere else, with the name of a variable that is a grouping key standing
// for the key. Then share replaces the parts that the projection has computed, and rejects what still reads an ungrouped symbol.
type grouping struct {
	*binder
	// parent is the grouping whose expression contains this one's subquery, or nil.
	parent  *grouping
	project *Project
	// rows is the scope of the input rows, and enclosing what the projection has from the query around it.
	rows      *scope
	enclosing enclosing
	// slots is the first slot of the projection.
	slots int
	// sorting is true for ORDER BY and WHERE, and filtering for WHERE.
	sorting, filtering bool
	repetitions
	// collect receives the aggregates of the expression that is being bound.
	collect *[]Aggregate
	// computed maps the structure of each item and aggregate to its slot; shapes holds that of the patterns and subqueries in
	// the items, without their variables. Both are built when first needed.
	computed map[string]int
	shapes   map[string]bool
}

// isUngrouped reports whether a symbol is one of the input rows that cannot be read after grouping.
func (g *grouping) isUngrouped(symbol *Symbol) bool {
	if symbol == nil || symbol.Slot >= g.slots {
		return false
	}
	if !g.sorting {
		return symbol.Slot >= g.enclosing.slots
	}
	return g.rows.lookup(symbol.Name) == symbol && g.enclosing.scope.lookup(symbol.Name) != symbol
}

// ungrouped reports whether a symbol is ungrouped in any projection around the current expression.
func (b projectionBinder) ungrouped(symbol *Symbol) bool {
	for g := b.grouping; g != nil; g = g.parent {
		if g.isUngrouped(symbol) {
			return true
		}
	}
	return false
}

// keys returns a scope in which the variables that are grouping keys have the names of the input rows.
func (g *grouping) keys(parent *scope) *scope {
	s := &scope{parent: parent}
	for _, key := range g.project.Items {
		if v, ok := key.Expr.(*ast.Variable); ok && g.query.Refs[v] != nil {
			s.add(g.alias(v.Name, key.Out, key.Out.source))
		}
	}
	return s
}

// aggregatingItems binds the items that are computed later, for each group. out holds the symbols of all items; theirs have no slot yet.
func (g grouping) aggregatingItems(items []*ast.ReturnItem, later []bool, out []*Symbol) error {
	p := g.project
	var s *scope
	for i, item := range items {
		var t Type
		var err error
		switch {
		case isAggregate(item.Expr):
			g.binder.collect = &p.Aggregates
			t, err = g.expr(item.Expr, g.rows)
			g.binder.collect = nil
		case later[i]:
			if s == nil {
				s = g.keys(g.constants())
			}
			t, err = g.bind(item.Expr, s, &p.Aggregates)
			if err == nil {
				err = g.share(item.Expr)
			}
		default:
			continue
		}
		if err != nil {
			return err
		}
		out[i].Slot = g.symbol("", t).Slot
		out[i].Type = t
		p.After = append(p.After, Item{Expr: item.Expr, Out: out[i]})
	}
	return nil
}

// constants returns the scope of the input rows, with the variables that only pass on one of the enclosing query replaced by it.
func (g *grouping) constants() *scope {
	s := g.rows.inner()
	for _, symbol := range g.rows.symbols {
		if from := symbol.source; from != nil && from.Slot < g.enclosing.slots && symbol.Slot >= g.enclosing.slots {
			s.add(g.alias(symbol.Name, from, from))
		}
	}
	return s
}

// forSorting returns the grouping for ORDER BY and WHERE, and the names that they see besides the columns.
func (g grouping) forSorting() (*grouping, *scope) {
	g.sorting, g.repetitions = true, g.findRepetitions()
	shadows := &scope{parent: g.enclosing.scope}
	for _, symbol := range g.rows.symbols {
		if outer := g.enclosing.scope.lookup(symbol.Name); outer != nil && outer.root() != symbol.root() {
			shadows.add(symbol)
		}
	}
	return &g, g.keys(shadows)
}

// bind resolves the names of an expression. collect receives its aggregates.
func (g *grouping) bind(e ast.Expr, s *scope, collect *[]Aggregate) (Type, error) {
	b := g.binder
	before := b.collect
	b.grouping = g
	b.collect = collect
	g.collect = collect
	t, err := b.expr(e, s)
	b.grouping = g.parent
	b.collect = before
	return t, err
}

// sortKey binds a key of ORDER BY, or the condition of WHERE.
//
// A name that a column redefines means the column, except in a repeated item (repeated.go). If that makes no sense, all
// such names are tried with their old meaning.
func (g *grouping) sortKey(e ast.Expr, s *scope) (Type, error) {
	g.key = e
	g.locals = g.query.Width
	collect := &[]Aggregate{} // share finds each among the items' aggregates, or adds it
	t, err := g.bind(e, s, collect)
	if failed := (*ast.Error)(nil); errors.As(err, &failed) && failed.Detail == "InvalidArgumentType" || err == nil && g.readsPropertyOfProperty(e) {
		if old := g.oldNames(e, s); old != nil {
			if t, err := g.bind(e, old, collect); err == nil && g.share(e) == nil {
				return t, nil
			}
			g.unshare(e)
			t, err = g.bind(e, s, collect)
		}
	}
	if err != nil {
		return t, err
	}
	return t, g.share(e)
}

// readsPropertyOfProperty reports whether an expression reads `n.key` where the column `n` is itself a property of the old
// `n`, and so is no node, relationship or map.
func (g *grouping) readsPropertyOfProperty(e ast.Expr) (found bool) {
	for _, item := range g.project.Items {
		defined, ok := item.Expr.(*ast.Property)
		if !ok {
			continue
		}
		old, ok := defined.Target.(*ast.Variable)
		if !ok || old.Name != item.Out.Name || g.query.Refs[old] == nil || g.query.Refs[old].Type.is(fn.Map) {
			continue
		}
		ast.WalkExpr(e, func(x ast.Expr) bool {
			if read, ok := x.(*ast.Property); ok {
				v, ok := read.Target.(*ast.Variable)
				found = found || ok && g.query.Refs[v] == item.Out && (read.Key.Text == defined.Key.Text || g.query.Refs[old].Type.is(fn.Entity))
			}
			return !found
		})
	}
	return found
}

// oldNames returns a scope in which the redefined names of an expression are those of the input rows. It returns nil if there
// are none, or if the expression has a subquery: binding that twice at each level would take exponential time.
func (g *grouping) oldNames(e ast.Expr, s *scope) *scope {
	old, nested := s.inner(), false
	ast.WalkExpr(e, func(x ast.Expr) bool {
		switch x := x.(type) {
		case *ast.Subquery:
			nested = true
		case *ast.Variable:
			if was, is := g.rows.lookup(x.Name), s.own(x.Name); was != nil && is != nil && was.root() != is.root() {
				old.add(was)
			}
		}
		return !nested
	})
	if nested || len(old.symbols) == 0 {
		return nil
	}
	return old
}

// patternScope returns the scope for a pattern or subquery in an expression. In a pattern, a name that the projection has
// dropped declares a new variable, unless the expression repeats one in an item.
func (b *binder) patternScope(e ast.Expr, s *scope) *scope {
	g := b.grouping
	if g == nil || !g.sorting || g.enclosing != b.enclosing {
		return s
	}
	dropped := s.inner()
	ast.Walk(e, func(n ast.Node) bool {
		if v := ast.PatternVariable(n); v != nil && dropped.lookup(v.Name) == nil {
			if symbol := g.rows.lookup(v.Name); symbol != nil {
				dropped.add(symbol)
			}
		}
		return true
	})
	if len(dropped.symbols) == 0 || !g.hasShape(e) {
		return s
	}
	return dropped
}

// hasShape reports whether an item has a pattern or subquery that differs from e at most in its variables.
func (g *grouping) hasShape(e ast.Expr) bool {
	anonymous := func(*ast.Variable) string { return "_" }
	if g.shapes == nil {
		g.shapes = map[string]bool{}
		for _, item := range g.project.all() {
			ast.WalkExpr(item.Expr, func(x ast.Expr) bool {
				if searches(x) {
					g.shapes[ast.Structure(x, anonymous)] = true
				}
				return true
			})
		}
	}
	return g.shapes[ast.Structure(e, anonymous)]
}

// searches reports whether an expression is a pattern or a subquery.
func searches(e ast.Node) bool {
	switch e.(type) {
	case *ast.PatternExpr, *ast.PatternComprehension, *ast.Subquery:
		return true
	}
	return false
}
