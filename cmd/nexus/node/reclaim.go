package node

import (
	"cmp"
	"path/filepath"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node/reclaim"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
)

// prepareStore makes room for the start on a full disk, and returns the options of the store.
func (n *Node) prepareStore(c *config.Config, waiter diskWaiter) fsm.StoreOptions {
	plain := n.env.Store.Through(n.disk)
	options := plain.AwaitRoom(waiter.Await)
	if waiter.command != nil {
		return options
	}
	if n.reserve.State().Short() {
		if err := fsm.MakeRoom(filepath.Join(c.DataDir, provision.FolderMachine), plain); err != nil {
			n.logger.Warn("could not free disk space before the start", "error", err)
		}
	}
	options.Room = n.space.Room
	return options
}

// openEraser must be called after the machine is opened, and before Raft.
func (n *Node) openEraser(c *config.Config) {
	n.space.Attach(n.machine)
	n.eraser = reclaim.NewEraser(reclaim.Config{
		Dir: filepath.Join(c.DataDir, provision.FolderMachine), Deadline: cmp.Or(c.ErasureDeadline, config.DefaultErasureDeadline),
		Files: n.disk, Machine: n.machine, Unarchived: n.unarchived, Logger: n.logger,
	})
}

// unarchived names the setting of an archive that lacks entries up to an index, or returns "".
func (n *Node) unarchived(index uint64) string {
	settings := n.settings.Load().Backup
	archiver := n.archiver.Load()
	keeper := n.keeper.Load()
	switch {
	case settings.ArchiveDir != "" && (archiver == nil || archiver.Archived() < index):
		return "backup.archive_dir"
	case settings.Target != "" && settings.Archive && (keeper == nil || keeper.Archived() < index):
		return "backup.target"
	}
	return ""
}
