package trail

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Graph is what a search walks on.
type Graph interface {
	// Repetitions visits the single repetitions of a leg that begin at a node or, if backward, end there. over is in the
	// same order both ways, and valid only during the call.
	Repetitions(leg int, at graph.NodeID, backward bool, visit func(over []graph.RelationshipID, other graph.NodeID) error) error
	// Ends reports whether a leg may end at a node.
	Ends(leg int, at graph.NodeID) (bool, error)
	// Spend counts a step of work, and bytes that are taken or, if negative, given back.
	Spend(bytes int64) error
}

// Leg is a pattern of Length relationships that is repeated Min to Max times. Max is -1 if there is no bound.
type Leg struct {
	Length   int
	Min, Max int64
	// Acyclic leaves out the paths of its route in which a repetition ends at the start, or where another one does.
	Acyclic bool
}

// Move is one repetition of a leg in a path.
type Move struct {
	Over []graph.RelationshipID
	to   state
}

// Leg returns the index of the leg.
func (m Move) Leg() int { return m.to.leg }

// To returns the node at which the repetition ends.
func (m Move) To() graph.NodeID { return m.to.node }

func (m Move) equal(other Move) bool { return m.to == other.to && slices.Equal(m.Over, other.Over) }

// state is a node that a path reaches with count repetitions of a leg. A leg without a bound is counted only up to its
// minimum, so that it has few states.
type state struct {
	node  graph.NodeID
	leg   int
	count int64
}

// Route is a sequence of legs on a graph.
type Route struct {
	graph Graph
	legs  []Leg
	// longest bounds the length of a path.
	longest    int
	repeatable bool
	acyclic    bool
	admits     filter
}

// filter reports whether a search may reach a state at a distance. Nil admits all.
type filter func(s state, distance int) bool

// endless is longer than any path, and can be added to itself.
const endless = math.MaxInt32 / 4

// NewRoute returns a route. If repeatable, its paths may have a relationship more than once.
func NewRoute(g Graph, legs []Leg, repeatable bool) *Route {
	r := &Route{graph: g, legs: slices.Clone(legs), repeatable: repeatable}
	var varying []int
	for i, leg := range r.legs {
		r.acyclic = r.acyclic || leg.Acyclic
		if leg.Max < 0 || leg.Max >= int64(endless/leg.Length) {
			r.legs[i].Max = -1
			r.longest = endless
		} else {
			r.longest = min(endless, r.longest+int(leg.Max)*leg.Length)
		}
		if leg.Min != leg.Max {
			varying = append(varying, i)
		}
	}
	if len(varying) == 1 { // the length of the path bounds it, without a state for each count
		r.legs[varying[0]].Max = -1
	}
	return r
}

// top returns the highest count in a state of the leg.
func (l Leg) top() int64 {
	if l.Max < 0 {
		return max(l.Min, 1)
	}
	return l.Max
}

// leaves reports whether a path in a state may go on to the next leg.
func (r *Route) leaves(s state) (bool, error) {
	if s.count < r.legs[s.leg].Min {
		return false, nil
	}
	return r.graph.Ends(s.leg, s.node)
}

// complete reports whether a path may end in a state.
func (r *Route) complete(s state) (bool, error) {
	for ; s.leg < len(r.legs); s.leg, s.count = s.leg+1, 0 {
		if ok, err := r.leaves(s); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}

// successors visits the moves from a state.
func (r *Route) successors(s state, visit func(Move) error) error {
	for ; ; s.leg, s.count = s.leg+1, 0 {
		if leg := r.legs[s.leg]; leg.Max < 0 || s.count < leg.Max {
			err := r.graph.Repetitions(s.leg, s.node, false, func(over []graph.RelationshipID, to graph.NodeID) error {
				return visit(Move{over, state{to, s.leg, min(s.count+1, leg.top())}})
			})
			if err != nil {
				return err
			}
		}
		if s.leg == len(r.legs)-1 {
			return nil
		}
		if ok, err := r.leaves(s); !ok || err != nil {
			return err
		}
	}
}

// predecessors visits the moves into a state, turned round. The first move of a path is not among them.
func (r *Route) predecessors(s state, visit func(Move) error) error {
	leg := r.legs[s.leg]
	return r.graph.Repetitions(s.leg, s.node, true, func(over []graph.RelationshipID, from graph.NodeID) error {
		if leg.Max < 0 && s.count == leg.top() {
			if err := visit(Move{over, state{from, s.leg, s.count}}); err != nil {
				return err
			}
		}
		if s.count > 1 {
			return visit(Move{over, state{from, s.leg, s.count - 1}})
		}
		return r.entrances(s.leg, from, func(before state) error { return visit(Move{over, before}) })
	})
}

// entrances visits the states at a node from which a path can go on to a leg, or end if there is no such leg.
func (r *Route) entrances(leg int, at graph.NodeID, visit func(state) error) error {
	for leg--; leg >= 0; leg-- {
		if ok, err := r.graph.Ends(leg, at); !ok || err != nil {
			return err
		}
		for count := r.legs[leg].top(); count >= max(r.legs[leg].Min, 1); count-- {
			if err := visit(state{at, leg, count}); err != nil {
				return err
			}
		}
		if r.legs[leg].Min > 0 {
			break
		}
	}
	return nil
}

// taken is what a path has, and may not repeat. A set is nil, and stays empty, where its elements may be repeated.
type taken struct {
	relationships map[graph.RelationshipID]struct{}
	nodes         map[graph.NodeID]struct{}
}

// newTaken returns what a path has at its start.
func (r *Route) newTaken(from graph.NodeID) (t taken) {
	if !r.repeatable {
		t.relationships = map[graph.RelationshipID]struct{}{}
	}
	if r.acyclic {
		t.nodes = map[graph.NodeID]struct{}{from: {}}
	}
	return t
}

func (t taken) blocks(m Move) bool {
	for _, id := range m.Over {
		if _, has := t.relationships[id]; has {
			return true
		}
	}
	_, has := t.nodes[m.to.node]
	return has
}

func (t taken) add(m Move) {
	if t.nodes != nil {
		t.nodes[m.to.node] = struct{}{}
	}
	if t.relationships == nil {
		return
	}
	for _, id := range m.Over {
		t.relationships[id] = struct{}{}
	}
}

func (t taken) remove(m Move) {
	delete(t.nodes, m.to.node)
	for _, id := range m.Over {
		delete(t.relationships, id)
	}
}

// account is the memory of one part of a search.
type account struct {
	graph Graph
	bytes int64
}

func (a *account) spend(bytes int64) error {
	a.bytes += bytes
	return a.graph.Spend(bytes)
}

// close gives all memory back. If the search must end, its next step says so again.
func (a *account) close() { _ = a.spend(-a.bytes) }

// Estimated sizes in bytes.
const (
	moveBytes = 64
	markBytes = 128
)

func (m Move) bytes() int64 { return moveBytes + 8*int64(len(m.Over)) }
