package running

import "time"

// measureInterval is how often the memory of the graph versions pinned by queries is measured.
const measureInterval = time.Second

// Version is an immutable version of a graph that a query keeps in memory. Its dynamic type must be comparable.
type Version interface {
	// Bytes returns the memory that only this version retains. It grows as later writes replace data that the version
	// shared with the current graph.
	Bytes() uint64
}

// PinVersion records that the query retains a graph version until its client has read all rows. The version's memory is
// charged to the query.
func (q *Query) PinVersion(v Version) { q.version.Store(&v) }

// chargePinnedVersions charges each pinned graph version to the oldest query that retains it, and cancels queries whose
// tenant is then over its memory share.
func (t *Table) chargePinnedVersions() {
	counted := map[Version]bool{}
	for _, q := range t.all() {
		if v := q.version.Load(); v != nil && !counted[*v] {
			counted[*v] = true
			if err := t.setMemory(q, &q.pinned, int64((*v).Bytes())); err != nil {
				q.context.cancel(err)
			}
		}
	}
}
