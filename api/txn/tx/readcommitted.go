package tx

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// readCommitted is the mode without a read set. Its locks are strict: package lock has the rules by which they protect what a
// statement reads. The commit only checks that all writers since its beginning have obeyed them.
type readCommitted struct {
	snapshot
	transaction *Transaction
	applied     appliedVersions
}

func newReadCommitted(t *Transaction, applied appliedVersions) readCommitted {
	if !t.readOnly {
		t.draft.AllowRebase()
		t.locks.Strict()
	}
	return readCommitted{transaction: t, applied: applied}
}

func (m readCommitted) beforeStatement(ctx context.Context, q *cypher.Query) error {
	if err := m.applied.awaitCommitted(ctx); err != nil || q.Writes() { // each attempt of a write catches up
		return err
	}
	return m.catchUp(ctx)
}

// catchUp moves the transaction to the newest applied version.
func (m readCommitted) catchUp(ctx context.Context) error {
	newest, index, err := m.applied.newest(ctx)
	if err != nil || newest.Stamp() == m.transaction.base.Stamp() {
		return err
	}
	return m.transaction.moveTo(newest, index)
}

func (m readCommitted) write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	return m.transaction.repeat(ctx, &readCommittedStatement{readCommitted: m}, q, opts, sink)
}

// readCommittedStatement is the repeater of readCommitted.
type readCommittedStatement struct {
	readCommitted
	repeated bool
	blocked  bool // the last attempt did not get its locks
}

func (s *readCommittedStatement) beforeAttempt(ctx context.Context) error {
	t := s.transaction
	t.locks.Watch()
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	t.locks.BeginOn(t.draft)
	return nil
}

// mustRepeat leaves the decision to the locks. A first attempt also runs again for a write that shares no lock with it, such as a
// CREATE of what its MERGE has looked for.
func (s *readCommittedStatement) mustRepeat(ctx context.Context, a *attempt) (bool, error) {
	t := s.transaction
	if excess := t.locks.ExcessBytes(); excess > 0 {
		if err := t.table.hold(t, t.draftBytes()+excess); err != nil {
			return false, err
		}
	}
	hurried := lacksTime(ctx, 2*time.Since(a.began))
	if hurried {
		t.locks.Hurry()
	}
	s.blocked = !t.locks.Try()
	if s.blocked || s.repeated || hurried {
		return s.blocked, nil
	}
	newest, _, err := s.applied.newest(ctx)
	if err != nil || newest.Stamp() == t.base.Stamp() {
		return false, err
	}
	return t.outdated(newest)
}

func (s *readCommittedStatement) beforeRepeat(ctx context.Context, a *attempt) error {
	s.repeated = true
	if !s.blocked {
		return nil
	}
	took := time.Since(a.began)
	if err := s.transaction.awaitLocks(ctx); err != nil {
		return err
	}
	if lacksTime(ctx, took) {
		return lock.ErrStarved
	}
	return nil
}

func (m readCommitted) validate(_, _ *graph.Graph, _ func() error) error {
	if m.transaction.locks.Bypassed() {
		return &writequeue.ConflictError{About: "possibly what it has locked, by a serializable write around a change of the tenant's isolation"}
	}
	return nil
}

// ErrLockedAtCommit means that a commit has waited in vain for the lock of a node whose relationships it changes.
var ErrLockedAtCommit = apierror.Sentinel(apierror.Conflict, "the transaction changes relationships of a node that another transaction keeps locked, and was rolled back. Nothing was applied: begin again")

func (m readCommitted) beforeCommit(job *writequeue.Job) {
	began := time.Now()
	job.Locks = m.transaction.locks
	job.AwaitLocks = func(ctx context.Context) error { return m.awaitLocksOfCommit(ctx, began) }
}

// awaitLocksOfCommit waits for the nodes whose relationships the transaction has changed. Meanwhile the commit has not begun, so the
// transaction can be terminated. The wait ends well before ctx, so that the node of the client learns that nothing was applied.
func (m readCommitted) awaitLocksOfCommit(ctx context.Context, began time.Time) error {
	t := m.transaction
	patience := t.idleFor
	if deadline, limited := ctx.Deadline(); limited {
		patience = min(patience, deadline.Sub(began)*3/4)
	}
	waiting, cancel := context.WithDeadline(ctx, began.Add(patience))
	defer cancel()
	t.table.setCommitting(t, false)
	t.commitWaits.Store(true)
	defer t.commitWaits.Store(false)
	committer := noQuery{t.recheck}
	err := t.locks.Wait(waiting, committer)
	if err == nil {
		err = committer.Recheck()
	}
	switch open := t.table.setCommitting(t, true); {
	case !open:
		return t.explainRelease(lock.ErrReleased)
	case errors.As(err, new(*apierror.LockWaitError)) && ctx.Err() != nil && !t.id.Held: // its client may send it again
		return writequeue.ErrExpired
	case errors.As(err, new(*apierror.LockWaitError)):
		return ErrLockedAtCommit
	}
	return err
}

// noQuery is the lock.Waiter of a commit, which has no place among the running queries. Its keys count as its transaction's locks.
type noQuery struct{ recheck func() error }

func (q noQuery) Recheck() error {
	if q.recheck == nil {
		return nil
	}
	return q.recheck()
}

func (noQuery) Number() uint64 { return 0 }

func (noQuery) Block(*lock.Owner, int64) error { return nil }

func (noQuery) Unblock() {}
