package tx

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// errAgain ends an attempt of a statement that must run again.
var errAgain = errors.New("the statement runs again")

// repeater is what a mode with locks decides about the attempts of one statement.
type repeater interface {
	// beforeAttempt chooses the attempt's version, and makes the draft report its keys.
	beforeAttempt(ctx context.Context) error
	// mustRepeat takes the locks of an attempt that has done its writes, or has failed, and reports whether it does not count.
	mustRepeat(ctx context.Context, a *attempt) (bool, error)
	// beforeRepeat follows an attempt that was undone. It waits for the locks, if they could not be taken.
	beforeRepeat(ctx context.Context, a *attempt) error
}

// attempt is one run of a statement, and its sink. Its rows come after all of its writes, so check can decide whether the attempt
// counts before the client has seen any of it.
type attempt struct {
	ctx      context.Context
	repeater repeater
	sink     cypher.Sink
	began    time.Time

	columns []string
	named   bool // columns were given, and not passed on yet
	failed  bool // the query has an error, which newer data may not have
	checked bool
	verdict error // nil if the attempt counts
}

// repeat runs a statement until an attempt counts. The keys of a statement are known only when it has run, so it locks afterwards,
// and runs again if it had to wait or has read an outdated version.
//
// The loop ends. A serializable statement runs again maxMoves times for an outdated version, and otherwise after a wait; all its waits
// together are bounded by lock.Settings.Wait, after which it goes on without locks. At read committed it runs again once for an
// outdated version, and otherwise after lock.Owner.Wait, which fails at the bounds of attempts.
func (t *Transaction) repeat(ctx context.Context, r repeater, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (summary cypher.Summary, err error) {
	for a := new(attempt); err == nil; {
		if err = r.beforeAttempt(ctx); err != nil {
			break
		}
		*a = attempt{ctx: ctx, repeater: r, sink: sink, began: time.Now()}
		busy := t.busy
		summary, err = t.write(ctx, q, opts, a, a.check)
		if !a.checked && errors.As(err, new(*cypher.Error)) {
			a.failed = true
			a.decide()
		}
		t.draft.ReportLocks(nil)
		if err == nil {
			t.locks.Keep()
			return summary, nil
		}
		if a.verdict == errAgain {
			t.busy = busy // other writers have caused this run; the statement's own time limit bounds it
			err = r.beforeRepeat(ctx, a)
		} else if a.verdict != nil {
			err = a.verdict
		}
	}
	t.locks.Undo()
	t.table.note(t, t.bytes())
	return cypher.Summary{}, t.explainRelease(err)
}

// Columns implements cypher.Sink.
func (a *attempt) Columns(names []string) error {
	a.columns, a.named = names, true
	return nil
}

// Row implements cypher.Sink.
func (a *attempt) Row(g *graph.Graph, row []value.Value) error {
	if err := a.check(); err != nil {
		return err
	}
	return a.sink.Row(g, row)
}

// check is called when the attempt has done its writes. If it counts, its columns are passed on.
func (a *attempt) check() error {
	if !a.checked {
		a.decide()
	}
	if a.verdict != nil || !a.named {
		return a.verdict
	}
	a.named = false
	return a.sink.Columns(a.columns)
}

func (a *attempt) decide() {
	again, err := a.repeater.mustRepeat(a.ctx, a)
	if again {
		err = errAgain
	}
	a.checked, a.verdict = true, err
}

// awaitLocks waits for the locks that an attempt could not take.
func (t *Transaction) awaitLocks(ctx context.Context) error {
	defer t.countWait(time.Now())
	return t.locks.Wait(ctx, t.waiter)
}

// lacksTime reports whether a context ends within a duration. Drivers repeat a transaction after a conflict, but not after a timeout.
func lacksTime(ctx context.Context, needed time.Duration) bool {
	deadline, limited := ctx.Deadline()
	return limited && time.Until(deadline) < needed
}
