package site

import (
	"math"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hivellm/nexus/raft/files"
)

// intercept is the last interceptor of a node's files. It notes what each call changes, and keeps syncs from the host.
func (d *disk) intercept(call files.Call, run func() error) error {
	switch call.Op {
	case files.Create:
		isNew := inodeOf(call.Path) == 0
		if err := run(); err != nil {
			return err
		}
		if isNew {
			d.named(call.Path, unsyncedName{})
		}
		return nil
	case files.Write:
		if err := d.overwriting(call, call.Offset+call.SizeBytes); err != nil {
			return err
		}
	case files.Truncate:
		if err := d.overwriting(call, math.MaxInt64); err != nil {
			return err
		}
	case files.Map:
		d.keepAll(statOf(call.Descriptor).Ino)
	case files.Update:
		d.shared.Store(call.Path, true)
	case files.Sync:
		d.sync(statOf(call.Descriptor).Ino)
		return nil
	case files.WriteBack:
		return nil
	case files.Link:
		if err := run(); err != nil {
			return err
		}
		d.named(call.To, unsyncedName{})
		return nil
	case files.Rename:
		replaced, _ := os.ReadFile(call.To) // nil if there is no such file
		err := run()
		if err == nil && filepath.Dir(call.Path) == filepath.Dir(call.To) {
			d.named(call.To, unsyncedName{from: filepath.Base(call.Path), replaced: replaced})
		}
		return err
	case files.Mkdir:
		return d.mkdir(call.Path, run)
	}
	return run()
}

func (d *disk) mkdir(path string, run func() error) error {
	var created []string
	for ; inodeOf(path) == 0; path = filepath.Dir(path) {
		created = append(created, path)
	}
	if err := run(); err != nil {
		return err
	}
	for _, dir := range created {
		d.sync(inodeOf(dir)) // a deleted directory may have had the inode
	}
	for _, dir := range created {
		d.named(dir, unsyncedName{})
	}
	return nil
}

func statOf(descriptor uintptr) (stat syscall.Stat_t) {
	if err := syscall.Fstat(int(descriptor), &stat); err != nil {
		panic(err)
	}
	return stat
}
