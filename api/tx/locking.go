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
	if t.hasRead {
		t.reads.Seal()
	}
	s := &lockingStatement{transaction: t, ctx: ctx, sink: sink}
	for err == nil {
		s.attempt = attempt{began: time.Now()}
		t.locks.Begin()
		t.draft.ReportLocks(t.locks)
		summary, err = t.write(ctx, q, opts, s, s.check)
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
	if !s.blocked && !s.outdated(newest) {
		return nil
	}
	if about := t.reads.SealedDifference(t.base, newest); about != "" {
		return s.conflict(about)
	}
	return errAgain
}

// conflict returns the error for an earlier read that no longer holds. A transaction without changes goes on with its version.
func (s *lockingStatement) conflict(about string) error {
	if !s.changed {
		return nil
	}
	return &lane.ConflictError{About: about}
}

// outdated reports whether the attempt should run again on a later version: it has read or written what has changed since.
func (s *lockingStatement) outdated(newest *graph.Graph) bool {
	t := s.transaction
	if newest.Stamp() == t.base.Stamp() || s.moves >= maxMoves {
		return false
	}
	if deadline, limited := s.ctx.Deadline(); limited && time.Until(deadline) < 2*time.Since(s.began) {
		return false // a driver repeats a transaction after a conflict, but not after a timeout
	}
	if s.moves == 0 && t.draft.Operations() <= cheapReplay && t.draft.Outdated(newest) {
		return true
	}
	return s.changed && t.reads.RecentDifference(t.base, newest) != ""
}

// prepareNext follows an attempt that was undone: it waits for the locks, and moves the transaction to the newest applied version.
func (s *lockingStatement) prepareNext() error {
	t := s.transaction
	t.reads.Forget()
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
	if about := t.reads.SealedDifference(t.base, newest); about != "" {
		return s.conflict(about)
	}
	moved, err := t.draft.Rebase(newest)
	if err != nil {
		return conflicting(err)
	}
	t.table.mu.Lock()
	defer t.table.mu.Unlock()
	t.draft, t.base, t.index = moved, newest, max(t.index, index)
	return nil
}
