package store

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Files is the file system of a store, for files outside the store itself such as snapshots. Safe for concurrent use.
// Paths must be joined with Join.
type Files struct{ fs vfs.FS }

// File is an open file being written.
type File interface {
	io.Writer
	// Sync makes what was written durable.
	Sync() error
	io.Closer
}

// Files returns the file system of the options.
func (o Options) Files() Files { return Files{fs: o.fileSystem()} }

// Join joins the parts of a path.
func (f Files) Join(parts ...string) string { return f.fs.PathJoin(parts...) }

// Base returns the last part of a path.
func (f Files) Base(path string) string { return f.fs.PathBase(path) }

// MakeDir creates a directory with its parents, and syncs the nearest parent. It is not an error if the directory
// exists.
func (f Files) MakeDir(path string) error {
	if err := f.fs.MkdirAll(path, 0o700); err != nil {
		return err
	}
	return f.SyncDir(f.fs.PathDir(path))
}

// Exists reports whether there is a file or directory at path.
func (f Files) Exists(path string) bool {
	_, err := f.fs.Stat(path)
	return err == nil
}

// List returns the names in a directory, sorted.
func (f Files) List(dir string) ([]string, error) {
	names, err := f.fs.List(dir)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, err)
	}
	slices.Sort(names)
	return names, nil
}

// Size returns the size of a file in bytes.
func (f Files) Size(path string) (int64, error) {
	info, err := f.fs.Stat(path)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Modified returns when a file or directory was last changed.
func (f Files) Modified(path string) (time.Time, error) {
	info, err := f.fs.Stat(path)
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}

// Linked reports whether two paths name one file. If the file system cannot tell, it is enough that both exist.
func (f Files) Linked(a, b string) bool {
	one, errOne := f.fs.Stat(a)
	other, errOther := f.fs.Stat(b)
	if errOne != nil || errOther != nil {
		return false
	}
	x, known := one.Sys().(*syscall.Stat_t)
	y, _ := other.Sys().(*syscall.Stat_t)
	return !known || x.Ino == y.Ino
}

// LinkOrCopy makes a hard link, or a synced copy on a file system that has none.
func (f Files) LinkOrCopy(from, to string) error { return vfs.LinkOrCopy(f.fs, from, to) }

// IsDir reports whether path is a directory.
func (f Files) IsDir(path string) bool {
	info, err := f.fs.Stat(path)
	return err == nil && info.IsDir()
}

// Open opens a file for reading.
func (f Files) Open(path string) (io.ReadCloser, error) { return f.fs.Open(path) }

// Create creates an empty file and replaces an existing one.
func (f Files) Create(path string) (File, error) {
	file, err := f.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	return copyingFile{file}, nil
}

// Rename moves a file or directory. Within one file system it is atomic.
func (f Files) Rename(from, to string) error { return f.fs.Rename(from, to) }

// Remove removes a file, or a directory with its content. It is not an error if path does not exist.
func (f Files) Remove(path string) error { return f.fs.RemoveAll(path) }

// SyncDir makes the entries of a directory durable.
func (f Files) SyncDir(path string) error {
	dir, err := f.fs.OpenDir(path)
	if err != nil {
		return fmt.Errorf("sync %s: %w", path, err)
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// copyingFile copies what it writes, because a vfs file may modify its argument, which io.Writer forbids.
type copyingFile struct{ vfs.File }

// Write implements io.Writer.
func (f copyingFile) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	return f.File.Write(slices.Clone(p))
}
