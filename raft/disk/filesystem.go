package disk

import (
	"errors"
	"fmt"
	"io"
	"os"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/hivellm/nexus/raft/files"
)

// fileSystem has the calls of this package. A test of it can fail each in turn, down to the single writes of bbolt.
type fileSystem interface {
	layer() files.System
	open(path string, flag int) (writableFile, error)
	mkdir(path string) error
	rename(from, to string) error
	syncDirectory(path string) error
	openBolt(path string) (*bbolt.DB, error)
	openBoltStore(path string, noSync bool) (*raftboltdb.BoltStore, error)
}

// writableFile is an open file. The error of a failed Sync is never harmless.
type writableFile interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Truncate(size int64) error
	Sync() error
}

// osFiles is the node's file system.
type osFiles struct{ system files.System }

func (o osFiles) layer() files.System { return o.system }

func (o osFiles) open(path string, flag int) (writableFile, error) {
	handle, err := o.system.Open(path, flag)
	if err != nil {
		return nil, err
	}
	return osFile{handle}, nil
}

func (o osFiles) mkdir(path string) error { return o.system.MkdirAll(path) }

func (o osFiles) rename(from, to string) error { return o.system.Rename(from, to) }

func (o osFiles) syncDirectory(path string) error { return final(o.system.SyncDirectory(path)) }

func (o osFiles) openBolt(path string) (*bbolt.DB, error) {
	return files.Get(o.system, files.Call{Op: files.Update, Path: path}, func() (*bbolt.DB, error) { return bbolt.Open(path, 0o600, boltOptions()) })
}

func (o osFiles) openBoltStore(path string, noSync bool) (*raftboltdb.BoltStore, error) {
	return files.Get(o.system, files.Call{Op: files.Update, Path: path}, func() (*raftboltdb.BoltStore, error) {
		return raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(), NoSync: noSync})
	})
}

func boltOptions() *bbolt.Options {
	return &bbolt.Options{Timeout: lockTimeout, FreelistType: bbolt.FreelistMapType, NoFreelistSync: true}
}

type osFile struct{ *files.File }

// Sync makes the content and the length durable.
func (f osFile) Sync() error { return f.SyncData() }

// final hides the kind of an error, so that it never counts as harmless.
func final(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%v", err)
}

// changeFile changes an existing file durably.
func changeFile(system fileSystem, path string, change func(writableFile) error) error {
	handle, err := system.open(path, os.O_RDWR)
	if err != nil {
		return err
	}
	if err = change(handle); err == nil {
		err = handle.Sync()
	}
	return errors.Join(err, handle.Close())
}
