package logstore

import "github.com/hivellm/nexus/raft/files"

// space returns how many bytes a process may still write to the disk of a directory, and that plus what is in use.
func space(directory string) (freeBytes, totalBytes uint64, err error) {
	return files.System{}.Space(directory)
}
