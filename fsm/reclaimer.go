package fsm

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// Reclaimer removes deleted data from this node's store, snapshot and images (docs/specs/reclaiming.md). It changes nothing
// that is replicated, and its caller decides when. It is safe for concurrent use.
type Reclaimer struct {
	machine *StateMachine
	// live is the machine's store, for callers that must not wait for the machine's locks.
	live     atomic.Pointer[store.Store]
	measured atomic.Pointer[measurement]

	mu      sync.Mutex // acquired after apply
	deleted Deletions  // guarded by mu
}

// Deletions describes log entries that have left dead data on the disk. The zero value means none.
type Deletions struct {
	// Last is the index of the last one, and FirstMs the timestamp of the first.
	Last    uint64
	FirstMs int64
	// Replaced says that the store was replaced by one that may hold dead data of any age.
	Replaced bool
}

// Reclaimer returns the component that removes deleted data from the disk.
func (m *StateMachine) Reclaimer() *Reclaimer { return m.reclaimer }

// TakeDeletions returns the deletions since the last call. It includes every entry up to the applied index.
func (r *Reclaimer) TakeDeletions() (taken Deletions) {
	r.mu.Lock()
	defer r.mu.Unlock()
	taken = r.deleted
	r.deleted = Deletions{}
	return taken
}

func (r *Reclaimer) note(d Deletions) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.deleted.Last != 0 {
		d.FirstMs = r.deleted.FirstMs
		d.Replaced = d.Replaced || r.deleted.Replaced
	}
	r.deleted = d
}

// onlyCreates reports whether each operation of a write has added a node, a relationship or an event.
func onlyCreates(c *command.GraphWrite, before, after graph.Meta) bool {
	added := func(m graph.Meta) uint64 { return m.Nodes + m.Relationships + m.Capture.End.Number - m.Capture.First }
	return added(before)+uint64(c.Changes.Count) == added(after)
}

// noteDeletions records whether a command has left dead data. A rejected write leaves its data in the log.
func (b *writeBatch) noteDeletions(c command.Command, result Result) {
	_, write := c.(*command.GraphWrite)
	if b.overwrites || b.records.Drops() || write && result.Err != nil {
		if b.deleted.Last == 0 {
			b.deleted.FirstMs = c.Head().TimeMs
		}
		b.deleted.Last = b.entry
	}
}

// PurgeStore removes from the store's files what the applied entries have deleted or overwritten; see store.Store.Purge.
func (r *Reclaimer) PurgeStore(ctx context.Context, hurry func() bool) error {
	if err := r.machine.StoreUnreadable(); err != nil {
		return err
	}
	return r.live.Load().Purge(ctx, hurry)
}

// Layered reports whether a layer that is not merged yet may hide dead records from PurgeStore.
func (r *Reclaimer) Layered() bool {
	r.machine.apply.Lock()
	defer r.machine.apply.Unlock()
	for _, d := range r.machine.merger.layered() {
		if d.layers != nil && len(d.layers.over) > 0 {
			return true
		}
	}
	return false
}

// DropStaleImages removes the images and journals that may have deleted data. It returns false while an image is being written.
// That write then ends, and no other begins until the next call.
func (r *Reclaimer) DropStaleImages() (done bool, err error) { return r.machine.cache.dropDeleted() }

// measurement is a result of Measure, which holds until the store's files or the snapshot change.
type measurement struct {
	of                       diskVersion
	pinnedBytes, neededBytes uint64
}

type diskVersion struct {
	compactions         int64
	diskBytes, snapshot uint64
}

// Measure returns the disk space that RenewSnapshot would free, and that a compaction needs.
func (r *Reclaimer) Measure() (pinnedBytes, neededBytes uint64, err error) {
	m := r.machine
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return 0, 0, errClosed
	}
	figures := m.store.Metrics()
	now := diskVersion{figures.Compactions, figures.DiskBytes, m.snapshots.Sequence()}
	if last := r.measured.Load(); last != nil && last.of == now {
		return last.pinnedBytes, last.neededBytes, nil
	}
	if pinnedBytes, err = m.snapshots.PinnedBytes(m.store.Dir()); err != nil {
		return 0, 0, err
	}
	neededBytes = m.store.CompactionBytes()
	r.measured.Store(&measurement{now, pinnedBytes, neededBytes})
	return pinnedBytes, neededBytes, nil
}

// RenewSnapshot makes the newest snapshot share all of its tables with the store. It needs no quorum, and almost no disk space.
func (r *Reclaimer) RenewSnapshot() error {
	return r.machine.snapshots.Renew(func(dir string) (snapshot.Header, error) {
		return r.machine.checkpointBy((*store.Store).Link, dir)
	})
}

// CheckpointsInUse names the checkpoints that transfers and backups hold. No name is used twice.
func (r *Reclaimer) CheckpointsInUse() ([]string, error) { return r.machine.snapshots.InUse() }

// ReleaseSnapshot frees what the snapshot pins, for a writer that has found the disk full. It takes no lock and writes nothing.
// RenewSnapshot must follow.
func (r *Reclaimer) ReleaseSnapshot() error {
	live := r.live.Load()
	if live.Damage() != nil || r.machine.StoreUnreadable() != nil {
		return nil // the snapshot may be the better copy
	}
	applied, _ := live.Applied()
	return r.machine.snapshots.Release(live.Dir(), applied)
}

// MakeRoom is ReleaseSnapshot for the directory of a machine that is not open, because the disk may be too full to open it. It
// also deletes unfinished files.
func MakeRoom(dir string, o StoreOptions) error {
	liveDir, applied, err := store.NewLive(dir, o).Tidy(o)
	if err != nil || liveDir == "" {
		return err
	}
	snapshots, err := snapshot.Open(o.Files(), o.Files().Join(dir, snapshotsName), nil)
	if err != nil {
		return err
	}
	return snapshots.Release(liveDir, applied)
}
