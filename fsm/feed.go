package fsm

import (
	"bytes"
	"cmp"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Feed gives readers the events of databases, tells them which have changed, and wakes those that wait. It loads no database, and is
// safe for concurrent use.
type Feed struct {
	machine *StateMachine
	any     condition
	readers atomic.Int64

	mu      sync.Mutex // acquired after apply; guards the next fields
	changed map[Place]listedStream
	byIndex ordered.Set[FeedMark]
	waiting map[tenancy.ID]*feedWaiters
}

// listedStream has the log index of a stream's last change, and the size of the events that it keeps.
type listedStream struct{ index, bytes uint64 }

// FeedMark is a database with the log index of its last change. Marks are equal on all nodes, and a later change has a higher one.
type FeedMark struct {
	Index uint64
	Place
}

func markedEarlier(a, b FeedMark) bool {
	return cmp.Or(cmp.Compare(a.Index, b.Index), a.Tenant.Compare(b.Tenant), cmp.Compare(a.Database, b.Database)) < 0
}

type feedWaiters struct {
	count   int
	changed condition
}

// Feed returns the change streams of the databases.
func (m *StateMachine) Feed() *Feed { return &m.feed }

// reset lists the streams of a state that was just published. The caller holds apply.
func (f *Feed) reset() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.changed, f.byIndex = map[Place]listedStream{}, ordered.NewSet(markedEarlier)
	f.machine.state.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			if d.stream != nil {
				f.mark(d)
			}
		}
		return true
	})
	for _, waiters := range f.waiting {
		waiters.changed.Broadcast()
	}
	f.any.Broadcast()
}

// publish follows the publication of a batch, so that a reader who sees a mark also sees its cause. The caller holds apply.
func (f *Feed) publish(b *streamBatch) {
	if len(b.touched)+len(b.moved) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range b.touched {
		f.mark(d)
		f.wake(d.place.tenant)
	}
	for _, id := range b.moved {
		f.wake(id)
	}
	f.any.Broadcast()
}

func (f *Feed) mark(d *database) {
	at := Place{d.place.tenant, d.place.database}
	f.byIndex.Delete(FeedMark{f.changed[at].index, at})
	delete(f.changed, at)
	if !d.dropped {
		f.changed[at] = listedStream{d.stream.changed, d.eventBytes(d.published.Load().meta)}
		f.byIndex.Set(FeedMark{d.stream.changed, at})
	}
}

func (f *Feed) wake(id tenancy.ID) {
	if waiters := f.waiting[id]; waiters != nil {
		waiters.changed.Broadcast()
	}
}

// Watch registers a reader of a tenant until stop is called. next returns a channel that is closed when a stream of the tenant changes,
// is replaced or deleted, or when the tenant moves. The reader must call it before it looks. The zero id watches all tenants.
func (f *Feed) Watch(id tenancy.ID) (next func() <-chan struct{}, stop func()) {
	f.readers.Add(1)
	if id.IsZero() {
		return f.any.Next, func() { f.readers.Add(-1) }
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	waiters := f.waiting[id]
	if waiters == nil {
		waiters = &feedWaiters{}
		f.waiting[id] = waiters
	}
	waiters.count++
	return waiters.changed.Next, func() {
		f.readers.Add(-1)
		f.mu.Lock()
		defer f.mu.Unlock()
		waiters.count--
		if waiters.count == 0 {
			delete(f.waiting, id)
		}
	}
}

// Watched reports whether any reader is registered.
func (f *Feed) Watched() bool { return f.readers.Load() > 0 }

// Lists reports whether a database has a mark: it captures its changes, has done so, or has replaced such a one.
func (f *Feed) Lists(at Place) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, marked := f.changed[at]
	return marked
}

// EventBytes returns the size of the events that a tenant keeps, also in replaced databases.
func (f *Feed) EventBytes(id tenancy.ID) (bytes uint64) {
	t, ok := f.machine.Registry().tenant(id)
	if !ok {
		return 0
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range t.databases {
		bytes += f.changed[Place{id, d.Number}].bytes
	}
	return bytes
}

// ChangedDatabase is a live database with its position.
type ChangedDatabase struct {
	Tenant  *tenancy.Account
	Name    string
	Capture graph.Capture
}

// inFeed reports whether the list of changed databases has a tenant's: it belongs to this cell, or has arrived whole, and is not deleted.
func (t *tenant) inFeed() bool {
	return t.readable() && (t.phase().Owns() || t.phase() == tenancy.PhaseSealed)
}

// Changed looks at up to limit marks after one, and returns the last of them. It returns those databases that are live, and whose
// tenant is in the feed. Any other gets a new mark if that becomes so.
func (f *Feed) Changed(after FeedMark, limit int) (list []ChangedDatabase, last FeedMark) {
	f.mu.Lock()
	defer f.mu.Unlock()
	registry := f.machine.Registry()
	last = after
	if f.byIndex == nil {
		return nil, last
	}
	f.byIndex.Ascend(after, func(mark FeedMark) bool {
		if mark == after {
			return true
		}
		if t, ok := registry.tenant(mark.Tenant); ok && t.inFeed() {
			if d := t.byNumber(mark.Database); d != nil && t.isLive(d) {
				list = append(list, ChangedDatabase{t.account, d.Name, d.published.Load().meta.Capture})
			}
		}
		last = mark
		limit--
		return limit > 0
	})
	return list, last
}

// Events returns the first records of a database whose numbers are at least from and below end: a little more than maxBytes, or all.
// end must not be above the end of the stream in an applied version.
func (f *Feed) Events(at Place, from, end uint64, maxBytes int) (list []graph.StoredEvent, err error) {
	m := f.machine
	m.handles.RLock()
	defer m.handles.RUnlock()
	d := m.Registry().find(place{at.Tenant, at.Database})
	switch {
	case m.store == nil:
		return nil, errClosed
	case d == nil:
		return nil, ErrDatabaseUnknown
	}
	if err := d.readError(); err != nil {
		return nil, err
	}
	err = graph.ScanEvents(m.store.Space(at.Tenant, at.Database), from, func(e graph.StoredEvent) error {
		if e.At.Number >= end {
			return errStopLoading
		}
		list = append(list, graph.StoredEvent{At: e.At, Record: bytes.Clone(e.Record)})
		maxBytes -= len(e.Record)
		if maxBytes <= 0 {
			return errStopLoading
		}
		return nil
	})
	if errors.Is(err, errStopLoading) {
		err = nil
	}
	return list, err
}
