//go:build !linux

package disk

import "os"

// syncData makes a file's content and length durable.
func syncData(handle *os.File) error { return final(handle.Sync()) }
