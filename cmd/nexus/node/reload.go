package node

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/hivehub"
)

// Reloading lets a node change settings on SIGHUP. With the zero value it reloads only its certificates.
type Reloading struct {
	// Load reads the configuration again.
	Load func() (*config.Config, error)
	// Level is the level of the node's logger.
	Level *slog.LevelVar
}

// reloadSettings applies the settings that can change without a restart, and logs what differs. After an error nothing has
// changed. It reports whether the backups must be started again.
func (n *Node) reloadSettings(r Reloading) (restartBackups bool, err error) {
	next, err := r.Load()
	if err != nil {
		return false, err
	}
	reloaded := n.settings.Load().Reload(next)
	c := reloaded.Config
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.Log.Level)); err != nil {
		return false, fmt.Errorf("log.level: %w", err)
	}
	if err := checkBackups(c.Backup); err != nil {
		return false, err
	}
	const secretKey = "backup.secret_file"
	if secretDigest(c.Backup) != n.backupSecret && !slices.Contains(reloaded.Changed, secretKey) {
		reloaded.Changed = append(reloaded.Changed, secretKey)
	}
	shared, err := n.shared(c)
	if err != nil {
		return false, err
	}
	if hub := c.HiveHub; hub.URL != "" {
		intervals := hivehub.Intervals{Poll: hub.Poll, UsageEvery: hub.UsageEvery, Windows: hivehub.Windows{Fresh: hub.Fresh, Stale: hub.Stale}}
		if err := n.service.SetHubIntervals(intervals); err != nil {
			return false, err
		}
	}
	n.service.SetSharedSettings(shared)
	n.slow.Set(slowThreshold(c), c.Log.SlowQueryText)
	n.settings.Store(c)

	r.Level.Set(min(r.Level.Level(), slog.LevelInfo)) // the outcome is logged at every level
	defer r.Level.Set(level)
	n.logger.Info("settings reloaded", "changed", strings.Join(reloaded.Changed, ","))
	if len(reloaded.NeedRestart) > 0 {
		n.logger.Warn("these settings take effect only after a restart", "settings", strings.Join(reloaded.NeedRestart, ","))
	}
	return slices.ContainsFunc(reloaded.Changed, func(key string) bool { return strings.HasPrefix(key, "backup.") }), nil
}

// secretDigest identifies the contents of backup.secret_file. A file that cannot be read counts as empty: checkBackups reports it.
func secretDigest(settings config.Backup) [sha256.Size]byte {
	content, _ := os.ReadFile(settings.SecretFile)
	return sha256.Sum256(content)
}
