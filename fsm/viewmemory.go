package fsm

import "sync/atomic"

// viewAccount is the part of the budget that the views of data roles take. Their cache is above this package.
type viewAccount struct {
	bytes atomic.Uint64
	// evictOne is nil until there is a cache.
	evictOne atomic.Pointer[func() bool]
}

// ViewMemory accounts for the views of data roles in a machine's memory budget.
type ViewMemory struct{ residency *GraphCache }

// Views returns the account of the views.
func (r *GraphCache) Views() ViewMemory { return ViewMemory{r} }

// EvictBy sets the function that evicts one view, and reports whether there was one. It is called before any database is
// evicted, under the lock of Apply. So its owner must not hold a lock that it needs while calling Reserve or Pinned.Release.
func (v ViewMemory) EvictBy(evictOne func() bool) { v.residency.views.evictOne.Store(&evictOne) }

// Bytes returns the memory that views take or have reserved.
func (v ViewMemory) Bytes() uint64 { return v.residency.views.bytes.Load() }

// Reserve accounts for more memory of views, and reports whether there was room. It evicts other views first, and then
// tenants that nobody uses.
func (v ViewMemory) Reserve(more uint64) bool {
	r := v.residency
	if !r.fits(more) {
		r.env.apply.Lock()
		defer r.env.apply.Unlock()
		if !r.makeRoom(more) {
			return false
		}
	}
	r.views.bytes.Add(more)
	return true
}

// ReserveFree is Reserve, but evicts nothing.
func (v ViewMemory) ReserveFree(more uint64) bool {
	fits := v.residency.fits(more)
	if fits {
		v.residency.views.bytes.Add(more)
	}
	return fits
}

// Recount replaces accounted bytes of views by others. It never blocks, and evicts nothing.
func (v ViewMemory) Recount(before, after uint64) {
	v.residency.views.bytes.Add(after - before)
	if after < before {
		v.residency.wake()
	}
}

// evictFor evicts views until this many more bytes fit, and reports whether they do. The caller holds apply.
func (v ViewMemory) evictFor(more uint64) bool {
	evictOne := v.residency.views.evictOne.Load()
	for !v.residency.fits(more) {
		if evictOne == nil || !(*evictOne)() {
			return false
		}
	}
	return true
}
