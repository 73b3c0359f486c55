package lane

import (
	"context"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// lane is the writing line of one place in one term.
type lane struct {
	set   *Lanes
	place fsm.Place
	term  uint64
	// alive ends when the lane is shut.
	alive context.Context
	end   context.CancelFunc
	locks *lock.Table // nil if locks are turned off

	mu      sync.Mutex // guards the three below
	queue   []*ticket
	working bool
	closed  bool

	// open says that all indexes of the place were whole once in this term; only the working goroutine touches it.
	open bool
	// sequence is the last stamp given; only the working goroutine touches it.
	sequence uint64
	// room is how many jobs the next batch may have; only the working goroutine touches it.
	room int
	// span is how long the next batch may be computed; only the working goroutine touches it.
	span time.Duration
	// summary is that of the last write; only the working goroutine touches it.
	summary lastSummary
	// free are the ids above those of all entities that were computed, by graph.EntityKind. It is set while no job is being
	// computed, and guarded by mu.
	free *[2]uint64
	// reserved are the ids above those given out in blocks. They belong to the working goroutine while free is nil, and are
	// guarded by mu otherwise.
	reserved [2]uint64
}

func newLane(set *Lanes, place fsm.Place, term uint64) *lane {
	alive, end := context.WithCancel(context.Background())
	l := &lane{set: set, place: place, term: term, alive: alive, end: end, room: maxBatchJobs, span: minBatchTime}
	if set.locks.Wait > 0 {
		l.locks = lock.NewTable(&set.locks)
	}
	return l
}

// push appends a ticket and gives the lane a worker when it has none. The lane is open: who pushes holds the lock under
// which lanes are shut.
func (l *lane) push(t *ticket) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) >= maxQueue {
		return ErrQueueFull
	}
	l.queue = append(l.queue, t)
	if !l.working {
		l.working = true
		l.set.workers.start(l.work)
	}
	return nil
}

// waiting takes what waits out of the queue, one ticket after another, while there is room. Whoever ranges over it has
// each ticket that it takes: room is asked for before, so none is taken that nobody would answer.
func (l *lane) waiting(hasRoom func() bool) iter.Seq[*ticket] {
	return func(take func(*ticket) bool) {
		for hasRoom() {
			t := l.pop()
			if t == nil || !take(t) {
				return
			}
		}
	}
}

// pop is for waiting alone.
func (l *lane) pop() *ticket {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		return nil
	}
	t := l.queue[0]
	l.queue[0] = nil
	l.queue = l.queue[1:]
	return t
}

// again puts tickets back at the front of the queue, in their order (R11). A closed lane answers them instead.
func (l *lane) again(tickets []*ticket) {
	l.mu.Lock()
	closed := l.closed
	if !closed {
		l.queue = slices.Concat(tickets, l.queue)
	}
	l.mu.Unlock()
	if closed {
		failAll(tickets, leader.ErrNotTaken)
	}
}

// remove takes a ticket that has not begun out of the queue.
func (l *lane) remove(t *ticket) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.Index(l.queue, t)
	if i < 0 {
		return false
	}
	l.queue = slices.Delete(l.queue, i, i+1)
	return true
}

func (l *lane) shut() {
	l.mu.Lock()
	l.closed = true
	queued := l.queue
	l.queue = nil
	l.mu.Unlock()
	l.end()
	if l.locks != nil {
		l.locks.Close(leader.ErrNotTaken)
	}
	failAll(queued, leader.ErrNotTaken)
}

// work runs batches until nothing waits. It is the only goroutine that computes for this place in this term.
func (l *lane) work() {
	for l.more() {
		l.batch()
	}
}

func (l *lane) batch() {
	b := l.compute()
	defer b.pinned.Release()
	if b.large != nil {
		b.large.end()
		return
	}
	began := time.Now()
	l.propose(b)
	l.settle(b)
	l.span = min(max(minBatchTime, 2*time.Since(began)), maxBatchTime)
}

// more tells whether work is left; when none is, the lane's worker leaves it.
func (l *lane) more() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.working = len(l.queue) > 0
	return l.working
}

// next gives the next stamp of this lane: (term, sequence), never rewound, never reused.
func (l *lane) next(applied graph.Stamp) graph.Stamp {
	if applied.Term == l.term && applied.Sequence > l.sequence {
		l.sequence = applied.Sequence
	}
	l.sequence++
	return graph.Stamp{Term: l.term, Sequence: l.sequence}
}

func failAll(tickets []*ticket, err error) {
	for _, t := range tickets {
		t.answer(Result{}, err)
	}
}
