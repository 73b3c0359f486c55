// Package views is the one place where a caller with a data role reaches data. Cache.Pin gives such a caller the view of its role
// (graph.View) in place of the database, and every other caller the database itself. docs/specs/views.md has the design.
//
//	pin.go      checks the role in the pinned version, and waits for a view of that version or a later one
//	cache.go    the entries: one for each role, and one for each set of attributes that the role reads
//	update.go   builds a view or lets it catch up, in the tenant's time slices and apart from any request
//	memory.go   measures views and the old versions that they keep, and drops the idle ones
//	share.go    reserves memory for views, and decides which are evicted
//
// Views are cached by database, role and the attributes that the role reads. Other rules, other indexes or a new load of
// the database need a new build. One update serves all requests that wait for it, and a database has at most 16 updates at
// a time.
//
// Views, their columns and the old source pages that they keep count towards memory.budget, and an update reserves memory
// as it grows. Room is made first from the views that no update needs, the least recently used first, and then from idle
// tenants. A database beyond its share evicts only its own views, and loses its views first, even those that are being
// built.
//
// The views of single users each have their own search indexes, so together they would take more memory than the database.
// Those with up to 1,000 entities of their own are quick to build again, and are evicted while all views of the database
// take more than the database does. The 500 that were used last are exempt.
//
// Invariants: an entry serves only requests whose own version has the entry's rules, not paused; it has at most one update at a
// time; the entry of a role outlives those with attributes, which share its pages; the cache's lock is never held while the machine's
// apply lock is taken.
package views
