package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// CountEnds is the shortcut that counts the distinct nodes at which the last Expands end, without a row for each path.
type CountEnds struct {
	// First is the Expand of the first hop.
	First *Expand
	Hops  []Hop
}

// countEnds adds the shortcut to a pipeline that ends with a chain of Expands, of which the projection only counts the distinct ends.
func (p *planner) countEnds(ops Pipeline, c *bind.Project) Pipeline {
	first, at := lastPlainExpand(ops)
	if first == nil || !p.mayShortcut(RuleEndCount) || !p.onlyCountsDistinct(c, first.To.Symbol) || !p.ignores(c, first) {
		return ops
	}
	hops := []Hop{hopOf(first)}
	for len(hops) < graph.MaxCountedHops {
		before, begins := lastPlainExpand(ops[:at])
		if before == nil || !first.continues(before) || !p.ignores(c, before) {
			break
		}
		first = before
		at = begins
		hops = slices.Insert(hops, 0, hopOf(before))
	}
	return slices.Insert(ops, at, Op(&CountEnds{first, hops}))
}

// continues reports whether an Expand begins where another ends, and excludes its relationship besides what that excludes.
func (e *Expand) continues(before *Expand) bool {
	excluded := append(slices.Clone(before.Unique), before.Relationship)
	return e.From.Symbol == before.To.Symbol && len(e.Unique) == len(excluded) &&
		!slices.ContainsFunc(excluded, func(r *bind.Relationship) bool { return !slices.Contains(e.Unique, r) })
}

// onlyCountsDistinct reports whether a projection's one aggregate is count(DISTINCT of).
func (p *planner) onlyCountsDistinct(c *bind.Project, of *bind.Symbol) bool {
	if len(c.Aggregates) != 1 || c.Aggregates[0].Function.Name != "count" || !c.Aggregates[0].Distinct || len(c.Aggregates[0].Args) != 1 {
		return false
	}
	v, ok := c.Aggregates[0].Args[0].(*ast.Variable)
	return ok && p.query.Refs[v] == of
}
