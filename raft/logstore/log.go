package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	hraft "github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/protocol"
)

// HangLimit is how long a log write may take before it counts as stalled. Large writes get extra time for a slow disk.
const HangLimit = files.StallAfter

// lockTimeout bounds the wait for another process to release raft.db.
const lockTimeout = time.Second

// FileName is the name of the file with the term and the vote in the data directory.
const FileName = "raft.db"

// Store is the durable store beneath the log: a data directory, or a test's store.
type Store interface {
	hraft.LogStore
	hraft.StableStore
}

// Log is Raft's log and stable store with a watchdog and counters. Raft calls it from several goroutines.
type Log struct {
	store  Store
	folder *folder // the same store; nil for that of a test
	copied string  // a folder that Close deletes; "" for none
	fatal  func(reason string)
	broken atomic.Pointer[error]  // the error of the first failed write, after which there is no other
	repair atomic.Pointer[Repair] // nil: there are no copies
	room   func() bool            // nil: nobody waits for room

	watchdog  *files.Watchdog
	delay     func()      // protocol.Knobs.DelayWrite
	truncated atomic.Bool // entries at the end were deleted, and none has been appended since

	scanning atomic.Bool // count the entries that are read
	mu       sync.Mutex
	after    uint64 // guarded by mu: only entries after this index are counted
	entries  uint64 // guarded by mu
	bytes    uint64 // guarded by mu
	stored   atomic.Uint64
}

// Open opens the log in a directory. It calls fatal, at most once per write, for a write that fails or hangs for minutes.
func Open(directory string, fatal func(reason string)) (*Log, error) {
	return OpenThrough(files.System{}, directory, &files.Watchdog{Fatal: fatal}, protocol.Knobs{})
}

// OpenThrough is Open with the files and the watchdog of a node.
func OpenThrough(on files.System, directory string, watchdog *files.Watchdog, tests protocol.Knobs) (*Log, error) {
	log, err := openWith(directory, segmentOptions{boltFiles: boltFiles{system: on}, files: segmentFiles{on}, sizeBytes: segmentBytes}, watchdog.Fatal)
	if err == nil {
		log.watchdog = watchdog
		log.delay = tests.DelayWrite
	}
	return log, err
}

func openWith(directory string, options segmentOptions, fatal func(reason string)) (*Log, error) {
	opened, err := openFolder(directory, options)
	if err != nil {
		return nil, err
	}
	log := Watch(opened, files.DefaultStallLimit, fatal)
	log.folder = opened
	return log, nil
}

// Repair returns a copy of the entry that belongs in the place of a damaged one.
type Repair func(damage Damage) (*hraft.Log, error)

// RepairWith sets how to replace an entry that fails its check when it is read. If repair fails, the process ends.
func (l *Log) RepairWith(repair Repair) { l.repair.Store(&repair) }

// Damaged lists the entries that failed their check when the log was opened, in order.
func (l *Log) Damaged() []Damage {
	if l.folder == nil {
		return nil
	}
	return l.folder.damages
}

// openError explains why the log cannot be opened, and what to do about it.
func openError(path string, err error) error {
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return fmt.Errorf("open raft log %s: another process holds it: stop the node that uses this data directory", path)
	case errors.Is(err, errDamaged):
		return fmt.Errorf("raft log %s %w: it records this node's votes and acknowledged entries, which cannot be recovered; "+
			"remove the node (nexus cluster remove) and let a new node join (nexus cluster init --add)", path, err)
	}
	return fmt.Errorf("open raft log %s: %w", path, err)
}

// Watch wraps a store, such as a test's store that hangs.
func Watch(store Store, limit time.Duration, fatal func(reason string)) *Log {
	return &Log{store: store, fatal: fatal, watchdog: &files.Watchdog{Limit: limit, Fatal: fatal}}
}

// Close closes the files.
func (l *Log) Close() error {
	if l.folder == nil {
		return nil
	}
	err := l.folder.Close()
	if l.copied != "" {
		err = errors.Join(err, os.RemoveAll(l.copied))
	}
	return err
}

