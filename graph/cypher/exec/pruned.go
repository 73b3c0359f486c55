package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// prunedExpand passes on each end of a variable-length pattern once.
//
// A breadth-first search finds the ends of all matches with at least one relationship: a shortest path repeats none, and only the
// way back to the start needs care. For a higher lower bound, the beginnings of matches are listed until one relationship is
// missing, and a search that avoids their relationships starts from each.
type prunedExpand struct {
	through
	expansion
	min, max           int64
	reversed, unlisted bool
	tests              propertyTests

	// The rest is the state for one row.
	types  []graph.Type
	want   []value.Value
	prefix []graph.RelationshipID
	// passed has the ends so far, if there are several searches. done is true once a known end was reached.
	passed nodeMarks
	done   bool
	// reached and arrivals are the nodes of one search in the order of their distance, and how it came to each.
	reached  nodeMarks
	arrivals []arrival
}

// arrival is the last relationship of a shortest path from the start.
type arrival struct {
	over graph.RelationshipID
	// from is the number of the node before, and first that of the node after the start.
	from, first, depth int32
}

const arrivalBytes = 24

// cycle is a way back to the start: along a relationship between the nodes with two numbers.
type cycle struct {
	length   int64
	from, to int
	over     graph.RelationshipID
}

func (c *compiler) prunedExpand(o *plan.PrunedExpand) stage {
	p := o.Relationship
	made := prunedExpand{expansion: c.expansion(&o.Expand), min: p.Min, max: p.Max, reversed: o.Reversed, unlisted: o.Unlisted, tests: c.propertyTests(p.Properties)}
	return func(next operator, _ *pipe) operator {
		v := made
		v.through = through{next}
		return &v
	}
}

func (o *prunedExpand) push(r *run) (err error) {
	from := r.row[o.from]
	if from.Kind() != value.KindNode || o.into && r.row[o.to].Kind() != value.KindNode {
		return nil
	}
	if o.want, err = o.tests.evaluate(r); err != nil {
		return err
	}
	defer o.passed.release(r)
	o.done, o.prefix = false, o.prefix[:0]
	if o.min == 0 {
		if err := o.emit(r, from.NodeID(), cycle{}); err != nil {
			return err
		}
	}
	var any bool
	if o.types, any = o.choice.types(r, o.types[:0]); !any {
		return nil
	}
	return o.begin(r, from.NodeID())
}

func (o *prunedExpand) takes(r *run, e *graph.Expansion) bool {
	id := e.Relationship()
	return o.choice.allows(r, e.Type()) && !slices.Contains(o.prefix, id) && !o.unique.used(r, id) && o.tests.hold(r, id, o.want)
}

// begin lists the beginnings of matches.
func (o *prunedExpand) begin(r *run, at graph.NodeID) error {
	if int64(len(o.prefix))+1 >= o.min {
		return o.search(r, at)
	}
	r.hit()
	e := r.graph().Expand(at, o.direction, o.types)
	for e.Next() && !o.done {
		if err := r.visit(); err != nil {
			return err
		}
		if !o.takes(r, &e) {
			continue
		}
		o.prefix = append(o.prefix, e.Relationship())
		if err := o.begin(r, e.Other()); err != nil {
			return err
		}
		o.prefix = o.prefix[:len(o.prefix)-1]
	}
	return nil
}

func (o *prunedExpand) search(r *run, start graph.NodeID) error {
	defer func() {
		o.reached.release(r)
		o.arrivals = nil
	}()
	if _, _, err := o.reached.add(r, start, arrivalBytes); err != nil {
		return err
	}
	o.arrivals = append(o.arrivals, arrival{})
	var back cycle
	closed := o.min == 0 // the start has been passed on
	for at := 0; at < len(o.arrivals) && !o.done && o.within(int64(o.arrivals[at].depth)+1); at++ {
		if !closed && back.length > 0 && back.length <= int64(o.arrivals[at].depth)+1 { // no later cycle is shorter
			closed = true
			if err := o.emit(r, start, back); err != nil {
				return err
			}
		}
		if err := o.extend(r, at, &back); err != nil {
			return err
		}
	}
	if !closed && back.length > 0 {
		return o.emit(r, start, back)
	}
	return nil
}

// within reports whether a search may go so far.
func (o *prunedExpand) within(length int64) bool {
	return o.max < 0 || int64(len(o.prefix))+length <= o.max
}

// extend follows the relationships of the node with a number, and notes the shortest way back to the start.
func (o *prunedExpand) extend(r *run, at int, back *cycle) error {
	here := o.arrivals[at]
	r.hit()
	e := r.graph().Expand(o.reached.nodes[at], o.direction, o.types)
	for e.Next() && !o.done {
		if err := r.visit(); err != nil {
			return err
		}
		if !o.takes(r, &e) || at > 0 && e.Relationship() == here.over {
			continue
		}
		to, fresh, err := o.reached.add(r, e.Other(), arrivalBytes)
		if err != nil {
			return err
		}
		if fresh {
			next := arrival{e.Relationship(), int32(at), here.first, here.depth + 1}
			if at == 0 {
				next.first = int32(to)
			}
			o.arrivals = append(slices.Grow(o.arrivals, cap(o.reached.nodes)-len(o.arrivals)), next)
			if err := o.emit(r, e.Other(), cycle{from: to}); err != nil {
				return err
			}
			continue
		}
		// Without a direction, two paths that leave the start differently and meet are a cycle.
		there := o.arrivals[to]
		closes := to == 0 || o.direction == graph.Both && there.first != here.first && there.over != e.Relationship()
		if length := int64(here.depth+there.depth) + 1; closes && o.within(length) && (back.length == 0 || length < back.length) {
			*back = cycle{length, at, to, e.Relationship()}
		}
	}
	return nil
}

// emit passes on an end. Its path leads to the node with the number path.from and, if it has a length, on round the cycle.
func (o *prunedExpand) emit(r *run, end graph.NodeID, path cycle) error {
	if o.into && (o.done || !isNode(r.row[o.to], end)) {
		return nil
	}
	if o.done = o.into; o.min > 1 {
		if _, fresh, err := o.passed.add(r, end, 0); !fresh {
			return err
		}
	}
	if !o.unlisted {
		r.row[o.rel] = o.list(path)
	}
	r.row[o.to] = value.Node(end)
	return r.pass(o.next)
}

func (o *prunedExpand) list(path cycle) value.Value {
	if path == (cycle{}) {
		return value.List(nil)
	}
	list := make([]value.Value, 0, max(path.length, int64(o.arrivals[path.from].depth)))
	towardsStart := func(at int) {
		for ; at > 0; at = int(o.arrivals[at].from) {
			list = append(list, value.Relationship(o.arrivals[at].over))
		}
	}
	towardsStart(path.from)
	if slices.Reverse(list); path.length > 0 {
		list = append(list, value.Relationship(path.over))
		towardsStart(path.to)
	}
	if o.reversed {
		slices.Reverse(list)
	}
	return value.List(list)
}
