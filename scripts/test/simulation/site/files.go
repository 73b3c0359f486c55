package site

import (
	"errors"
	"io"
	"math"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// The log and the store each have an interface for their files. Both lead to the disk.

type logHandle = interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Truncate(size int64) error
	Sync() error
}

// OpenFile opens a file of the log for writing.
func (d *disk) OpenFile(path string, flag int) (logHandle, error) {
	isNew := inodeOf(path) == 0
	handle, err := os.OpenFile(path, flag, 0o600)
	if err != nil {
		return nil, err
	}
	if isNew {
		d.named(path, unsyncedName{})
	}
	inode, err := d.watch(path)
	return logFile{handle, d, inode}, err
}

// SyncDirectory syncs a directory of the log.
func (d *disk) SyncDirectory(path string) error { return d.sync(inodeOf(path)) }

type logFile struct {
	*os.File
	disk  *disk
	inode uint64
}

func (f logFile) Sync() error { return f.disk.sync(f.inode) }

func (f logFile) WriteAt(data []byte, offset int64) (int, error) {
	f.disk.overwriting(f.inode, offset, offset+int64(len(data)))
	return f.File.WriteAt(data, offset)
}

func (f logFile) Truncate(size int64) error {
	f.disk.overwriting(f.inode, size, math.MaxInt64)
	return f.File.Truncate(size)
}

// storeFiles is the file system of the store and its snapshots, which only append to new files.
type storeFiles struct {
	vfs.FS
	disk *disk
}

func newStoreFiles(d *disk) storeFiles { return storeFiles{vfs.Default, d} }

func (s storeFiles) Create(path string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := s.FS.Create(path, category)
	if err != nil {
		return nil, err
	}
	s.disk.named(path, unsyncedName{})
	inode, err := s.disk.watch(path)
	return storeFile{file, s.disk, inode}, err
}

func (s storeFiles) OpenDir(path string) (vfs.File, error) {
	file, err := s.FS.OpenDir(path)
	if err != nil {
		return nil, err
	}
	return storeFile{file, s.disk, inodeOf(path)}, nil
}

func (storeFiles) OpenReadWrite(string, vfs.DiskWriteCategory, ...vfs.OpenOption) (vfs.File, error) {
	return nil, errors.New("the simulated disk does not support OpenReadWrite")
}

func (storeFiles) ReuseForWrite(string, string, vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, errors.New("the simulated disk does not support ReuseForWrite")
}

func (s storeFiles) Link(from, to string) error {
	err := s.FS.Link(from, to)
	if err == nil {
		s.disk.named(to, unsyncedName{})
	}
	return err
}

func (s storeFiles) Rename(from, to string) error {
	replaced, _ := os.ReadFile(to) // nil if there is no such file
	err := s.FS.Rename(from, to)
	if err == nil && filepath.Dir(from) == filepath.Dir(to) {
		s.disk.named(to, unsyncedName{from: filepath.Base(from), replaced: replaced})
	}
	return err
}

func (s storeFiles) MkdirAll(path string, mode os.FileMode) error {
	if inodeOf(path) != 0 {
		return nil
	}
	if err := errors.Join(s.MkdirAll(filepath.Dir(path), mode), s.FS.MkdirAll(path, mode)); err != nil {
		return err
	}
	s.disk.named(path, unsyncedName{})
	return s.disk.sync(inodeOf(path)) // a deleted directory may have had the inode
}

type storeFile struct {
	vfs.File
	disk  *disk
	inode uint64
}

func (f storeFile) Sync() error              { return f.disk.sync(f.inode) }
func (f storeFile) SyncData() error          { return f.Sync() }
func (storeFile) SyncTo(int64) (bool, error) { return false, nil } // it promises nothing
