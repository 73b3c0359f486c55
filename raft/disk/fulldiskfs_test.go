package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"syscall"
	"unsafe"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

// fullDisk is a file system that counts the calls that need room, and fails from one of them on. It skips syncs, since no
// test loses the page cache.
type fullDisk struct {
	osFiles
	mu      sync.Mutex
	calls   int
	fullAt  int      // the first call that fails, counted from 1; 0 for none
	briefly bool     // the calls after it find room again
	syncs   bool     // a sync is a call too; otherwise the file system takes its room when it is written to
	failed  []string // since the last makeRoom
}

// take counts a call, and returns its error.
func (d *fullDisk) take(call, path string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if call == "sync" && !d.syncs {
		return nil
	}
	d.calls++
	if d.fullAt == 0 || d.calls < d.fullAt || d.briefly && d.calls > d.fullAt {
		return nil
	}
	d.failed = append(d.failed, call+" "+filepath.Base(path))
	if call == "sync" {
		return syscall.ENOSPC
	}
	return &fs.PathError{Op: call, Path: path, Err: syscall.ENOSPC}
}

// makeRoom ends the fault if it has begun, and returns the calls that failed.
func (d *fullDisk) makeRoom() (failed []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if failed, d.failed = d.failed, nil; len(failed) > 0 {
		d.fullAt = 0
	}
	return failed
}

func (d *fullDisk) open(path string, flag int) (writableFile, error) {
	if flag&os.O_CREATE != 0 {
		if err := d.take("create", path); err != nil {
			return nil, err
		}
	}
	opened, err := osFiles{}.open(path, flag)
	return fullFile{opened, d, path}, err
}

func (d *fullDisk) mkdir(path string) error {
	if err := d.take("mkdir", path); err != nil {
		return err
	}
	return osFiles{}.mkdir(path)
}

func (d *fullDisk) rename(from, to string) error {
	if err := d.take("rename", from); err != nil {
		return err
	}
	return os.Rename(from, to)
}

func (d *fullDisk) syncDirectory(path string) error { return final(d.take("sync", path)) }

// createBolt leaves a part of the first pages if the disk fills up while bbolt creates a file.
func (d *fullDisk) createBolt(path string) error {
	if _, missing := os.Stat(path); missing == nil {
		return nil
	}
	if err := d.take("create", path); err != nil {
		return errors.Join(err, os.WriteFile(path, make([]byte, 100), 0o600))
	}
	return nil
}

func (d *fullDisk) openBolt(path string) (*bbolt.DB, error) {
	if err := d.createBolt(path); err != nil {
		return nil, err
	}
	db, err := bbolt.Open(path, 0o600, boltOptions())
	if err == nil {
		d.intercept(db, path)
	}
	return db, err
}

func (d *fullDisk) openBoltStore(path string, _ bool) (*raftboltdb.BoltStore, error) {
	if err := d.createBolt(path); err != nil {
		return nil, err
	}
	store, err := osFiles{}.openBoltStore(path, true)
	if err == nil {
		d.intercept(*privateField[*bbolt.DB](store, "conn"), path)
	}
	return store, err
}

// intercept counts the writes of bbolt, which has no exported hook for them. A failed sync is one that follows a write.
func (d *fullDisk) intercept(db *bbolt.DB, path string) {
	db.NoSync, db.NoGrowSync = true, true
	hook := privateField[func([]byte, int64) (int, error)](db, "ops", "writeAt")
	write := *hook
	*hook = func(data []byte, offset int64) (int, error) {
		if err := d.take("write", path); err != nil {
			return 0, err
		}
		written, err := write(data, offset)
		if err == nil {
			err = d.take("sync", path)
		}
		return written, err
	}
}

func privateField[T any](pointer any, names ...string) *T {
	field := reflect.ValueOf(pointer).Elem()
	for _, name := range names {
		field = field.FieldByName(name)
	}
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Interface().(*T)
}

type fullFile struct {
	writableFile
	disk *fullDisk
	path string
}

// WriteAt stores the first half of a write that fails, unless that lies within one sector.
func (f fullFile) WriteAt(data []byte, offset int64) (int, error) {
	const sectorBytes = 64 // as small as the segments of tests
	full := f.disk.take("write", f.path)
	if full != nil {
		data = data[:len(data)/2/sectorBytes*sectorBytes]
	}
	written, err := f.writableFile.WriteAt(data, offset)
	return written, errors.Join(full, err)
}

func (f fullFile) Sync() error { return f.disk.take("sync", f.path) }
