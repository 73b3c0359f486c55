package store

import (
	"io"
	"io/fs"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/raft/files"
)

// Through returns options with which the calls of the store and its snapshots pass the interceptors of a node's file layer.
func (o Options) Through(system files.System) Options {
	return o.WithFS(interceptedFS{o.fileSystem(), system})
}

// interceptedFS describes Pebble's calls to the file layer. Pebble's own implementation still makes them.
type interceptedFS struct {
	vfs.FS
	system files.System
}

func (s interceptedFS) open(op files.Op, name string, open func() (vfs.File, error)) (vfs.File, error) {
	file, err := files.Get(s.system, files.Call{Op: op, Path: name}, open)
	if err != nil {
		return nil, err
	}
	return &interceptedFile{File: file, system: s.system, name: name, descriptor: file.Fd()}, nil
}

// Create implements vfs.FS.
func (s interceptedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return s.open(files.Create, name, func() (vfs.File, error) { return s.FS.Create(name, category) })
}

// Open implements vfs.FS.
func (s interceptedFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	return s.open(files.Open, name, func() (vfs.File, error) { return s.FS.Open(name, options...) })
}

// OpenReadWrite implements vfs.FS.
func (s interceptedFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	return s.open(files.Create, name, func() (vfs.File, error) { return s.FS.OpenReadWrite(name, category, options...) })
}

// OpenDir implements vfs.FS.
func (s interceptedFS) OpenDir(name string) (vfs.File, error) {
	return s.open(files.Open, name, func() (vfs.File, error) { return s.FS.OpenDir(name) })
}

// ReuseForWrite implements vfs.FS.
func (s interceptedFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := s.Rename(from, to); err != nil {
		return nil, err
	}
	return s.OpenReadWrite(to, category)
}

// Link implements vfs.FS.
func (s interceptedFS) Link(from, to string) error {
	return s.system.Do(files.Call{Op: files.Link, Path: from, To: to}, func() error { return s.FS.Link(from, to) })
}

// Rename implements vfs.FS.
func (s interceptedFS) Rename(from, to string) error {
	return s.system.Do(files.Call{Op: files.Rename, Path: from, To: to}, func() error { return s.FS.Rename(from, to) })
}

// Remove implements vfs.FS.
func (s interceptedFS) Remove(name string) error {
	return s.system.Do(files.Call{Op: files.Remove, Path: name}, func() error { return s.FS.Remove(name) })
}

// RemoveAll implements vfs.FS.
func (s interceptedFS) RemoveAll(name string) error {
	return s.system.Do(files.Call{Op: files.RemoveAll, Path: name}, func() error { return s.FS.RemoveAll(name) })
}

// MkdirAll implements vfs.FS.
func (s interceptedFS) MkdirAll(dir string, mode fs.FileMode) error {
	return s.system.Do(files.Call{Op: files.Mkdir, Path: dir}, func() error { return s.FS.MkdirAll(dir, mode) })
}

// Lock implements vfs.FS.
func (s interceptedFS) Lock(name string) (io.Closer, error) {
	return files.Get(s.system, files.Call{Op: files.Create, Path: name}, func() (io.Closer, error) { return s.FS.Lock(name) })
}

// List implements vfs.FS.
func (s interceptedFS) List(dir string) ([]string, error) {
	return files.Get(s.system, files.Call{Op: files.List, Path: dir}, func() ([]string, error) { return s.FS.List(dir) })
}

// Stat implements vfs.FS.
func (s interceptedFS) Stat(name string) (vfs.FileInfo, error) {
	return files.Get(s.system, files.Call{Op: files.Stat, Path: name}, func() (vfs.FileInfo, error) { return s.FS.Stat(name) })
}

// GetDiskUsage implements vfs.FS.
func (s interceptedFS) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	var space files.Space
	err := s.system.Do(files.Call{Op: files.Measure, Path: path, Space: &space}, func() error {
		usage, err := s.FS.GetDiskUsage(path)
		space = files.Space{FreeBytes: usage.AvailBytes, TotalBytes: usage.TotalBytes}
		return err
	})
	return vfs.DiskUsage{AvailBytes: space.FreeBytes, TotalBytes: space.TotalBytes, UsedBytes: space.TotalBytes - space.FreeBytes}, err
}

// Unwrap implements vfs.FS.
func (s interceptedFS) Unwrap() vfs.FS { return s.FS }

type interceptedFile struct {
	vfs.File
	system     files.System
	name       string
	descriptor uintptr
	written    int64 // by Write
	unsynced   atomic.Int64
}

func (f *interceptedFile) call(op files.Op, offset, sizeBytes int64) files.Call {
	return files.Call{Op: op, Path: f.name, Descriptor: f.descriptor, Offset: offset, SizeBytes: sizeBytes}
}

// Read implements io.Reader.
func (f *interceptedFile) Read(into []byte) (int, error) {
	return files.Get(f.system, f.call(files.Read, 0, int64(len(into))), func() (int, error) { return f.File.Read(into) })
}

// ReadAt implements io.ReaderAt.
func (f *interceptedFile) ReadAt(into []byte, offset int64) (int, error) {
	return files.Get(f.system, f.call(files.Read, offset, int64(len(into))), func() (int, error) { return f.File.ReadAt(into, offset) })
}

// Write implements io.Writer.
func (f *interceptedFile) Write(data []byte) (int, error) {
	n := 0
	err := f.system.Do(f.call(files.Write, f.written, int64(len(data))), func() error {
		more, err := f.File.Write(data[n:]) // a call that is repeated goes on where it has failed
		n += more
		return err
	})
	f.written += int64(n)
	f.unsynced.Add(int64(n))
	return n, err
}

// WriteAt implements io.WriterAt.
func (f *interceptedFile) WriteAt(data []byte, offset int64) (int, error) {
	f.unsynced.Add(int64(len(data)))
	return files.Get(f.system, f.call(files.Write, offset, int64(len(data))), func() (int, error) { return f.File.WriteAt(data, offset) })
}

// Preallocate implements vfs.File.
func (f *interceptedFile) Preallocate(offset, length int64) error {
	return f.system.Do(f.call(files.Allocate, offset, length), func() error { return f.File.Preallocate(offset, length) })
}

// Prefetch implements vfs.File.
func (f *interceptedFile) Prefetch(offset, length int64) error {
	return f.system.Do(f.call(files.Read, offset, length), func() error { return f.File.Prefetch(offset, length) })
}

// Stat implements vfs.File.
func (f *interceptedFile) Stat() (vfs.FileInfo, error) {
	return files.Get(f.system, f.call(files.Stat, 0, 0), f.File.Stat)
}

// Sync implements vfs.File.
func (f *interceptedFile) Sync() error {
	return f.system.Do(f.call(files.Sync, 0, f.unsynced.Swap(0)), f.File.Sync)
}

// SyncData implements vfs.File.
func (f *interceptedFile) SyncData() error {
	return f.system.Do(f.call(files.Sync, 0, f.unsynced.Swap(0)), f.File.SyncData)
}

// SyncTo implements vfs.File.
func (f *interceptedFile) SyncTo(length int64) (fullSync bool, err error) {
	return files.Get(f.system, f.call(files.WriteBack, 0, f.unsynced.Load()), func() (bool, error) { return f.File.SyncTo(length) })
}

// Close implements io.Closer.
func (f *interceptedFile) Close() error {
	return f.system.Do(f.call(files.Close, 0, f.unsynced.Load()), f.File.Close)
}
