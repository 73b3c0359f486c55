package tx

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxMoves bounds how often a statement runs again only because its version was outdated. Afterwards the commit decides.
	maxMoves = 2
	// cheapReplay is the number of operations up to which a transaction moves although all that it has read still holds.
	cheapReplay = 1024
)

// errAgain ends an attempt of a statement that must run again.
var errAgain = errors.New("the statement runs again")

// lockingStatement is a writing statement of a transaction that takes locks. It is the sink of its attempts: an attempt's rows come
// after all of its writes, and before the first one is passed on, check decides whether the attempt counts.
type lockingStatement struct {
	transaction *Transaction
	ctx         context.Context
	sink        cypher.Sink
	moves       int
	moved       bool // the transaction has moved to a version that was the newest during the statement

	attempt
}

// attempt is the state of one run of a statement.
type attempt struct {
	began   time.Time
	columns []string
	named   bool // columns were given, and not passed on yet
	checked bool
	verdict error // nil if the attempt counts
	blocked bool  // it could not take its locks
	changed bool  // the transaction had changes after it
}

// runLocking runs a statement until an attempt has its locks and has read a recent version.
func (t *Transaction) runLocking(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (summary cypher.Summary, err error) {
	if t.hasRead && t.reads != nil {
		t.reads.Seal()
	}
	s := &lockingStatement{transaction: t, ctx: ctx, sink: sink}
	for err == nil {
		s.attempt = attempt{began: time.Now()}
		t.locks.BeginOn(t.draft)
		summary, err = t.write(ctx, q, opts, s, s.check)
		if t.confirm != nil && !s.checked && errors.As(err, new(*cypher.Error)) { // it may not fail on the newest data
			s.verdict = s.decide()
		}
		t.draft.ReportLocks(nil)
		if err == nil {
			t.locks.Keep()
			return summary, nil
		}
		if s.verdict == errAgain {
			err = s.prepareNext()
		} else if s.verdict != nil {
			err = s.verdict
		}
	}
	t.locks.Undo()
	t.table.note(t, t.bytes())
	return cypher.Summary{}, err
}

// Columns implements cypher.Sink.
func (s *lockingStatement) Columns(names []string) error {
	s.columns, s.named = names, true
	return nil
}

// Row implements cypher.Sink.
func (s *lockingStatement) Row(g *graph.Graph, row []value.Value) error {
	if err := s.check(); err != nil {
		return err
	}
	return s.sink.Row(g, row)
}

// check is called when the attempt has done its writes. If it counts, its columns are passed on.
func (s *lockingStatement) check() error {
	if !s.checked {
		s.checked, s.verdict = true, s.decide()
	}
	if s.verdict != nil || !s.named {
		return s.verdict
	}
	s.named = false
	return s.sink.Columns(s.columns)
}

// decide takes the attempt's locks. The error is errAgain, or a conflict if the transaction cannot be committed any more.
func (s *lockingStatement) decide() error {
	t := s.transaction
	s.blocked, s.changed = !t.locks.Try(), t.Changed()
	newest, _, err := t.newest(s.ctx) // after Try: what the last holder wrote is applied
	if err != nil {
		return err
	}
	if t.readCommitted {
		if s.blocked || !t.locks.Covered() && newest.Stamp() != t.base.Stamp() && t.draft.Outdated(newest) {
			return errAgain
		}
		return nil
	}
	if !s.blocked {
		if again, err := s.outdated(newest); !again {
			return err
		}
	}
	if about := t.reads.SealedDifference(t.base, newest); about != "" {
		return s.conflict(about)
	}
	return errAgain
}

// mustHold reports whether the statement's reads must hold in the newest version. If not, the transaction may go on with its own.
func (s *lockingStatement) mustHold() bool { return s.changed || s.transaction.confirm != nil }

// conflict returns the error for an earlier read that no longer holds, or nil if that does not matter.
func (s *lockingStatement) conflict(about string) error {
	if !s.mustHold() {
		return nil
	}
	return &lane.ConflictError{About: about}
}

// outdated reports whether the attempt should run again on a later version: it has read or written what has changed since. The error
// is a conflict, if there is no time for that and no commit would notice.
func (s *lockingStatement) outdated(newest *graph.Graph) (bool, error) {
	t := s.transaction
	if newest.Stamp() == t.base.Stamp() || s.moves >= maxMoves {
		return false, nil
	}
	deadline, limited := s.ctx.Deadline()
	late := limited && time.Until(deadline) < 2*time.Since(s.began) // a driver repeats a transaction after a conflict, but not after a timeout
	switch {
	case !late && s.moves == 0 && t.draft.Operations() <= cheapReplay && t.draft.Outdated(newest):
		return true, nil
	case !s.mustHold(), late && s.changed, s.moved && !s.changed:
		return false, nil
	}
	about := t.reads.RecentDifference(t.base, newest)
	if about != "" && late {
		return false, s.conflict(about)
	}
	return about != "", nil
}

// prepareNext follows an attempt that was undone: it waits for the locks, and moves the transaction to the newest applied version.
func (s *lockingStatement) prepareNext() error {
	t := s.transaction
	if t.reads != nil {
		t.reads.Forget()
	}
	if s.blocked {
		began := time.Now()
		err := t.locks.Wait(s.ctx, t.waiter)
		if t.waited += time.Since(began); err != nil {
			return err
		}
	} else {
		s.moves++
	}
	newest, index, err := t.newest(s.ctx)
	if err != nil || newest.Stamp() == t.base.Stamp() {
		return err
	}
	if t.reads != nil {
		if about := t.reads.SealedDifference(t.base, newest); about != "" {
			return s.conflict(about)
		}
	}
	s.moved = true
	return t.moveTo(newest, index)
}

// catchUp precedes a statement. At read committed it moves the transaction to the newest committed version. A serializable one only
// makes sure that the version with which a write is compared has all that was committed.
func (t *Transaction) catchUp(ctx context.Context, q *cypher.Query) error {
	if t.confirm == nil || !t.readCommitted && !q.Writes() {
		return nil
	}
	began := time.Now()
	err := t.confirm(ctx)
	if t.waited += time.Since(began); err != nil || !t.readCommitted {
		return err
	}
	newest, index, err := t.newest(ctx)
	if err != nil || newest.Stamp() == t.base.Stamp() {
		return err
	}
	return t.moveTo(newest, index)
}

// moveTo makes a later version the transaction's base.
func (t *Transaction) moveTo(later *graph.Graph, index uint64) (err error) {
	moved := t.draft
	if moved != nil {
		if moved, err = moved.Rebase(later); err != nil {
			return conflicting(err)
		}
	}
	t.table.mu.Lock()
	defer t.table.mu.Unlock()
	t.draft, t.base, t.index = moved, later, max(t.index, index)
	return nil
}
