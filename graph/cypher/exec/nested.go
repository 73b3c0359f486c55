package exec

import (
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// foreach runs writing clauses for each element of a list. They see what was written for earlier elements, and the list sees
// what was written for earlier rows.
type foreach struct {
	barrier
	list         eval
	slot         int
	body         pipeline
	listSearches bool
	startsFrozen bool
}

func (c *compiler) foreach(o *plan.Foreach) stage {
	frozen := c.writingBody(o.Body)
	list := c.expr(o.Clause.List)
	body := c.pipeline(o.Body)
	w := c.waiting(o, o.Clause.Live, o.Last)
	slot, listSearches := o.Clause.Out.Slot, searches(o.Clause.List)
	return func(next operator, p *pipe) operator {
		return &foreach{newBarrier(next, p, w), list, slot, body, listSearches, frozen}
	}
}

func nothing(*run) error { return nil }

func (o *foreach) push(r *run) error {
	began := r.graph()
	r.seeWrites(o.listSearches)
	v, err := o.list(r)
	r.setGraph(began)
	if err != nil {
		return err
	}
	if v.IsNull() {
		return o.keep(r)
	}
	if v, err = r.fn.List(v); err != nil {
		return err
	}
	for _, item := range v.List() {
		if err := r.step(); err != nil {
			return err
		}
		r.row[o.slot] = item
		r.seeWrites(o.startsFrozen)
		before := r.built
		if err := o.body.run(r, tailFunc(nothing)); err != nil {
			return err
		}
		r.built = before
	}
	r.setGraph(began)
	return o.keep(r)
}

func (o *foreach) finish(r *run) error { return o.open(r) }

// subquery is CALL { } without writing clauses. It passes rows on at once.
type subquery struct {
	through
	inner   *union
	returns bool
}

// writingSubquery is CALL { } with writing clauses. Each run sees what was written for earlier rows.
type writingSubquery struct {
	barrier
	inner        *union
	returns      bool
	startsFrozen bool
	procedure    string // the result of soleProcedure
}

func (c *compiler) callSubquery(o *plan.CallSubquery) stage {
	if o.Clause.Transactions != nil {
		return c.batches(o)
	}
	returns := o.Clause.Returns
	if !o.Clause.Writes {
		inner := c.union(o.Inner)
		return func(next operator, _ *pipe) operator { return &subquery{through{next}, inner, returns} }
	}
	inner, frozen := c.writingUnion(o.Inner)
	w := c.waiting(o, o.Clause.Live, o.Last)
	procedure := c.soleProcedure(o.Inner)
	w.linear = false // a row may become several
	return func(next operator, p *pipe) operator {
		return &writingSubquery{newBarrier(next, p, w), inner, returns, frozen, procedure}
	}
}

func (o *subquery) push(r *run) error {
	if !o.returns {
		if err := o.inner.run(r, tailFunc(nothing)); err != nil {
			return err
		}
		return o.next.push(r)
	}
	return o.inner.run(r, tailFunc(o.next.push))
}

func (o *writingSubquery) push(r *run) error {
	began := r.graph()
	p := r.inputs.Procedures[o.procedure]
	r.callsInPlace = p != nil && p.OnlyQueries
	r.seeWrites(o.startsFrozen && !r.callsInPlace)
	tail := tailFunc(o.keep)
	if !o.returns {
		tail = nothing
	}
	err := o.inner.run(r, tail)
	r.callsInPlace = false
	r.setGraph(began)
	if err == nil && !o.returns {
		err = o.keep(r)
	}
	return err
}

func (o *writingSubquery) finish(r *run) error { return o.open(r) }
