package disk

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
)

// convertingSuffix is added to the name of raft.db for the file that is to replace it.
const convertingSuffix = ".new"

// StableConverted reports whether nothing is left for ConvertStable to do.
func (l *Log) StableConverted() bool {
	if l.folder == nil {
		return true
	}
	l.folder.converting.RLock()
	defer l.folder.converting.RUnlock()
	_, converted := l.folder.stable.(*stableStore)
	return converted
}

// ConvertStable replaces raft.db by a file that raft-boltdb writes, while the log is in use. The entries must be in segments.
// Releases below feature level 9 refuse the log afterwards. A rename decides: after a crash or an error before it, the log is
// as it was and the conversion can begin again. It must not be called concurrently with itself.
func (l *Log) ConvertStable() error {
	if l.StableConverted() {
		return nil
	}
	if !l.InSegments() {
		return fmt.Errorf("convert %s: it still holds the entries", FileName)
	}
	f := l.folder
	f.converting.Lock()
	defer f.converting.Unlock()
	if broken := l.broken.Load(); broken != nil {
		return *broken
	}
	converted, err := replaceByStable(f.options.boltFiles, f.path, f.bolt.values())
	if err != nil {
		return fmt.Errorf("convert %s: %w", f.path, err)
	}
	f.stable = converted
	// No vote may go into the new file while a crash can bring the old one back.
	err = l.once("ConvertStable", func() error { return final(f.options.system.SyncDirectory(filepath.Dir(f.path))) })
	return errors.Join(err, f.bolt.Close())
}

// replaceByStable puts a stable store with the values in the place of a file. After an error the file is unchanged.
func replaceByStable(on boltFiles, path string, values map[string][]byte) (*stableStore, error) {
	beside := path + convertingSuffix
	if err := errors.Join(on.system.RemoveAll(beside), createStable(on, beside, values)); err != nil {
		return nil, errors.Join(err, on.system.RemoveAll(beside))
	}
	created, err := openStable(on, beside)
	if err != nil {
		return nil, errors.Join(err, on.system.RemoveAll(beside))
	}
	if err := on.system.Rename(beside, path); err != nil {
		return nil, errors.Join(err, created.Close(), on.system.RemoveAll(beside))
	}
	return created, nil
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
