package disk

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// Space returns how many bytes a process may still write to the disk of a directory, and that plus what is in use.
func Space(directory string) (freeBytes, totalBytes uint64, err error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(directory, &stat); err != nil {
		return 0, 0, fmt.Errorf("free space of %s: %w", directory, err)
	}
	return stat.Bavail * uint64(stat.Bsize), (stat.Blocks - stat.Bfree + stat.Bavail) * uint64(stat.Bsize), nil
}
