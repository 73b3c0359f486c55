package engine

import (
	"errors"
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
)

// checkNoGap returns an error if entries are missing between the machine's index and the start of the log. They cannot be
// recovered from this data directory.
func (e *Engine) checkNoGap() error {
	first, err := e.store.FirstIndex()
	if err != nil {
		return fmt.Errorf("read the raft log's first index: %w", err)
	}
	if applied := e.machine.Applied(); first > applied+1 {
		return fmt.Errorf("the store is at index %d, but the raft log begins at %d: this node has lost data; "+
			"remove it (nexus cluster remove %s) and let a new node join (nexus cluster init --add)", applied, first, e.config.NodeID)
	}
	return nil
}

// continueFromSnapshot makes the log count its growth from the newest snapshot. It deletes a log that the snapshot supersedes,
// which the library does after an install unless the process crashes first.
func (e *Engine) continueFromSnapshot(first, last uint64) error {
	list, err := e.config.Snapshots.List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) == 0 {
		e.store.Snapshotted(0)
		return nil
	}
	e.store.Snapshotted(list[0].Index)
	e.startedFrom.Store(list[0].Index)
	if Superseded(e.store, last, list[0]) {
		return e.store.DeleteRange(first, last)
	}
	return nil
}

// Superseded reports whether a log that ends at last is inconsistent with a snapshot. Either it ends before the snapshot, so that
// the next entry would leave a gap, or its entry at the snapshot's index has another term, so that its tail was never committed.
func Superseded(store *logstore.Log, last uint64, snapshot *hraft.SnapshotMeta) bool {
	if last < snapshot.Index {
		return last != 0
	}
	entry, err := store.Entry(snapshot.Index) // not found if the log begins after it
	return err == nil && entry.Term != snapshot.Term
}

// StoredServers returns the last readable configuration in the log or the snapshots. It needs no running instance.
func StoredServers(store *logstore.Log, snapshots hraft.SnapshotStore) (servers []hraft.Server) {
	if list, err := snapshots.List(); err == nil && len(list) > 0 {
		servers = list[0].Configuration.Servers
	}
	first, errFirst := store.FirstIndex()
	last, errLast := store.LastIndex()
	if errors.Join(errFirst, errLast) != nil || first == 0 {
		return servers
	}
	for index := last; index >= first; index-- {
		if entry, err := store.Entry(index); err == nil && entry.Type == hraft.LogConfiguration {
			return hraft.DecodeConfiguration(entry.Data).Servers
		}
	}
	return servers
}

// FirstIndex returns the first index from which Entries can read up to the machine's applied index. It returns 0 if the log is
// empty or not known to be committed that far. The applied index alone is no proof of that, because a snapshot raises it while the
// log may still hold uncommitted entries of a former leader.
func (e *Engine) FirstIndex() (uint64, error) {
	if applied := e.machine.Applied(); applied > e.committedTo.Load() {
		return 0, nil
	}
	return e.store.FirstIndex()
}

// Entries visits the entries first to last of the local log, in order. An entry that is missing, or not known to be committed,
// is an error.
func (e *Engine) Entries(first, last uint64, visit func(*hraft.Log) error) error {
	if committed := e.committedTo.Load(); last > committed {
		return fmt.Errorf("entry %d: the log is known to be committed only up to entry %d", last, committed)
	}
	for index := first; index <= last; index++ {
		entry := new(hraft.Log)
		if err := e.store.GetLog(index, entry); err != nil {
			return fmt.Errorf("entry %d: %w", index, err)
		}
		if err := visit(entry); err != nil {
			return err
		}
	}
	return nil
}
