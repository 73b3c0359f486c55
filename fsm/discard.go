package fsm

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph/store"
)

// A node that has missed entries which the others have erased needs a snapshot. Normally that arrives beside the old store (R25).
// If both do not fit on the disk, the old store can go first: all that it holds is in the snapshot. The node keeps its log, term
// and vote, and the description of its own snapshot, so to Raft it is the same member. Until the snapshot is installed, the machine
// is in the unreadable state. So it is after a restart, which finds neither a store nor the tables of a snapshot.

var errDiscarded = errors.New("the store was deleted to make room for a snapshot")

// DiscardableBytes returns the disk space that this node can free for a snapshot: that of its store and its images.
func (r *Reclaimer) DiscardableBytes() uint64 {
	return r.live.Load().DiskUsage() + uint64(max(0, r.machine.cache.dir.DiskBytes.Load()))
}

// Damaged reports whether this node's copy of some data is known to be damaged. It makes no call to the disk.
func (r *Reclaimer) Damaged() bool {
	return r.machine.StoreUnreadable() != nil || r.live.Load().Damage() != nil || len(r.machine.Integrity().Impaired()) > 0
}

// DiscardStore deletes the store, if that frees the space which a snapshot lacks and nothing else does. It reports whether it did.
// The caller must know that other nodes have everything that this one has applied.
func (r *Reclaimer) DiscardStore(missingBytes uint64) (bool, error) {
	m := r.machine
	if !m.restoring.TryLock() {
		return false, nil
	}
	defer m.restoring.Unlock()
	inUse, err := m.snapshots.InUse()
	if err != nil || len(inUse) > 0 {
		return false, err
	}
	pinnedBytes, _, err := r.Measure()
	if err != nil {
		return false, err
	}
	// Images and pinned tables make way by themselves. If tables of the snapshot are missing, it pins nothing.
	imageBytes := uint64(max(0, m.cache.dir.DiskBytes.Load()))
	if pinnedBytes == snapshot.LacksTables {
		pinnedBytes = 0
	}
	aside, err := m.live.Aside()
	if err != nil {
		return false, err
	}
	if aside == "" && (missingBytes <= imageBytes+pinnedBytes || missingBytes > r.DiscardableBytes()+pinnedBytes) {
		return false, nil
	}
	if err := m.Recovery().discardStore(); err != nil {
		return false, fmt.Errorf("delete the store to make room for a snapshot: %w", err)
	}
	return true, nil
}

// discardStore puts an empty store in the place of the live one, and deletes all others.
func (m Recovery) discardStore() error {
	m.handles.Lock()
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	old := m.store
	if old == nil {
		return errClosed
	}
	dir, err := m.live.Next()
	if err != nil {
		return err
	}
	empty, err := store.Open(dir, m.config.Store)
	if err != nil {
		return errors.Join(err, m.live.Remove(dir))
	}
	m.enterUnreadable(m.Applied(), errDiscarded) // a start no longer opens the old store
	m.store = empty
	m.reclaimer.live.Store(empty)
	return errors.Join(m.integrity.scrub.end(), old.Close(), m.live.Remove(old.Dir()), m.live.DropAside(), m.snapshots.DropTables())
}
