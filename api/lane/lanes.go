package lane

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Bounds of a lane. A batch closes when nothing waits, at maxBatchBytes, at maxBatchJobs, or when it has run for twice as
// long as the last one took to commit, within minBatchTime and maxBatchTime (R7): what it leaves waits for a whole commit.
const (
	maxQueue      = 4096
	maxBatchJobs  = 1024
	maxBatchBytes = 4 << 20
	minBatchTime  = 2 * time.Millisecond
	maxBatchTime  = 10 * time.Millisecond
)

// Config is what lanes stand on.
type Config struct {
	Machine *fsm.Machine
	Node    *raft.Node
	Logger  *slog.Logger
	// NowMs returns the host's wall clock in milliseconds: log time as this leader proposes it (R29).
	NowMs func() int64
	// LockWait bounds a statement's wait for locks; 0 = lock.DefaultWait, negative = no locks are taken.
	LockWait time.Duration
}

// Lanes holds the lanes of the term that this node leads. Safe for concurrent use.
type Lanes struct {
	config Config
	began  time.Time
	// proposed is when an ordinary write was last proposed, in nanoseconds since began.
	proposed atomic.Int64
	locks    lock.Settings

	mu       sync.Mutex // guards all below
	term     uint64     // 0 while not leading
	workers  *workers
	lanes    map[fsm.Place]*lane
	inFlight map[idempotencyScope]*ticket
	owned    sync.WaitGroup
}

// idempotencyScope is the scope of a client's idempotency key (R10).
type idempotencyScope struct {
	tenant tenancy.ID
	key    string
}

// New returns lanes that are closed until Open.
func New(config Config) *Lanes {
	return &Lanes{config: config, began: time.Now(), locks: lock.Settings{Wait: cmp.Or(config.LockWait, lock.DefaultWait)}}
}

// Open opens lanes for a term that this node leads and whose TermStart its machine has applied (R1).
func (l *Lanes) Open(term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.term == term {
		return
	}
	l.shut()
	l.term, l.workers = term, newWorkers(&l.owned)
	l.lanes = map[fsm.Place]*lane{}
	l.inFlight = map[idempotencyScope]*ticket{}
}

// Close ends the term's lanes: what waits in a queue did not happen; what is in the log is waited for (R2, R10).
func (l *Lanes) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shut()
}

// Wait returns when every goroutine of closed lanes has ended.
func (l *Lanes) Wait() { l.owned.Wait() }

// shut needs mu.
func (l *Lanes) shut() {
	for _, one := range l.lanes {
		one.shut()
	}
	if l.workers != nil {
		l.workers.close()
	}
	l.term, l.workers, l.lanes, l.inFlight = 0, nil, nil, nil
}

// Term returns the term that the lanes are open for, 0 while they are closed.
func (l *Lanes) Term() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.term
}

// runOnce runs a job in its lane, without waiting for locks.
func (l *Lanes) runOnce(ctx context.Context, term uint64, place fsm.Place, job *Job) (Result, error) {
	for {
		t, first, err := l.enqueue(ctx, term, place, job)
		if err != nil {
			return Result{}, err
		}
		if first {
			return l.await(ctx, place, t)
		}
		select { // the key is in flight: wait for the first, then ask again and find its record
		case <-t.done:
		case <-ctx.Done():
			return Result{}, leader.ErrUnknownOutcome
		}
	}
}

func (l *Lanes) await(ctx context.Context, place fsm.Place, t *ticket) (Result, error) {
	defer l.landed(place.Tenant, t)
	select {
	case <-t.done:
	case <-ctx.Done():
		if l.withdraw(place, t) {
			t.answer(Result{}, ErrExpired)
		} else {
			select { // while it is computed, it sees its context itself, and did not happen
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

// enqueue puts the job in its lane's queue. first is false when another request with the same key is in flight: t is
// then that one's ticket.
func (l *Lanes) enqueue(ctx context.Context, term uint64, place fsm.Place, job *Job) (t *ticket, first bool, err error) {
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
	one := l.lane(place)
	if job.Waiter != nil && job.locks == nil && one.locks != nil {
		job.locks = one.locks.Statement()
	}
	if err := one.push(t); err != nil {
		return nil, false, err
	}
	if job.Idempotency != nil {
		l.inFlight[idempotencyScope{place.Tenant, job.Idempotency.Key}] = t
	}
	return t, true, nil
}

// lane needs mu.
func (l *Lanes) lane(place fsm.Place) *lane {
	one, ok := l.lanes[place]
	if !ok {
		one = newLane(l, place, l.term)
		l.lanes[place] = one
	}
	return one
}

func (l *Lanes) landed(tenant tenancy.ID, t *ticket) {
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

func (l *Lanes) withdraw(place fsm.Place, t *ticket) bool {
	l.mu.Lock()
	one := l.lanes[place]
	l.mu.Unlock()
	return one != nil && one.remove(t)
}
