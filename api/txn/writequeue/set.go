package writequeue

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Limits of a write queue and its batches. A batch ends when the queue is empty, at maxBatchBytes, at maxBatchJobs, or
// after executing for twice as long as the previous batch took to commit, clamped to minBatchTime and maxBatchTime
// (R7). The time limit follows the commit latency because a job that misses a batch waits for a whole commit.
const (
	maxQueue      = 4096
	maxBatchJobs  = 1024
	maxBatchBytes = 4 << 20
	minBatchTime  = 2 * time.Millisecond
	maxBatchTime  = 10 * time.Millisecond
)

// Config holds the dependencies and settings of Set.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	// Running accounts for the jobs that have an Owner.
	Running *running.Table
	Logger  *slog.Logger
	// NowMs returns the wall clock in Unix milliseconds. It is the timestamp of the commands that this leader proposes
	// (R29).
	NowMs func() int64
	// LockWait limits how long a statement waits for locks. Zero selects lock.DefaultWait, and a negative value
	// disables locking. Neither applies at read committed.
	LockWait time.Duration
}

// Set holds the write queues of all databases for the Raft term that this node leads. It is safe for concurrent use.
type Set struct {
	config Config
	began  time.Time
	// proposed is the time of the last proposed batch of ordinary writes, in nanoseconds since began. Large writes use
	// it to detect contention.
	proposed atomic.Int64
	locks    lock.Settings
	// changingIDForm has the ids of the tenants for which ChangeIDForm is running.
	changingIDForm sync.Map
	// replacing has the places of the databases that are being replaced.
	replacing sync.Map
	// backlog keeps the tenants from writing faster than followers apply.
	backlog backlog

	mu          sync.Mutex // guards the fields below
	term        uint64     // 0 while this node is not the leader
	workers     *workers
	writeQueues map[fsm.Place]*writeQueue
	inFlight    map[idempotencyScope]*ticket
	goroutines  sync.WaitGroup
}

// idempotencyScope identifies an idempotency key. Keys are unique within a tenant (R10).
type idempotencyScope struct {
	tenant tenancy.ID
	key    string
}

// New returns a set of write queues that rejects all jobs until Open is called.
func New(config Config) *Set {
	return &Set{config: config, began: time.Now(), locks: lock.Settings{Wait: cmp.Or(config.LockWait, lock.DefaultWait)}}
}

// Open starts accepting jobs for a term. Call it only after this node has become leader and has applied the term's
// TermStart command (R1).
func (l *Set) Open(term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.term == term {
		return
	}
	l.closeLocked()
	l.term, l.workers = term, newWorkers(&l.goroutines)
	l.writeQueues = map[fsm.Place]*writeQueue{}
	l.inFlight = map[idempotencyScope]*ticket{}
}

// Close stops accepting jobs. Queued jobs fail with leader.ErrNotTaken, and jobs that were already proposed still wait
// for their outcome (R2, R10).
func (l *Set) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closeLocked()
}

// Wait blocks until all goroutines of closed write queues have exited.
func (l *Set) Wait() { l.goroutines.Wait() }

// closeLocked closes all write queues of the current term. The caller holds mu.
func (l *Set) closeLocked() {
	for _, one := range l.writeQueues {
		one.close()
	}
	if l.workers != nil {
		l.workers.close()
	}
	l.term = 0
	l.workers = nil
	l.writeQueues = nil
	l.inFlight = nil
}

// Term returns the Raft term for which the write queues accept jobs, or 0 if they are closed.
func (l *Set) Term() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.term
}

// runOnce queues a job and waits for its result. It returns errLocked instead of waiting for locks.
func (l *Set) runOnce(ctx context.Context, term uint64, place fsm.Place, job *Job) (Result, error) {
	for {
		t, first, err := l.enqueue(ctx, term, place, job)
		if err != nil {
			return Result{}, err
		}
		if first {
			return l.await(ctx, place, t)
		}
		select { // a write with the same idempotency key is in progress: wait for it, then retry to read its record
		case <-t.done:
		case <-ctx.Done():
			return Result{}, leader.ErrUnknownOutcome
		}
	}
}

func (l *Set) await(ctx context.Context, place fsm.Place, t *ticket) (Result, error) {
	defer l.clearInFlight(place.Tenant, t)
	select {
	case <-t.done:
	case <-ctx.Done():
		if l.withdraw(place, t) {
			t.answer(Result{}, ErrExpired)
		} else {
			select { // an executing job notices the cancellation itself, and fails without effect
			case <-t.done:
			case <-t.proposed:
				t.waitFor(t.job.Patience)
				t.answer(Result{}, leader.ErrUnknownOutcome)
			}
		}
		<-t.done
	}
	return t.result, t.err
}

// enqueue adds the job to its database's queue. If a write with the same idempotency key is already in progress, it
// returns that write's ticket instead, with first set to false.
func (l *Set) enqueue(ctx context.Context, term uint64, place fsm.Place, job *Job) (t *ticket, first bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if term == 0 || l.term != term {
		return nil, false, leader.ErrNotTaken
	}
	if job.Idempotency != nil {
		if other, ok := l.inFlight[idempotencyScope{place.Tenant, job.Idempotency.Key}]; ok {
			return other, false, nil
		}
	}
	t = newTicket(ctx, job)
	one := l.writeQueue(place)
	if job.locks == nil {
		job.locks = l.locksOf(job, one)
	}
	if err := one.push(t); err != nil {
		return nil, false, err
	}
	if job.Idempotency != nil {
		l.inFlight[idempotencyScope{place.Tenant, job.Idempotency.Key}] = t
	}
	return t, true, nil
}

// writeQueue returns a database's write queue, creating it if necessary. The caller holds mu.
func (l *Set) writeQueue(place fsm.Place) *writeQueue {
	one, ok := l.writeQueues[place]
	if !ok {
		one = newWriteQueue(l, place, l.term)
		l.writeQueues[place] = one
	}
	return one
}

func (l *Set) clearInFlight(tenant tenancy.ID, t *ticket) {
	if t.job.Idempotency == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	id := idempotencyScope{tenant, t.job.Idempotency.Key}
	if l.inFlight[id] == t {
		delete(l.inFlight, id)
	}
}

func (l *Set) withdraw(place fsm.Place, t *ticket) bool {
	l.mu.Lock()
	one := l.writeQueues[place]
	l.mu.Unlock()
	return one != nil && one.remove(t)
}

// Queued returns the number of writes in a database's queue, excluding the batch in flight.
func (l *Set) Queued(place fsm.Place) int {
	l.mu.Lock()
	one := l.writeQueues[place]
	l.mu.Unlock()
	if one == nil {
		return 0
	}
	one.mu.Lock()
	defer one.mu.Unlock()
	return len(one.queue)
}
