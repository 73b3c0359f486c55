package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/cypher/trail"
	"github.com/hivellm/nexus/graph/value"
)

// repetition is a compiled plan.Repetition.
type repetition struct {
	stages   pipeline
	from, to int
	over     []int
}

func (c *compiler) repetition(o plan.Repetition) *repetition {
	return &repetition{c.pipeline(o.Ops), o.From.Slot, o.To.Slot, slots(o.Over)}
}

// repeater lists the repetitions that begin at a node.
type repeater struct {
	*repetition
	first operator
	ids   []graph.RelationshipID
	visit func([]graph.RelationshipID, graph.NodeID) error
}

// open returns a repeater for the repetitions whose row allows accepts.
func (x *repetition) open(allows func(r *run) (bool, error)) *repeater {
	o := &repeater{repetition: x, ids: make([]graph.RelationshipID, len(x.over))}
	o.first = x.stages.open(tailFunc(func(r *run) error {
		if ok, err := allows(r); !ok || err != nil {
			return err
		}
		for i, slot := range x.over {
			o.ids[i] = r.row[slot].RelationshipID()
		}
		return o.visit(o.ids, r.row[x.to].NodeID())
	}), &pipe{})
	return o
}

func (o *repeater) each(r *run, at graph.NodeID, visit func([]graph.RelationshipID, graph.NodeID) error) error {
	r.row[o.from] = value.Node(at)
	o.visit = visit
	return r.pass(o.first)
}

// searching is the budget of a search.
type searching struct{ run *run }

// Spend implements trail.Graph.
func (s *searching) Spend(bytes int64) error {
	if err := s.run.hold(bytes); err != nil || bytes < 0 {
		return err
	}
	return s.run.step()
}

func legOf(r *bind.Relationship) trail.Leg {
	return trail.Leg{Length: len(r.Body.Relationships), Min: r.Min, Max: r.Max, Acyclic: r.Acyclic}
}

// relationshipsOf lists the relationships of moves from left to right.
func relationshipsOf(moves []trail.Move, reversed bool) []value.Value {
	list := make([]value.Value, 0, len(moves))
	for i, m := range moves {
		if reversed {
			m = moves[len(moves)-1-i]
		}
		for _, id := range m.Over {
			list = append(list, value.Relationship(id))
		}
	}
	return list
}

// repeat follows a quantified path that a pathSearch cannot.
type repeat struct {
	through
	searching
	plan              *plan.Repeat
	tests             *elementTests
	forward, backward *repeater
	route             *trail.Route
}

func (c *compiler) repeat(o *plan.Repeat) stage {
	forward := c.repetition(o.Body)
	others := c.expansion(&o.Expand).unique
	tests := c.elementTests(o.Search.Elements)
	var backward *repetition
	if o.Pruned {
		backward = c.repetition(o.Backward)
	}
	allows := func(r *run) (bool, error) {
		if slices.ContainsFunc(forward.over, func(slot int) bool { return others.used(r, r.row[slot].RelationshipID()) }) {
			return false, nil
		}
		return tests.allow(r, o.Relationship.Body, o.Reversed)
	}
	return func(next operator, _ *pipe) operator {
		made := &repeat{through: through{next}, plan: o, tests: &tests, forward: forward.open(allows)}
		if o.Pruned {
			made.backward = backward.open(allows)
		}
		made.route = trail.NewRoute(made, []trail.Leg{legOf(o.Relationship)}, o.Relationship.Body.Repeatable)
		return made
	}
}

// Repetitions implements trail.Graph.
func (o *repeat) Repetitions(_ int, at graph.NodeID, backward bool, visit func([]graph.RelationshipID, graph.NodeID) error) error {
	if backward {
		return o.backward.each(o.run, at, visit)
	}
	return o.forward.each(o.run, at, visit)
}

// Ends implements trail.Graph.
func (o *repeat) Ends(_ int, at graph.NodeID) (bool, error) {
	return !o.plan.Into || isNode(o.run.row[o.plan.To.Symbol.Slot], at), nil
}

func (o *repeat) push(r *run) error {
	o.run = r
	from := r.row[o.plan.From.Symbol.Slot].NodeID()
	if ok, err := holdAll(r, o.tests.nodes, value.Node(from), false); !ok {
		return err
	}
	emit := func(path []trail.Move) error {
		to := from
		if len(path) > 0 {
			to = path[len(path)-1].To()
		}
		r.row[o.plan.To.Symbol.Slot] = value.Node(to)
		r.row[o.plan.Relationship.Symbol.Slot] = value.List(relationshipsOf(path, o.plan.Reversed))
		return r.pass(o.next)
	}
	if !o.plan.Pruned {
		return o.route.Every(from, emit)
	}
	one := trail.Selection{Route: o.route, From: from, Count: 1, Targets: o.target, Offer: func(path []trail.Move) (bool, error) { return true, emit(path) }}
	return one.Run()
}

func (o *repeat) target() (nodes []graph.NodeID, known bool, err error) {
	if o.plan.Into {
		nodes = append(nodes, o.run.row[o.plan.To.Symbol.Slot].NodeID())
	}
	return nodes, o.plan.Into, nil
}

// replay puts the repetitions of a matched quantified path into the row, one after another, as long as visit returns true.
func replay(r *run, of *bind.Relationship, visit func(r *run) (bool, error)) (bool, error) {
	path := pathValue(r, []int{of.Left.Symbol.Slot}, []int{of.Symbol.Slot}).Path()
	steps := of.Body.Relationships
	for at := 0; at < len(path.Relationships); {
		for _, step := range steps {
			r.row[step.Left.Symbol.Slot], r.row[step.Right.Symbol.Slot] = value.Node(path.Nodes[at]), value.Node(path.Nodes[at+1])
			r.row[step.Symbol.Slot] = value.Relationship(path.Relationships[at])
			at++
		}
		if ok, err := visit(r); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (c *compiler) listGroups(o *plan.ListGroups) stage {
	groups := o.Relationship.Groups
	return check(func(r *run) (bool, error) {
		lists := make([][]value.Value, len(groups))
		ok, err := replay(r, o.Relationship, func(r *run) (bool, error) {
			for i, group := range groups {
				lists[i] = append(lists[i], r.row[group.One.Slot])
			}
			return true, r.step()
		})
		for i, group := range groups {
			r.row[group.List.Slot] = value.List(lists[i])
		}
		return ok, err
	})
}

func (c *compiler) checkRepetitions(o *plan.CheckRepetitions) stage {
	passes := c.passes(o.Check)
	return check(func(r *run) (bool, error) { return replay(r, o.Relationship, passes) })
}

// passes compiles the test whether the current row gets through a pipeline.
func (c *compiler) passes(ops plan.Pipeline) func(r *run) (bool, error) {
	count := c.tally(c.pipeline(ops), ops, true)
	return func(r *run) (bool, error) {
		before := r.built
		n, err := count(r)
		r.built = before
		return n > 0, err
	}
}
