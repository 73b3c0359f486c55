package bind

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// Without GROUP BY, the items without aggregates are the grouping keys. With it, a key is the name of an item, repeats one, or is no
// column at all. All other items are computed for each group, and can read the keys as an item with an aggregate does.

// afterGrouping returns which items are computed for each group, and the keys of GROUP BY that are no items.
func afterGrouping(c *ast.Projection) (later []bool, otherKeys []ast.Expr) {
	later = make([]bool, len(c.Items))
	listed := c.GroupBy != nil && !c.GroupBy.All
	for i, item := range c.Items {
		later[i] = listed || aggregates(item.Expr)
	}
	if !listed {
		return later, nil
	}
	aliased := map[string]string{}
	repeated := map[string][]int{}
	for i, item := range c.Items {
		if structure := ast.Structure(item.Expr, nameOf); !aggregates(item.Expr) {
			repeated[structure] = append(repeated[structure], i)
			if item.Named() != nil {
				aliased[nameOf(item.Named())] = structure
			}
		}
	}
	for _, key := range c.GroupBy.Keys {
		structure := ast.Structure(key, nameOf)
		if v, ok := key.(*ast.Variable); ok && aliased[nameOf(v)] != "" {
			structure = aliased[nameOf(v)]
		}
		if repeated[structure] == nil {
			otherKeys = append(otherKeys, key)
		}
		for _, i := range repeated[structure] {
			later[i] = false
		}
	}
	return later, otherKeys
}

// addKeys adds grouping keys that are no columns.
func (g *grouping) addKeys(keys []ast.Expr) error {
	for _, key := range keys {
		t, err := g.expr(key, g.rows)
		if err != nil {
			return err
		}
		out := g.symbol("", t)
		out.source = g.projections().passedOn(key)
		g.project.Items = append(g.project.Items, Item{Expr: key, Out: out})
	}
	return nil
}

// checkStarIsGrouped refuses a variable of `*` that GROUP BY does not list.
func (g *grouping) checkStarIsGrouped(c *ast.Projection) error {
	if c.GroupBy == nil || c.GroupBy.All {
		return nil
	}
	listed := map[string]bool{}
	for _, key := range c.GroupBy.Keys {
		if v, ok := key.(*ast.Variable); ok {
			listed[v.Name] = true
		}
	}
	for _, item := range g.project.Items {
		if v := item.Expr.(*ast.Variable); !listed[v.Name] && g.isUngrouped(g.query.Refs[v]) {
			return g.notAKey(v)
		}
	}
	return nil
}

func (b *binder) notAKey(v *ast.Variable) error {
	return b.fail(v, ast.SyntaxError, "AmbiguousAggregationExpression",
		"`%s` is combined with an aggregate but is not a grouping key: add it as a column of its own, and to GROUP BY if there is one", v.Name)
}

// isImported reports whether a symbol is a variable of the enclosing query, also after a WITH has passed it on.
func (b projectionBinder) isImported(symbol *Symbol) bool {
	if b.enclosing.scope == nil {
		return false
	}
	outer := b.enclosing.scope.lookup(symbol.Name)
	return outer != nil && (outer == symbol || symbol.source != nil && symbol.source == cmp.Or(outer.source, outer))
}
