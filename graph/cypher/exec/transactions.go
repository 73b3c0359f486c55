package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Transactions commits what CALL { … } IN TRANSACTIONS writes.
type Transactions interface {
	// Commit has write fill a draft, and commits it. It returns the name of the transaction and a version of the graph that
	// contains it. write may run again on another draft, but not after Commit has returned. A *BatchError means that
	// nothing was written, and that the next batch may fare better; any other error ends the query.
	Commit(write func(d *graph.Draft) error) (name string, g *graph.Graph, err error)
}

// BatchError is why a batch was not committed.
type BatchError struct {
	Cause error
	// Message tells clients about the cause.
	Message string
}

// Error implements error.
func (e *BatchError) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e *BatchError) Unwrap() error { return e.Cause }

// defaultBatchRows is the size of a batch without OF … ROWS.
const defaultBatchRows = 1000

// batching is the compiled form of CALL { … } IN TRANSACTIONS, which all executions share.
type batching struct {
	startsFrozen bool
	inner        *union
	returns      bool
	// before holds the slots that the subquery or a later clause needs, after those that it adds, and later those of both that a
	// later clause reads. kept is false if no clause follows.
	before, after, later []int
	kept                 bool
	eager                bool // rows go on only after the last batch
	rows                 eval // the size of a batch; nil for the default
	at                   ast.Node
	onError              ast.OnError
	status               int // the slot of the status, -1 if it is not reported
}

// batches collects rows, and runs the subquery for many of them in one transaction. The rows come from the version on which
// the query began. They go on after the last batch, or after their own if the next clauses read nothing that batches write.
type batches struct {
	next    operator
	pipe    *pipe
	shared  *batching
	rows    buffer
	waiting buffer // the results so far, if they go on after the last batch
	size    int64  // of a batch; 0 before the first row
	// stopped is true after an error with ON ERROR BREAK. full is true once the next operators need no more rows: writing
	// goes on.
	stopped, full bool
}

func (c *compiler) batches(o *plan.CallSubquery) stage {
	t := o.Clause.Transactions
	inner, frozen := c.writingUnion(o.Inner)
	shared := &batching{inner: inner, startsFrozen: frozen, returns: o.Clause.Returns, kept: !o.Last, eager: t.Eager, at: t.At, onError: t.OnError, status: -1}
	added := o.Clause.Query.Out
	if t.Status != nil {
		shared.status = t.Status.Slot
		added = append(slices.Clip(added), t.Status)
	}
	shared.after, shared.later = slots(added), c.liveness().After(o, o.Clause.Live)
	shared.before = slices.DeleteFunc(c.liveness().Before(o, o.Clause.Live), func(slot int) bool { return slices.Contains(shared.after, slot) })
	if t.Rows != nil {
		shared.rows = c.expr(t.Rows)
		shared.at = t.Rows
	}
	return func(next operator, p *pipe) operator {
		return &batches{next: next, pipe: p, shared: shared, rows: buffer{slots: shared.before}, waiting: buffer{slots: shared.later}}
	}
}

func (o *batches) push(r *run) error {
	if err := o.setSize(r); err != nil {
		return err
	}
	if err := o.rows.add(r); err != nil || int64(o.rows.count) < o.size {
		return err
	}
	began, rows := r.graph(), o.rows
	err := o.flush(r)
	rows.restore(r, rows.count-1) // the loops before it go on from the last row, which may have had no result
	r.readFrom(began)
	return err
}

func (o *batches) finish(r *run) error {
	if err := o.setSize(r); err != nil {
		return err
	}
	if o.rows.count > 0 {
		if err := o.flush(r); err != nil {
			return err
		}
	}
	r.readCommitted()
	return o.waiting.replay(r, o.next, o.pipe)
}

func (o *batches) setSize(r *run) error {
	if o.size > 0 {
		return nil
	}
	o.size = defaultBatchRows
	if o.shared.rows == nil {
		return nil
	}
	v, err := o.shared.rows(r)
	if err != nil {
		return err
	}
	if v.Kind() != value.KindInt || v.Int() <= 0 {
		return wrongArgument(fail(o.shared.at, ast.TypeError, "InvalidArgumentValue", "the number of rows in a transaction must be a positive INTEGER"))
	}
	o.size = v.Int()
	return nil
}

