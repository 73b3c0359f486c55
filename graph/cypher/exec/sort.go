package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// sortKey is a compiled key of ORDER BY.
type sortKey struct {
	e          eval
	descending bool
}

type sorting struct {
	keys          []sortKey
	slots         []int
	skip, limit   eval
	skipAt, limAt ast.Node
	width         int // keys, then slots
}

// sorted keeps rows with their sort keys. With a limit, it keeps at most about twice as many as needed.
type sorted struct {
	next   operator
	pipe   *pipe
	shared *sorting
	rows   [][]value.Value
	most   int64 // number of rows needed; -1 for all
	known  bool
	held   int64
	sizes  holdings
	nested int64 // the part of held that is inside lists and maps
	// full is true once rows were cut. From then on, a new row must sort before the last one kept.
	full    bool
	scratch []value.Value
	// received counts all rows, for a cutoff.
	received int
}

// topSlack is how many rows more than twice the limit are kept before they are cut.
const topSlack = 1024

// sortedRowOverhead includes the slice of a row.
const sortedRowOverhead = rowOverhead + 24

func (c *compiler) sort(o *plan.Sort) stage {
	s := &sorting{slots: c.liveness().After(o, o.Out), skipAt: o.Skip, limAt: o.Limit}
	for _, key := range o.Keys {
		s.keys = append(s.keys, sortKey{c.expr(key.Expr), key.Descending})
	}
	s.width = len(s.keys) + len(s.slots)
	if o.Skip != nil {
		s.skip = c.expr(o.Skip)
	}
	if o.Limit != nil {
		s.limit = c.expr(o.Limit)
	}
	return func(next operator, p *pipe) operator {
		p.sorted = &sorted{next: next, pipe: p, shared: s}
		return p.sorted
	}
}

// evaluateLimit computes how many rows are needed.
func (o *sorted) evaluateLimit(r *run) error {
	if o.known {
		return nil
	}
	o.known, o.most = true, -1
	if o.shared.limit == nil {
		return nil
	}
	n, err := rowCount(r, o.shared.limit, o.shared.limAt)
	if err != nil {
		return err
	}
	if o.shared.skip != nil {
		s, err := rowCount(r, o.shared.skip, o.shared.skipAt)
		if err != nil {
			return err
		}
		n += s
	}
	if n >= 0 && n < 1<<40 {
		o.most = n
	}
	return nil
}

func (o *sorted) push(r *run) error {
	if err := r.step(); err != nil {
		return err
	}
	if err := o.evaluateLimit(r); err != nil {
		return err
	}
	o.received++
	began := r.built
	o.scratch = o.scratch[:0]
	for i := range o.shared.keys {
		v, err := o.shared.keys[i].e(r)
		if err != nil {
			return err
		}
		o.scratch = append(o.scratch, v)
	}
	r.built = began // keep counts what it keeps
	if o.full && (o.most == 0 || o.compare(o.scratch, o.rows[o.most-1]) >= 0) {
		return nil
	}
	return o.keep(r)
}

// keep adds the current row, whose keys are in scratch.
func (o *sorted) keep(r *run) error {
	row := append(make([]value.Value, 0, o.shared.width), o.scratch...)
	for _, slot := range o.shared.slots {
		row = append(row, r.row[slot])
	}
	own, nested := o.sizes.add(r, row)
	size := sortedRowOverhead + own + nested
	o.rows = value.Append(o.rows, row)
	o.held += size
	o.nested += nested
	if err := r.hold(size); err != nil {
		return err
	}
	if o.most >= 0 && int64(len(o.rows)) > 2*o.most+topSlack {
		return o.cut(r)
	}
	return nil
}

// cut drops the rows that are not needed.
func (o *sorted) cut(r *run) error {
	before := int64(len(o.rows))
	if err := o.keepBest(r); err != nil {
		return err
	}
	o.full = true
	o.nested = o.nested * o.most / before
	held := o.nested
	clear(o.sizes.counted) // a row that stays may share what one that goes was charged for
	for _, row := range o.rows {
		own, _ := o.sizes.add(r, row)
		held += sortedRowOverhead + own
	}
	r.release(o.held - held)
	o.held = held
	return nil
}

// order sorts stably: equal rows keep their order.
func (o *sorted) order(r *run) error {
	check := r.step
	return fn.Sort(o.rows, o.compare, check)
}

// compare orders two rows by their keys.
func (o *sorted) compare(a, b []value.Value) int {
	for i := range o.shared.keys {
		var c int
		if (fn.Map | fn.List).Has(a[i].Kind()) {
			c = fn.CompareWithMaps(a[i], b[i])
		} else {
			c = value.Compare(a[i], b[i])
		}
		if o.shared.keys[i].descending {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	return 0
}

func (o *sorted) finish(r *run) error {
	if err := o.evaluateLimit(r); err != nil {
		return err
	}
	if o.most >= 0 && int64(len(o.rows)) > o.most {
		if err := o.keepBest(r); err != nil {
			return err
		}
	}
	if err := o.order(r); err != nil {
		return err
	}
	for _, row := range o.rows {
		for i, slot := range o.shared.slots {
			r.row[slot] = row[len(o.shared.keys)+i]
		}
		if err := r.pass(o.next); err != nil {
			if o.pipe.absorb(err) == nil {
				break
			}
			r.release(o.held) // the query goes on if a LIMIT after this subquery has ended it
			return err
		}
	}
	r.release(o.held)
	o.rows = nil
	o.held = 0
	o.nested = 0
	o.sizes = holdings{}
	o.full = false
	return o.next.finish(r)
}
