package tx

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

const (
	// maxMoves bounds how often a statement runs again only because its version was outdated. Afterwards the commit decides.
	maxMoves = 2
	// cheapReplay is the number of operations up to which a transaction moves although all that it has read still holds.
	cheapReplay = 1024
)

// optimistic is the serializable mode without locks. The read set decides its commit (R15), as it does for locking and current.
type optimistic struct {
	snapshot
	transaction *Transaction
	reads       *graph.ReadSet
}

func newOptimistic(t *Transaction) optimistic {
	return optimistic{transaction: t, reads: t.draft.Track()}
}

func (m optimistic) write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	return m.transaction.write(ctx, q, opts, sink, nil)
}

func (m optimistic) validate(base, newest *graph.Graph, pause func() error) error {
	changed, err := m.reads.Difference(base, newest, pause)
	if changed != "" {
		return &writequeue.ConflictError{About: changed}
	}
	return err
}

func (m optimistic) bytes() int { return m.reads.Bytes() }

// locking is the serializable mode whose statements wait for other writers. A statement without changes may stay on an old version.
type locking struct {
	optimistic
	applied appliedVersions
}

func newLocking(t *Transaction, applied appliedVersions) locking {
	return locking{newOptimistic(t), applied}
}

func (m locking) write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	return (&serializableStatement{locking: m}).run(ctx, q, opts, sink)
}

// current is the serializable mode of Neo4j's interfaces, whose programs expect a write to see the newest data. It has no locks if
// they are turned off.
type current struct{ locking }

// beforeStatement makes sure that the version with which a write is compared has all that was committed.
func (m current) beforeStatement(ctx context.Context, q *cypher.Query) error {
	if !q.Writes() {
		return nil
	}
	return m.applied.awaitCommitted(ctx)
}

func (m current) write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	return (&serializableStatement{locking: m.locking, current: true}).run(ctx, q, opts, sink)
}

// serializableStatement is the repeater of locking and current.
type serializableStatement struct {
	locking
	current bool
	moves   int
	moved   bool // the transaction has moved to a version that was the newest during the statement

	// Of the last attempt:
	blocked bool // it could not take its locks
	changed bool // the transaction had changes after it
}

func (s *serializableStatement) run(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	if s.transaction.hasRead {
		s.reads.Seal()
	}
	return s.transaction.repeat(ctx, s, q, opts, sink)
}

// ignoredKeys makes a draft without locks remember its writes for Outdated.
type ignoredKeys struct{}

func (ignoredKeys) Want(graph.LockKey) {}

func (s *serializableStatement) beforeAttempt(context.Context) error {
	if t := s.transaction; t.locks == nil {
		t.draft.ReportLocks(ignoredKeys{})
	} else {
		t.locks.BeginOn(t.draft)
	}
	return nil
}

// mustRepeat returns a conflict if the transaction cannot be committed any more.
func (s *serializableStatement) mustRepeat(ctx context.Context, a *attempt) (bool, error) {
	if a.failed && !s.current {
		return false, nil
	}
	t := s.transaction
	s.blocked, s.changed = t.locks != nil && !t.locks.Try(), t.Changed()
	newest, _, err := s.applied.newest(ctx) // after Try: what the last holder wrote is applied
	if err != nil {
		return false, err
	}
	if !s.blocked {
		late := lacksTime(ctx, 2*time.Since(a.began))
		if again, err := s.outdated(newest, late); !again {
			return false, err
		}
	}
	return s.earlierReadsHold(newest)
}

// earlierReadsHold reports whether a later version has left unchanged what earlier statements have read. If not, the error is that of conflict.
func (s *serializableStatement) earlierReadsHold(later *graph.Graph) (bool, error) {
	t := s.transaction
	defer t.side.end()
	about, err := s.reads.SealedDifference(t.base, later, t.side.pause)
	if about != "" {
		return false, s.conflict(about)
	}
	return err == nil, err
}

// mustHold reports whether the statement's reads must hold in the newest version. If not, the transaction may go on with its own.
func (s *serializableStatement) mustHold() bool { return s.changed || s.current }

// conflict returns the error for an earlier read that no longer holds, or nil if that does not matter.
func (s *serializableStatement) conflict(about string) error {
	if !s.mustHold() {
		return nil
	}
	return &writequeue.ConflictError{About: about}
}

// outdated reports whether the attempt should run again on a later version: it has read or written what has changed since. late means
// that there is no time for that. The error is then a conflict, if no commit would notice.
func (s *serializableStatement) outdated(newest *graph.Graph, late bool) (bool, error) {
	t := s.transaction
	if newest.Stamp() == t.base.Stamp() || s.moves >= maxMoves {
		return false, nil
	}
	if !late && s.moves == 0 && t.draft.Operations() <= cheapReplay {
		if outdated, err := t.outdated(newest); outdated || err != nil {
			return outdated, err
		}
	}
	switch {
	case !s.mustHold():
		return false, nil
	case s.changed && late: // the commit compares the reads
		return false, nil
	case !s.changed && s.moved: // it has only read, and that version was the newest during the statement
		return false, nil
	}
	defer t.side.end()
	about, err := s.reads.RecentDifference(t.base, newest, t.side.pause)
	if about != "" && late {
		return false, s.conflict(about)
	}
	return about != "", err
}

// beforeRepeat also moves the transaction to the newest applied version, if the reads of its earlier statements hold there.
func (s *serializableStatement) beforeRepeat(ctx context.Context, _ *attempt) error {
	t := s.transaction
	s.reads.Forget()
	if !s.blocked {
		s.moves++
	} else if err := t.awaitLocks(ctx); err != nil {
		return err
	}
	newest, index, err := s.applied.newest(ctx)
	if err != nil || newest.Stamp() == t.base.Stamp() {
		return err
	}
	if hold, err := s.earlierReadsHold(newest); !hold {
		return err
	}
	s.moved = true
	return t.moveTo(newest, index)
}
