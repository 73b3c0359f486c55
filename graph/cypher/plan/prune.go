package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// PrunedExpand is a VarExpand that passes on each end once. It searches breadth first. Unless it is Unlisted, it lists the
// relationships of a shortest match, and the least length is at most 1.
type PrunedExpand struct{ VarExpand }

func (o *PrunedExpand) line() string { return o.text("PrunedExpand") }

// ignoresDuplicates reports whether a projection gives the same if rows come more often.
func ignoresDuplicates(c *bind.Project) bool {
	if !c.Aggregating {
		return c.Distinct
	}
	return !slices.ContainsFunc(c.Aggregates, func(a bind.Aggregate) bool { return !onlyOnce(a) })
}

// onlyOnce reports whether an aggregate gives the same if a row comes more often.
func onlyOnce(a bind.Aggregate) bool {
	return a.Distinct || a.Function.Name == "min" || a.Function.Name == "max"
}

// prune replaces the VarExpands at the end of a pipeline whose duplicate rows do not matter. aggregates are those that get the rows.
func (p *planner) prune(ops Pipeline, aggregates []bind.Aggregate) {
	if p.rules.has(RulePrune) && !p.query.Volatile {
		p.pruneBackwards(ops, aggregates)
	}
}

// pruneBackwards returns false if it has met an operator to which the number of rows matters.
func (p *planner) pruneBackwards(ops Pipeline, aggregates []bind.Aggregate) bool {
	for i, op := range slices.Backward(ops) {
		switch o := op.(type) {
		case *VarExpand:
			if pruned := p.pruned(o, ops[i+1:], aggregates); pruned != nil {
				ops[i] = pruned
			}
		case *Optional:
			p.pruneBackwards(o.Inner, aggregates)
		case *Sort:
			if o.Limit != nil {
				return false
			}
		case *CountBranches, *IndexSieve:
		default:
			if reorders(op) {
				return false
			}
		}
	}
	return true
}

// pruned returns the pruned form of a VarExpand, or nil if more than its ends and its least length matter.
func (p *planner) pruned(v *VarExpand, later Pipeline, aggregates []bind.Aggregate) *PrunedExpand {
	r, built := v.Relationship, false
	if r.Max >= 0 && r.Max <= max(r.Min, 1) || p.uses(r.Symbol) > 0 {
		return nil
	}
	for _, op := range later {
		if slices.Contains(uniqueOf(op), r) && (patternOf(op) == nil || Overlap(r, patternOf(op))) {
			return nil
		}
		if b, ok := op.(*BuildPath); ok && slices.Contains(b.Path.Relationships, r) {
			least := p.leastLengths(b.Path.Symbol, aggregates)
			if built = true; p.uses(b.Path.Symbol) > least || r.Min > 1 {
				return nil
			}
		}
	}
	pruned := &PrunedExpand{*v}
	pruned.Unlisted = !built
	return pruned
}

// patternOf returns the relationship pattern that an expansion follows, or nil for any other operator.
func patternOf(op Op) *bind.Relationship {
	switch o := op.(type) {
	case *Expand:
		return o.Relationship
	case *VarExpand:
		return o.Relationship
	case *PrunedExpand:
		return o.Relationship
	}
	return nil
}

// Overlap reports whether two relationship patterns may match the same relationship.
func Overlap(a, b *bind.Relationship) bool {
	if a.Body != nil || b.Body != nil {
		return true
	}
	first, second := typeNames(a), typeNames(b)
	return first == nil || second == nil || slices.ContainsFunc(first, func(name string) bool { return slices.Contains(second, name) })
}

// uses returns how often the query reads a symbol of a pattern.
func (p *planner) uses(symbol *bind.Symbol) int {
	if symbol.Name == "" {
		return 0
	}
	if p.references == nil {
		p.references = map[int]int{}
		for _, referred := range p.query.Refs {
			if referred != nil {
				p.references[referred.Slot]++
			}
		}
	}
	return p.references[symbol.Slot] - 1 // one declares it
}

// leastLengths counts the aggregates that are min(length(path)).
func (p *planner) leastLengths(path *bind.Symbol, aggregates []bind.Aggregate) (n int) {
	for _, a := range aggregates {
		if a.Function.Name != "min" {
			continue
		}
		if args := argumentsOf(a.Args[0], "length"); len(args) == 1 {
			if v, ok := args[0].(*ast.Variable); ok && p.query.Refs[v] == path {
				n++
			}
		}
	}
	return n
}
