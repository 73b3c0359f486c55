package imagefiles

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/raft/files"
)

// This file is a directory of checksummed files that may be lost at any time.
//
// Nothing is synced: a file that a crash has torn fails its checksums, and so does one that was renamed.

// unfinished is the name of the file that is being written.
const unfinished = "unfinished"

// CacheDir is a directory, which need not exist.
type CacheDir struct {
	Path  string
	Files files.System
}

// CacheFile is an entry of a CacheDir.
type CacheFile struct {
	Name  string
	Bytes int64
}

func (dir CacheDir) path(name string) string { return filepath.Join(dir.Path, name) }

// List returns the files. A directory that cannot be read has none, and Write then reports why.
func (dir CacheDir) List() (list []CacheFile) {
	entries, _ := dir.Files.List(dir.Path)
	for _, entry := range entries {
		list = append(list, CacheFile{entry.Name(), entry.Size()})
	}
	return list
}

// Has reports whether a file exists.
func (dir CacheDir) Has(name string) bool {
	_, err := dir.Files.Stat(dir.path(name))
	return err == nil
}

// Remove removes a file if it exists.
func (dir CacheDir) Remove(name string) error {
	if err := dir.Files.Remove(dir.path(name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Open opens a file. Reading fails before it would return a byte that differs from what Write stored.
func (dir CacheDir) Open(name string) (io.ReadCloser, error) {
	file, err := dir.Files.Open(dir.path(name), os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{newCheckedReader(file, name), file}, nil
}

// Write stores what content writes, whole or not at all, and returns the size of the file. It calls pause between blocks, and ends
// if that fails. Calls must not overlap.
func (dir CacheDir) Write(name string, content func(io.Writer) error, pause func() error) (int64, error) {
	if err := dir.Files.MkdirAll(dir.Path); err != nil { // an operator may remove it at any time
		return 0, err
	}
	file, err := dir.Files.Open(dir.path(unfinished), os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	if err != nil {
		return 0, err
	}
	paced := &pacedWriter{to: file, pause: pause}
	stream := newCheckedWriter(paced, name)
	if err = content(stream); err == nil {
		err = stream.Close()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = dir.Files.Rename(dir.path(unfinished), dir.path(name))
	}
	if err != nil {
		return 0, errors.Join(err, dir.Remove(unfinished))
	}
	return paced.written, nil
}

type pacedWriter struct {
	to      io.Writer
	pause   func() error
	written int64
}

// Write implements io.Writer.
func (w *pacedWriter) Write(p []byte) (int, error) {
	if err := w.pause(); err != nil {
		return 0, err
	}
	n, err := w.to.Write(p)
	w.written += int64(n)
	return n, err
}