// flush runs the subquery for the rows so far, and passes the results on.
func (o *batches) flush(r *run) error {
	rows := o.rows
	o.rows = buffer{slots: o.shared.before}
	defer func() { r.release(rows.held) }()
	if o.stopped {
		r.GiveUp("") // it counts as failed, with the error that has stopped the statement
		return o.passFailed(r, &rows, status(false, "", ""))
	}
	b := batch{shared: o.shared, outer: r, rows: &rows}
	r.rest()
	name, g, err := r.inputs.Transactions.Commit(b.write)
	if failed := (*BatchError)(nil); errors.As(err, &failed) && o.shared.onError != ast.OnErrorFail {
		r.GiveUp(failed.Message)
		o.stopped = o.shared.onError == ast.OnErrorBreak
		return o.passFailed(r, &rows, status(true, name, b.reported(failed)))
	}
	if err != nil {
		return err
	}
	r.stats.Add(b.stats)
	r.warningCauses.include(b.warningCauses)
	r.seed, r.committed = b.seed, g
	if err := r.hold(b.results.held); err != nil {
		return err
	}
	defer func() { r.release(b.results.held) }()
	return o.pass(r, &b.results, status(true, name, ""))
}

// passFailed passes on the rows of a batch that was not committed, without results.
func (o *batches) passFailed(r *run, rows *buffer, status value.Value) error {
	for _, slot := range o.shared.after {
		r.row[slot] = value.Null
	}
	return o.pass(r, rows, status)
}

func (o *batches) pass(r *run, rows *buffer, status value.Value) error {
	if o.full || !o.shared.kept {
		return nil
	}
	r.readCommitted()
	next := o.next
	if o.shared.eager {
		next = tailFunc(o.waiting.add)
	}
	for i := range rows.count {
		rows.restore(r, i)
		if o.shared.status >= 0 {
			r.row[o.shared.status] = status
		}
		if err := r.pass(next); err != nil {
			o.full = o.pipe.absorb(err) == nil
			return o.pipe.absorb(err)
		}
	}
	return nil
}

// reported returns an error as REPORT STATUS has it: a division by zero in Neo4j's words, which programs match.
func (b *batch) reported(failed *BatchError) string {
	if e := (*ast.Error)(nil); errors.As(b.err, &e) && e.Detail == "DivisionByZero" {
		return "/ by zero"
	}
	return failed.Message
}

// status is the value of REPORT STATUS. message is the error of a batch that was not committed.
func status(started bool, name, message string) value.Value {
	id, reason := value.Null, value.Null
	if name != "" {
		id = value.String(name)
	}
	if message != "" {
		reason = value.String(message)
	}
	return value.MapOf(value.NewMap([]string{"started", "committed", "transactionId", "errorMessage"}, []value.Value{
		value.Bool(started), value.Bool(started && message == ""), id, reason,
	}))
}

// batch is the rows of one transaction.
type batch struct {
	err    error // of its last attempt
	shared *batching
	outer  *run
	rows   *buffer

	// Set by write:
	results       buffer
	stats         Stats
	seed          uint64
	warningCauses warningCauses
}

// write runs the subquery for the rows of the batch, one after another. It can run again, on another draft.
func (b *batch) write(d *graph.Draft) error {
	b.results = buffer{slots: b.shared.later}
	r, err := b.outer.fill(d, b.shared.at, func(r *run) error {
		for i := range b.rows.count {
			b.rows.restore(r, i)
			if err := b.writeRow(r); err != nil {
				return err
			}
		}
		return nil
	})
	b.err = err
	if err == nil {
		b.stats = r.stats
		b.seed = r.seed
		b.warningCauses = r.warningCauses
	}
	return err
}

// fill writes to a draft that is committed by itself, in a run of its own that continues this one's account.
func (r *run) fill(d *graph.Draft, at ast.Node, write func(inner *run) error) (*run, error) {
	inner, err := newRun(r.ctx, r.program, d.View(), d, r.inputs)
	if err != nil {
		return nil, err
	}
	defer inner.rest()
	defer d.SetReserver(d.SetReserver(inner))
	outer := d.OnLongWork(inner.checkpoint)
	defer func() { d.OnLongWork(outer) }()
	inner.seed = r.seed
	inner.rows = r.rows
	inner.counts = r.counts
	inner.current = r.current
	inner.memory = r.memory + r.inRow + r.built
	inner.depth = r.depth
	inner.fn.Absorbed = r.fn.Absorbed
	defer func() { r.fn.Absorbed = inner.fn.Absorbed }()
	if err = write(inner); err == nil {
		err = inner.finishDeletes()
	}
	if err == nil {
		err = d.Check()
	}
	return inner, withPosition(r.program.text, convertError(at, err))
}

func (b *batch) writeRow(r *run) error {
	if err := r.step(); err != nil {
		return err
	}
	keep := nothing
	if b.shared.kept {
		keep = b.results.add
	}
	r.seeWrites(b.shared.startsFrozen)
	if b.shared.returns {
		return b.shared.inner.run(r, tailFunc(keep))
	}
	if err := b.shared.inner.run(r, tailFunc(nothing)); err != nil {
		return err
	}
	return keep(r)
}

// rest tells the pacer that this goroutine stops evaluating for a while.
func (r *run) rest() {
	if r.inputs.Pacer != nil {
		r.inputs.Pacer.Over()
	}
}
