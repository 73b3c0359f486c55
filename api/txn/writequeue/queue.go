package writequeue

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// writeQueue runs the writes of one database in one Raft term, one after another.
type writeQueue struct {
	set   *Set
	place fsm.Place
	term  uint64
	// alive is cancelled when the write queue is closed.
	alive context.Context
	end   context.CancelFunc
	locks *lock.Table
	// batching holds one item while a batch is executed or in flight.
	batching chan struct{}

	mu      sync.Mutex // guards queue, working and closed
	queue   []*ticket
	working bool
	closed  bool

	// indexesReady records that the database's indexes have been built in this term. Only the worker goroutine uses it.
	indexesReady bool
	// refused means that Raft did not append a command of the last batch, although the term goes on.
	refused bool
	// sequence is the sequence number of the last version stamp issued. Only the worker goroutine uses it.
	sequence uint64
	// batchJobs is the maximum number of jobs in the next batch. Only the worker goroutine uses it.
	batchJobs int
	// batchTime is the maximum execution time of the next batch. Only the worker goroutine uses it.
	batchTime time.Duration
	// summary caches the encoded summary of the previous write. Only the worker goroutine uses it.
	summary lastSummary
	// lockOwners are pinned for the batch in flight. Only the worker goroutine uses it.
	lockOwners []*lock.Owner
	// free holds the lowest ids that no executed write has used, indexed by graph.EntityKind. It is nil while a batch
	// is executing. mu guards it.
	free *[2]uint64
	// reserved holds the lowest ids above all reserved blocks. The worker goroutine owns it while free is nil, and mu
	// guards it otherwise.
	reserved [2]uint64
}

func newWriteQueue(set *Set, place fsm.Place, term uint64) *writeQueue {
	alive, end := context.WithCancel(context.Background())
	l := &writeQueue{set: set, place: place, term: term, alive: alive, end: end, batching: make(chan struct{}, 1), batchJobs: maxBatchJobs, batchTime: minBatchTime}
	l.locks = lock.NewTable(&set.locks)
	l.locks.Obsolete = l.checkWritable
	return l
}

// push queues a ticket and starts a worker if the write queue has none. The caller holds Set.mu, so the write queue cannot be
// closed concurrently.
func (q *writeQueue) push(t *ticket) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.queue) >= maxQueue {
		return ErrQueueFull
	}
	q.queue = append(q.queue, t)
	if !q.working {
		q.working = true
		q.set.workers.start(q.work)
	}
	return nil
}

// dequeue yields queued tickets for as long as hasRoom returns true. The caller must answer or requeue every ticket
// that it receives. hasRoom is checked before a ticket is removed, so that none is dropped.
func (q *writeQueue) dequeue(hasRoom func() bool) iter.Seq[*ticket] {
	return func(take func(*ticket) bool) {
		for hasRoom() {
			t := q.pop()
			if t == nil || !take(t) {
				return
			}
		}
	}
}

// pop removes the first queued ticket, or returns nil. Only dequeue calls it.
func (q *writeQueue) pop() *ticket {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.queue) == 0 {
		return nil
	}
	t := q.queue[0]
	q.queue[0] = nil
	q.queue = q.queue[1:]
	return t
}

// requeue puts tickets back at the front of the queue, preserving their order (R11). If the write queue is closed, it fails
// them with leader.ErrNotTaken.
func (q *writeQueue) requeue(tickets []*ticket) {
	q.mu.Lock()
	closed := q.closed
	if !closed {
		q.queue = slices.Concat(tickets, q.queue)
	}
	q.mu.Unlock()
	if closed {
		failAll(tickets, leader.ErrNotTaken)
	}
}

// remove deletes a ticket from the queue. It returns false if the ticket is no longer queued.
func (q *writeQueue) remove(t *ticket) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.queue, t)
	if i < 0 {
		return false
	}
	q.queue = slices.Delete(q.queue, i, i+1)
	return true
}

func (q *writeQueue) close() {
	q.mu.Lock()
	q.closed = true
	queued := q.queue
	q.queue = nil
	q.mu.Unlock()
	q.end()
	q.locks.Close(leader.ErrNotTaken)
	failAll(queued, leader.ErrNotTaken)
}

// work processes batches until the queue is empty. It is the only goroutine that executes writes for this database in
// this term.
func (q *writeQueue) work() {
	for q.hasWork() {
		q.batching <- struct{}{}
		q.batch()
		<-q.batching
		if q.refused {
			q.refused = false
			select {
			case <-q.alive.Done():
			case <-time.After(refusedPause):
			}
		}
	}
}

// refusedPause is the wait before jobs are executed again that Raft has refused, as it does all through a leadership transfer.
// The end of the term ends the wait.
const refusedPause = 20 * time.Millisecond

func (q *writeQueue) batch() {
	defer q.unpinLocks()
	b := q.compute()
	defer b.pinned.Release()
	if b.large != nil {
		b.large.end()
		return
	}
	began := time.Now()
	q.propose(b)
	q.settle(b)
	q.batchTime = min(max(minBatchTime, 2*time.Since(began)), maxBatchTime)
}

// hasWork reports whether the queue holds any tickets. If it does not, the write queue is marked idle and its worker must
// return.
func (q *writeQueue) hasWork() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.working = len(q.queue) > 0
	return q.working
}

// nextStamp returns a new version stamp, a pair of term and sequence number. Stamps only increase and are never reused.
func (q *writeQueue) nextStamp(applied graph.VersionID) graph.VersionID {
	if applied.Term == q.term && applied.Sequence > q.sequence {
		q.sequence = applied.Sequence
	}
	q.sequence++
	return graph.VersionID{Term: q.term, Sequence: q.sequence}
}

func failAll(tickets []*ticket, err error) {
	for _, t := range tickets {
		t.answer(Result{}, err)
	}
}