// IsMonotonic makes Raft delete old entries after it has installed a snapshot.
func (l *Log) IsMonotonic() bool { return true }

// FirstIndex implements hraft.LogStore.
func (l *Log) FirstIndex() (uint64, error) { return l.store.FirstIndex() }

// LastIndex implements hraft.LogStore.
func (l *Log) LastIndex() (uint64, error) { return l.store.LastIndex() }

// GetLog implements hraft.LogStore. It never returns an entry that fails its check.
func (l *Log) GetLog(index uint64, entry *hraft.Log) error {
	err := l.read(index, entry)
	if damage := (*Damage)(nil); errors.As(err, &damage) {
		err = l.replace(*damage, entry)
	}
	if err != nil {
		return err
	}
	if l.scanning.Load() {
		l.count(entry)
	}
	return nil
}

// Entry returns a copy of an entry for another node. Unlike GetLog it does not repair a damaged one.
func (l *Log) Entry(index uint64) (*hraft.Log, error) {
	entry := new(hraft.Log)
	return entry, l.read(index, entry)
}

func (l *Log) read(index uint64, entry *hraft.Log) (err error) {
	defer l.guard("GetLog", &err)
	return l.store.GetLog(index, entry)
}

// replace overwrites a damaged entry with a copy. If there is none, the process ends: the library would continue
// without the entry, or panic.
func (l *Log) replace(damage Damage, entry *hraft.Log) error {
	repair := l.repair.Load()
	if repair == nil {
		return &damage
	}
	copied, err := (*repair)(damage)
	if err == nil {
		err = l.Replace(copied)
	}
	if err != nil {
		l.fatal(err.Error())
		return err
	}
	*entry = *copied
	return nil
}

// Replace overwrites a damaged entry with the right one.
func (l *Log) Replace(entry *hraft.Log) error {
	return l.write("Replace", len(entry.Data), func() error { return l.folder.replace(entry) })
}

// StoreLog implements hraft.LogStore.
func (l *Log) StoreLog(entry *hraft.Log) error { return l.StoreLogs([]*hraft.Log{entry}) }

// StoreLogs implements hraft.LogStore under the watchdog. The append after a truncation waits out a full disk: if it fails,
// the library believes that the log still has the deleted entries, and refuses every append in their place.
func (l *Log) StoreLogs(entries []*hraft.Log) error {
	write := l.write
	if l.truncated.Load() {
		write = l.writePatiently
	}
	if err := write("StoreLogs", sizeOf(entries), func() error { return l.store.StoreLogs(entries) }); err != nil {
		return err
	}
	l.truncated.Store(false)
	for _, entry := range entries {
		l.count(entry)
	}
	l.stored.Add(uint64(len(entries)))
	return nil
}

func sizeOf(entries []*hraft.Log) (sizeBytes int) {
	for _, entry := range entries {
		sizeBytes += len(entry.Data)
	}
	return sizeBytes
}

// Stored returns the number of entries written since the start.
func (l *Log) Stored() uint64 { return l.stored.Load() }

// DeleteRange implements hraft.LogStore. Deleting the beginning has no time limit: it runs outside Raft's main loop.
// Deleting the end of the log waits out a full disk: after installing a snapshot the library tries only once, and goes on
// with entries that the snapshot contradicts.
func (l *Log) DeleteRange(low, high uint64) error {
	remove := func() error { return l.store.DeleteRange(low, high) }
	last, err := l.store.LastIndex()
	if err != nil {
		return err
	}
	if last < low || high < last {
		return l.once("DeleteRange", remove)
	}
	l.truncated.Store(true)
	return l.writePatiently("DeleteRange", 0, remove)
}

// Set implements hraft.StableStore under the watchdog.
func (l *Log) Set(key, value []byte) error {
	return l.writePatiently("Set", len(value), func() error { return l.store.Set(key, value) })
}

