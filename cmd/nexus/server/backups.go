package server

import (
	"context"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// runBackups does what the backup settings ask for, until the context ends.
func (n *node) runBackups(ctx context.Context, settings config.Backup) {
	if settings.ArchiveDir == "" {
		return
	}
	archiver := backup.NewArchiver(backup.ArchiverConfig{
		Folder: settings.ArchiveDir, Retention: settings.ArchiveRetention, NodeID: n.raft.Self().ID, Machine: n.machine, Log: n.raft, Logger: n.logger,
	})
	n.service.Health().WatchArchive(archiver)
	n.service.AddFigures(func() []api.Figure {
		return []api.Figure{{Name: "nexus_archive_behind_entries", Help: "Applied log entries that are not in backup.archive_dir yet.", Value: float64(archiver.Behind())}}
	})
	archiver.Run(ctx)
}
