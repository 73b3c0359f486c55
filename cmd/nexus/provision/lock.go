package provision

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// lockName is the file that a running node keeps locked in its data directory; it contains the process id.
const lockName = "LOCK.pid"

// DataLock prevents a second process from using a data directory. The kernel releases it when the process ends.
type DataLock struct{ file *os.File }

// LockData locks a data directory, which must exist.
func LockData(dir string) (*DataLock, error) {
	path := filepath.Join(dir, lockName)
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock the data directory: %w", err)
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		holder := make([]byte, 20)
		n, _ := file.ReadAt(holder, 0) // may be empty
		return nil, errors.Join(fmt.Errorf("data directory %s is in use by process %s: a node is already running on it",
			dir, strings.TrimSpace(string(holder[:n]))), file.Close())
	}
	err = file.Truncate(0)
	if err == nil {
		_, err = fmt.Fprintf(file, "%d\n", os.Getpid())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock the data directory: %w", err), file.Close())
	}
	return &DataLock{file}, nil
}

// Release ends the lock.
func (l *DataLock) Release() error { return l.file.Close() }

// InUse reports whether a process holds the lock of a data directory.
func InUse(dir string) bool {
	file, err := os.Open(filepath.Join(dir, lockName))
	if err != nil {
		return false
	}
	defer file.Close()
	return unix.Flock(int(file.Fd()), unix.LOCK_SH|unix.LOCK_NB) != nil
}
