package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// SelectPaths searches the shortest matches of a path from a known node, for each node at its other end.
type SelectPaths struct {
	Pattern *bind.Pattern
	// Reversed is true if the search begins at the right end.
	Reversed bool
	From     *bind.Node
	// Legs has one for each relationship pattern, in the order of the search.
	Legs []Leg
	// Targets finds the nodes that can end a path, by looking at about TargetCost nodes. It is nil if the end is known, or is
	// left to the search.
	Targets    Pipeline
	TargetCost float64
	// Judge holds conditions for every node or relationship.
	Judge *PathConditions
	// Accept completes the row of a path, and checks the conditions that the search could not.
	Accept Pipeline
}

// Leg is a relationship pattern of a selected path with the node after it.
type Leg struct {
	Relationship      *bind.Relationship
	Forward, Backward Repetition
	To                *bind.Node
	// Known is true if the node has its value before the search. Otherwise Check tests a candidate.
	Known bool
	Check Pipeline
}

func (o *SelectPaths) line() string {
	text := "SelectPaths " + o.Pattern.Selector.String() + " (" + name(o.From.Symbol) + ")"
	for _, leg := range o.Legs {
		text += quantifierText(leg.Relationship) + "(" + name(leg.To.Symbol) + ")"
	}
	return text + o.Judge.text()
}

// inner returns the pipelines that the search runs.
func (o *SelectPaths) inner() []*Union {
	all := []Pipeline{o.Targets}
	for _, leg := range o.Legs {
		all = append(all, leg.Forward.Ops, leg.Backward.Ops, leg.Check)
	}
	return nonEmpty(append(all, o.Accept)...)
}

// selected plans a pattern with a selector. Conditions in the pattern hold before paths are selected and those of WHERE
// afterwards, which is the same for conditions on the two ends alone.
func (o *ordering) selected() Pipeline {
	from, to := ends(o.pattern)
	if !o.visited[from] && !o.visited[to] {
		node, op, _ := o.cheapest([]*bind.Node{from, to})
		o.startAt(node, op)
	}
	s := &SelectPaths{Pattern: o.pattern, Reversed: !o.visited[from]}
	steps := slices.Clone(o.pattern.Relationships)
	if s.Reversed {
		from, to = to, from
		slices.Reverse(steps)
	}
	s.From = from
	for _, r := range steps {
		o.startAtMentioned(r, []*bind.Node{to})
	}
	if o.selectsShortest() {
		o.seekOtherEnd(steps[0])
	}
	o.ops = append(o.ops, o.conditionsOn(nil, true)...)
	if !o.visited[to] && o.rules.has(RuleBothEnds) {
		op, cost := o.access(to)
		s.Targets = Pipeline{op}
		s.TargetCost = cost
	}
	checks := map[*bind.Node]Pipeline{}
	for _, node := range o.pattern.Nodes {
		if !o.visited[node] && len(node.Labels) > 0 {
			checks[node] = Pipeline{&NodeFilter{node}}
		}
		checks[node] = append(checks[node], o.conditionsOn(node.Symbol, node == to)...)
	}
	for _, r := range steps {
		s.Legs = append(s.Legs, o.leg(r, s.Reversed, checks))
	}
	s.Judge = o.elementTests()
	s.Accept = o.accept()
	o.ops = append(o.ops, o.simplified(s)...)
	o.placeFilters(true)
	o.recheck(0)
	return o.ops
}

// selectsShortest reports whether a selector asks only for shortest paths along one repeated relationship.
func (o *ordering) selectsShortest() bool {
	count, literal := o.pattern.Selector.Count.(*ast.IntegerLiteral)
	steps := o.pattern.Relationships
	return o.searchesInside() && literal && count.Value == 1 && len(steps) == 1 && isStep(steps[0]) && steps[0].Min <= 1 && !steps[0].Acyclic
}

// simplified replaces a selection between two known nodes with a ShortestPath, if no condition needs a whole path.
func (o *ordering) simplified(s *SelectPaths) Pipeline {
	leg, checks := s.Legs[0], func(op Op) bool { return !is[*BuildPath](op) && !is[*ListGroups](op) }
	if !o.selectsShortest() || !leg.Known || len(leg.Check) > 0 || slices.ContainsFunc(s.Accept, checks) {
		return Pipeline{s}
	}
	e := Expand{Relationship: leg.Relationship, From: s.From, To: leg.To, Into: true, Reversed: s.Reversed}
	step := stepOf(leg.Forward, &e)
	return append(Pipeline{o.shortestPath(e, s.Judge, step)}, slices.DeleteFunc(s.Accept, is[*BuildPath])...)
}

func (o *ordering) leg(r *bind.Relationship, reversed bool, checks map[*bind.Node]Pipeline) Leg {
	leg := Leg{Relationship: r, To: r.Right}
	if reversed {
		leg.To = r.Left
	}
	leg.Known = o.visited[leg.To]
	leg.Check = checks[leg.To]
	var waiting []*condition
	leg.Forward, waiting = o.repetition(r, reversed)
	leg.Backward, _ = o.repetition(r, !reversed)
	o.filters = append(o.filters, waiting...)
	if !r.Variable {
		own := o.conditionsOn(r.Symbol, false)
		leg.Forward.Ops, leg.Backward.Ops = append(leg.Forward.Ops, own...), append(leg.Backward.Ops, own...)
	}
	return leg
}

// conditionsOn takes the conditions that need no unknown symbol but one; with after, also those of WHERE.
func (o *ordering) conditionsOn(symbol *bind.Symbol, after bool) (ops Pipeline) {
	for _, c := range o.filters {
		other := slices.ContainsFunc(c.needs, func(s *bind.Symbol) bool { return s != symbol && !o.known[s] })
		switch {
		case c.placed || c.drawn || other:
		case after:
			ops = append(ops, o.place(c))
		case !c.after: // it decides which paths are selected, so its error cannot wait
			c.placed, ops = true, append(ops, c.op())
		}
	}
	return ops
}

// elementTests takes the conditions in the pattern that are about each of nodes(p) or relationships(p).
func (o *ordering) elementTests() *PathConditions {
	j := &PathConditions{Path: o.pattern.Paths[0]}
	for _, c := range o.filters {
		test, ok := o.elementTest(c.expr, j.Path)
		if !ok || c.placed || c.after || c.drawn || !o.computable(test.Expr.Where) {
			continue
		}
		if _, ofPath := test.Expr.List.(*ast.FunctionCall); ofPath || len(j.Path.Relationships) == 1 {
			c.placed = true
			j.Elements = append(j.Elements, test)
		}
	}
	return j
}

func (o *ordering) accept() (ops Pipeline) {
	for _, r := range o.pattern.Relationships {
		if len(r.Groups) > 0 {
			ops = append(ops, &ListGroups{r})
		}
	}
	if path := o.pattern.Paths[0]; path.Symbol != nil {
		ops = append(ops, &BuildPath{path})
	}
	for _, c := range o.filters {
		if !c.placed && !c.after {
			c.placed, ops = true, append(ops, c.op())
		}
	}
	return ops
}
