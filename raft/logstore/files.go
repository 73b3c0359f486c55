package logstore

import (
	"errors"
	"fmt"
	"os"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/hivellm/nexus/raft/files"
)

// boltFiles opens the files of bbolt. The library makes its own calls, so the file layer sees each opening as one.
type boltFiles struct {
	system files.System
	// opened, if set, gets each new store. With it, a test can fail its single writes.
	opened func(library *raftboltdb.BoltStore, path string)
}

func (b boltFiles) openStore(path string, noSync bool) (*raftboltdb.BoltStore, error) {
	library, err := files.Get(b.system, files.Call{Op: files.Update, Path: path}, func() (*raftboltdb.BoltStore, error) {
		return raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(), NoSync: noSync})
	})
	if err == nil && b.opened != nil {
		b.opened(library, path)
	}
	return library, err
}

func boltOptions() *bbolt.Options {
	return &bbolt.Options{Timeout: lockTimeout, FreelistType: bbolt.FreelistMapType, NoFreelistSync: true}
}

// final hides the kind of an error, so that it never counts as harmless.
func final(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%v", err)
}

// changeFile changes an existing file durably.
func changeFile(system files.System, path string, change func(*files.File) error) error {
	handle, err := system.Open(path, os.O_RDWR)
	if err != nil {
		return err
	}
	if err = change(handle); err == nil {
		err = handle.SyncData()
	}
	return errors.Join(err, handle.Close())
}
