package fsm

import "slices"

// A tenant that is in use is never evicted, so the databases that a restore has replaced leave memory by themselves.
// This is local to the node, and does not affect what Apply decides.

// unloadAfterMs is how long a replaced database stays in memory, in elapsed time, for the requests that found it just before
// the swap.
const unloadAfterMs = 5000

// unloading is a retained database that may be in memory.
type unloading struct {
	database *database
	dueMs    int64 // 0 until the next commit tells the time
}

// unloadLater schedules a retained database to leave memory. The caller holds apply.
func (r *GraphCache) unloadLater(d *database) {
	if !slices.ContainsFunc(r.unloading, func(u unloading) bool { return u.database == d }) {
		r.unloading = append(r.unloading, unloading{database: d})
	}
}

// unloadDue removes from memory the retained databases whose time has come. The caller holds apply, between batches.
func (r *GraphCache) unloadDue(nowMs int64) {
	for i := range r.unloading {
		if u := &r.unloading[i]; u.dueMs == 0 {
			u.dueMs = nowMs + unloadAfterMs
		}
	}
	r.unloadRetained(nowMs)
}

// unloadRetained removes from memory the retained databases that are due at an elapsed time. Readers that hold a version keep
// it. The caller holds apply, between batches.
func (r *GraphCache) unloadRetained(nowMs int64) {
	r.unloading = slices.DeleteFunc(r.unloading, func(u unloading) bool {
		if u.dueMs > nowMs {
			return false
		}
		d := u.database
		if t, ok := r.tenant(d.place.tenant.Number()); ok && t.isRetained(d.Number) && d.loading == nil {
			d.published.Store(d.published.Load().cold())
			r.account(d, 0)
		}
		return true
	})
}

// sharesMemory reports whether another database of a tenant must fit into memory together with d. Live databases need no
// room for a set. A set is prepared while all live databases are served, and a retained one stands in for those that it
// would replace.
func (t *tenant) sharesMemory(d, other *database) bool {
	own := t.setOf(d.Number)
	others := t.setOf(other.Number)
	if others != nil {
		return own == others
	}
	return own == nil || !own.Retained() || !own.replaces(other)
}
