package fsm

import (
	"errors"
	"fmt"
	"io"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph/store"
)

// Instructions for the operator when a data directory cannot be repaired. Starting from an older copy or an empty
// directory under the same node id is unsafe, because the node would have lost entries that it acknowledged.
const (
	restoreBackup = "restore a backup (nexus backup restore)"
	replaceNode   = "remove this node (nexus cluster remove) and add a new one; if it is the only node, " + restoreBackup
)

// machineSnapshot is a snapshot that Raft has started. It must contain at least index.
type machineSnapshot struct {
	machine *StateMachine
	index   uint64
}

// Snapshot implements hraft.FSM. It only records the index (R23).
func (m *StateMachine) Snapshot() (hraft.FSMSnapshot, error) {
	return &machineSnapshot{m, m.Applied()}, nil
}

// Persist implements hraft.FSMSnapshot: it makes a checkpoint and reads back its applied index. The sink must come from
// Machine.Snapshots. Raft closes it.
func (s *machineSnapshot) Persist(sink hraft.SnapshotSink) error {
	own, ok := sink.(*snapshot.Sink)
	if !ok {
		return fmt.Errorf("persist a snapshot: the sink has type %T, but must come from the machine's own snapshot store", sink)
	}
	if err := own.Adopt(s.checkpoint); err != nil {
		return err
	}
	if err := s.machine.live.DropAside(); err != nil { // the new snapshot shows that the rebuilt store is complete
		s.machine.config.Logger.Warn("could not remove the damaged store that was set aside", "error", err.Error())
	}
	return nil
}

func (s *machineSnapshot) checkpoint(dir string) (snapshot.Header, error) {
	header, err := s.machine.checkpointBy((*store.Store).Checkpoint, dir)
	if err == nil && header.Applied < s.index {
		err = fmt.Errorf("the checkpoint is at index %d, but the snapshot needs index %d: the store was not flushed", header.Applied, s.index)
	}
	return header, err
}

// checkpointBy makes a checkpoint of the live store with one of its methods.
func (m *StateMachine) checkpointBy(method func(*store.Store, string) (index, term uint64, err error), dir string) (snapshot.Header, error) {
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return snapshot.Header{}, errClosed
	}
	if why := m.StoreUnreadable(); why != nil {
		return snapshot.Header{}, fmt.Errorf("this node has no readable store to make a snapshot of: %w", why)
	}
	applied, term, err := method(m.store, dir)
	if err != nil {
		return snapshot.Header{}, err
	}
	return snapshot.Header{Applied: applied, AppliedTerm: term, ClusterID: m.ClusterID(), Epoch: m.Epoch()}, nil
}

// snapshotDamaged handles a snapshot that cannot be used. If the store shares the damaged table, it must be replaced
// first, or the next snapshot would be damaged too.
func (m *StateMachine) snapshotDamaged(file string) {
	m.config.Logger.Error("this node's snapshot is damaged: making another one", "file", file)
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store != nil && store.IsTable(file) {
		if err := m.store.CheckTable(file); err != nil {
			m.config.Logger.Error("the store has the same damaged table", "error", err.Error())
		}
	}
	m.stale.Store(true)
	m.integrity.signalDamage()
}

// SnapshotDamaged reports, once, that Raft's newest snapshot must be replaced.
func (m *StateMachine) SnapshotDamaged() bool { return m.stale.Swap(false) }

// Release implements hraft.FSMSnapshot.
func (*machineSnapshot) Release() {}

// Restore implements hraft.FSM. The snapshot is unpacked next to the live store, verified, synced and opened before the
// CURRENT file is switched to it (R23, R25). In-memory versions, watches and cached dry runs are discarded with the old
// store.
func (m *StateMachine) Restore(source io.ReadCloser) error {
	m.restoring.Lock()
	defer m.restoring.Unlock()
	dir, err := m.live.Next()
	if err != nil {
		return fmt.Errorf("restore a snapshot: %w", err)
	}
	fresh, st, err := m.Recovery().build(source, dir)
	if err != nil {
		return errors.Join(fmt.Errorf("restore a snapshot: %w", err), m.config.Store.Files().Remove(dir))
	}
	m.handles.Lock() // waits for loads and look-ups, and blocks new ones
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	if err := m.live.Point(dir); err != nil {
		return errors.Join(fmt.Errorf("restore a snapshot: %w", err), fresh.Close())
	}
	m.Recovery().swap(fresh, st)
	return nil
}

// build unpacks a snapshot stream into dir, opens it as a store, and loads and checks its state.
func (m Recovery) build(source io.Reader, dir string) (*store.Store, *state, error) {
	header, err := m.snapshots.Unpack(source, dir)
	if err != nil {
		return nil, nil, err
	}
	fresh, err := store.Open(dir, m.config.Store)
	if err != nil {
		return nil, nil, err
	}
	st, err := m.checkRestored(fresh, header)
	if err != nil {
		return nil, nil, errors.Join(err, fresh.Close())
	}
	return fresh, st, nil
}

func (m Recovery) checkRestored(fresh *store.Store, header snapshot.Header) (*state, error) {
	if applied, term := fresh.Applied(); applied != header.Applied || term != header.AppliedTerm {
		return nil, fmt.Errorf("the snapshot's store is at index %d, term %d, but its header says index %d, term %d", applied, term, header.Applied, header.AppliedTerm)
	}
	if err := m.checkCluster(header.ClusterID); err != nil {
		return nil, err
	}
	st, err := loadState(fresh)
	if err != nil {
		return nil, err
	}
	if st.cluster.id != header.ClusterID {
		return nil, fmt.Errorf("the snapshot's store belongs to cluster %s, but its header says %s", st.cluster.id, header.ClusterID)
	}
	return st, nil
}

