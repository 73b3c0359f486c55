package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
)

// A column may hide a variable that other items read. A sort key or a condition that repeats such an item, as in
// `RETURN n.name AS n, n.year ORDER BY n.year`, then means that item. repeated.go has the further rules after grouping.

// redefinitions are the items of a projection that read a hidden variable. The zero value has none.
type redefinitions struct {
	query   *Query
	items   map[string]redefinedItem // by structure
	inParts bool                     // an item has asPart
}

type redefinedItem struct {
	out *Symbol
	// asKey, asCondition and asPart say where a repetition means the item: as a whole sort key, as a whole condition, or within either.
	asKey, asCondition, asPart bool
}

func (g *grouping) redefinitions(c *ast.Projection) (found redefinitions) {
	columns := g.project.Out[len(g.project.Out)-len(c.Items):]
	hiding := map[*Symbol]int{} // the position of the item that hides a variable
	for i, item := range c.Items {
		if old := g.rows.lookup(columns[i].Name); old != nil && item.Named() != nil && g.symbolAt(item.Expr) != old {
			hiding[old] = i
		}
	}
	if len(hiding) == 0 {
		return found
	}
	found = redefinitions{query: g.query, items: map[string]redefinedItem{}}
	asNeo4j := g.query.Dialect.Has(dialect.ProjectionColumns)
	for i, item := range c.Items {
		var readsAliased, readsProjected, lacking bool // lacking: the new column cannot have a property that the item reads
		ast.Walk(item.Expr, func(n ast.Node) bool {
			if at, hidden := hiding[g.symbolAt(n)]; hidden {
				readsAliased, readsProjected = readsAliased || c.Items[at].Alias != nil, readsProjected || c.Items[at].Alias == nil
			} else if read, ok := n.(*ast.Property); ok {
				at, hidden = hiding[g.symbolAt(read.Target)]
				lacking = lacking || hidden && !g.canReplace(Item{c.Items[at].Expr, columns[at]}, read.Key.Text)
			}
			return true
		})
		if _, plain := item.Expr.(*ast.Variable); plain || !readsAliased && !readsProjected {
			continue
		}
		structure := ast.Structure(item.Expr, nameOf)
		found.items[structure] = redefinedItem{
			out: columns[i], asKey: asNeo4j || lacking || readsAliased && item.Alias != nil || found.items[structure].asKey, asCondition: asNeo4j || lacking,
			asPart: asNeo4j && !g.query.Dialect.Is25() && !readsAliased && !g.project.Returns,
		}
		found.inParts = found.inParts || found.items[structure].asPart
	}
	return found
}

// readItem makes a whole sort key or condition read the item that it repeats, and reports whether there is one.
func (r redefinitions) readItem(e ast.Expr, isKey bool) bool {
	if r.items == nil {
		return false
	}
	item := r.items[ast.Structure(e, nameOf)]
	repeats := isKey && item.asKey || !isKey && item.asCondition
	if repeats {
		r.query.Slots[e] = item.out.Slot
	}
	return repeats
}

// readParts makes the parts of a bound expression read the items that they repeat. It leaves out what declares variables, whose
// names may mean something else.
func (r redefinitions) readParts(e ast.Expr) {
	if !r.inParts {
		return
	}
	ast.WalkExpr(e, func(x ast.Expr) bool {
		switch x.(type) {
		case *ast.ListComprehension, *ast.Quantifier, *ast.Reduce, *ast.PatternExpr, *ast.PatternComprehension, *ast.Subquery:
			return false
		}
		item := r.items[ast.Structure(x, nameOf)]
		if item.asPart && !containsSearch(x) {
			r.query.Slots[x] = item.out.Slot
			return false
		}
		return true
	})
}

func containsSearch(e ast.Expr) (found bool) {
	ast.WalkExpr(e, func(x ast.Expr) bool {
		found = found || searches(x)
		return !found
	})
	return found
}
