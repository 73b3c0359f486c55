package fsm

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// Writes append events (graph/capture.go), and Apply deletes them again: when their stream has ended, when they are old, and when a
// database or its tenant has too many. That must not touch the meta record, so each stream has a record in the system space. Feed shows it to readers.
//
// Invariants:
//   - The events that are kept are the newest ones, without a gap, and begin with the first of a write.
//   - A replaced state has events only while the live database of its name captures, so that no event outlasts switching capture off.
//   - Trimming loads no database, and works in steps, so that a busy stream leaves few range deletions.
//
// An example: a stream has 256 MiB, and a write adds 1 KiB. The oldest writes go until 224 MiB are left, and the next 32 MiB delete nothing.

const (
	// EventLifeMs is how long events are kept at least. They go within trimStepMs after that.
	EventLifeMs, trimStepMs = 3 * 24 * 60 * 60 * 1000, 60 * 60 * 1000
	// maxEventBytes bounds the events of a database.
	maxEventBytes = 256 << 20
	// maxEventLeadMs is how far an event may be ahead of settled time. One beyond has the time of wrong clocks, and would never grow old.
	maxEventLeadMs = 24 * 60 * 60 * 1000
	// maxTrims bounds the streams that one command trims for their age.
	maxTrims = 64
)

// EventLimit returns how many bytes of events a database of a tenant with these limits keeps.
func EventLimit(limits tenancy.Limits) uint64 {
	if storage, limited := limits.MaxStorageBytes.Number(); limited {
		return min(storage, maxEventBytes)
	}
	return maxEventBytes
}

// stream is what Apply knows of a database that captures its changes, or has done so, or has replaced such a one.
type stream struct {
	// first is the number of the oldest record that is kept, and offset the graph.Capture.Bytes before it.
	first, offset uint64
	// trimMs is the settled time at which that record goes; 0 if there is none.
	trimMs int64
	// changed is the log index of the last event, change of the mode, swap, arrival or return of its tenant.
	changed uint64
	// unsaved is set while the batch has yet to store the other fields.
	unsaved bool
}

const streamFields = 4

func (s *stream) fields(f *fields.Codec) {
	f.Uint(&s.first)
	f.Uint(&s.offset)
	f.Int(&s.trimMs)
	f.Uint(&s.changed)
}

// streamTrim orders the streams by the time of their next trimming.
type streamTrim struct {
	atMs int64
	of   *database
}

func newStreamTrims() ordered.Set[streamTrim] {
	return ordered.NewSet(func(a, b streamTrim) bool {
		return cmp.Or(cmp.Compare(a.atMs, b.atMs), a.of.place.tenant.Compare(b.of.place.tenant), cmp.Compare(a.of.Number, b.of.Number)) < 0
	})
}

// loadStreams reads the records of all streams. The tenants must already be loaded.
func (st *state) loadStreams(sys store.System) error {
	return sys.Scan(store.Streams, nil, func(suffix, value []byte) error {
		var d *database
		if len(suffix) == 12 {
			if t, ok := st.tenants.Get(binary.BigEndian.Uint64(suffix)); ok {
				d = t.byNumber(tenancy.DatabaseID(binary.BigEndian.Uint32(suffix[8:])))
			}
		}
		if d == nil {
			return fields.Malformed("the stream %x of a database that does not exist", suffix)
		}
		d.stream = &stream{}
		err := decodeSystemRecord(value, streamFields, d.stream.fields)
		if d.stream.trimMs != 0 {
			st.streamTrims.Set(streamTrim{d.stream.trimMs, d})
		}
		return err
	})
}

// streamBatch keeps the streams' records, and trims their events.
type streamBatch struct {
	*batchContext
	touched []*database
	// moved has the tenants whose residence has changed.
	moved []tenancy.ID
}

// touch returns the stream of a database, which the batch will store and announce.
func (b *streamBatch) touch(d *database) *stream {
	if d.stream == nil {
		d.stream = &stream{}
	}
	if !d.stream.unsaved {
		d.stream.unsaved = true
		b.touched = append(b.touched, d)
	}
	return d.stream
}

