package fsm

import "sync/atomic"

// viewMemory is the part of the budget that the views of data roles take. Their cache is above this package.
type viewMemory struct {
	bytes atomic.Uint64
	// evictOne is nil until there is a cache.
	evictOne atomic.Pointer[func() bool]
}

// EvictViewsBy sets the function that evicts one view, and reports whether there was one. It is called before any database is
// evicted, under the lock of Apply. So its owner must not hold a lock that it needs while calling ReserveForViews or Pinned.Release.
func (r *Residency) EvictViewsBy(evictOne func() bool) { r.views.evictOne.Store(&evictOne) }

// ViewBytes returns the memory that views take or have reserved.
func (r *Residency) ViewBytes() uint64 { return r.views.bytes.Load() }

// ReserveForViews accounts for more memory of views, and reports whether there was room. It evicts other views first, and then
// tenants that nobody uses.
func (r *Residency) ReserveForViews(more uint64) bool {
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

// RecountViews replaces accounted bytes of views by others. It never blocks, and evicts nothing.
func (r *Residency) RecountViews(before, after uint64) {
	r.views.bytes.Add(after - before)
	if after < before {
		r.wake()
	}
}

// evictViews evicts views until this many more bytes fit, and reports whether they do. The caller holds apply.
func (r *Residency) evictViews(more uint64) bool {
	evictOne := r.views.evictOne.Load()
	for !r.fits(more) {
		if evictOne == nil || !(*evictOne)() {
			return false
		}
	}
	return true
}
