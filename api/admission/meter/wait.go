package meter

import (
	"math"
	"sync"
	"sync/atomic"
	"time"
)

// A request for which this node has no token or quota waits for the leader. This does not mean that the tenant is near
// its limits, so the more headroom the tenant has, the more of its requests may wait, and the longer. Further requests
// are rejected immediately, so that one tenant cannot occupy all of the node's request slots.
const (
	// At least minWaiting requests of a tenant may wait on this node, and at most maxWaiting, which is the number of
	// requests that the node can run and queue.
	minWaiting, maxWaiting = 64, 512
	// shortWait and longWait are the timeouts of a request that waits for the leader. longWait outlasts an election and
	// the expiry of the nodes' consent to the old leader.
	shortWait, longWait = time.Second, 3 * time.Second
)

// headroom is the number of requests that a tenant's limit could admit right now: its burst, or its remaining monthly
// quota.
type headroom uint64

func (h headroom) maxWaiters() int64 { return int64(min(max(h, minWaiting), maxWaiting)) }

func (h headroom) timeout() time.Duration {
	if h > minWaiting {
		return longWait
	}
	return shortWait
}

// unitsLeft returns the tenant's remaining monthly quota, as far as this node knows.
func (t *Tenant) unitsLeft(write bool) headroom {
	s := t.QuotaStatus()
	left := uint64(math.MaxUint64)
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

// waiters counts a tenant's requests that are waiting for tokens or quota, and wakes them when the node gets more.
type waiters struct {
	count   atomic.Int64
	mu      sync.Mutex
	changed chan struct{} // closed by the next wake; nil while no request waits; guarded by mu
}

// enter registers a waiting request, or returns false if too many are waiting already. If it returns true, the caller
// must call leave.
func (w *waiters) enter(capacity headroom) bool {
	if w.count.Add(1) > capacity.maxWaiters() {
		w.count.Add(-1)
		return false
	}
	return true
}

func (w *waiters) leave() { w.count.Add(-1) }

// next returns a channel that is closed by the next call of wake.
func (w *waiters) next() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.changed
}

// wake wakes all waiting requests, so that they check again for tokens or quota.
func (w *waiters) wake() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}
