package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// window is the rows of a projection that the query needs. limit is nil for all.
type window struct {
	skip, limit ast.Expr
	// open is true if a clause before the LIMIT may drop rows, so that more can be needed.
	open bool
}

// windowOf returns a projection's own window, or that of a LIMIT in one of the later clauses.
func (p *planner) windowOf(c *bind.Project, later []bind.Clause) window {
	if c.Limit != nil || c.Skip != nil || len(c.OrderBy) == 0 || !p.mayOmitWork(RuleTopK) {
		return window{skip: c.Skip, limit: c.Limit}
	}
	open := c.Where != nil
	for _, clause := range later[:min(len(later), maxPulled)] {
		switch next := clause.(type) {
		case *bind.Project:
			if next.Aggregating || len(next.OrderBy) > 0 {
				return window{}
			}
			open = open || next.Distinct
			if next.Limit != nil {
				return window{next.Skip, next.Limit, open}
			}
			open = open || next.Skip != nil || next.Where != nil
		case *bind.Match, *bind.Unwind:
			open = open || !keepsEachRow(clause)
		default:
			if !keepsEachRow(clause) {
				return window{}
			}
		}
	}
	return window{}
}

// keepsEachRow reports whether a clause is an OPTIONAL MATCH or a subquery that gives at least one row, and only reads.
func keepsEachRow(clause bind.Clause) bool {
	switch c := clause.(type) {
	case *bind.Match:
		return c.Optional
	case *bind.CallSubquery:
		return isScalar(c)
	}
	return false
}

// wantedOrder says that only the first matches of a query graph are needed, in the order of a property.
type wantedOrder struct {
	property
	window
	order Order
	// ties is true if all matches with the last needed value must be read, and grouped if they are aggregated before the sort.
	ties, grouped bool
}

// orderWanted returns what the clauses after a query graph want of it, or nil. projections are those that the graph has merged.
func (p *planner) orderWanted(projections Pipeline, later []bind.Clause) *wantedOrder {
	if !p.mayOmitWork(RuleIndexOrder) || !p.rules.has(RuleTopK) {
		return nil
	}
	var groupings [][]bind.Item
	for i, clause := range later[:min(len(later), maxPulled)] {
		c, projects := clause.(*bind.Project)
		if _, unwinds := clause.(*bind.Unwind); unwinds && groupings == nil || keepsEachRow(clause) { // most lists are not empty
			continue
		}
		if !projects || c.Distinct && (c.Aggregating || groupings != nil) || c.Returns && !c.Aggregating && len(c.OrderBy) == 0 {
			return nil
		}
		if len(c.Items) == 0 && len(c.Aggregates) == 1 && groupings == nil {
			of, order := p.extremeOf(c.Aggregates[0], projections)
			return &wantedOrder{property: of, order: order, window: window{limit: &ast.IntegerLiteral{Value: 1}}, grouped: true}
		}
		projections = append(slices.Clip(projections), &Project{Items: c.Items})
		if c.Aggregating {
			groupings = append(groupings, c.Items)
		}
		if len(c.OrderBy) > 0 {
			w := &wantedOrder{property: p.origin(c.OrderBy[0].Expr, projections), window: p.windowOf(c, later[i+1:]), order: order(c.OrderBy[0].Descending)}
			w.grouped = groupings != nil
			w.ties = groupings != nil || len(c.OrderBy) > 1
			merges := func(keys []bind.Item) bool { return !p.hasVariable(keys, w.symbol) }
			if w.symbol == nil || w.limit == nil || w.open || len(groupings) > 1 && slices.ContainsFunc(groupings, merges) {
				return nil
			}
			return w
		}
		if c.Where != nil || c.Skip != nil || c.Limit != nil {
			return nil
		}
	}
	return nil
}
