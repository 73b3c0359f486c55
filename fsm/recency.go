package fsm

import (
	"cmp"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/internal/ordered"
)

// recency keeps the tenants in memory in least recently used order. To avoid a lock, a request only timestamps its
// tenant and pushes it on a lock-free stack, at most once. The stack is drained into the ordered set when the order is
// needed, so idle tenants cost nothing. It is safe for concurrent use.
type recency struct {
	clock atomic.Uint64                // advances when a tenant is used that was not the last one used
	moved atomic.Pointer[tenantMemory] // top of the stack of tenants that were used since they were ranked

	mu    sync.Mutex // guards order and each tenantMemory's rank; taken after the machine's apply lock
	order ordered.Set[*tenantMemory]
}

// rank is a tenant's sort key in the LRU order: the time of its last use, then its number.
type rank struct{ used, number uint64 }

func (r *recency) init() {
	r.clock.Store(1) // a timestamp of 0 means never used
	r.order = ordered.NewSet(usedEarlier)
}

func usedEarlier(a, b *tenantMemory) bool {
	return cmp.Or(cmp.Compare(a.rank.used, b.rank.used), cmp.Compare(a.rank.number, b.rank.number)) < 0
}

// use marks a tenant as the last one used. The clock only moves if another tenant was used meanwhile, so readers of one
// tenant do not write to a shared cache line.
func (r *recency) use(memory *tenantMemory) {
	if memory.used.Load() == r.clock.Load() {
		return
	}
	r.stamp(memory, r.clock.Add(1))
}

// stamp sets the time of a tenant's last use.
func (r *recency) stamp(memory *tenantMemory, used uint64) {
	memory.used.Store(used)
	if memory.stacked.Swap(true) {
		return
	}
	for {
		memory.below = r.moved.Load()
		if r.moved.CompareAndSwap(memory.below, memory) {
			return
		}
	}
}

// add inserts a tenant into the LRU order when its first database enters memory.
func (r *recency) add(number uint64, memory *tenantMemory) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.take(memory)
	memory.rank = rank{memory.used.Load(), number}
	r.order.Set(memory)
}

func (r *recency) remove(memory *tenantMemory) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.take(memory)
}

// take removes a tenant from the LRU order and reports whether it was there. It compares pointers, because an entry
// from a replaced store may have the same sort key as the current one. The caller holds mu.
func (r *recency) take(memory *tenantMemory) bool {
	if found, _ := r.order.Get(memory); found != memory {
		return false
	}
	r.order.Delete(memory)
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
func (r *recency) oldestFirst(visit func(number uint64, memory *tenantMemory) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rerank()
	r.order.Scan(func(memory *tenantMemory) bool { return visit(memory.rank.number, memory) })
}

func (r *recency) newestFirst(visit func(number uint64) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rerank()
	r.order.Reverse(func(memory *tenantMemory) bool { return visit(memory.rank.number) })
}

// rerank moves the recently used tenants from the stack to their new positions in the LRU order. The caller holds mu.
func (r *recency) rerank() {
	for next := r.moved.Swap(nil); next != nil; {
		memory := next
		next = memory.below
		memory.below = nil
		memory.stacked.Store(false) // before used is read, so that a later use stacks it again
		if r.take(memory) {
			memory.rank.used = memory.used.Load()
			r.order.Set(memory)
		}
	}
}
