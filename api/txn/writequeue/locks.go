package writequeue

import (
	"cmp"
	"context"
	"errors"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// errLocked means that a job tried to write data that a transaction has locked. The job has no effect, and Run waits
// for the locks outside the write queue before it retries.
var errLocked = errors.New("a transaction has locked what the write changes")

// Locks returns a database's lock table for a term. It returns nil if locking is disabled or the write queues are not open for
// that term.
func (l *Set) Locks(term uint64, place fsm.Place) *lock.Table {
	if l.locks.Wait < 0 {
		return nil
	}
	return l.StrictLocks(term, place)
}

// StrictLocks is Locks for read committed, where locking cannot be disabled.
func (l *Set) StrictLocks(term uint64, place fsm.Place) *lock.Table {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term == 0 || l.term != term {
		return nil
	}
	return l.writeQueue(place).locks
}

// locksOf returns the owner of a job's locks, or nil if it takes none.
func (l *Set) locksOf(job *Job, one *writeQueue) *lock.Owner {
	switch {
	case job.Waiter == nil:
		return job.Locks
	case l.config.Machine.Registry().ReadCommitted(one.place.Tenant):
		return one.locks.Statement().Strict()
	case l.locks.Wait > 0:
		return one.locks.Statement()
	}
	return nil
}

// LockSettings returns the wait limit and the counters that all lock tables share.
func (l *Set) LockSettings() *lock.Settings { return &l.locks }

// Run executes a job in its database's write queue and waits for the result. It returns leader.ErrNotTaken unless this node is
// the leader of exactly the given term (R10).
//
// If ctx ends, a job that is still queued fails with ErrExpired, and a job that is executing fails with its query's
// error. A job that was already proposed, or depends on a write that was, fails with leader.ErrUnknownOutcome. A job
// that takes locks can also fail with the errors of lock.Owner.Wait or Job.AwaitLocks. Those also bound how often it runs.
func (l *Set) Run(ctx context.Context, term uint64, place fsm.Place, job *Job) (Result, error) {
	if job.Locks == nil {
		defer func() { job.locks.Release() }()
	}
	if phase.Recorded(ctx) { // the write queue would load the database outside of the request's span, and reports a failure itself
		if pinned, err := l.config.Machine.Pin(ctx, place.Tenant, place.Database); err == nil {
			pinned.Release()
		}
	}
	for {
		result, err := l.runOnce(ctx, term, place, job)
		if errors.Is(err, errNoRoomForEvents) && !job.withoutEvents {
			job.withoutEvents = true
			continue
		}
		if err != errLocked {
			return result, err
		}
		if job.Locks != nil {
			err = job.AwaitLocks(ctx)
		} else {
			err = job.locks.Wait(ctx, job.Waiter)
		}
		if err != nil {
			return Result{}, err
		}
	}
}

// checkWritable returns why no write of the write queue can be applied: its database was replaced or dropped, or its tenant has left.
func (q *writeQueue) checkWritable() error {
	registry := q.set.config.Machine.Registry()
	switch _, exists := registry.Account(q.place.Tenant); {
	case registry.Retained(q.place):
		return ErrReplaced
	case registry.CheckOwned(q.place.Tenant) != nil:
		return fsm.ErrTenantMoving
	case !exists || !registry.Has(q.place.Tenant, q.place.Database):
		return fsm.ErrDatabaseUnknown
	}
	return nil
}

// runLocking executes the job and acquires the locks for its changes. It returns errLocked if a transaction holds one
// of them. The locks stay until the end of the batch, even if the job's caller gives up: its write may still be applied.
func (q *writeQueue) runLocking(m *member, current *graph.Graph, draft *graph.Draft) error {
	job := m.ticket.job
	if job.locks == nil {
		return q.run(m, current, draft)
	}
	if !job.locks.Pin() {
		return lock.ErrReleased
	}
	q.lockOwners = append(q.lockOwners, job.locks)
	job.locked = false
	if job.Locks != nil { // the keys of a commit are known before it runs
		job.locks.BeginCommit()
		if err := job.tryLocks(); err != nil {
			return err
		}
		return q.run(m, current, draft)
	}
	job.locks.BeginOn(draft)
	err := q.run(m, current, draft)
	switch {
	case job.locked: // a part of a large write hit a lock; the query may have wrapped or replaced that error
		return errLocked
	case job.locks.IsStrict() && (isViolation(err) || errors.As(err, new(*cypher.Error))): // it may not fail on what the holder commits
		return cmp.Or(job.tryLocks(), err)
	case err != nil:
		return err
	}
	return job.tryLocks()
}

// unpinLocks ends a batch for the owners of its locks.
func (q *writeQueue) unpinLocks() {
	for _, owner := range q.lockOwners {
		owner.Unpin()
	}
	q.lockOwners = nil
}

// tryLocks acquires the locks for the job's changes so far, without waiting. It returns errLocked if a transaction
// holds one of them.
func (j *Job) tryLocks() error {
	if j.locks == nil || j.locks.Try() {
		return nil
	}
	j.locked = true
	return errLocked
}
