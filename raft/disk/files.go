package disk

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
	// opened, if set, gets each new *bbolt.DB or *raftboltdb.BoltStore. With it, a test can fail their single writes.
	opened func(library any, path string)
}

func (b boltFiles) open(path string) (*bbolt.DB, error) {
	return openBolt(b, path, func() (*bbolt.DB, error) { return bbolt.Open(path, 0o600, boltOptions()) })
}

func (b boltFiles) openStore(path string, noSync bool) (*raftboltdb.BoltStore, error) {
	return openBolt(b, path, func() (*raftboltdb.BoltStore, error) {
		return raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(), NoSync: noSync})
	})
}

func openBolt[T any](b boltFiles, path string, open func() (T, error)) (T, error) {
	library, err := files.Get(b.system, files.Call{Op: files.Update, Path: path}, open)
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
