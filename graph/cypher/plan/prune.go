package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// PrunedExpand is a VarExpand that passes on each end once. It searches breadth first. Unless it is Unlisted, it lists the
// relationships of a shortest match.
type PrunedExpand struct{ VarExpand }

func (o *PrunedExpand) line() string { return o.text("PrunedExpand") + o.Search.conditions() }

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
			if prunable, listed := p.prunable(&o.Search, o.Relationship, ops[i+1:], aggregates); prunable {
				ops[i] = &PrunedExpand{VarExpand{Expand: o.Expand, Unlisted: !listed, Search: o.Search}}
			}
		case *Repeat:
			if !p.searchesInside() {
				return false
			}
			if r := o.Relationship; o.Backward.Ops != nil && (r.Max < 0 || r.Max > r.Min+1) {
				o.Pruned, _ = p.prunable(&o.Search, r, ops[i+1:], aggregates)
			}
		case *ListGroups:
			if !p.searchesInside() {
				return false
			}
		case *Optional:
			p.pruneBackwards(o.Inner, aggregates)
		case *Sort:
			if o.Limit != nil {
				return false
			}
		case *CountBranches, *TypedIndexScan:
		default:
			if reorders(op) {
				return false
			}
		}
	}
	return true
}

// prunable reports whether no more than the ends and the least length of a search matter, and whether it must still list a path.
func (p *planner) prunable(s *Search, r *bind.Relationship, later Pipeline, aggregates []bind.Aggregate) (prunable, listed bool) {
	if r.Max >= 0 && r.Max <= max(r.Min, 1) || p.usesBeyond(s, r.Symbol) > 0 || p.readsGroups(s, r) {
		return false, false
	}
	for _, op := range later {
		if slices.Contains(uniqueOf(op), r) && (patternOf(op) == nil || Overlap(r, patternOf(op))) {
			return false, false
		}
		listed = listed || slices.Contains(listsRead(op), r)
		if b, ok := op.(*BuildPath); ok && slices.Contains(b.Path.Relationships, r) {
			least := p.leastLengths(b.Path.Symbol, aggregates)
			if p.usesBeyond(s, b.Path.Symbol) > least || r.Min > 1 && (least > 0 || !p.searchesInside()) {
				return false, false
			}
		}
	}
	return true, listed || s.rechecked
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
	if b.Body != nil {
		a, b = b, a
	}
	if a.Body != nil {
		return slices.ContainsFunc(a.Body.Relationships, func(step *bind.Relationship) bool { return Overlap(step, b) })
	}
	first := typeNames(a)
	second := typeNames(b)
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
		if args := argumentsOf(a.Args[0], "length", "path_length"); len(args) == 1 {
			if v, ok := args[0].(*ast.Variable); ok && p.query.Refs[v] == path {
				n++
			}
		}
	}
	return n
}
