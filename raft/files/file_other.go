//go:build !linux

package files

import (
	"errors"
	"os"
)

// allocateFile is File.Allocate for a file of package os.
func allocateFile(file *os.File, from, to int64) error { return writeZeros(file, from, to) }

// syncData returns the bare error, as on Linux: one with a path would be taken for that of a write.
func syncData(handle *os.File) error { return errors.Unwrap(handle.Sync()) }
