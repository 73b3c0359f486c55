package fsm

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Tenants take turns at building indexes, so that one tenant's long or many builds do not delay another's. Each build is a coroutine that
// returns at its pauses, and the one that has had the least time goes on.
//
// An example: a tenant's vector index takes ten minutes. A neighbour's index that takes a second alone is complete after two.

// maxPinnedBuilds bounds the tenants that cannot be evicted because their indexes are being built. Further builds do not wait for these:
// each pins its tenant only during its turns, and ends if the tenant was evicted in between. The next load then begins it again.
const maxPinnedBuilds = 16

// errBuildAbandoned ends a build whose result nobody will take.
var errBuildAbandoned = errors.New("the build of indexes was abandoned")

// indexQueue lists the in-memory databases that have unbuilt indexes.
type indexQueue struct {
	databases []*database   // guarded by the apply lock
	changed   atomic.Bool   // set when a database is added or dropped, so that a running BuildIndexes need not take that lock to find out
	work      chan struct{} // signalled when a database is added
}

// queueIndexBuild queues a database for BuildIndexes if its in-memory version g has unbuilt indexes. The caller holds
// apply.
func (q *indexQueue) queueIndexBuild(d *database, g *graph.Graph) {
	if g == nil || !g.Schema().Unbuilt(graph.NeedAll) || d.unbuildable.Load() != nil || slices.Contains(q.databases, d) {
		return
	}
	q.databases = append(q.databases, d) // bounded by the number of databases
	q.changed.Store(true)
	select {
	case q.work <- struct{}{}:
	default: // a signal is already pending
	}
}

// queueTenant queues the builds that a tenant's suspension has ended. The caller holds apply.
func (q *indexQueue) queueTenant(t *tenant) {
	for _, d := range t.databases {
		if shown := d.published.Load(); shown != nil {
			q.queueIndexBuild(d, shown.graph)
		}
	}
}

// IndexWork returns a channel that is signalled when BuildIndexes may have work to do.
func (x *Indexer) IndexWork() <-chan struct{} { return x.unbuilt.work }

// indexBuild is the build of one database's indexes.
type indexBuild struct {
	database *database
	resume   func() (hurried, unfinished bool) // runs it up to its next pause
	stop     func()
	dropped  bool // its database is gone, or was evicted
	pinned   bool // its tenant stays in memory between its turns
	// evictions is that of its database when it began.
	evictions uint64
	used      time.Duration // by its turns, and their pauses
	// excessBytes is the memory that it takes beyond the estimate that is accounted for.
	excessBytes uint64
}

// indexBuilds are the builds in progress during a call of BuildIndexes.
type indexBuilds struct {
	*Indexer
	running []*indexBuild
	pinned  int // how many of them
	buffers graph.BuildBuffers
}

// BuildIndexes builds the missing indexes of in-memory databases. It runs on the caller's goroutine, concurrently with Apply (R19). If
// pause returns an error, the next call restarts the interrupted builds.
func (x *Indexer) BuildIndexes(pause Pause) error {
	builds := &indexBuilds{Indexer: x}
	defer builds.interrupt()
	for builds.update(); len(builds.running) > 0; {
		b := builds.next()
		began := time.Now()
		hurried, unfinished := builds.turn(b)
		if !unfinished {
			builds.end(b)
		} else if err := pause(hurried); err != nil {
			return err
		}
		b.used += max(1, time.Since(began))
		if !unfinished || x.unbuilt.changed.Load() {
			builds.update()
		}
	}
	return nil
}

// turn runs a build up to its next pause. Its database cannot be evicted and loaded again meanwhile, which the build would not notice.
func (s *indexBuilds) turn(b *indexBuild) (hurried, unfinished bool) {
	if d := b.database; !b.pinned {
		s.env.apply.Lock()
		d.memory.pins.Add(1) // not a use of the tenant
		b.dropped = b.dropped || d.evictions != b.evictions
		s.env.apply.Unlock()
		b.pinned = s.pinned < maxPinnedBuilds
		if b.pinned {
			s.pinned++
		} else {
			defer s.residency.unpin(d.memory)
		}
	}
	if b.dropped {
		return false, false
	}
	return b.resume()
}

// next returns the build that has had the least time.
func (s *indexBuilds) next() *indexBuild {
	return slices.MinFunc(s.running, func(a, b *indexBuild) int { return cmp.Compare(a.used, b.used) })
}

// update tells the builds of dropped databases to end, and begins a build for each queued tenant that has none.
func (s *indexBuilds) update() {
	s.env.apply.Lock()
	defer s.env.apply.Unlock()
	s.unbuilt.changed.Store(false)
	building := make(map[tenancy.ID]bool, len(s.running))
	for _, b := range s.running {
		b.dropped = b.dropped || b.database.dropped
		building[b.database.place.tenant] = true
	}
	var least time.Duration
	if len(s.running) > 0 {
		least = s.next().used
	}
	s.unbuilt.databases = slices.DeleteFunc(s.unbuilt.databases, func(d *database) bool {
		if d.dropped {
			return true
		}
		if building[d.place.tenant] {
			return false
		}
		building[d.place.tenant] = true
		s.begin(d, least)
		return true
	})
}

// begin adds a build, which has not run yet. The caller holds apply.
func (s *indexBuilds) begin(d *database, used time.Duration) {
	b := &indexBuild{database: d, evictions: d.evictions, used: used}
	b.resume, b.stop = iter.Pull(func(yield func(hurried bool) bool) {
		fits := func(bytes uint64) bool { return s.roomFor(b, bytes) }
		s.buildIndexes(d, fits, &s.buffers, func(hurried bool) error {
			if !yield(hurried) {
				return errBuildAbandoned
			}
			return nil
		})
	})
	s.running = append(s.running, b)
}

func (s *indexBuilds) end(b *indexBuild) {
	b.stop()
	if b.pinned {
		s.pinned--
		s.residency.unpin(b.database.memory)
	}
	s.running = slices.DeleteFunc(s.running, func(other *indexBuild) bool { return other == b })
}

// interrupt ends the builds in progress, and queues their databases again.
func (s *indexBuilds) interrupt() {
	for _, b := range slices.Clone(s.running) {
		s.end(b)
		s.env.apply.Lock()
		s.unbuilt.queueIndexBuild(b.database, b.database.published.Load().graph)
		s.env.apply.Unlock()
	}
}

// roomFor reports whether a database may take this much memory with the indexes that are being built. It evicts other
// tenants for what all builds take beyond their estimates.
func (s *indexBuilds) roomFor(b *indexBuild, bytes uint64) bool {
	d := b.database
	allowed := s.residency.allowance(d) / growthShare * 8 // so that an index which writes have filled can be built again
	most := min(s.residency.budgetBytes, allowed)
	if others := s.residency.measure(d, bytes, most); bytes+others.resident > most {
		s.env.logger.Error("an index does not fit in memory.budget, or in its tenant's quota", "most", most, "tenant", d.place.tenant.String(), "database", d.Name, "bytes", bytes)
		return false
	}
	b.excessBytes = bytes - min(bytes, d.published.Load().memoryBytes)
	more := uint64(0)
	for _, each := range s.running {
		more += each.excessBytes
	}
	if more > 0 && !s.residency.fits(more) {
		s.env.apply.Lock()
		defer s.env.apply.Unlock()
		s.residency.makeRoom(more)
	}
	return true
}
