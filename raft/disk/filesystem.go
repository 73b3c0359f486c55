package disk

import (
	"errors"
	"fmt"
	"os"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/hivellm/nexus/raft/internal/knobs"
)

// fileSystem has every call of this package that may need room on the disk, so that a test can fail each in turn.
type fileSystem interface {
	open(path string, flag int) (writableFile, error)
	mkdir(path string) error
	rename(from, to string) error
	syncDirectory(path string) error
	openBolt(path string) (*bbolt.DB, error)
	openBoltStore(path string, noSync bool) (*raftboltdb.BoltStore, error)
}

type writableFile = knobs.File

// osFiles is the operating system's file system. Its files are private to the user.
type osFiles struct{}

func (osFiles) open(path string, flag int) (writableFile, error) {
	handle, err := os.OpenFile(path, flag, 0o600)
	if err != nil {
		return nil, err
	}
	return osFile{handle}, nil
}

func (osFiles) mkdir(path string) error { return os.Mkdir(path, 0o700) }

func (osFiles) rename(from, to string) error { return os.Rename(from, to) }

func (osFiles) syncDirectory(path string) error {
	handle, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	return final(errors.Join(handle.Sync(), handle.Close()))
}

func (osFiles) openBolt(path string) (*bbolt.DB, error) {
	return bbolt.Open(path, 0o600, boltOptions())
}

func (osFiles) openBoltStore(path string, noSync bool) (*raftboltdb.BoltStore, error) {
	return raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions(), NoSync: noSync})
}

func boltOptions() *bbolt.Options {
	return &bbolt.Options{Timeout: lockTimeout, FreelistType: bbolt.FreelistMapType, NoFreelistSync: true}
}

// simulatedFiles leaves the segments to a simulation.
type simulatedFiles struct {
	osFiles
	files knobs.Files
}

func (s simulatedFiles) open(path string, flag int) (writableFile, error) {
	return s.files.OpenFile(path, flag)
}

func (s simulatedFiles) syncDirectory(path string) error { return s.files.SyncDirectory(path) }

type osFile struct{ *os.File }

// Sync makes the content and the length durable.
func (f osFile) Sync() error { return syncData(f.File) }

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
