package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// expiryWarning is how long before the end of a certificate the log says so every day.
const expiryWarning = 30 * 24 * time.Hour

// startUpkeep begins what a node does with its files while it runs. stopUpkeep ends it.
func (n *Node) startUpkeep(c *config.Config, r Reloading, hangups <-chan os.Signal) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	n.stopUpkeep = func() {
		cancel()
		running.Wait()
	}
	running.Go(func() { n.watchFiles(ctx, c) })
	running.Go(func() { n.followHangups(ctx, c, r, hangups) })
	if n.eraser != nil {
		n.service.Health().WatchErasure(n.eraser)
		running.Go(func() { n.space.Run(ctx) })
		running.Go(func() { n.eraser.Run(ctx, n.raft) })
	}
}

// followHangups runs the backups, and reloads certificates and settings on each SIGHUP.
func (n *Node) followHangups(ctx context.Context, c *config.Config, r Reloading, hangups <-chan os.Signal) {
	stopBackups := n.startBackups(ctx)
	for {
		select {
		case <-ctx.Done():
			stopBackups()
			return
		case <-hangups:
		}
		if err := n.loadCertificates(c, nil); err != nil {
			n.logger.Error("certificates were not reloaded; the node keeps those that it has", "error", err)
		}
		if r.Load == nil {
			continue
		}
		if restart, err := n.reloadSettings(r); err != nil {
			n.logger.Error("settings were not reloaded; the node keeps those that it has", "error", err)
		} else if restart {
			stopBackups()
			stopBackups = n.startBackups(ctx)
		}
	}
}

// startBackups runs the backups with the settings in effect. stop ends them and waits.
func (n *Node) startBackups(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	settings := n.settings.Load().Backup
	n.backupSecret = secretDigest(settings)
	var running sync.WaitGroup
	running.Go(func() { n.runBackups(ctx, settings) })
	return func() {
		cancel()
		running.Wait()
	}
}

func (n *Node) watchFiles(ctx context.Context, c *config.Config) {
	n.logExpiry()
	seconds := time.Tick(time.Second)
	days := time.Tick(24 * time.Hour)
	for failing := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-days:
			n.logExpiry()
		case <-seconds:
			err := n.takeOfflineKey(ctx, c.DataDir)
			if err != nil && !failing {
				n.logger.Warn("the operator key in this node's directory is not added yet", "reason", err)
			}
			failing = err != nil
		}
	}
}

// loadCertificates makes all ports use what the files hold, after it has written the given contents to them, by path.
func (n *Node) loadCertificates(c *config.Config, renewed map[string][]byte) error {
	if !n.started.Load() {
		return errors.New("the node is starting")
	}
	n.certificates.Lock()
	defer n.certificates.Unlock()
	for path, content := range renewed {
		if err := provision.ReplaceFile(path, content, provision.ModePublic); err != nil {
			return err
		}
	}
	if c.Mode == config.ModeCluster {
		identity, err := peer.LoadIdentity(c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile)
		if err == nil {
			err = n.raft.Identity().Replace(identity)
		}
		if err != nil {
			return err
		}
	}
	if err := n.http.LoadCertificate(); err != nil {
		return err
	}
	n.logger.Info("certificates reloaded")
	n.logExpiry()
	return nil
}

func (n *Node) logExpiry() {
	own, authority := n.raft.CertificateExpiry()
	if own.IsZero() {
		return
	}
	logger := n.logger.With("node_days_left", int(time.Until(own).Hours()/24), "authority_days_left", int(time.Until(authority).Hours()/24))
	if min(time.Until(own), time.Until(authority)) < expiryWarning {
		logger.Warn("a certificate is near its end: run nexus cluster renew --authority")
	} else {
		logger.Info("certificates are valid")
	}
}

// offlineKeyTimeout bounds one attempt to add a key.
const offlineKeyTimeout = 10 * time.Second

// takeOfflineKey adds the key that waits in the node's folder, if there is one.
func (n *Node) takeOfflineKey(ctx context.Context, dir string) error {
	path := filepath.Join(dir, provision.FilePendingKey)
	encoded, err := n.disk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	record, err := tenancy.DecodeKeyRecord(encoded)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	ctx, cancel := context.WithTimeout(ctx, offlineKeyTimeout)
	defer cancel()
	if err := n.service.Components().Keys.AddOffline(ctx, *record); err != nil {
		return err
	}
	n.logger.Warn("an operator key was added from this node's directory", "key_id", record.ID, "name", record.Name)
	return n.disk.Remove(path)
}
