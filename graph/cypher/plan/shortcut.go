package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// A shortcut is an operator that does the work of all between itself and the next Aggregate, without their rows: ReadColumns,
// CountPaths, CountDegree and CountEnds; SkipWorse does so for a scan and a TopK. They stay in the plan, because a shortcut passes its row on to them where it does not
// apply or would not pay, which only the run knows.

// mayShortcut reports whether a rule for a shortcut may be used. PROFILE counts the rows of each operator, and a volatile
// expression must be evaluated for each row.
func (p *planner) mayShortcut(rule Rules) bool {
	return p.rules.has(rule) && p.query.Mode != ast.ModeProfile && !p.query.Volatile
}

// countsRows reports whether an aggregate is the number of rows, given symbols that are never null.
func (p *planner) countsRows(a bind.Aggregate, present ...*bind.Symbol) bool {
	if a.Function.Name != "count" || a.Distinct {
		return false
	}
	if len(a.Args) == 0 {
		return true
	}
	v, ok := a.Args[0].(*ast.Variable)
	return ok && slices.Contains(present, p.query.Refs[v])
}

// onlyCountsRows is countsRows for all aggregates of a projection.
func (p *planner) onlyCountsRows(c *bind.Project, present ...*bind.Symbol) bool {
	return c.Aggregating && !slices.ContainsFunc(c.Aggregates, func(a bind.Aggregate) bool { return !p.countsRows(a, present...) })
}

// Dependence is what expressions read of a node or relationship.
type Dependence struct {
	// Keys are the properties that they name.
	Keys []string
	// Other is true if they may read anything else of it.
	Other bool
}

func (d Dependence) none() bool { return !d.Other && len(d.Keys) == 0 }

func (p *planner) dependence(on *bind.Symbol, list ...ast.Expr) (d Dependence) {
	isIt := func(symbol *bind.Symbol) bool { return symbol != nil && symbol.Slot == on.Slot }
	see := func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Property:
			if symbol, key := p.propertyOf(x); isIt(symbol) {
				d.Keys = append(d.Keys, key)
				return false
			}
		case *ast.Variable:
			d.Other = d.Other || isIt(p.query.Refs[x])
		case *ast.Subquery, *ast.NodePattern, *ast.MapProjection:
			d.Other = true
		}
		return true
	}
	for _, e := range list {
		ast.Walk(e, see)
	}
	slices.Sort(d.Keys)
	d.Keys = slices.Compact(d.Keys)
	return d
}

func itemExprs(items []bind.Item) []ast.Expr {
	list := make([]ast.Expr, len(items))
	for i, item := range items {
		list[i] = item.Expr
	}
	return list
}
