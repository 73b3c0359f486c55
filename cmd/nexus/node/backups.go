package node

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/autobackup"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// checkBackups reads the files that the backup settings name, and returns an error if runBackups could not use them. It
// does not contact the target: a node must start while its storage is away.
func checkBackups(settings config.Backup) error {
	if settings.Target == "" {
		return nil
	}
	_, err := keeperConfig(settings)
	return err
}

func keeperConfig(settings config.Backup) (c autobackup.Config, err error) {
	c = autobackup.Config{Retention: settings.Retention, Archive: settings.Archive}
	if c.Schedule, err = autobackup.ParseSchedule(settings.Schedule); err != nil {
		return c, fmt.Errorf("backup.schedule: %w", err)
	}
	options := storage.Options{Endpoint: settings.S3Endpoint, Region: settings.S3Region, Addressing: settings.S3Addressing, Encryption: settings.S3Encryption}
	if c.Store, err = storage.Open(settings.Target, options); err != nil {
		return c, fmt.Errorf("backup.target: %w", err)
	}
	var secret tenancy.Secret
	if settings.SecretFile != "" {
		if secret, err = provision.ReadPassphrase(settings.SecretFile); err != nil {
			return c, fmt.Errorf("backup.secret_file: %v", err) // not %w: explainStart would blame the node's directory
		}
	}
	vault, err := restore.NewVault(secret.Reveal(), strings.Fields(settings.Recipients))
	if err != nil {
		return c, fmt.Errorf("backup.secret_file and backup.recipients: %s", strings.ReplaceAll(err.Error(), "--recipient", "a recipient"))
	}
	c.Recipients = vault.Recipients()
	c.KeyTag = vault.KeyTag
	return c, nil
}

// runBackups does what the backup settings ask for, until the context ends. It may be called again after it has returned.
func (n *Node) runBackups(ctx context.Context, settings config.Backup) {
	monitor := n.service.Health()
	monitor.SetBackupsOff(settings.Off())
	var running sync.WaitGroup
	if settings.ArchiveDir != "" {
		archiver := backup.NewArchiver(backup.ArchiverConfig{
			Folder: settings.ArchiveDir, Retention: settings.ArchiveRetention, NodeID: n.raft.Self().ID, Machine: n.machine, Log: n.raft, Logger: n.logger,
			Clock: backedNode{n},
		})
		monitor.WatchArchive(archiver)
		defer monitor.WatchArchive(nil)
		n.archiver.Store(archiver)
		defer n.archiver.Store(nil)
		running.Go(func() { archiver.Run(ctx) })
	}
	if settings.Target != "" {
		defer monitor.WatchBackups(nil)
		n.keepTarget(ctx, settings)
	}
	running.Wait()
}

// unusableRetry is the pause after a file of the backup settings has become unreadable since checkBackups.
const unusableRetry = 10 * time.Second

func (n *Node) keepTarget(ctx context.Context, settings config.Backup) {
	for began := time.Now(); ; {
		c, err := keeperConfig(settings)
		if err == nil {
			c.Node = backedNode{n}
			c.Logger = n.logger
			keeper := autobackup.New(c)
			n.service.Health().WatchBackups(keeper.Status)
			n.keeper.Store(keeper)
			keeper.Run(ctx)
			n.keeper.Store(nil)
			return
		}
		n.logger.Error("backups cannot start", "error", err)
		n.service.Health().WatchBackups(func() health.Backups { return health.Backups{Target: settings.Target, Due: began, Error: err.Error()} })
		select {
		case <-time.After(unusableRetry):
		case <-ctx.Done():
			return
		}
	}
}

// archives implements raft.Config.Archives. An archive that is configured counts before it has started.
func (n *Node) archives() map[string]uint64 {
	settings := n.settings.Load().Backup
	stored := map[string]uint64{}
	if settings.ArchiveDir != "" {
		stored["backup.archive_dir"] = 0
		if archiver := n.archiver.Load(); archiver != nil {
			stored["backup.archive_dir"] = archiver.Archived()
		}
	}
	if settings.Target != "" && settings.Archive {
		stored["backup.target"] = 0
		if keeper := n.keeper.Load(); keeper != nil {
			stored["backup.target"] = keeper.Uploaded()
		}
	}
	return stored
}
