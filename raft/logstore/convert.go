package logstore

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	hraft "github.com/hashicorp/raft"
)

const (
	// convertingSuffix is added to the name of raft.db for the file that is to replace it.
	convertingSuffix = ".new"
	// copyBatchBytes is how much of the entries is copied with one sync.
	copyBatchBytes = 4 << 20
)

// signpostIndex is the index of the only entry in raft.db. A release that knows no segments finds a log that begins far beyond its
// data, and does not start. With an empty log it would vote as if it had acknowledged nothing.
const signpostIndex = 1 << 62

func signpost() *hraft.Log { return &hraft.Log{Index: signpostIndex, Term: 1, Type: hraft.LogNoop} }

// convert replaces a raft.db of the old format, or a missing one, by a stable store, and copies its entries into segments. The rename of
// raft.db decides: after a crash or an error before it, the old file is unchanged and the conversion begins again.
func (f *folder) convert(old *contents) error {
	if err := f.options.system.RemoveAll(filepath.Join(filepath.Dir(f.path), copyName)); err != nil { // left by a killed command
		return err
	}
	values := old.values
	_, inSegments := values[segmentsKey]
	switch {
	case inSegments || old.last.index == 0:
		return replaceByStable(f.options.boltFiles, f.path, values)
	case old.last.index == signpostIndex:
		return damaged("the list of segments is missing")
	}
	list, err := createSegments(f.options, func(target *segments) error { return copyEntries(f.path, old, target) })
	if err != nil {
		return fmt.Errorf("copy its entries into %s: %w", f.options.directory, err)
	}
	values[segmentsKey] = list
	return replaceByStable(f.options.boltFiles, f.path, values)
}

// createSegments creates a log in the place of whatever an earlier attempt left, lets fill append to it, and returns its encoded list.
func createSegments(options segmentOptions, fill func(*segments) error) (list []byte, err error) {
	system, directory := options.system, options.directory
	if err := system.RemoveAll(directory); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil { // a full disk gets its space back
			err = errors.Join(err, system.RemoveAll(directory))
		}
	}()
	if err := system.MkdirAll(directory); err != nil {
		return nil, err
	}
	if err := errors.Join(createEndMark(system, directory), system.SyncDirectory(filepath.Dir(directory))); err != nil {
		return nil, err
	}
	created, _, err := openSegments(options, &segmentList{})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(fill(created), created.mark.fix(*created.last.Load()), created.Close()); err != nil {
		return nil, err
	}
	return json.Marshal(created.list.current())
}

// copyEntries appends the entries of a checked raft.db. Entries of the first release get a seal. A damaged entry is copied as it is,
// so that it is found in the segments, and replaced by another node's copy.
func copyEntries(path string, old *contents, target *segments) error {
	var pending []*hraft.Log
	var pendingBytes int
	var termBefore uint64
	copyEntry := func(_ uint32, key, value []byte) error {
		index := binary.BigEndian.Uint64(key)
		if index < old.first {
			return nil
		}
		found := openSeal(index, value)
		term := found.term(index)
		value = bytes.Clone(value)
		if !found.sealed && term != 0 {
			value = appendSeal(value, index, seal{term, termBefore})
		}
		termBefore = term
		pending = append(pending, &hraft.Log{Index: index, Data: value})
		pendingBytes += len(value)
		if index == old.last.index {
			return target.appendSealed(pending, old.last)
		}
		if pendingBytes < copyBatchBytes || term == 0 {
			return nil
		}
		batch := pending
		pending, pendingBytes = nil, 0
		return target.appendSealed(batch, position{index, term})
	}
	return inspect(path, func(f *file) error {
		return f.buckets(func(name string, _ uint64, walk func(visitor) error) error {
			if name != bucketLogs {
				return nil
			}
			return walk(copyEntry)
		})
	})
}

// replaceByStable durably puts a stable store with the values in the place of a file.
func replaceByStable(on boltFiles, path string, values map[string][]byte) error {
	beside := path + convertingSuffix
	if err := on.system.RemoveAll(beside); err != nil {
		return err
	}
	err := createStable(on, beside, values)
	if err == nil {
		err = on.system.Rename(beside, path)
	}
	if err != nil {
		return errors.Join(err, on.system.RemoveAll(beside))
	}
	return on.system.SyncDirectory(filepath.Dir(path))
}

// createStable writes the file of a stable store, with one sync. An earlier release finds a term and the signpost in it, and
// so refuses to start without calling the file damaged.
func createStable(on boltFiles, path string, values map[string][]byte) (err error) {
	library, err := on.openStore(path, true)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, library.Close()) }()
	created := &stableStore{library: library}
	for key, value := range values {
		if err := created.write(key, value); err != nil {
			return err
		}
	}
	if err := created.writeKeys(slices.Collect(maps.Keys(values))); err != nil {
		return err
	}
	if err := errors.Join(library.SetUint64([]byte(TermKey), signpost().Term), library.StoreLog(signpost())); err != nil {
		return err
	}
	return library.Sync()
}
