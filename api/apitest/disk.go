package apitest

import (
	"path/filepath"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/reserve"
)

const (
	diskBytes = 1 << 40
	// reserveBytes is small because the ballast is a real file.
	reserveBytes = 64 << 10
)

// freeBytes is the free space that puts a disk into each state.
var freeBytes = map[reserve.State]uint64{reserve.OK: diskBytes / 2, reserve.Low: reserveBytes / 4, reserve.Full: 0}

// measureDisk is an interceptor that replaces the measurement of free space.
func (n *Node) measureDisk(call files.Call, run func() error) error {
	if call.Op != files.Measure {
		return run()
	}
	*call.Space = files.Space{FreeBytes: n.freeBytes.Load(), TotalBytes: diskBytes}
	if n.FreeBytes != nil {
		call.Space.FreeBytes = n.FreeBytes()
	}
	return nil
}

// files returns the node's file layer.
func (n *Node) files() files.System {
	var system files.System
	if !n.cluster.options.Syncs {
		system = system.With(sparseAudit).With(skipSync)
	}
	return system.With(n.measureDisk)
}

// sparseAudit is an interceptor that lengthens a file of the audit log without giving it space. Each start of a node allocates
// 18 MiB for one, which a file system in memory fills with zeros.
func sparseAudit(call files.Call, run func() error) error {
	if call.Op != files.Allocate || filepath.Base(filepath.Dir(call.Path)) != provision.FolderAudit {
		return run()
	}
	return syscall.Ftruncate(int(call.Descriptor), call.Offset+call.SizeBytes) // the log allocates only at the end
}

func skipSync(call files.Call, run func() error) error {
	if call.Op == files.Sync || call.Op == files.WriteBack {
		return nil
	}
	return run()
}

// SetDisk changes the free space that the node measures, and waits until it has noticed. Its writes still succeed.
func (n *Node) SetDisk(t testing.TB, state reserve.State) {
	t.Helper()
	n.freeBytes.Store(freeBytes[state])
	WaitFor(t, "a disk that is "+string(state), func() bool { return n.Reserve.State() == state })
}
