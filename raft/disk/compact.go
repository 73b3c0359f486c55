package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"
)

// openCompact opens raft.db. If the file has at least minBytes and more than half of it is free, it is rewritten first.
// Only then is it opened twice, since each opening reads every page in use.
func openCompact(path string, minBytes int64) (*sealed, error) {
	bolt, err := openSealed(path)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("inspect raft log: %w", err), bolt.Close())
	}
	free := int64(bolt.db.Stats().FreePageN) * int64(os.Getpagesize())
	if info.Size() < minBytes || free*2 <= info.Size() {
		return bolt, nil
	}
	if err := errors.Join(bolt.Close(), rewrite(path)); err != nil {
		return nil, fmt.Errorf("compact raft log: %w", err)
	}
	return openSealed(path)
}

const (
	// minCompactBytes is the size below which raft.db is not rewritten.
	minCompactBytes = 16 << 20
	// compactTxBytes bounds one transaction of the rewrite.
	compactTxBytes = 8 << 20
)

func rewrite(path string) error {
	beside := path + ".compact"
	if err := os.Remove(beside); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove an unfinished copy: %w", err)
	}
	source, err := bbolt.Open(path, 0o600, boltOptions())
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := bbolt.Open(beside, 0o600, boltOptions())
	if err != nil {
		return err
	}
	if err := bbolt.Compact(target, source, compactTxBytes); err != nil {
		return errors.Join(err, target.Close())
	}
	if err := errors.Join(target.Sync(), target.Close()); err != nil {
		return err
	}
	if err := os.Rename(beside, path); err != nil {
		return err
	}
	return syncDirectory(filepath.Dir(path))
}
