package reserve

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// Allocate allocates disk space for a part of a file, which then reads as zeros.
func Allocate(file *os.File, from, to int64) error {
	if from >= to {
		return nil
	}
	err := unix.Fallocate(int(file.Fd()), 0, from, to-from)
	if errors.Is(err, unix.EOPNOTSUPP) {
		return writeZeros(file, from, to)
	}
	return err
}
