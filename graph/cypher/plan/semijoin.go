package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// semiJoin starts a query graph inside one of its conditions: the nodes for which a pattern exists are those that the pattern finds.
type semiJoin struct {
	op *DistinctNodes
	// condition is the index of the condition, which is only checked again after an error.
	condition  int
	rows, cost float64
}

// existence returns the MATCH of a condition that only asks whether one exists, or nil.
func (o *ordering) existence(c *condition) *bind.Match {
	var m *bind.Match
	switch x := c.expr.(type) {
	case *ast.PatternExpr:
		use := o.query.Patterns[x]
		m = &bind.Match{Pattern: use.Pattern, Where: use.Where}
	case *ast.Subquery:
		u := o.query.Subqueries[x]
		if x.Kind != ast.SubqueryExists || len(u.Parts) != 1 || u.When != nil || len(u.Parts[0].Clauses) != 1 {
			return nil
		}
		m, _ = u.Parts[0].Clauses[0].(*bind.Match)
	}
	if m == nil || c.drawn || !o.mergeable(m) || len(m.Pattern.Nodes)+len(m.Pattern.Relationships) > maxSearched ||
		slices.ContainsFunc(m.Pattern.Relationships, func(r *bind.Relationship) bool { return r.Variable && len(r.Properties) > 0 }) {
		return nil
	}
	return o.normalMatch(m)
}

// semiJoins returns a start for each existence condition on a single node.
func (m *costModel) semiJoins() (steps []step) {
	if !m.rules.has(RuleSemiJoin) {
		return nil
	}
	for i, c := range m.filters {
		inner := m.existence(c)
		if inner == nil || len(c.needs) == 0 || slices.ContainsFunc(c.needs, func(s *bind.Symbol) bool { return s != c.needs[0] }) {
			continue
		}
		at := slices.IndexFunc(m.pattern.Nodes, func(n *bind.Node) bool { return n.Symbol == c.needs[0] })
		if at < 0 || m.mayLackNode(inner.Pattern, m.pattern) {
			continue
		}
		node := m.pattern.Nodes[at]
		if q := m.unbound(inner, node); q != nil {
			found := m.planEstimated(q, true)
			if found.rows == 0 { // it was too large to be priced
				continue
			}
			m.prune(found.ops, nil)
			steps = append(steps, step{node: node, semi: &semiJoin{&DistinctNodes{Node: node, Parts: []Pipeline{found.ops}}, i, found.rows, found.cost}})
		}
	}
	return steps
}

// unbound returns the query graph of an inner MATCH that finds an outer node itself; nil if its pattern lacks the node, or if it
// has a condition that is too costly for nodes that the outer pattern excludes.
func (p *planner) unbound(inner *bind.Match, node *bind.Node) *queryGraph {
	q := single(inner.Pattern, conjuncts(inner.Where))
	q.parts[0].copied = true
	q.parts = append(q.parts, queryPart{})
	q.combine(p)
	at := slices.IndexFunc(q.pattern.Nodes, func(n *bind.Node) bool { return n.Symbol == node.Symbol })
	if at < 0 {
		return nil
	}
	found := q.pattern.Nodes[at]
	found.Bound = false
	found.Labels = append(found.Labels, node.Labels...)
	o := p.orderingOf(q)
	if slices.ContainsFunc(o.filters, not(o.mayPrecede)) {
		return nil
	}
	return q
}
