package scratch

import "golang.org/x/sys/unix"

// neededBytes is far more than the tests hold at once. Containers often have 64 MiB.
const neededBytes = 2 << 30

// inMemory returns a directory in memory from which programs can run, or "".
func inMemory() string {
	const dir = "/dev/shm"
	var stat unix.Statfs_t
	if unix.Statfs(dir, &stat) != nil || unix.Access(dir, unix.W_OK) != nil || stat.Flags&unix.ST_NOEXEC != 0 || stat.Bavail*uint64(stat.Bsize) < neededBytes {
		return ""
	}
	return dir
}
