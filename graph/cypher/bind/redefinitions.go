package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A column may hide a variable that other items read. A sort key or a condition that repeats such an item, as in
// `RETURN n.name AS n, n.year ORDER BY n.year`, then means that item. repeated.go has the further rules after grouping.

// redefinitions are the items of a projection that read a hidden variable. The zero value has none.
type redefinitions struct {
	query   *Query
	items   map[string]redefinedItem // by structure
	inParts bool                     // an item has asPart
	// renamed has, for a column that hides a variable, the one that passes the variable on: g for f in `WITH f {.a}, f AS g`.
	renamed map[*Symbol]*Symbol
}

type redefinedItem struct {
	out *Symbol
	// asPart says that a repetition also means the item within a sort key or a condition.
	asPart bool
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
	found = redefinitions{query: g.query, items: map[string]redefinedItem{}, renamed: map[*Symbol]*Symbol{}}
	for i, item := range c.Items {
		var readsAliased, readsProjected bool
		ast.Walk(item.Expr, func(n ast.Node) bool {
			if at, hidden := hiding[g.symbolAt(n)]; hidden {
				readsAliased = readsAliased || c.Items[at].Alias != nil
				readsProjected = readsProjected || c.Items[at].Alias == nil
			}
			return true
		})
		asPart := !g.query.Cypher25 && !readsAliased && !g.project.Returns
		_, plain := item.Expr.(*ast.Variable)
		if plain && readsProjected && asPart {
			found.renamed[columns[hiding[g.symbolAt(item.Expr)]]] = columns[i]
		}
		if plain || !readsAliased && !readsProjected {
			continue
		}
		found.items[ast.Structure(item.Expr, nameOf)] = redefinedItem{out: columns[i], asPart: asPart}
		found.inParts = found.inParts || asPart
	}
	return found
}

// readItem makes a whole sort key or condition read the item that it repeats, and reports whether there is one.
func (r redefinitions) readItem(e ast.Expr) bool {
	if r.items == nil {
		return false
	}
	item, repeats := r.items[ast.Structure(e, nameOf)]
	if repeats {
		r.query.Slots[e] = item.out.Slot
	}
	return repeats
}

// readParts makes the parts of a bound expression read the items that they repeat.
func (r redefinitions) readParts(e ast.Expr) {
	if r.inParts {
		outsideScopes(e, func(x ast.Expr) bool {
			item := r.items[ast.Structure(x, nameOf)]
			repeats := item.asPart && !containsSearch(x)
			if repeats {
				r.query.Slots[x] = item.out.Slot
			}
			return !repeats
		})
	}
}

// readRenamed does the same for items that are only a variable.
func (r redefinitions) readRenamed(e ast.Expr) {
	if len(r.renamed) > 0 {
		outsideScopes(e, func(x ast.Expr) bool {
			if v, ok := x.(*ast.Variable); ok && r.renamed[r.query.Refs[v]] != nil {
				r.query.Refs[v] = r.renamed[r.query.Refs[v]]
			}
			return true
		})
	}
}

// outsideScopes is like ast.WalkExpr but, as Neo4j does for repeated items, leaves out where other variables are declared.
func outsideScopes(e ast.Expr, visit func(ast.Expr) bool) {
	ast.WalkExpr(e, func(x ast.Expr) bool {
		switch x := x.(type) {
		case *ast.ListComprehension:
			outsideScopes(x.List, visit)
		case *ast.Quantifier:
			outsideScopes(x.List, visit)
		case *ast.Reduce:
			outsideScopes(x.Initial, visit)
			outsideScopes(x.List, visit)
		case *ast.PatternExpr, *ast.PatternComprehension, *ast.Subquery:
		default:
			return visit(x)
		}
		return false
	})
}

func containsSearch(e ast.Expr) (found bool) {
	ast.WalkExpr(e, func(x ast.Expr) bool {
		found = found || searches(x)
		return !found
	})
	return found
}
