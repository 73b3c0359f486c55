package files

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// allocateFile is File.Allocate for a file of package os.
func allocateFile(file *os.File, from, to int64) error {
	if from >= to {
		return nil
	}
	err := unix.Fallocate(int(file.Fd()), 0, from, to-from)
	if errors.Is(err, unix.EOPNOTSUPP) {
		return writeZeros(file, from, to)
	}
	return err
}

func syncData(handle *os.File) error {
	for {
		if err := unix.Fdatasync(int(handle.Fd())); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
