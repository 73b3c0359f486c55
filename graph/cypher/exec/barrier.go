package exec

import (
	"sync"

	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// barrier is embedded by all writing clauses. It holds rows back until the clause has processed the last one, and then
// passes them on with the new version of the graph.
type barrier struct {
	waiting
	next operator
	pipe *pipe
	kept buffer
	// inPlace is true if the only row is still in the run and was not copied.
	inPlace bool
}

// waiting says how a writing clause holds rows back. It is the compiled form, which all executions share.
type waiting struct {
	// slots returns the slots to keep: those in scope after the clause that are read later. They are found on first use, since a
	// script of thousands of clauses for a single row needs none.
	slots func() []int
	// last is true if no clause follows, so that the rows are not needed.
	last bool
	// linear is true if all stages before this one pass a single row on unchanged and do not touch it afterwards.
	linear bool
	// unfrozenRows is the most rows that need no frozen version afterwards, or -1.
	unfrozenRows int
}

func newBarrier(next operator, p *pipe, w waiting) barrier {
	return barrier{waiting: w, next: next, pipe: p}
}

// keep holds the current row back.
func (b *barrier) keep(r *run) error {
	switch {
	case b.last:
		return r.step()
	case b.linear && r.alone:
		b.inPlace = true
		return r.step()
	case b.kept.count == 0:
		b.kept.slots = b.slots()
	}
	return b.kept.add(r)
}

// open switches to the new version of the graph and passes the rows on.
func (b *barrier) open(r *run) error {
	r.seeWrites(b.kept.count > b.unfrozenRows && !r.endsInPlace)
	switch {
	case b.last:
		return b.next.finish(r)
	case b.inPlace:
		b.inPlace = false
		return b.pipe.drive(r, b.next)
	}
	r.alone = b.kept.count == 1
	return b.kept.replay(r, b.next, b.pipe)
}

// waiting compiles how a writing clause holds rows back.
func (c *compiler) waiting(op plan.Op, scope []*bind.Symbol, last bool) waiting {
	w := waiting{last: last, linear: c.linear, unfrozenRows: c.unfrozenRows()}
	liveness := c.liveness
	if !last {
		w.slots = sync.OnceValue(func() []int { return liveness().After(op, scope) })
	}
	return w
}

// passesAlone reports whether a stage passes a single row on as one row and does not touch it afterwards. If MERGE
// finds several matches, it clears run.alone.
func passesAlone(op plan.Op) bool {
	switch op.(type) {
	case *plan.Create, *plan.Merge, *plan.Update, *plan.Delete, *plan.Foreach, *plan.Project, *plan.Filter:
		return true
	}
	return false
}
