package apitest

import (
	"testing"

	"github.com/hivellm/nexus/raft/reserve"
)

const (
	diskBytes = 1 << 40
	// reserveBytes is small because the ballast is a real file.
	reserveBytes = 64 << 10
)

// freeBytes is the free space that puts a disk into each state.
var freeBytes = map[reserve.State]uint64{reserve.OK: diskBytes / 2, reserve.Low: reserveBytes / 4, reserve.Full: 0}

func (n *Node) diskSpace(string) (free, total uint64, err error) {
	if n.FreeBytes != nil {
		return n.FreeBytes(), diskBytes, nil
	}
	return n.freeBytes.Load(), diskBytes, nil
}

// SetDisk changes the free space that the node measures, and waits until it has noticed. Its writes still succeed.
func (n *Node) SetDisk(t testing.TB, state reserve.State) {
	t.Helper()
	n.freeBytes.Store(freeBytes[state])
	WaitFor(t, "a disk that is "+string(state), func() bool { return n.Reserve.State() == state })
}
