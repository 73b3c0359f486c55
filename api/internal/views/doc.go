// Package views is the one place where a caller with a data role reaches data. Cache.Pin gives such a caller the view of its role
// (graph.View) in place of the database, and every other caller the database itself. docs/specs/views.md has the design.
//
//	pin.go      checks the role in the pinned version, and waits for a view of that version or a later one
//	cache.go    the entries: one for each role, and one for each set of attributes that the role reads
//	update.go   builds a view or lets it catch up, in the tenant's time slices and apart from any request
//	memory.go   measures views and the old versions that they keep, and drops the idle ones
//	share.go    reserves memory for views, and decides which are evicted
//
// Invariants: an entry serves only requests whose own version has the entry's rules, not paused; it has at most one update at a
// time; the entry of a role outlives those with attributes, which share its pages; the cache's lock is never held while the machine's
// apply lock is taken.
package views
