package fsm

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph"
)

// Limits of loading a database from disk. Writes applied during a load are queued and replayed on the loaded version.
// If the queue overflows, the load restarts. After maxLoadAttempts it fails: to hold the apply lock instead would
// stop the log for all tenants.
const (
	maxLoadQueueBytes = 32 << 20
	maxLoadAttempts   = 4
	// maxCatchUpRounds bounds how often a load takes the queued writes to replay them without the apply lock.
	maxCatchUpRounds = 64
)

// errClosed says that the machine was closed.
var errClosed = errors.New("the state machine is closed")

// loading is a database load in progress (R21). version and err are written once before done is closed; the queue is
// guarded by the apply lock.
type loading struct {
	queue     []graph.Changes
	sizeBytes int
	full      bool
	// room, unless it is 0, is the memory that was free for a load without a full reservation.
	room uint64

	done    chan struct{}
	version *version
	err     error
}

// add queues a write that was applied during the load, for replay on the loaded version.
func (l *loading) add(c graph.Changes) {
	if l.full {
		return
	}
	l.sizeBytes += len(c.Ops) + 64
	for _, s := range c.Strings {
		l.sizeBytes += len(s)
	}
	if l.sizeBytes > maxLoadQueueBytes {
		l.overflow()
		return
	}
	c.Ops = bytes.Clone(c.Ops) // do not retain the whole log entry that Ops points into
	l.queue = append(l.queue, c)
}

// overflow discards the queued writes, which forces the load to restart.
func (l *loading) overflow() { l.full, l.queue = true, nil }

// restart empties the write queue for a new load attempt.
func (l *loading) restart() { l.queue, l.sizeBytes, l.full = nil, 0, false }

// load reads a cold database into memory and pins it. One that turns out too large gets a second try, which knows its size, and ends
// at once unless leaving out search indexes makes room.
func (r *GraphCache) load(at place) (Pinned, error) {
	pinned, err := r.loadOnce(at, withReservation)
	if _, large := errors.AsType[*TooBigError](err); large {
		return r.loadOnce(at, withReservation)
	}
	return pinned, err
}

// loadMode says what a load does if pinned tenants leave no room for its estimate.
type loadMode uint8

const (
	withReservation  loadMode = iota // it returns errNoRoom
	withinFreeMemory                 // it tries with the memory that is free, as the estimate may be far too high
)

// loadOnce is one try of load. Concurrent callers share it.
func (r *GraphCache) loadOnce(at place, mode loadMode) (Pinned, error) {
	r.env.handles.RLock()
	defer r.env.handles.RUnlock()
	r.env.apply.Lock()
	t, d, err := r.findToLoad(at)
	if err == nil {
		err = d.readError()
	}
	if err != nil {
		r.env.apply.Unlock()
		return Pinned{}, err
	}
	if v := d.published.Load(); v.graph != nil {
		r.pin(t.memory)
		r.env.apply.Unlock()
		return Pinned{v.graph, v.index, r, d}, nil
	}
	l, first := d.loading, false
	if l == nil {
		l = &loading{done: make(chan struct{})}
		first = true
		err := r.reserve(d)
		if free := r.left(r.bytes.Load()); errors.Is(err, errNoRoom) && mode == withinFreeMemory && free > d.refusedBytes {
			r.account(d, free)
			l.room, err = free, nil
		}
		if err != nil {
			r.env.apply.Unlock()
			return Pinned{}, err
		}
		d.loading = l
	}
	r.pin(t.memory) // under the apply lock, so that it cannot be evicted first
	r.env.apply.Unlock()
	if first {
		l.version, l.err = r.loadFor(d, l)
		close(l.done)
	}
	<-l.done // the loader also holds the handles lock, so it finishes before the store is replaced
	if l.err != nil {
		r.unpin(t.memory)
		return Pinned{}, l.err
	}
	return Pinned{l.version.graph, l.version.index, r, d}, nil
}

// findToLoad returns a database and its tenant, or an error if it is unknown or the store is closed. The caller holds
// apply.
func (r *GraphCache) findToLoad(at place) (*tenant, *database, error) {
	if r.env.store() == nil {
		return nil, nil, errClosed
	}
	t, ok := r.env.registry().tenant(at.tenant)
	if !ok {
		return nil, nil, ErrDatabaseUnknown
	}
	d := t.byNumber(at.database)
	if d == nil {
		return nil, nil, ErrDatabaseUnknown
	}
	return t, d, nil
}

