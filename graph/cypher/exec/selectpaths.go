package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/cypher/trail"
	"github.com/hivellm/nexus/graph/value"
)

// fewTargets is up to how many end nodes are searched for one by one, from both ends.
const fewTargets = 32

// scansPerState is about how many nodes can be scanned in the time that a search needs to reach one.
const scansPerState = 16

// selectPaths finds the paths that a selector keeps.
type selectPaths struct {
	through
	searching
	plan    *plan.SelectPaths
	count   eval
	targets pipeline
	tests   elementTests
	accept  func(r *run) (bool, error)
	route   *trail.Route
	// These have an entry for each leg.
	checks            []func(r *run) (bool, error)
	forward, backward []*repeater
}

func (c *compiler) selectPaths(o *plan.SelectPaths) stage {
	shared := selectPaths{plan: o, count: c.expr(o.Pattern.Selector.Count), targets: c.pipeline(o.Targets), tests: c.elementTests(o.Judge.Elements), accept: c.passes(o.Accept)}
	var legs []trail.Leg
	var forward, backward []*repetition
	for _, leg := range o.Legs {
		legs, shared.checks = append(legs, legOf(leg.Relationship)), append(shared.checks, c.passes(leg.Check))
		forward, backward = append(forward, c.repetition(leg.Forward)), append(backward, c.repetition(leg.Backward))
	}
	return func(next operator, _ *pipe) operator {
		s := shared
		s.through, s.route = through{next}, trail.NewRoute(&s, legs, o.Pattern.Repeatable)
		for i, leg := range o.Legs {
			allows := func(r *run) (bool, error) { return s.tests.allow(r, leg.Relationship.Body, o.Reversed) }
			s.forward, s.backward = append(s.forward, forward[i].open(allows)), append(s.backward, backward[i].open(allows))
		}
		return &s
	}
}

// Repetitions implements trail.Graph.
func (o *selectPaths) Repetitions(leg int, at graph.NodeID, backward bool, visit func([]graph.RelationshipID, graph.NodeID) error) error {
	if backward {
		return o.backward[leg].each(o.run, at, visit)
	}
	return o.forward[leg].each(o.run, at, visit)
}

// Ends implements trail.Graph.
func (o *selectPaths) Ends(leg int, at graph.NodeID) (bool, error) {
	slot := o.plan.Legs[leg].To.Symbol.Slot
	if o.plan.Legs[leg].Known {
		return isNode(o.run.row[slot], at), nil
	}
	o.run.row[slot] = value.Node(at)
	return o.checks[leg](o.run)
}

func (o *selectPaths) push(r *run) error {
	o.run = r
	selector, from := o.plan.Pattern.Selector, r.row[o.plan.From.Symbol.Slot]
	count, err := o.count(r)
	if err != nil {
		return err
	}
	if count.Kind() != value.KindInt || count.Int() < 1 {
		return fail(selector.Count, "ArgumentError", "InvalidArgumentValue", "the number of paths or groups must be a positive integer")
	}
	if ok, err := holdAll(r, o.tests.nodes, from, false); !ok || err != nil {
		return err
	}
	selection := trail.Selection{
		Route: o.route, From: from.NodeID(), Count: count.Int(), Groups: selector.Groups, Offer: o.offer,
		Targets: o.findTargets, Patience: int(o.plan.TargetCost / scansPerState),
	}
	return selection.Run()
}

func (o *selectPaths) findTargets() (nodes []graph.NodeID, few bool, err error) {
	last := len(o.plan.Legs) - 1
	slot := o.plan.Legs[last].To.Symbol.Slot
	if o.plan.Legs[last].Known {
		return []graph.NodeID{o.run.row[slot].NodeID()}, true, nil
	}
	if o.targets == nil {
		return nil, false, nil
	}
	p := &pipe{}
	err = p.drive(o.run, o.targets.open(tailFunc(func(r *run) error {
		if ok, err := o.checks[last](r); !ok || err != nil {
			return err
		}
		nodes = append(nodes, r.row[slot].NodeID())
		if len(nodes) > fewTargets {
			return p
		}
		return nil
	}), p))
	return nodes, len(nodes) <= fewTargets, err
}

// offer puts a path into the row, and passes it on if it meets the remaining conditions.
func (o *selectPaths) offer(path []trail.Move) (bool, error) {
	r := o.run
	for i := range o.plan.Legs {
		if leg := &o.plan.Legs[i]; !leg.Known {
			r.row[leg.To.Symbol.Slot] = value.Null
		}
	}
	at := r.row[o.plan.From.Symbol.Slot].NodeID()
	for i := range o.plan.Legs {
		leg, n := &o.plan.Legs[i], 0
		for ; n < len(path) && path[n].Leg() == i; n++ {
			at = path[n].To()
		}
		node, over := &r.row[leg.To.Symbol.Slot], &r.row[leg.Relationship.Symbol.Slot]
		if !node.IsNull() && !isNode(*node, at) { // the variable occurs twice
			return false, nil
		}
		*node = value.Node(at)
		*over = value.List(relationshipsOf(path[:n], o.plan.Reversed))
		path = path[n:]
		if !leg.Relationship.Variable {
			*over = over.List()[0]
		}
	}
	if ok, err := o.accept(r); !ok || err != nil {
		return false, err
	}
	return true, r.pass(o.next)
}
