package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// pathSearch is the search for paths that repeat one relationship pattern, however that was written. This file decides which
// steps a path may take. pathwalk.go lists paths depth first, pathtree.go finds distances breadth first, and pathpair.go
// connects two nodes.
type pathSearch struct {
	expansion
	*pathRules

	// The rest is the state for one row.
	max   int64 // -1 for no bound
	types []graph.Type
	any   bool // one of the types exists
	want  []value.Value
	// path is the beginning of a match, whose relationships no step may take again.
	path relationshipStack
	// speculative is true while the search visits elements that may belong to no match: see errUndecided.
	speculative bool
	// left is the node that was last checked by leaves, or null, and mayLeave the result.
	left     value.Value
	mayLeave bool
	frames   []*walkFrame
}

// pathRules is the part of a search that all executions share.
type pathRules struct {
	min, writtenMax int64
	reversed        bool
	tests           propertyTests
	elements        elementTests
	lengths         []lengthBound
	step            *stepCheck
	// conditional is true if there are tests, elements or a step. takesAll is true if takes need not be asked.
	conditional, takesAll bool
	// bothEnds and sharesTrees are those of the plan, and place is the cache for the trees.
	bothEnds, sharesTrees bool
	place                 int
}

// stepCheck is a compiled plan.Step. Either condition may be nil.
type stepCheck struct {
	from, over, to  int
	leaves, arrives condition
}

type lengthBound struct {
	value     eval
	inclusive bool
}

// Neither error leaves the operator of its search.
var (
	// errFound ends a search that needs no more paths.
	errFound = errors.New("the path was found")
	// errUndecided ends a speculative search whose condition has failed, or whose cache is full. The operator then searches as
	// the query is written, which raises the error if that belongs to a match.
	errUndecided = errors.New("the search must be repeated")
)

func unlessFound(err error) error {
	if errors.Is(err, errFound) {
		return nil
	}
	return err
}

func (c *compiler) pathSearch(e *plan.Expand, o *plan.Search) pathSearch {
	p := e.Relationship
	s := pathSearch{expansion: c.expansion(e), pathRules: &pathRules{
		min: p.Min, writtenMax: p.Max, reversed: e.Reversed, elements: c.elementTests(o.Elements),
		bothEnds: o.BothEnds, sharesTrees: o.SharesTrees,
	}}
	if o.BothEnds {
		s.place = c.cachePlace()
	}
	for _, bound := range o.Lengths {
		s.lengths = append(s.lengths, lengthBound{c.expr(bound.Value), bound.Inclusive})
	}
	if step := o.Step; step == nil {
		s.tests = c.propertyTests(p.Properties)
	} else {
		s.choice = c.typeChoice(step.Over.Types)
		s.step = &stepCheck{step.From.Slot, step.Over.Symbol.Slot, step.To.Slot, c.optionalPasses(step.Before), c.optionalPasses(step.After)}
	}
	s.conditional = s.step != nil || len(o.Elements)+len(p.Properties) > 0
	s.takesAll = !s.conditional && s.choice.test == nil && len(s.unique.single)+len(s.unique.lists) == 0
	return s
}

func (c *compiler) optionalPasses(ops plan.Pipeline) condition {
	if len(ops) == 0 {
		return nil
	}
	return c.passes(ops)
}

// begin prepares the search for the current row, and reports whether the row can have a path.
func (s *pathSearch) begin(r *run) (possible bool, err error) {
	if r.row[s.from].Kind() != value.KindNode || s.into && r.row[s.to].Kind() != value.KindNode {
		return false, nil
	}
	if s.want, err = s.tests.evaluate(r); err != nil {
		return false, err
	}
	s.types, s.any = s.choice.types(r, s.types[:0])
	s.max = s.writtenMax
	s.left = value.Null
	s.speculative = false
	s.path.cut(0)
	for _, bound := range s.lengths {
		possible, err = s.limitLength(r, bound)
		if !possible {
			return false, err
		}
	}
	possible, err = s.holdAll(r, s.elements.nodes, r.row[s.from])
	if possible && s.into {
		return s.holdAll(r, s.elements.nodes, r.row[s.to])
	}
	return possible, err
}

