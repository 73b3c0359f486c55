package disk

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"

	hraft "github.com/hashicorp/raft"
)

// entryStore holds the entries: raft.db or segments.
type entryStore interface {
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	GetLog(index uint64, into *hraft.Log) error
	StoreLogs(entries []*hraft.Log) error
	DeleteRange(low, high uint64) error
	replace(entry *hraft.Log) error
}

// folder is the log in a data directory. The stable values are in raft.db; so are the entries, until they are moved into
// segments.
type folder struct {
	hraft.StableStore
	bolt    *sealed
	options segmentOptions
	damages []Damage // found by openFolder, in order

	deleting sync.Mutex   // held to delete entries, and while they are moved
	mu       sync.RWMutex // held for writing only to change where the entries are
	segments *segments    // guarded by mu; nil before the move
}

func openFolder(directory string, options segmentOptions) (*folder, error) {
	bolt, err := openCompact(filepath.Join(directory, FileName), minCompactBytes)
	if err != nil {
		return nil, err
	}
	options.directory = filepath.Join(directory, SegmentsName)
	f := &folder{StableStore: bolt, bolt: bolt, options: options, damages: bolt.damages}
	if err := f.openSegments(); err != nil {
		return nil, openError(options.directory, errors.Join(err, bolt.Close()))
	}
	return f, nil
}

// openSegments opens the segments that raft.db lists.
func (f *folder) openSegments() error {
	encoded, err := f.bolt.Get([]byte(segmentsKey))
	if errors.Is(err, errNotFound) {
		// Segments may be left by a move that did not end. But a node that has never seen a term has begun none.
		_, missing := os.Stat(f.options.directory)
		if _, err := f.bolt.Get([]byte(TermKey)); err != nil && missing == nil {
			return damaged("%s, which belongs to it, was lost", FileName)
		}
		return nil
	}
	list := &segmentList{stable: f.bolt}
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
	return f.entries().StoreLogs(entries)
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

// Close closes all files.
func (f *folder) Close() (err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.segments != nil {
		err = f.segments.Close()
	}
	return errors.Join(err, f.bolt.Close())
}
