package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
)

// The ports are below the range that kernels use for outgoing connections. Each cluster has a slot.
const (
	firstPort    = 20_000
	portsPerNode = 10 // the spacing in docs/CLUSTER.md
	portsPerSlot = 100
	slots        = 120
	maxNodes     = portsPerSlot / portsPerNode
)

// Offsets of a node's ports from its first (docs/CLUSTER.md).
const (
	peerOffset   = 2
	gossipOffset = 3
	hubOffset    = 6 // from the first node's
)

// errNoPorts is the error if every slot is in use.
var errNoPorts = errors.New("no free range of ports for a cluster")

// reserve reserves a slot and returns its first port and a function to release it.
func reserve(nodes int) (base int, release func(), err error) {
	if nodes < 1 || nodes > maxNodes {
		return 0, nil, fmt.Errorf("a cluster must have 1 to %d nodes, not %d", maxNodes, nodes)
	}
	dir := filepath.Join(harnessDir(), "ports")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return 0, nil, fmt.Errorf("create a folder for port locks: %w", err)
	}
	for _, slot := range rand.Perm(slots) {
		base := firstPort + slot*portsPerSlot
		file, err := os.OpenFile(filepath.Join(dir, strconv.Itoa(base)), os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			return 0, nil, fmt.Errorf("lock ports from %d: %w", base, err)
		}
		if locked, err := tryLock(file); err == nil && locked && free(base, nodes) {
			return base, func() { _ = file.Close() }, nil
		}
		_ = file.Close()
	}
	return 0, nil, errNoPorts
}

// free reports whether all ports of the nodes are available.
func free(base, nodes int) bool {
	for node := range nodes {
		for offset := range hubOffset + 1 {
			address := net.JoinHostPort("127.0.0.1", strconv.Itoa(base+node*portsPerNode+offset))
			stream, err := net.Listen("tcp", address)
			if err != nil {
				return false
			}
			packets, err := net.ListenPacket("udp", address)
			_ = stream.Close()
			if err != nil {
				return false
			}
			_ = packets.Close()
		}
	}
	return true
}

// Alone waits until no other whole-product check runs on this machine, as clusters side by side would distort each
// other's timing. The lock ends with the returned function or with this process.
func Alone(ctx context.Context) (release func(), err error) {
	if err := os.MkdirAll(harnessDir(), 0o700); err != nil {
		return nil, fmt.Errorf("create a folder for locks: %w", err)
	}
	return lockFile(ctx, filepath.Join(harnessDir(), "alone.lock"))
}
