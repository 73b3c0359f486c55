package lane

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/fsm"
)

// errLocked is the answer to a job that would write what a transaction has locked. Nothing of it takes effect, and Run waits for the
// locks outside of the lane.
var errLocked = errors.New("a transaction has locked what the write changes")

// Locks returns the lock table of a place in a term; nil if locks are turned off, or if the lanes are not open for the term.
func (l *Lanes) Locks(term uint64, place fsm.Place) *lock.Table {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term == 0 || l.term != term {
		return nil
	}
	return l.lane(place).locks
}

// LockSettings returns the bound and the counts of all lock tables.
func (l *Lanes) LockSettings() *lock.Settings { return &l.locks }

// Run runs a job in its place's lane and waits for its answer. term is the term the request is meant for: a node takes
// it only while it leads exactly that term (R10), else leader.ErrNotTaken. At the deadline of ctx a job that has not begun is
// withdrawn (ErrExpired), and one that is computed ends with what its query says of it; one that is in the log, or must
// wait for what is, is leader.ErrUnknownOutcome. A job with a Waiter may also fail as lock.Owner.Wait does.
func (l *Lanes) Run(ctx context.Context, term uint64, place fsm.Place, job *Job) (Result, error) {
	defer func() { job.locks.Release() }()
	for {
		result, err := l.runOnce(ctx, term, place, job)
		if err != errLocked {
			return result, err
		}
		if err := job.locks.Wait(ctx, job.Waiter); err != nil {
			return Result{}, err
		}
	}
}

// tryLocks takes the locks for what a job has written so far. The error is errLocked.
func (j *Job) tryLocks() error {
	if j.locks == nil || j.locks.Try() {
		return nil
	}
	j.locked = true
	return errLocked
}