// announce notes that readers of a database have something to learn.
func (b *streamBatch) announce(d *database) { b.touch(d).changed = b.entry }

// reveal is called before next replaces a tenant in the state. Readers of the list have passed over the marks of a tenant that was not
// in the feed, such as a deleted user's. So its databases get new ones when it is back.
func (b *streamBatch) reveal(next *tenant) {
	old, existed := b.state.tenants.Get(next.account.ID.Number())
	if !existed || old.inFeed() || !next.inFeed() {
		return
	}
	for _, d := range next.databases {
		if d.stream != nil && next.isLive(d) {
			b.announce(d)
		}
	}
}

// follow is called when a write has taken a database's position from before to now.
func (b *streamBatch) follow(d *database, before, now graph.Capture) {
	b.announce(d)
	s := d.stream
	if now.First > s.first {
		if s.trimMs != 0 || now.First > before.End.Number+1 {
			b.space(d).DropEvents(s.first, now.First)
		}
		b.keepFrom(d, now.First, now)
	} else if s.trimMs == 0 {
		b.keepFrom(d, s.first, now)
	}
	t, _ := b.state.tenants.Get(d.place.tenant.Number())
	if before.Mode != graph.CaptureOff && now.Mode == graph.CaptureOff && t.isLive(d) {
		b.emptyReplaced(t, d.Name)
	}
	if limit := EventLimit(t.account.Limits); now.Bytes-s.offset > limit {
		b.trim(d, now, func(h graph.EventHead) bool {
			newest := h.Offset >= before.Bytes
			return now.Bytes-h.Offset > limit || now.Bytes-h.Offset > limit/8*7 && !newest
		})
	}
	if b.atLevel(command.LevelTenantBounds) {
		b.trimTenant(t, d, before.Bytes)
	}
}

// trimTenant keeps the events of all databases of a tenant within its storage quota. The longest stream loses its oldest ones, so that a
// busy database does not end the cursors of a quiet one. Replaced states go first, since only an undo makes their events readable. It spares the last write, which begins at an offset in the stream of written,
// unless written is nil.
func (b *streamBatch) trimTenant(t *tenant, written *database, lastWrite uint64) {
	quota, limited := t.account.Limits.MaxStorageBytes.Number()
	for limited {
		var longest *database
		var total, most uint64
		var isReplaced bool // longest
		for _, d := range t.databases {
			bytes := d.eventBytes(d.current().meta)
			total += bytes
			if d == written {
				bytes = lastWrite - min(lastWrite, d.stream.offset)
			}
			if replaced := t.isRetained(d.Number); bytes > 0 && (replaced && !isReplaced || replaced == isReplaced && bytes > most) {
				longest = d
				most = bytes
				isReplaced = replaced
			}
		}
		if total <= quota || longest == nil {
			return
		}
		offset := longest.stream.offset
		keptFrom := offset + min(total-quota/8*7, (most+1)/2)
		b.trim(longest, longest.current().meta.Capture, func(h graph.EventHead) bool { return h.Offset < keptFrom })
		if longest.stream.offset <= offset { // its records are damaged on this node
			return
		}
	}
}

// eventBytes returns the size of the events that a database keeps in a version. The caller holds apply.
func (d *database) eventBytes(version graph.Meta) uint64 {
	if d.stream == nil {
		return 0
	}
	return version.Capture.Bytes - min(version.Capture.Bytes, d.stream.offset)
}

// exchange is called at a swap, before t shows it. A database takes over the listing of the one that it replaces, also if that has
// stopped capturing: a reader of the list may not have learned so yet.
func (b *streamBatch) exchange(t *tenant, incoming, outgoing []*database) {
	for _, old := range outgoing {
		if old.stream == nil {
			continue
		}
		b.announce(old)
		at := slices.IndexFunc(incoming, func(d *database) bool { return d.Name == old.Name })
		if at >= 0 {
			b.announce(incoming[at])
		}
		if at < 0 || incoming[at].current().meta.Capture.Mode == graph.CaptureOff {
			b.empty(old)
			b.emptyReplaced(t, old.Name)
		}
	}
}

