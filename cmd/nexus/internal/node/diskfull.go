package node

import (
	"context"

	"github.com/hivellm/nexus/cmd/nexus/internal/reclaim"
	"github.com/hivellm/nexus/cmd/nexus/internal/supervise"
	"github.com/hivellm/nexus/raft/reserve"
)

// diskWaiter is the reserve as the node's writers see it. A serving node waits for room on a full disk; a command that has
// opened a stopped node fails instead.
type diskWaiter struct {
	*reserve.Reserve
	command *supervise.Supervisor // nil in a serving node
	dir     string
	space   *reclaim.Space
}

func (n *Node) diskWaiter(ctx context.Context, dir string) diskWaiter {
	return diskWaiter{n.reserve, supervise.From(ctx), dir, n.space}
}

// Await is for a writer that has found the disk full.
func (d diskWaiter) Await() bool {
	if d.command != nil {
		d.command.DiskFull(d.dir)
	}
	d.space.Release()
	return d.Reserve.Await()
}
