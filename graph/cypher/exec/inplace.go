package exec

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// A clause reads a frozen version, so that its rows do not see what the next clause writes. Freezing hashes what was written, and makes
// later writes copy their pages again: in a subquery or FOREACH, that is most of the work of a row. A single row needs no frozen
// version if all its reads are over before the next write.

// readsInPlace reports whether one row can pass through operators, up to the first that writes, on the version that the draft is
// writing. atEnd is the answer for what follows the last operator.
func readsInPlace(ops plan.Pipeline, atEnd bool) bool {
	for _, op := range ops {
		switch o := op.(type) {
		case *plan.Update, *plan.Merge: // they choose their versions themselves
			return true
		case *plan.Create:
			return !patternSearches(o.Clause)
		case *plan.Delete:
			return !slices.ContainsFunc(o.Clause.Targets, searches)
		case *plan.Foreach:
			return !searches(o.Clause.List)
		case *plan.CallSubquery:
			return o.Clause.Writes && o.Clause.Transactions == nil
		}
		if !onlyEvaluates(op) {
			return false
		}
	}
	return atEnd
}

// unfrozenRows returns how many rows of the current writing operator can go on without a frozen version, or -1.
func (c *compiler) unfrozenRows() int {
	next := c.remaining[1:]
	last := c.remaining[len(c.remaining)-1]
	if !c.inPlace() || !readsInPlace(next, c.bodyEnds[last]) {
		return -1
	}
	if len(next) > 0 {
		switch next[0].(type) {
		case *plan.Update, *plan.Merge: // nothing is read before them
			return math.MaxInt
		}
	}
	return 1
}

// onlyEvaluates reports whether an operator passes at most its one row on, and searches nothing.
func onlyEvaluates(op plan.Op) bool {
	switch o := op.(type) {
	case *plan.Filter:
		return !searches(o.Expr)
	case *plan.Project:
		return !slices.ContainsFunc(o.Items, func(item bind.Item) bool { return searches(item.Expr) })
	case *plan.Given:
		return !slices.ContainsFunc(o.Clause.Exprs, searches)
	}
	return false
}

// patternSearches reports whether a property, label or type of a pattern matches a pattern or runs a subquery.
func patternSearches(c *bind.Create) (found bool) {
	for _, node := range c.Nodes {
		found = found || searches(node.Properties) || labelsSearch(node.Labels)
	}
	for _, relationship := range c.Relationships {
		found = found || searches(relationship.Properties) || labelsSearch(relationship.Type)
	}
	return found
}

func labelsSearch(l bind.Labels) bool {
	return slices.ContainsFunc(l.Dynamic, func(d *ast.LabelDynamic) bool { return searches(d.Value) })
}

// writingUnion compiles a subquery that writes, and reports whether it must start on a frozen version. Whoever runs it reads nothing
// from the version on which it ends.
func (c *compiler) writingUnion(u *plan.Union) (compiled *union, frozen bool) {
	if len(u.Parts) > 1 || len(u.Bound.When) > 0 {
		return c.union(u), true
	}
	frozen = c.writingBody(u.Parts[0])
	return c.union(u), frozen
}

// writingBody is called before such a subquery, or the body of FOREACH, is compiled.
func (c *compiler) writingBody(body plan.Pipeline) (frozen bool) {
	if len(body) > 0 {
		if c.bodyEnds == nil {
			c.bodyEnds = map[plan.Op]bool{}
		}
		c.bodyEnds[body[len(body)-1]] = true
	}
	return !c.inPlace() || !readsInPlace(body, false)
}

// soleProcedure returns the name of the procedure if a subquery only calls one, with arguments that search nothing, or else "".
func (c *compiler) soleProcedure(u *plan.Union) string {
	if len(u.Parts) == 1 && len(u.Parts[0]) == 1 && len(u.Bound.When) == 0 && c.inPlace() {
		if call, ok := u.Parts[0][0].(*plan.Call); ok && !slices.ContainsFunc(call.Clause.Exprs, searches) {
			return call.Clause.Name
		}
	}
	return ""
}

// onlyMerges reports whether a program is one MERGE and the expressions that it returns.
func onlyMerges(p *program) bool {
	parts := p.plan.Root.Parts
	if len(parts) != 1 || len(parts[0]) == 0 {
		return false
	}
	_, merges := parts[0][0].(*plan.Merge)
	return merges && !slices.ContainsFunc(parts[0][1:], func(op plan.Op) bool { return !onlyEvaluates(op) })
}

// inPlace is false for plans without rewrites, which tests take as their reference.
func (c *compiler) inPlace() bool { return c.plan.Basis().Rules != 0 }
