package node

import "golang.org/x/sys/unix"

const (
	// ownDescriptors is how many the node keeps for its files, its peers and probes, or half of all if that is less.
	ownDescriptors = 2048
	// The frontends' parts of the rest, in eighths.
	boltEighths, httpEighths, rpcEighths = 4, 3, 1
	// In a cell, each client may need a second connection to another cell, and as many may come from there.
	descriptorsPerCellClient = 3
)

// maxFiles returns how many files the process may open, or 0 if that is unknown.
func maxFiles() uint64 {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return limit.Cur
}

// descriptorShare is a frontend's part of the files that the process may open. It follows a change of that limit.
type descriptorShare struct {
	node    *Node
	eighths int
}

// Available implements socket.Descriptors.
func (s descriptorShare) Available() int {
	const unlimited = 1 << 24
	all := unlimited
	if measure := s.node.env.MaxFiles; measure != nil {
		if limit := measure(); limit > 0 {
			all = int(min(limit, unlimited))
		}
	}
	clients := all - min(all/2, ownDescriptors)
	if s.node.service.Router().Active() {
		clients /= descriptorsPerCellClient
	}
	return clients * s.eighths / 8
}
