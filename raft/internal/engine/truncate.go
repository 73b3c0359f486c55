package engine

import (
	"os"
	"path/filepath"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
)

// The library truncates the log only right after a snapshot, by a number of trailing entries. That number cannot protect an index
// while entries arrive, so the truncation itself is limited here.

// entryOverheadBytes is about what an entry takes on the disk beside its data.
const entryOverheadBytes = 100

// retainedLog is the library's log store. It keeps the entries that readers hold.
type retainedLog struct {
	timedLog
	engine *Engine
}

// StoreLogs implements hraft.LogStore.
func (l retainedLog) StoreLogs(entries []*hraft.Log) error {
	if err := l.timedLog.StoreLogs(entries); err != nil {
		return err
	}
	for _, entry := range entries {
		l.engine.config.Holds.Appended(entry.Index, entry.Index, int64(len(entry.Data))+entryOverheadBytes)
	}
	return nil
}

// StoreLog implements hraft.LogStore.
func (l retainedLog) StoreLog(entry *hraft.Log) error { return l.StoreLogs([]*hraft.Log{entry}) }

// DeleteRange implements hraft.LogStore. A range that reaches the end is a conflict or follows an install, and is never limited.
// Otherwise the snapshot's own entry stays too: see LacksSnapshotEntry.
func (l retainedLog) DeleteRange(low, high uint64) error {
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	if high >= last {
		return l.timedLog.DeleteRange(low, high)
	}
	return l.engine.config.Holds.Truncate(min(high, max(l.engine.LastOwnSnapshot(), 1)-1), l.deleteThrough)
}

func (l retainedLog) deleteThrough(index uint64) error {
	first, err := l.FirstIndex()
	if err != nil || first == 0 || first > index {
		return err
	}
	return l.timedLog.DeleteRange(first, index)
}

// TruncateReleased deletes the entries that were kept for readers, and that none needs any more.
func (e *Engine) TruncateReleased() error {
	return e.config.Holds.Truncate(0, e.current.Load().log.deleteThrough)
}

// LacksSnapshotEntry reports whether the log begins after the newest snapshot, as after an install or a restore, and a later one
// can be taken. The first append after a transfer names the term of the snapshot's entry, which the library reads from the log
// once it has a newer snapshot. Without the entry it would send that snapshot too.
func (e *Engine) LacksSnapshotEntry() bool {
	first, err := e.store.FirstIndex()
	return err == nil && first > max(1, e.LastOwnSnapshot(), e.startedFrom.Load()) && e.committedTo.Load() >= first
}

// fullSegmentBytes returns the size of the log's segments but the last, which is allocated ahead. It is an estimate, so errors do
// not matter.
func fullSegmentBytes(dataDir string) (sizeBytes int64) {
	files, _ := os.ReadDir(filepath.Join(dataDir, logstore.SegmentsName))
	var last int64
	for _, file := range files {
		if info, err := file.Info(); err == nil && filepath.Ext(file.Name()) == ".wal" {
			sizeBytes += last
			last = info.Size()
		}
	}
	return sizeBytes
}
