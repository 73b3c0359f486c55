package logstore

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	hraft "github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/hivellm/nexus/raft/files"
)

// TermKey is the key under which Raft stores its term.
const TermKey = "CurrentTerm"

// folder is the log in a data directory: the stable values in raft.db, and the entries in segments.
type folder struct {
	*segments
	path    string // of raft.db
	options segmentOptions
	stable  *stableStore
	damages []Damage // found by openFolder, in order

	deleting sync.Mutex // held to delete entries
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

// openFile checks the pages of raft.db, creates or converts the file if necessary, and opens it.
func (f *folder) openFile() (err error) {
	var found contents
	if err := inspect(f.path, found.load); err != nil {
		return err
	}
	if _, err := os.Stat(f.options.directory); err == nil && len(found.values) == 0 { // raft.db is created before the segments
		return damaged("it was lost, and only its segments in %s are left", SegmentsName)
	}
	if !hasCheckedValues(found.values) {
		if err := f.convert(&found); err != nil {
			return err
		}
	}
	f.stable, err = openStable(f.options.boltFiles, f.path)
	return err
}

// openSegments opens the segments that raft.db lists. A new log gets its first one.
func (f *folder) openSegments() error {
	encoded, err := f.Get([]byte(segmentsKey))
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		encoded, err = createSegments(f.options, func(*segments) error { return nil })
		if err == nil {
			err = f.Set([]byte(segmentsKey), encoded)
		}
	}
	if err != nil {
		return err
	}
	list := &segmentList{stable: f}
	if err := json.Unmarshal(encoded, &list.state); err != nil {
		return damaged("the list of segments: %v", err)
	}
	f.segments, f.damages, err = openSegments(f.options, list)
	return err
}

// StoreLog implements hraft.LogStore.
func (f *folder) StoreLog(entry *hraft.Log) error { return f.StoreLogs([]*hraft.Log{entry}) }

// DeleteRange implements hraft.LogStore.
func (f *folder) DeleteRange(low, high uint64) error {
	f.deleting.Lock()
	defer f.deleting.Unlock()
	return f.segments.DeleteRange(low, high)
}

// Set implements hraft.StableStore.
func (f *folder) Set(key, value []byte) error {
	call := files.Call{Op: files.Update, Path: f.path, SizeBytes: int64(len(value))}
	return f.options.system.Do(call, func() error { return f.stable.Set(key, value) })
}

// Get implements hraft.StableStore. Raft compares the text of the error for a missing key with that of raftboltdb.ErrKeyNotFound.
func (f *folder) Get(key []byte) ([]byte, error) { return f.stable.Get(key) }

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
func (f *folder) Close() error { return errors.Join(f.segments.Close(), f.stable.Close()) }