// loadFor reads a database from a store snapshot while Apply continues, then replays the writes that were queued meanwhile.
func (r *GraphCache) loadFor(d *database, l *loading) (*version, error) {
	for range maxLoadAttempts {
		r.env.apply.Lock()
		l.restart()
		most := r.loadLimit(d)
		view := r.env.store().Snapshot()
		records := view.Space(d.place.tenant, d.place.database).Seen(d.view())
		r.env.apply.Unlock()
		g, err := r.read(d, records, most)
		err = errors.Join(err, view.Close())
		r.env.apply.Lock()
		if err = r.integrity.checkLoadError(d, err); err == nil {
			g, err = r.catchUp(l, g)
		}
		if err != nil || !l.full {
			defer r.env.apply.Unlock()
			return r.finishLoad(d, l, g, err)
		}
		r.env.apply.Unlock()
	}
	r.env.apply.Lock()
	defer r.env.apply.Unlock()
	d.loading = nil
	r.account(d, 0)
	return nil, ErrLoadOvertaken
}

// read builds a database's version. A load from its records checks them; after one from an image, the scrub has to.
func (r *GraphCache) read(d *database, records graph.Reader, limit graph.ImageLimit) (*graph.Graph, error) {
	g, cached, err := r.cache.load(d.place, records, limit)
	d.unverified.Store(cached)
	return g, err
}

// catchUp replays the queued writes on a loaded version. The caller holds apply, which is released for all writes but the last one,
// since a queue may take far longer than the log can wait.
func (r *GraphCache) catchUp(l *loading, g *graph.Graph) (_ *graph.Graph, err error) {
	for round := 0; err == nil && len(l.queue) > 1; round++ {
		if round == maxCatchUpRounds {
			l.overflow()
			break
		}
		queue := l.queue
		l.restart()
		r.env.apply.Unlock()
		g, err = replayWrites(g, queue, nil)
		r.env.apply.Lock()
	}
	if err != nil {
		return nil, err
	}
	return replayWrites(g, l.queue, r.env.patience.renew())
}

func replayWrites(g *graph.Graph, writes []graph.Changes, pause func() error) (*graph.Graph, error) {
	for _, changes := range writes {
		out, err := graph.Apply(graph.Input{Meta: g.Meta(), Graph: g, Changes: changes, Pause: pause})
		if err != nil {
			return nil, err
		}
		g = out.Graph
	}
	return g, nil
}

// finishLoad publishes the version that a load has reached. The caller holds apply.
func (r *GraphCache) finishLoad(d *database, l *loading, g *graph.Graph, err error) (*version, error) {
	d.loading = nil
	v, err := r.checkLoaded(d, g, err)
	if _, large := errors.AsType[*TooBigError](err); large && l.room > 0 {
		err = errNoRoom
	}
	if err != nil {
		r.account(d, 0)
		return nil, err
	}
	r.setVersion(d, v)
	r.unbuilt.queueIndexBuild(d, v.graph)
	if r.env.registry().Retained(Place{d.place.tenant, d.place.database}) {
		r.unloadLater(d)
	}
	r.makeRoom(0) // the database may be larger than its reservation
	return v, nil
}

// checkLoaded checks that a loaded graph is the applied version and fits in the budget, and returns it as a version. The
// caller holds apply.
func (r *GraphCache) checkLoaded(d *database, g *graph.Graph, err error) (*version, error) {
	if d.dropped {
		return nil, ErrDatabaseUnknown
	}
	if large, ok := errors.AsType[*graph.TooLargeError](err); ok {
		return nil, r.refuseLoad(d, large.FoundBytes)
	}
	if err != nil {
		return nil, fmt.Errorf("load database %s of tenant %s: %w", d.Name, d.place.tenant, err)
	}
	shown := d.published.Load()
	if g.Stamp() != shown.meta.Stamp {
		return nil, fmt.Errorf("load database %s of tenant %s: loaded version %v, but the applied version is %v",
			d.Name, d.place.tenant, g.Stamp(), shown.meta.Stamp)
	}
	room := r.left(r.siblingSizes(d).resident)
	if found := graph.RequiredMemory(g); found > room || d.unverified.Load() && g.MemoryBytes() > room { // a sibling may have come since the image was read
		return nil, r.refuseLoad(d, found)
	}
	return &version{meta: shown.meta, graph: g, index: shown.index}, nil
}
