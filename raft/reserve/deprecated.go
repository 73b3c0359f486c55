package reserve

import (
	"os"

	"github.com/hivellm/nexus/raft/files"
)

// Allocate allocates disk space for a part of a file, which then reads as zeros.
//
// Deprecated: use [files.AllocateFile].
func Allocate(file *os.File, from, to int64) error { return files.AllocateFile(file, from, to) }
