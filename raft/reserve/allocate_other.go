//go:build !linux

package reserve

import "os"

// Allocate allocates disk space for a part of a file, which then reads as zeros.
func Allocate(file *os.File, from, to int64) error { return writeZeros(file, from, to) }
