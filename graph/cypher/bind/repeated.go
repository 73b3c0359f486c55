package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// After grouping, ORDER BY and WHERE may repeat an item whose variable a column has redefined, as in
// `RETURN m {.title}, m.year, count(*) ORDER BY m.year`. A whole key then means the item, as in Neo4j. A part of a key means
// the item if the column cannot stand for the variable there. Where the types do not tell, the run decides: Query.Repeated.

// repetitions recognizes the items of a projection that redefines names.
type repetitions struct {
	// redefined has the items whose columns give the name of a variable another value, by that name.
	redefined map[string]Item
	// texts has the columns of the items that are more than a variable, by their text.
	texts map[string]*Symbol
	// key is the expression that is being bound, and locals the first slot of the variables that it declares.
	key    ast.Expr
	locals int
}

func (g *grouping) findRepetitions() (found repetitions) {
	items := g.project.all()
	for _, item := range items {
		if old := g.rows.lookup(item.Out.Name); old != nil && item.Out.Name != "" && old.root() != item.Out.root() {
			if found.redefined == nil {
				found.redefined = map[string]Item{}
				found.texts = map[string]*Symbol{}
			}
			found.redefined[item.Out.Name] = item
		}
	}
	for _, item := range items {
		if _, plain := item.Expr.(*ast.Variable); !plain && found.texts != nil {
			found.texts[ast.Structure(item.Expr, nameOf)] = item.Out
		}
	}
	return found
}

// scopeFor returns the scope for a part of a sort key: s, or one with the names of the input rows if it means an item.
func (g *grouping) scopeFor(e ast.Expr, s *scope) *scope {
	if g == nil || g.texts == nil || g.enclosing != g.binder.enclosing {
		return s
	}
	item := g.texts[ast.Structure(e, nameOf)]
	if item == nil || !g.filtering && aggregates(g.key) && !aggregates(e) && !simple(e) { // share would refuse the latter
		return s
	}
	old := s.inner()
	meansItem := e == g.key
	local := false
	sameTypes := true
	see := func(v *ast.Variable, key string) {
		symbol := s.lookup(v.Name)
		local = local || symbol != nil && symbol.Slot >= g.locals
		if column, ok := g.redefined[v.Name]; ok && symbol == column.Out {
			was := g.rows.lookup(v.Name)
			old.add(was)
			local = local || g.readsColumnInPart(e, column)
			sameTypes = sameTypes && was.Type.is(fn.Entity) && symbol.Type.Kinds == was.Type.Kinds
			meansItem = meansItem || !g.canReplace(column, key)
		}
	}
	ast.Walk(e, func(n ast.Node) bool {
		v := ast.PatternVariable(n)
		key := ""
		switch x := n.(type) {
		case *ast.Variable:
			v = x
		case *ast.Property:
			v, _ = x.Target.(*ast.Variable)
			key = x.Key.Text
		}
		if v != nil {
			see(v, key)
		}
		return v == nil || key == ""
	})
	switch {
	case local:
	case meansItem:
		return old
	case !sameTypes:
		g.query.repeat(e, item)
	}
	return s
}

// repeat notes that an expression may read the column of an item.
func (q *Query) repeat(e ast.Expr, item *Symbol) {
	if q.Repeated == nil {
		q.Repeated = map[ast.Expr]*Symbol{}
	}
	q.Repeated[e] = item
}

// readsColumnInPart reports whether a part of a condition reads a column although it repeats an item. In Neo4j it does, except for
// a map projection without an alias in Cypher 5.
func (g *grouping) readsColumnInPart(e ast.Expr, column Item) bool {
	return g.filtering && e != g.key && (g.query.Cypher25 || column.Out.declaration != nil)
}

// canReplace reports whether a column can stand for the variable that it redefines, where a key is read of it, or for "" all of it.
func (g *grouping) canReplace(column Item, key string) bool {
	was := g.rows.lookup(column.Out.Name).Type
	is := column.Out.Type
	if was.is(fn.Entity|fn.Path) && g.readsOnlyProperties(column.Expr) && is.Kinds != fn.Map {
		return false
	}
	if key == "" {
		return is.can(was.Kinds) || is.can(fn.Integer|fn.Float) && was.can(fn.Integer|fn.Float)
	}
	switch x := column.Expr.(type) {
	case *ast.MapProjection:
		return projectedColumn{of: x}.has(key)
	case *ast.MapLiteral:
		return slices.ContainsFunc(x.Entries, func(entry ast.MapEntry) bool { return entry.Key.Text == key })
	}
	return is.can(fn.Entity | fn.Map | fn.Temporal | fn.Duration | fn.Point)
}

// readsOnlyProperties reports whether an expression is computed from stored properties alone, and so is no entity.
func (g *grouping) readsOnlyProperties(e ast.Expr) bool {
	only := true
	ast.WalkExpr(e, func(x ast.Expr) bool {
		switch x := x.(type) {
		case *ast.Property:
			if of := g.symbolAt(x.Target); of != nil && of.Type.is(fn.Entity) {
				return false
			}
		case *ast.Variable, *ast.Subquery, *ast.PatternExpr, *ast.MapLiteral:
			only = false
		}
		return only
	})
	return only
}
