package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// shortest finds the shortest paths between two known nodes by a breadth-first search from both ends.
type shortest struct {
	through
	expansion
	min, max int64
	all      bool
	reversed bool
	// single is true for a pattern of exactly one relationship, whose variable is not a list.
	single bool
	tests  propertyTests
	judge  judge
}

func (c *compiler) shortestPath(o *plan.ShortestPath) stage {
	p := o.Relationship
	made := shortest{
		expansion: c.expansion(&o.Expand), min: p.Min, max: p.Max, all: p.Shortest == ast.ShortestAll,
		reversed: o.Reversed, single: !p.Variable, tests: c.propertyTests(p.Properties), judge: c.judge(o.Judge),
	}
	return func(next operator, _ *pipe) operator {
		s := made
		s.through = through{next}
		return &s
	}
}

// step is one way to reach a node.
type step struct {
	rel  graph.RelationshipID
	from graph.NodeID
}

// reached is what one side of a search knows about a node: its distance, and the steps that reach it at that distance.
type reached struct {
	depth int64
	steps []step
}

// side is the search from one end: all nodes up to a distance of depth, and those at exactly that distance.
type side struct {
	seen      map[graph.NodeID]*reached
	layer     []graph.NodeID
	depth     int64
	direction graph.Direction
}

// reachedBytes is the estimated size of a node in a search.
const reachedBytes = 96

func (o *shortest) push(r *run) error {
	from, to := r.row[o.from], r.row[o.to]
	if from.Kind() != value.KindNode || to.Kind() != value.KindNode {
		return nil
	}
	if o.min > 1 {
		return fail(nil, ast.SemanticError, "UnsupportedFeature", "a shortest path with a minimum length above 1 is not supported")
	}
	want, err := o.tests.evaluate(r)
	if err != nil {
		return err
	}
	if possible, err := o.judge.ends(r, from, to); err != nil || !possible {
		return err
	}
	if o.judge.found = false; from.NodeID() == to.NodeID() {
		if o.min > 0 {
			return nil
		}
		return o.judge.enough(o.emit(r, nil, nil))
	}
	left := newSide(from.NodeID(), o.direction)
	right := newSide(to.NodeID(), o.direction.Opposite())
	meet, err := o.search(r, left, right, want)
	for _, at := range meet {
		if err != nil {
			break
		}
		err = o.join(r, left, right, at)
	}
	r.release(reachedBytes * int64(len(left.seen)+len(right.seen)-2))
	if err == nil && len(meet) > 0 && o.judge.rejected() {
		err = o.longer(r, from.NodeID(), to.NodeID(), left.depth+right.depth, want)
	}
	return o.judge.enough(err)
}

// every reports whether the search must find all shortest paths.
func (o *shortest) every() bool { return o.all || len(o.judge.whole) > 0 }

func newSide(at graph.NodeID, direction graph.Direction) *side {
	return &side{seen: map[graph.NodeID]*reached{at: {}}, layer: []graph.NodeID{at}, direction: direction}
}

// search extends the side with the smaller layer, one layer at a time, until the sides meet. Every shortest path
// contains exactly one of the nodes it returns: with an earlier common node, the sides would have met earlier.
func (o *shortest) search(r *run, left, right *side, want []value.Value) ([]graph.NodeID, error) {
	types, any := o.choice.types(r, nil)
	for any && len(left.layer) > 0 && len(right.layer) > 0 && (o.max < 0 || left.depth+right.depth < o.max) {
		near, far := left, right
		if len(right.layer) < len(left.layer) {
			near, far = right, left
		}
		if err := o.grow(r, near, types, want); err != nil {
			return nil, err
		}
		var meet []graph.NodeID
		for _, at := range near.layer {
			if far.seen[at] != nil {
				meet = append(meet, at)
			}
		}
		if len(meet) > 0 {
			if !o.every() {
				meet = meet[:1]
			}
			return meet, nil
		}
	}
	return nil, nil
}

// grow adds the nodes one step further away.
func (o *shortest) grow(r *run, s *side, types []graph.Type, want []value.Value) error {
	s.depth++
	var next []graph.NodeID
	for _, at := range s.layer {
		e := r.graph().Expand(at, s.direction, types)
		for e.Next() {
			if err := r.visit(); err != nil {
				return err
			}
			if ok, err := o.follows(r, &e, want); err != nil {
				return err
			} else if !ok {
				continue
			}
			known := s.seen[e.Other()]
			if known == nil {
				known = &reached{depth: s.depth}
				s.seen[e.Other()] = known
				next = append(next, e.Other())
				if err := r.hold(reachedBytes); err != nil {
					return err
				}
			}
			if known.depth == s.depth && (o.every() || len(known.steps) == 0) {
				known.steps = append(known.steps, step{e.Relationship(), at})
			}
		}
	}
	s.layer = next
	return nil
}

// follows reports whether a path may take a relationship.
func (o *shortest) follows(r *run, e *graph.Expansion, want []value.Value) (bool, error) {
	if !o.choice.allows(r, e.Type()) || o.unique.used(r, e.Relationship()) || !o.tests.hold(r, e.Relationship(), want) {
		return false, nil
	}
	return o.judge.step(r, value.Relationship(e.Relationship()), value.Node(e.Other()))
}

// join emits every path through a node at which the sides meet.
func (o *shortest) join(r *run, left, right *side, at graph.NodeID) error {
	return follow(r, left, at, nil, func(begin []value.Value) error {
		return follow(r, right, at, nil, func(end []value.Value) error { return o.emit(r, begin, end) })
	})
}

// follow visits every way back from a node to the start of its side, with the steps in that order.
func follow(r *run, s *side, at graph.NodeID, path []value.Value, visit func(path []value.Value) error) error {
	known := s.seen[at]
	if known.depth == 0 {
		return visit(path)
	}
	for _, one := range known.steps {
		if err := r.visit(); err != nil {
			return err
		}
		if err := follow(r, s, one.from, append(path, value.Relationship(one.rel)), visit); err != nil {
			return err
		}
	}
	return nil
}

// emit passes a path on. Both halves go from the middle outwards.
func (o *shortest) emit(r *run, begin, end []value.Value) error {
	list := make([]value.Value, 0, len(begin)+len(end))
	for i := len(begin) - 1; i >= 0; i-- {
		list = append(list, begin[i])
	}
	list = append(list, end...)
	if o.reversed {
		slices.Reverse(list)
	}
	if r.row[o.rel] = value.List(list); o.single {
		r.row[o.rel] = list[0]
	}
	if accepted, err := o.judge.accepts(r); err != nil || !accepted {
		return err
	}
	if err := r.pass(o.next); err != nil || o.all || !o.every() {
		return err
	}
	return errFound
}
