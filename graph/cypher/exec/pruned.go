package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// prunedExpand passes on each end of a variable-length pattern once, unless a condition fails.
//
// A breadth-first search finds the ends of all matches with at least one relationship: a shortest path repeats none, and only the
// way back to the start needs care. For a higher lower bound, the beginnings of matches are listed until one relationship is
// missing, and a search that avoids their relationships starts from each.
type prunedExpand struct {
	through
	pathSearch
	unlisted bool
	ahead    lookAhead
	// oneWay is true for a pattern without a direction whose conditions may allow a step but not its reverse.
	oneWay bool
	// passed has the ends of the current row, if there are several searches.
	passed nodeMarks
	rest   []graph.RelationshipID // buffer
}

// cycle is a way back to the root of a tree: along a relationship between the nodes with two numbers.
type cycle struct {
	length   int64
	from, to int
	over     graph.RelationshipID
}

func (c *compiler) prunedExpand(o *plan.PrunedExpand) stage {
	ahead := lookAheadFor(c, o.To.Symbol.Slot)
	made := prunedExpand{ahead: ahead, pathSearch: c.pathSearch(&o.Expand, &o.Search), unlisted: o.Unlisted, oneWay: o.Search.Step != nil && o.Direction == graph.Both}
	return func(next operator, _ *pipe) operator {
		v := made
		v.through = through{next}
		return &v
	}
}

func (o *prunedExpand) push(r *run) error {
	if possible, err := o.begin(r); !possible {
		return err
	}
	defer o.passed.release(r)
	o.speculative = true
	err := o.walk(r, r.row[o.from].NodeID(), func(at graph.NodeID, length int64) (bool, error) {
		if length+1 < o.min {
			return true, nil
		}
		return false, o.search(r, at)
	})
	o.speculative = false
	if errors.Is(err, errUndecided) {
		return o.every(r, o.unlisted, false, o.next) // a bound would leave an anchor in the middle of a layer
	}
	return unlessFound(err)
}

// search passes on the ends of the matches that begin with the current path, which ends at start.
func (o *prunedExpand) search(r *run, start graph.NodeID) (err error) {
	if o.min == 0 {
		err = o.emit(r, start, nil)
	}
	if err != nil || !o.any {
		return err
	}
	if end := r.row[o.to]; o.bothEnds && !isNode(end, start) {
		return o.connect(r, start, end.NodeID(), false, func(rest []graph.RelationshipID) error { return o.emit(r, end.NodeID(), rest) })
	}
	if err := o.spread(r, start, o.min > 0 && !o.oneWay); err != nil || o.min == 0 || !o.oneWay || o.passed.number(start) >= 0 {
		return err
	}
	return o.cycles(r, start, false, func(rest []graph.RelationshipID) error { return o.emit(r, start, rest) })
}

// spread passes on the nodes of a tree. If it seeks a cycle, the root is among them, at the length of the shortest.
func (o *prunedExpand) spread(r *run, root graph.NodeID, seeksCycle bool) error {
	var t pathTree
	var back cycle
	defer t.release(r)
	begun := int64(len(o.path.ids))
	screen := o.ahead.screen(r)
	reached := func(from, to int, over graph.RelationshipID, fresh bool) error {
		if fresh && screen.on && !o.into && screen.drops(r, t.nodes[to]) {
			return nil
		}
		if fresh {
			return o.emit(r, t.nodes[to], o.trace(&t, cycle{from: to}))
		}
		if !seeksCycle || to > 0 && o.direction != graph.Both {
			return nil
		}
		// Without a direction, two paths that leave the root differently and meet are a cycle.
		here, there := &t.arrivals[from], &t.arrivals[to]
		closes := to == 0 || there.first != here.first && there.over != over
		if length := int64(here.depth+there.depth) + 1; closes && o.within(begun+length) && (back.length == 0 || length < back.length) {
			back = cycle{length, from, to, over}
		}
		return nil
	}
	err := t.plant(r, root)
	for err == nil {
		switch done := t.exhausted() || !o.within(begun+t.radius()+1); {
		case seeksCycle && back.length > 0 && (done || back.length <= t.radius()+1): // no later cycle is shorter
			seeksCycle, err = false, o.emit(r, root, o.trace(&t, back))
		case done:
			return nil
		default:
			r.hit()
			err = t.extend(r, &o.pathSearch, reached)
		}
	}
	return err
}

// trace returns the relationships up to the node with the number c.from and, if c has a length, on round the cycle.
func (o *prunedExpand) trace(t *pathTree, c cycle) []graph.RelationshipID {
	if o.unlisted {
		return nil
	}
	o.rest = t.toRoot(o.rest[:0], c.from)
	slices.Reverse(o.rest)
	if c.length > 0 {
		o.rest = t.toRoot(append(o.rest, c.over), c.to)
	}
	return o.rest
}

func (o *prunedExpand) emit(r *run, end graph.NodeID, rest []graph.RelationshipID) error {
	if o.into && !isNode(r.row[o.to], end) {
		return nil
	}
	if o.min > 1 {
		if _, fresh, err := o.passed.add(r, end, 0); !fresh {
			return err
		}
	}
	r.row[o.to] = value.Node(end)
	if !o.unlisted {
		o.list(r, rest)
	}
	if err := r.pass(o.next); err != nil || !o.into {
		return err
	}
	return errFound
}
