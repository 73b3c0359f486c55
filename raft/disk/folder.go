package disk

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/files"
)

// entryStore holds the entries: raft.db or segments.
type entryStore interface {
	entrySource
	StoreLogs(entries []*hraft.Log) error
	DeleteRange(low, high uint64) error
	replace(entry *hraft.Log) error
}

// valueStore holds the stable values: raft.db in either format. Raft compares the text of Get's error for a missing key with
// that of raftboltdb.ErrKeyNotFound.
type valueStore interface {
	Set(key, value []byte) error
	Get(key []byte) ([]byte, error)
	Close() error
}

// folder is the log in a data directory. The stable values are in raft.db; so are the entries, until they are moved into
// segments.
type folder struct {
	path    string  // of raft.db
	bolt    *sealed // raft.db in the old format; not open once that is converted
	options segmentOptions
	damages []Damage // found by openFolder, in order

	deleting sync.Mutex   // held to delete entries, and while they are moved
	mu       sync.RWMutex // held for writing only to change where the entries are
	segments *segments    // guarded by mu; nil before the move

	converting sync.RWMutex // held for writing only to replace raft.db; taken after mu
	stable     valueStore   // guarded by converting
}

func openFolder(directory string, options segmentOptions) (*folder, error) {
	options.directory = filepath.Join(directory, SegmentsName)
	f := &folder{path: filepath.Join(directory, FileName), options: options}
	if err := f.openFile(); err != nil {
		return nil, openError(f.path, err)
	}
	if err := f.openSegments(); err != nil {
		return nil, openError(options.directory, errors.Join(err, f.stable.Close()))
	}
	return f, nil
}

// openFile checks the pages of raft.db, and opens it in the format that it has.
func (f *folder) openFile() (err error) {
	f.bolt = &sealed{stable: map[string][]byte{}}
	if err := inspect(f.path, f.bolt.load); err != nil {
		return err
	}
	if hasCheckedValues(f.bolt.stable) {
		f.stable, err = openStable(f.options.boltFiles, f.path)
		return err
	}
	if _, listed := f.bolt.stable[segmentsKey]; !listed && f.bolt.last.index == signpostIndex {
		return damaged("the list of segments is missing")
	}
	f.stable, f.damages = f.bolt, f.bolt.damages
	return f.bolt.open(f.options.boltFiles, f.path)
}

// openSegments opens the segments that raft.db lists.
func (f *folder) openSegments() error {
	encoded, err := f.Get([]byte(segmentsKey))
	if err != nil {
		// Segments may be left by a move that did not end. But a node that has never seen a term has begun none.
		_, missing := os.Stat(f.options.directory)
		if _, err := f.Get([]byte(TermKey)); err != nil && missing == nil {
			return damaged("%s, which belongs to it, was lost", FileName)
		}
		return nil
	}
	list := &segmentList{stable: f}
	if err := json.Unmarshal(encoded, &list.state); err != nil {
		return damaged("the list of segments: %v", err)
	}
	f.segments, f.damages, err = openSegments(f.options, list)
	return err
}

// TermKey is the key under which Raft stores its term.
const TermKey = "CurrentTerm"

// entries returns where the entries are. The caller holds mu.
func (f *folder) entries() entryStore {
	if f.segments != nil {
		return f.segments
	}
	return f.bolt
}

// FirstIndex implements hraft.LogStore.
func (f *folder) FirstIndex() (uint64, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.entries().FirstIndex()
}

// LastIndex implements hraft.LogStore.
func (f *folder) LastIndex() (uint64, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.entries().LastIndex()
}

// GetLog implements hraft.LogStore.
func (f *folder) GetLog(index uint64, into *hraft.Log) error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.entries().GetLog(index, into)
}

// StoreLog implements hraft.LogStore.
func (f *folder) StoreLog(entry *hraft.Log) error { return f.StoreLogs([]*hraft.Log{entry}) }

// StoreLogs implements hraft.LogStore.
func (f *folder) StoreLogs(entries []*hraft.Log) error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.segments == nil {
		return f.update(sizeOf(entries), func() error { return f.bolt.StoreLogs(entries) })
	}
	return f.segments.StoreLogs(entries)
}

// DeleteRange implements hraft.LogStore.
func (f *folder) DeleteRange(low, high uint64) error {
	f.deleting.Lock()
	defer f.deleting.Unlock()
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.entries().DeleteRange(low, high)
}

func (f *folder) replace(entry *hraft.Log) error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.entries().replace(entry)
}

// Set implements hraft.StableStore.
func (f *folder) Set(key, value []byte) error {
	f.converting.RLock()
	defer f.converting.RUnlock()
	return f.update(len(value), func() error { return f.stable.Set(key, value) })
}

// update runs a transaction of raft.db.
func (f *folder) update(sizeBytes int, run func() error) error {
	return f.options.system.Do(files.Call{Op: files.Update, Path: f.path, SizeBytes: int64(sizeBytes)}, run)
}

// Get implements hraft.StableStore.
func (f *folder) Get(key []byte) ([]byte, error) {
	f.converting.RLock()
	defer f.converting.RUnlock()
	return f.stable.Get(key)
}

// SetUint64 implements hraft.StableStore.
func (f *folder) SetUint64(key []byte, value uint64) error {
	return f.Set(key, binary.BigEndian.AppendUint64(nil, value))
}

// GetUint64 implements hraft.StableStore.
func (f *folder) GetUint64(key []byte) (uint64, error) {
	value, err := f.Get(key)
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		return 0, fmt.Errorf("stable value %q has %d bytes", key, len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}

// Close closes all files.
func (f *folder) Close() (err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.segments != nil {
		err = f.segments.Close()
	}
	f.converting.RLock()
	defer f.converting.RUnlock()
	return errors.Join(err, f.stable.Close())
}
