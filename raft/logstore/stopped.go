package logstore

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// copyName is the folder in a data directory in which OpenStopped converts a copy of an old log.
const copyName = "raft.copy"

// OpenStopped opens the log of a node that is not running, to read it. A log of the old format stays as it is, so that its own release
// can still start on the directory: a copy is converted instead, which Close deletes.
func OpenStopped(directory string) (*Log, error) {
	ignore := func(string) {} // a fatal failure is also returned as an error
	var found contents
	path := filepath.Join(directory, FileName)
	if err := inspect(path, found.load); err != nil {
		return nil, openError(path, err)
	}
	if hasCheckedValues(found.values) {
		return Open(directory, ignore)
	}
	copied := filepath.Join(directory, copyName)
	if err := copyLog(directory, copied); err != nil {
		return nil, errors.Join(openError(path, err), os.RemoveAll(copied))
	}
	log, err := Open(copied, ignore)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(copied))
	}
	log.copied = copied
	return log, nil
}

// copyLog copies raft.db and any segments into a folder, in the place of what that holds.
func copyLog(from, to string) error {
	if err := errors.Join(os.RemoveAll(to), os.Mkdir(to, 0o700)); err != nil {
		return err
	}
	segments := filepath.Join(from, SegmentsName)
	if _, err := os.Stat(segments); !errors.Is(err, fs.ErrNotExist) {
		if err := os.CopyFS(filepath.Join(to, SegmentsName), os.DirFS(segments)); err != nil {
			return err
		}
	}
	source, err := os.Open(filepath.Join(from, FileName))
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.Create(filepath.Join(to, FileName))
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