// checkCluster returns an error if the id is that of another cluster.
func (m Recovery) checkCluster(id string) error {
	for _, own := range []string{m.config.ClusterID, m.ClusterID()} {
		if id != "" && own != "" && id != own {
			return fmt.Errorf("the snapshot is of cluster %s, this node belongs to cluster %s: "+
				"the data directory mixes files of two clusters; start the node with the files that came with its data, or %s", id, own, replaceNode)
		}
	}
	return nil
}

// swap installs a store that contains entries this machine has not applied, and ends all watches because their outcomes
// are unknown. It must not fail, because CURRENT already points at the new store. The caller holds handles and apply.
func (m Recovery) swap(fresh *store.Store, st *state) {
	m.watches.EndAll(OutcomeSnapshot, st.clock.term)
	m.replaceStore(fresh, st)
}

// replaceStore installs a new store, discards all state derived from the old one, and deletes the old one. Watches stay
// active. The caller holds handles and apply.
func (m Recovery) replaceStore(fresh *store.Store, st *state) {
	old := m.store
	if err := m.integrity.scrub.end(); err != nil {
		m.config.Logger.Warn("could not close the scrub's view of the store", "error", err.Error())
	}
	m.store, m.state = fresh, st
	m.unreadableErr.Store(nil)
	m.residency.clear()
	applied, _ := fresh.Applied()
	m.reclaimer.live.Store(fresh)
	m.reclaimer.note(Deletions{Last: applied, Replaced: true})
	m.offers.drop()
	m.integrity.voted.forget()
	m.unbuilt.databases = nil // the queued index builds belong to the old store
	m.expiries.reset()
	m.publishAll(applied)
	m.feed.reset()
	m.merger.signal()
	if err := errors.Join(old.Close(), m.live.Remove(old.Dir())); err != nil {
		m.config.Logger.Warn("could not remove the old store", "dir", old.Dir(), "error", err.Error())
	}
}

// BeforeStart makes the store and the snapshots agree before Raft starts (R24). The indexes are those of Raft's own
// log. It repairs a crash between receiving a snapshot and Restore. Any other mismatch is an error that says what to
// do.
func (m *StateMachine) BeforeStart(firstLogIndex, lastLogIndex uint64, snapshots hraft.SnapshotStore) error {
	header, newest, err := newestHeader(snapshots)
	if err != nil {
		return fmt.Errorf("read the newest snapshot: %w", err)
	}
	if err := m.Recovery().checkCluster(header.ClusterID); err != nil {
		return err
	}
	behind := m.Applied() < header.Applied || m.StoreUnreadable() != nil && header.Applied > 0
	if behind {
		m.config.Logger.Warn("restoring the newest snapshot: the store is behind it", "applied", m.Applied(), "snapshot", header.Applied)
		err := m.Recovery().restoreFrom(snapshots, newest.ID)
		if errors.Is(err, snapshot.ErrCorrupt) || errors.Is(err, store.ErrCorrupt) {
			m.config.Logger.Error("the newest snapshot is damaged", "snapshot", newest.ID, "error", err.Error())
			forgotten, failed := m.snapshots.Forget(newest, firstLogIndex, lastLogIndex)
			if forgotten {
				return m.BeforeStart(firstLogIndex, lastLogIndex, snapshots)
			}
			err = errors.Join(failed, m.Recovery().startWithoutSnapshot(newest, header, err))
		}
		if err != nil {
			return err
		}
	}
	if newest == nil && firstLogIndex > 1 {
		return fmt.Errorf("the raft log begins at %d, and the snapshot of the earlier entries is missing or damaged: %s", firstLogIndex, replaceNode)
	}
	reach := max(lastLogIndex, header.Applied)
	if aside, err := m.live.Aside(); err != nil || aside != "" && reach == 0 {
		return errors.Join(err, unrepairable(fmt.Errorf("the store is damaged (kept in %s), and the raft log is empty", aside)))
	}
	if applied := m.Applied(); applied > reach {
		return fmt.Errorf("the store is at index %d, but the raft log ends at %d and the newest snapshot at %d: log or snapshots of this node were lost or replaced; %s", applied, lastLogIndex, header.Applied, replaceNode)
	}
	return nil
}

// startWithoutSnapshot handles a store that is behind a snapshot which is itself corrupt. If the cluster has other nodes, the
// machine starts in the unreadable state and waits for a repair; otherwise it returns an error.
func (m Recovery) startWithoutSnapshot(newest *hraft.SnapshotMeta, header snapshot.Header, why error) error {
	if len(newest.Configuration.Servers) < 2 {
		return unrepairable(why)
	}
	m.apply.Lock()
	defer m.apply.Unlock()
	m.enterUnreadable(header.Applied, why)
	return nil
}

// newestHeader returns the header of the newest snapshot, or zero values if there is none.
func newestHeader(snapshots hraft.SnapshotStore) (snapshot.Header, *hraft.SnapshotMeta, error) {
	list, err := snapshots.List()
	if err != nil || len(list) == 0 {
		return snapshot.Header{}, nil, err
	}
	_, source, err := snapshots.Open(list[0].ID)
	if err != nil {
		return snapshot.Header{}, nil, err
	}
	header, err := snapshot.ReadHeader(source)
	return header, list[0], errors.Join(err, source.Close())
}

func (m Recovery) restoreFrom(snapshots hraft.SnapshotStore, id string) error {
	_, source, err := snapshots.Open(id)
	if err != nil {
		return fmt.Errorf("open snapshot %s: %w", id, err)
	}
	return errors.Join(m.Restore(source), source.Close())
}
