package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// merge looks for a pattern and creates it if there is no match. It sees what it created for earlier rows.
type merge struct {
	barrier
	shared *merging
	buf    made
}

// merging is the compiled form, which all executions share.
type merging struct {
	match             pipeline
	maker             *maker
	onCreate, onMatch updaters
	found             []int // slots that a match sets
	bound             []int // slots that must already contain a node
	searches          bool  // a property matches a pattern or runs a subquery
}

func (c *compiler) merge(o *plan.Merge) stage {
	m := &merging{
		match: c.pipeline(o.Match), maker: c.maker(o.Clause.Create, true),
		onCreate: c.updaters(o.Clause.OnCreate), onMatch: c.updaters(o.Clause.OnMatch), searches: patternSearches(o.Clause.Create),
	}
	for _, node := range o.Clause.Pattern.Nodes {
		if node.Bound {
			m.bound = append(m.bound, node.Symbol.Slot)
		} else {
			m.found = append(m.found, node.Symbol.Slot)
		}
	}
	for _, relationship := range o.Clause.Pattern.Relationships {
		m.found = append(m.found, relationship.Symbol.Slot)
	}
	for _, path := range o.Clause.Pattern.Paths {
		if path.Symbol != nil {
			m.found = append(m.found, path.Symbol.Slot)
		}
	}
	w := c.waiting(o, o.Clause.Live, o.Last)
	return func(next operator, p *pipe) operator {
		return &merge{barrier: newBarrier(next, p, w), shared: m}
	}
}

func (o *merge) push(r *run) error {
	m := o.shared
	for _, slot := range m.bound {
		if r.row[slot].Kind() != value.KindNode {
			if _, err := endOf(r, slot, nil); err != nil {
				return err
			}
		}
	}
	began := r.graph()
	matches := buffer{slots: m.found}
	r.seeWrites(m.searches)
	err := o.evaluate(r)
	if err == nil {
		tail := matches.add
		if len(r.pending) > 0 {
			tail = func(r *run) error {
				if slices.ContainsFunc(m.found, func(slot int) bool { return isDeleted(r.draft.Peek(), r.row[slot]) }) {
					return nil
				}
				return matches.add(r)
			}
		}
		err = o.search(r, tail)
	}
	r.setGraph(began)
	if err != nil {
		return err
	}
	if matches.count > 0 {
		err = o.matched(r, &matches)
	} else {
		err = o.made(r)
	}
	r.setGraph(began)
	r.release(matches.held)
	return err
}

// evaluate computes the names in the pattern, and its properties unless they depend on the pattern itself.
func (o *merge) evaluate(r *run) (err error) {
	m := o.shared.maker
	if m.ordered {
		return r.name(m.dynamic)
	}
	o.buf, err = m.evaluate(r, o.buf)
	return err
}

// search looks for the pattern. A transaction learns what is looked for, so that other entities are no reason for a conflict.
func (o *merge) search(r *run, tail tailFunc) error {
	m := o.shared
	switch s, wanted := r.draft.BeginMerge(); {
	case !wanted:
	case m.maker.ordered || m.searches:
		s.Undescribed()
	default:
		defer s.End()
		first := func(names []string) string {
			if len(names) == 0 {
				return ""
			}
			return names[0]
		}
		for i := range m.maker.nodes {
			s.Part(graph.NodeEntity, first(m.maker.nodes[i].labels.all(r)), o.buf[i])
		}
		for i := range m.maker.rels {
			s.Part(graph.RelationshipEntity, first(m.maker.rels[i].typ.all(r)), o.buf[len(m.maker.nodes)+i])
		}
	}
	return m.match.run(r, tail)
}

func (o *merge) matched(r *run, matches *buffer) error {
	alone := r.alone
	defer func() { r.alone = alone }()
	r.alone = alone && matches.count == 1
	for i := range matches.count {
		matches.restore(r, i)
		if err := o.shared.onMatch.apply(r); err != nil {
			return err
		}
		if err := o.keep(r); err != nil {
			return err
		}
	}
	return nil
}

func (o *merge) made(r *run) (err error) {
	if m := o.shared.maker; m.ordered {
		err = m.makeInOrder(r)
	} else {
		err = m.make(r, o.buf)
	}
	if err != nil {
		return err
	}
	o.shared.lock(r)
	if err := o.shared.onCreate.apply(r); err != nil {
		return err
	}
	return o.keep(r)
}

// lock reports the lock key of the pattern that was just created, so that others who merge it wait.
func (m *merging) lock(r *run) {
	lock, wanted := r.draft.LockMerge()
	if !wanted {
		return
	}
	for _, slot := range m.bound {
		lock.KnownNode(r.row[slot].NodeID())
	}
	for i := range m.maker.nodes {
		lock.NewNode(r.row[m.maker.nodes[i].slot].NodeID())
	}
	for i := range m.maker.rels {
		lock.NewRelationship(r.row[m.maker.rels[i].slot].RelationshipID())
	}
	lock.Report()
}

func (o *merge) finish(r *run) error { return o.open(r) }