// AwaitRoomWith sets how to wait for room on a full disk; await returns false to give up. Call it before the first write.
func (l *Log) AwaitRoomWith(await func() bool) { l.room = await }

// writePatiently is write that waits out a full disk, as the term must: the library panics if it cannot store one.
func (l *Log) writePatiently(name string, sizeBytes int, write func() error) error {
	return l.awaitRoom(func() error { return l.write(name, sizeBytes, write) })
}

// awaitRoom repeats a write that found the disk full, until it succeeds or the node stops.
func (l *Log) awaitRoom(write func() error) error {
	for {
		err := write()
		if !diskFull(err) || !harmless(err) || l.room == nil || !l.room() {
			return err
		}
	}
}

// write runs one write under the watchdog, which so also sees the wait for the log's locks.
func (l *Log) write(name string, sizeBytes int, write func() error) error {
	call := files.Call{Op: files.Op(name), Path: "the raft log", SizeBytes: int64(sizeBytes)}
	return l.watchdog.Intercept(call, func() error {
		if l.delay != nil {
			l.delay()
		}
		return l.once(name, write)
	})
}

// once runs one write, unless an earlier one failed. After a failed sync the kernel may have dropped the data and
// report success for the next one: only reading the disk again shows what it holds.
func (l *Log) once(name string, write func() error) (err error) {
	if broken := l.broken.Load(); broken != nil {
		return *broken
	}
	defer l.guard(name, &err)
	if err = write(); err == nil || harmless(err) {
		return err
	}
	err = fmt.Errorf("a write to the raft log (%s) failed, and the content of the disk is unknown until it is read again: %w", name, err)
	if first := err; l.broken.CompareAndSwap(nil, &first) {
		l.fatal(err.Error())
	}
	return err
}

// harmless reports whether a write failed before anything had to be synced: the disk was full, or the log was closed.
// If a sync fails because the disk is full, its error does not name a file.
func harmless(err error) bool {
	var path *fs.PathError
	return diskFull(err) && errors.As(err, &path) || errors.Is(err, berrors.ErrDatabaseNotOpen) || errors.Is(err, wal.ErrClosed)
}

func diskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// guard turns a panic of the store, which trusts its pages, into a fatal error with a reason.
func (l *Log) guard(name string, err *error) {
	if fault := recover(); fault != nil {
		*err = fmt.Errorf("the raft log is damaged (%s): %v", name, fault)
		l.fatal((*err).Error())
	}
}

// Get implements hraft.StableStore.
func (l *Log) Get(key []byte) ([]byte, error) { return l.store.Get(key) }

// SetUint64 implements hraft.StableStore under the watchdog.
func (l *Log) SetUint64(key []byte, value uint64) error {
	return l.writePatiently("SetUint64", 8, func() error { return l.store.SetUint64(key, value) })
}

// GetUint64 implements hraft.StableStore.
func (l *Log) GetUint64(key []byte) (uint64, error) { return l.store.GetUint64(key) }

// Since returns the number of entries written after the last snapshot, and their size.
func (l *Log) Since() (entries, sizeBytes uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries, l.bytes
}

// Snapshotted restarts the count after a snapshot at index. Later entries that were already counted are forgotten, so
// the next snapshot comes a little late but never early.
func (l *Log) Snapshotted(index uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.after = index
	l.entries = 0
	l.bytes = 0
}

// Scan runs a function that reads the whole log, as NewRaft does, and counts the entries after the last snapshot.
func (l *Log) Scan(run func() error) error {
	l.scanning.Store(true)
	defer l.scanning.Store(false)
	return run()
}

func (l *Log) count(entry *hraft.Log) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if entry.Index > l.after {
		l.entries++
		l.bytes += uint64(len(entry.Data))
	}
}

// Stall returns how long a stalled call to the disk has taken so far, or 0.
func (l *Log) Stall() time.Duration { return l.watchdog.Stall() }
