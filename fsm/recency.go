package fsm

import (
	"cmp"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/internal/ordered"
)

// recency orders the tenants in memory by their last use. A request must not take a lock to record its use, so it only
// stamps its tenant and, once, pushes it on a stack. Whoever needs the order first moves the stacked tenants to their
// new positions: that costs nothing for the tenants that were not used. Safe for concurrent use.
type recency struct {
	clock atomic.Uint64             // advances when a tenant is used that was not the last one used
	moved atomic.Pointer[residence] // top of the stack of tenants that were used since they were ranked

	mu    sync.Mutex // guards order and each residence's rank; taken after the machine's apply lock
	order ordered.Set[*residence]
}

// rank is a tenant's position in the order.
type rank struct{ used, number uint64 }

func (r *recency) init() {
	r.clock.Store(1) // 0 is a tenant that was never used
	r.order = ordered.NewSet(usedEarlier)
}

func usedEarlier(a, b *residence) bool {
	return cmp.Or(cmp.Compare(a.rank.used, b.rank.used), cmp.Compare(a.rank.number, b.rank.number)) < 0
}

// use marks a tenant as the last one used. The clock only moves if another tenant was used meanwhile, so readers of one
// tenant do not write to a shared cache line.
func (r *recency) use(home *residence) {
	if home.used.Load() == r.clock.Load() {
		return
	}
	home.used.Store(r.clock.Add(1))
	if home.stacked.Swap(true) {
		return
	}
	for {
		home.below = r.moved.Load()
		if r.moved.CompareAndSwap(home.below, home) {
			return
		}
	}
}

// add enters a tenant that has begun to take memory.
func (r *recency) add(number uint64, home *residence) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.take(home)
	home.rank = rank{home.used.Load(), number}
	r.order.Set(home)
}

func (r *recency) remove(home *residence) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.take(home)
}

// take removes a tenant and reports whether it was in the order. A tenant of a replaced store may have the rank of its
// successor. The caller holds mu.
func (r *recency) take(home *residence) bool {
	if found, _ := r.order.Get(home); found != home {
		return false
	}
	r.order.Delete(home)
	return true
}

func (r *recency) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.order.Clear()
}

func (r *recency) len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.order.Len()
}

// oldestFirst and newestFirst visit the tenants until visit returns false. It must not call other methods of r.
func (r *recency) oldestFirst(visit func(number uint64, home *residence) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rerank()
	r.order.Scan(func(home *residence) bool { return visit(home.rank.number, home) })
}

func (r *recency) newestFirst(visit func(number uint64) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rerank()
	r.order.Reverse(func(home *residence) bool { return visit(home.rank.number) })
}

// rerank empties the stack. The caller holds mu.
func (r *recency) rerank() {
	for next := r.moved.Swap(nil); next != nil; {
		home := next
		next, home.below = home.below, nil
		home.stacked.Store(false) // before used is read, so that a later use stacks it again
		if r.take(home) {
			home.rank.used = home.used.Load()
			r.order.Set(home)
		}
	}
}
