package logstore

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

	"github.com/hivellm/nexus/raft/files"
)

// fullDisk is a file system that counts the calls that need room, and fails from one of them on. It skips syncs, since no
// test loses the page cache.
type fullDisk struct {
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

func (d *fullDisk) files() boltFiles {
	return boltFiles{system: files.System{}.With(d.call), opened: d.intercept}
}

func (d *fullDisk) call(call files.Call, run func() error) error {
	var err error
	switch call.Op {
	case files.Sync:
		return d.take("sync", call.Path)
	case files.Write:
		return d.write(call, run)
	case files.Create, files.Mkdir, files.Rename:
		err = d.take(string(call.Op), call.Path)
	case files.Update:
		err = d.createBolt(call.Path)
	}
	if err != nil {
		return err
	}
	return run()
}

// write keeps the first half of a write that fails, unless that lies within one sector.
func (d *fullDisk) write(call files.Call, run func() error) error {
	const sectorBytes = 64 // as small as the segments of tests
	full := d.take("write", call.Path)
	if full == nil {
		return run()
	}
	before, err := os.ReadFile(call.Path)
	if err := errors.Join(err, run()); err != nil {
		return err
	}
	after, err := os.ReadFile(call.Path)
	if kept := call.SizeBytes / 2 / sectorBytes * sectorBytes; err == nil && kept > 0 {
		end := call.Offset + kept
		before = append(after[:end], before[min(end, int64(len(before))):]...)
	}
	return errors.Join(full, err, os.WriteFile(call.Path, before, 0o600))
}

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

// intercept counts the writes of bbolt, which has no exported hook for them. A failed sync is one that follows a write.
func (d *fullDisk) intercept(library *raftboltdb.BoltStore, path string) {
	db := *privateField[*bbolt.DB](library, "conn")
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
