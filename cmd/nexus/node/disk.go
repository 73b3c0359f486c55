package node

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node/reclaim"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/reserve"
)

// watchDisk sets up the file layer, through which all components reach the data directory.
func (n *Node) watchDisk(c *config.Config) {
	n.watchdog = &files.Watchdog{Limit: c.DiskStallLimit, Fatal: n.fatal, Logger: n.logger}
	n.disk = n.env.Files.With(n.watchdog.Intercept)
}

// fatal ends the process.
func (n *Node) fatal(reason string) {
	n.logger.Error("fatal error, stopping the node", "reason", reason)
	n.env.Exit(apierror.ExitFailure)
}

// diskWaiter is the reserve as the node's writers see it. A serving node waits for room on a full disk; a command that has
// opened a stopped node fails instead.
type diskWaiter struct {
	*reserve.Reserve
	command *restore.Supervisor // nil in a serving node
	dir     string
	space   *reclaim.Space
}

func (n *Node) diskWaiter(ctx context.Context, dir string) diskWaiter {
	return diskWaiter{n.reserve, restore.SupervisorFrom(ctx), dir, n.space}
}

// Await is for a writer that has found the disk full.
func (d diskWaiter) Await() bool {
	if d.command != nil {
		d.command.DiskFull(d.dir)
	}
	d.space.Release()
	return d.Reserve.Await()
}
