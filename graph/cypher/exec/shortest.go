package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// shortest finds the shortest paths between two known nodes that meet the conditions of their MATCH, or those from one node to all others.
type shortest struct {
	through
	pathSearch
	all bool
	// selected is true under a selector, whose path from a node to itself may be a cycle.
	selected bool
	// single is true for a pattern of exactly one relationship, whose variable is not a list.
	single bool
	// whole are the conditions that need the whole path. named is the slot of that path, or -1, and nodes those of its ends.
	whole []condition
	named int
	nodes []int
	// accepted is true once a path of the current row has met the conditions.
	accepted bool
}

func (c *compiler) shortestPath(o *plan.ShortestPath) stage {
	p := o.Relationship
	made := shortest{pathSearch: c.pathSearch(&o.Expand, &o.Search), selected: o.Selector != nil, single: !p.Variable, named: -1}
	made.all = p.Shortest == ast.ShortestAll || made.selected && o.Selector.Groups
	if o.Judge != nil {
		for _, e := range o.Judge.Whole {
			made.whole = append(made.whole, c.condition(e))
		}
		if path := o.Judge.Path; path.Symbol != nil {
			made.named, made.nodes = path.Symbol.Slot, slots(path.Nodes)
		}
	}
	return func(next operator, _ *pipe) operator {
		s := made
		s.through = through{next}
		return &s
	}
}

func (o *shortest) push(r *run) error {
	if o.min > 1 && r.row[o.from].Kind() == value.KindNode && r.row[o.to].Kind() == value.KindNode {
		return fail(nil, ast.SemanticError, "UnsupportedFeature", "a shortest path with a minimum length above 1 is not supported")
	}
	if possible, err := o.begin(r); !possible {
		return err
	}
	if !o.into {
		return o.spread(r, r.row[o.from].NodeID())
	}
	from := r.row[o.from].NodeID()
	to := r.row[o.to].NodeID()
	least := 0
	emit := func(rest []graph.RelationshipID) error {
		least = len(rest)
		return o.emit(r, rest)
	}
	o.accepted = false
	if from == to && o.min > 0 {
		if !o.selected {
			return nil
		}
		return unlessFound(o.cycles(r, from, o.all, emit))
	}
	err := o.connect(r, from, to, o.all || len(o.whole) > 0, emit)
	if err == nil && (least > 0 || from == to) && !o.accepted {
		err = o.longer(r, from, to, int64(least))
	}
	return unlessFound(err)
}

// spread passes on the shortest paths to each node within reach, layer by layer.
func (o *shortest) spread(r *run, from graph.NodeID) error {
	t := pathTree{keepsTies: o.all}
	defer t.release(r)
	var forward []graph.RelationshipID
	emit := func(backward []graph.RelationshipID) error {
		forward = append(forward[:0], backward...)
		slices.Reverse(forward)
		return o.emit(r, forward)
	}
	err := t.plant(r, from)
	for next := int(o.min); err == nil; {
		switch {
		case next < len(t.arrivals):
			r.row[o.to] = value.Node(t.nodes[next])
			err = unlessFound(t.eachToRoot(r, nil, int32(next), emit))
			next++
		case o.any && !t.exhausted() && o.within(t.radius()+1):
			r.hit()
			err = t.grow(r, &o.pathSearch)
		default:
			return nil
		}
	}
	return err
}

// longer looks for the shortest path that meets the conditions among those beyond a length, one length after another.
func (o *shortest) longer(r *run, from, to graph.NodeID, length int64) error {
	end := pathTree{backward: true}
	defer end.release(r)
	err := end.plant(r, to)
	for err == nil && !end.exhausted() && o.within(end.radius()+1) {
		err = end.grow(r, &o.pathSearch)
	}
	for more := true; err == nil && more && !o.accepted && o.within(length+1); {
		length, more = length+1, false
		err = o.walk(r, from, func(at graph.NodeID, depth int64) (bool, error) {
			distance, reachable := end.leastDistance(at)
			if !reachable || depth < length && depth+distance <= length {
				return reachable, nil
			}
			more = true
			if depth+distance > length {
				return false, nil
			}
			return false, o.emit(r, nil)
		})
	}
	return err
}

// emit passes a path on if it meets the conditions.
func (o *shortest) emit(r *run, rest []graph.RelationshipID) error {
	o.list(r, rest)
	if o.single {
		r.row[o.rel] = r.row[o.rel].List()[0]
	}
	if o.named >= 0 {
		r.row[o.named] = pathValue(r, o.nodes, []int{o.rel})
	}
	if ok, err := allHold(r, o.whole); !ok {
		return err
	}
	o.accepted = true
	if err := r.pass(o.next); err != nil || o.all {
		return err
	}
	return errFound
}