// longestPath is more relationships than a path can have.
const longestPath = 1 << 40

func (s *pathSearch) limitLength(r *run, bound lengthBound) (possible bool, err error) {
	v, err := bound.value(r)
	limit := -1.0 // no length is less than anything but a number
	switch {
	case err != nil:
		return false, err
	case v.Kind() == value.KindInt:
		limit = float64(v.Int())
	case v.Kind() == value.KindFloat:
		limit = v.Float()
	}
	if !(limit >= 0) { // also NaN
		return false, nil
	}
	most := int64(min(limit, longestPath))
	if !bound.inclusive && float64(most) == limit {
		most--
	}
	if s.within(most) {
		s.max = most
	}
	return most >= s.min, nil
}

// within reports whether a path may be so long.
func (s *pathSearch) within(length int64) bool { return s.max < 0 || length <= s.max }

// takes reports whether a path may go from a node along the current relationship of an expansion or, if backward, come that way.
func (s *pathSearch) takes(r *run, e *graph.Expansion, at graph.NodeID, backward bool) (bool, error) {
	id := e.Relationship()
	if !s.choice.allows(r, e.Type()) || s.unique.used(r, id) {
		return false, nil
	}
	if !s.conditional {
		return true, nil
	}
	if !s.tests.hold(r, id, s.want) {
		return false, nil
	}
	over := value.Relationship(id)
	other := value.Node(e.Other())
	if s.step != nil {
		from := value.Node(at)
		to := other
		if backward {
			from, to = to, from
		}
		if ok, err := s.checkStep(r, from, over, to); !ok {
			return false, err
		}
	}
	if ok, err := s.holdAll(r, s.elements.relationships, over); !ok {
		return false, err
	}
	return s.holdAll(r, s.elements.nodes, other)
}

func (s *pathSearch) checkStep(r *run, from, over, to value.Value) (bool, error) {
	if ok, err := s.leaves(r, from.NodeID()); !ok {
		return false, err
	}
	r.row[s.step.from] = from
	r.row[s.step.over] = over
	r.row[s.step.to] = to
	if s.step.arrives != nil {
		if ok, err := s.check(r, s.step.arrives); !ok {
			return false, err
		}
	}
	return s.elements.allowGroups(r, s.speculative)
}

// leaves reports whether a step may begin at a node.
func (s *pathSearch) leaves(r *run, at graph.NodeID) (bool, error) {
	if s.step == nil || s.step.leaves == nil {
		return true, nil
	}
	if !isNode(s.left, at) {
		r.row[s.step.from] = value.Node(at)
		ok, err := s.check(r, s.step.leaves)
		if err != nil {
			return false, err
		}
		s.left = value.Node(at)
		s.mayLeave = ok
	}
	return s.mayLeave, nil
}

func (s *pathSearch) check(r *run, holds condition) (bool, error) {
	before := r.charges()
	ok, err := holds(r)
	if err != nil && s.speculative && r.recovers(err, before) {
		err = errUndecided
	}
	return ok && err == nil, err
}

func (s *pathSearch) holdAll(r *run, tests []elementTest, v value.Value) (bool, error) {
	return holdAll(r, tests, v, s.speculative)
}

// list puts the relationships of path and rest into the row, from left to right.
func (s *pathSearch) list(r *run, rest []graph.RelationshipID) {
	list := make([]value.Value, len(s.path.ids)+len(rest))
	for i, id := range s.path.ids {
		list[i] = value.Relationship(id)
	}
	for i, id := range rest {
		list[len(s.path.ids)+i] = value.Relationship(id)
	}
	if s.reversed {
		slices.Reverse(list)
	}
	r.row[s.rel] = value.List(list)
}
