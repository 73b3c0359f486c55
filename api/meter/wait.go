package meter

import (
	"math"
	"sync"
	"sync/atomic"
	"time"
)

// A request that this node holds nothing for waits for the leader. That says nothing about its tenant's limits, so the
// further away those are, the more requests may wait, and the longer. Others are refused at once, so that one tenant cannot
// occupy all request slots.
const (
	// fewWaiting requests of any tenant may wait on this node; maxWaiting are as many as may run and queue here.
	fewWaiting, maxWaiting = 64, 512
	// patience is how long they wait. longPatience outlasts an election, and the consent that the old leader had.
	patience, longPatience = time.Second, 3 * time.Second
)

// headroom is how many requests a tenant's limit would admit at once: its burst, or what is left of its period.
type headroom uint64

func (h headroom) waiting() int64 { return int64(min(max(h, fewWaiting), maxWaiting)) }

func (h headroom) patience() time.Duration {
	if h > fewWaiting {
		return longPatience
	}
	return patience
}

// unitsLeft returns the headroom of the period, as far as this node knows.
func (t *Tenant) unitsLeft(write bool) headroom {
	s, left := t.Standing(), uint64(math.MaxUint64)
	if s.Terms == nil {
		return headroom(left)
	}
	if limit, limited := s.Requests.Number(); limited {
		left = minus(limit, s.UsedRequests)
	}
	if limit, limited := s.Writes.Number(); limited && write {
		left = min(left, minus(limit, s.UsedWrites))
	}
	return headroom(left)
}

// waits lets requests wait until a tenant holds more.
type waits struct {
	count   atomic.Int64
	mu      sync.Mutex
	changed chan struct{} // guarded by mu; closed by the next change; nil while nobody waits
}

// enter returns false if too many requests are waiting; otherwise leave must follow.
func (w *waits) enter(room headroom) bool {
	if w.count.Add(1) > room.waiting() {
		w.count.Add(-1)
		return false
	}
	return true
}

func (w *waits) leave() { w.count.Add(-1) }

// next returns a channel that the next change closes.
func (w *waits) next() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.changed
}

// wake wakes the waiting requests.
func (w *waits) wake() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}
