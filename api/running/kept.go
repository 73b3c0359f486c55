package running

import "time"

// weighEvery is how often the versions that queries keep are measured.
const weighEvery = time.Second

// Version is a version of a database. It must be comparable.
type Version interface {
	// Bytes is the memory that nobody else accounts for. It grows as later writes replace the version's parts.
	Bytes() uint64
}

// Keep says that the query holds a version for as long as its client takes to read. That counts as its memory.
func (q *Query) Keep(v Version) { q.version.Store(&v) }

// weigh counts each kept version for the oldest query that holds it, and ends queries whose tenant holds too much.
func (t *Table) weigh() {
	counted := map[Version]bool{}
	for _, q := range t.all() {
		if v := q.version.Load(); v != nil && !counted[*v] {
			counted[*v] = true
			if err := t.hold(q, &q.kept, int64((*v).Bytes())); err != nil {
				q.context.cancel(err)
			}
		}
	}
}