// emptyReplaced deletes the events of the replaced states of a database.
func (b *streamBatch) emptyReplaced(t *tenant, name string) {
	for _, d := range t.databases {
		if d.Name == name && d.stream != nil && t.isRetained(d.Number) {
			b.empty(d)
		}
	}
}

func (b *streamBatch) empty(d *database) {
	b.trim(d, d.current().meta.Capture, func(graph.EventHead) bool { return true })
}

// trimOld deletes the old events of a few streams.
func (b *streamBatch) trimOld() {
	nowMs := b.state.clock.settledMs()
	for range maxTrims {
		next, ok := b.state.streamTrims.Min()
		if !ok || next.atMs > nowMs {
			return
		}
		goes := func(h graph.EventHead) bool { return h.CommitMs <= nowMs-EventLifeMs }
		// The newest events may be ahead too, after an outage. So that is a reason only if it holds for the oldest.
		if oldest, _ := b.head(next.of, next.of.stream.first); oldest.CommitMs > nowMs+maxEventLeadMs {
			goes = func(h graph.EventHead) bool { return h.CommitMs > nowMs+maxEventLeadMs }
		}
		b.trim(next.of, next.of.current().meta.Capture, goes)
		if s := next.of.stream; s.trimMs != 0 && s.trimMs <= nowMs { // its clocks have gone back and forth
			b.schedule(next.of, nowMs+trimStepMs)
		}
	}
}

// trim deletes a stream's events up to a write for which goes is false. goes must be the same for all records of a write.
func (b *streamBatch) trim(d *database, now graph.Capture, goes func(graph.EventHead) bool) {
	first := b.touch(d).first
	count := sort.Search(int(now.End.Number-first), func(i int) bool {
		head, found := b.head(d, first+uint64(i))
		return found && !goes(head)
	})
	if count > 0 {
		b.space(d).DropEvents(first, first+uint64(count))
	}
	b.keepFrom(d, first+uint64(count), now)
}

// keepFrom notes the oldest record of a stream.
func (b *streamBatch) keepFrom(d *database, first uint64, now graph.Capture) {
	s, trimMs := d.stream, int64(0)
	s.first = first
	s.offset = now.Bytes
	if first < now.End.Number {
		head, _ := b.head(d, first)
		s.offset = head.Offset
		trimMs = min(head.CommitMs, b.state.clock.settledMs()+maxEventLeadMs) + EventLifeMs + trimStepMs
	}
	b.schedule(d, trimMs)
}

func (b *streamBatch) schedule(d *database, trimMs int64) {
	b.state.streamTrims.Delete(streamTrim{d.stream.trimMs, d})
	d.stream.trimMs = trimMs
	if trimMs != 0 {
		b.state.streamTrims.Set(streamTrim{trimMs, d})
	}
}

// head reads the head of a record. A record that is damaged on this node counts as missing: its readers get an error in any case.
func (b *streamBatch) head(d *database, number uint64) (head graph.EventHead, found bool) {
	head, found, err := graph.ReadEventHead(b.space(d), number)
	if damageOf(err) != nil || err == nil && !found {
		return graph.EventHead{}, false
	}
	b.must(err)
	return head, true
}

func (b *streamBatch) space(d *database) store.BatchSpace {
	return b.records.Space(d.place.tenant, d.place.database)
}

// forget is called for a database that is being deleted, with its events.
func (b *streamBatch) forget(d *database) {
	if d.stream != nil {
		b.schedule(d, 0)
		b.touch(d)
	}
}

// save stores the streams that the batch has changed.
func (b *streamBatch) save() {
	for _, d := range b.touched {
		d.stream.unsaved = false
		if d.dropped {
			b.records.System().Delete(store.Streams, databaseSuffix(d.place))
		} else {
			b.records.System().Set(store.Streams, databaseSuffix(d.place), encodeSystemRecord(streamFields, d.stream.fields))
		}
	}
}
