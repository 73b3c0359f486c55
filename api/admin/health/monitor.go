package health

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/digest"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

const (
	watchEvery = time.Second
	// settleAfter is how long trouble must last before it is logged: an election is none.
	settleAfter = 3 * time.Second
	// remindEvery is how often lasting trouble is logged.
	remindEvery = time.Minute
)

// Config holds what a monitor depends on.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Gate    *admission.Gate
	Digests *digest.Keeper
	Control *control.Plane  // nil if no hub is configured
	Group   *members.Group  // nil if settings are not compared
	Audit   *audit.Log      // nil if nothing is recorded
	Host    func() Host     // nil if nothing is known of it
	Tokens  *oauth.Verifier // nil if OAuth is off
	// Cells lists the cells; nil stands for a single cluster.
	Cells  func(context.Context) cells.Overview
	Logger *slog.Logger
}

// Monitor looks at the cluster from one node. It is safe for concurrent use.
type Monitor struct {
	config     Config
	archiver   atomic.Pointer[backup.Archiver] // nil without an archive
	backups    atomic.Pointer[func() Backups]  // nil without a target
	backupsOff atomic.Bool
	eraser     atomic.Pointer[Eraser] // nil while the node starts
}

// New returns a monitor and registers its calls.
func New(c Config) *Monitor {
	m := &Monitor{config: c}
	c.Node.HandleCall(methodExamine, tenancy.PermissionPeerStatus, m.serveExamination)
	c.Node.HandleCall(methodErase, tenancy.PermissionPeerForward, m.serveErase)
	return m
}

// WatchArchive includes this node's log archive in checks and metrics, or no longer if archiver is nil.
func (m *Monitor) WatchArchive(archiver *backup.Archiver) { m.archiver.Store(archiver) }

// conditionLines are the log's lines.
var conditionLines = map[Condition]struct {
	level   slog.Level
	message string
}{
	Healthy:  {slog.LevelInfo, "the cluster is healthy"},
	Degraded: {slog.LevelWarn, "the cluster is degraded"},
	Down:     {slog.LevelError, "no quorum: this node accepts no writes"},
}

// Watch logs the cluster's condition when it changes, until ctx ends.
func (m *Monitor) Watch(ctx context.Context) {
	var seen, logged Condition
	var due, backupsDue time.Time
	repeat(ctx, func() {
		if !m.backupFacts().Missing {
			backupsDue = time.Time{}
		} else if backupsDue.IsZero() {
			backupsDue = time.Now().Add(settleAfter)
		} else if time.Now().After(backupsDue) {
			backupsDue = time.Now().Add(remindEvery)
			m.config.Logger.Warn(missingBackups + ": " + remedyBackups)
		}
		status := m.config.Node.Surveyed()
		now := Summarize(status)
		if len(status.Members) == 0 { // the node logs what it waits for
			return
		}
		if now.Condition != seen {
			seen = now.Condition
			due = time.Now().Add(settleAfter)
		}
		if seen == Healthy && logged != Healthy || seen != Healthy && time.Now().After(due) {
			logged = seen
			due = time.Now().Add(remindEvery)
			m.config.Logger.Log(ctx, conditionLines[seen].level, conditionLines[seen].message, "status", now.String())
		}
	})
}

// SaveOperators flushes the store whenever an operator's key has changed, until ctx ends. A node that crashes and then finds
// no quorum cannot apply its log, and knows only the keys in its store when an operator asks what is wrong.
func (m *Monitor) SaveOperators(ctx context.Context) {
	type version struct {
		id     string
		number uint64
	}
	var saved []version
	var checked uint64
	repeat(ctx, func() {
		commands, _ := m.config.Machine.AdminChain()
		if commands == checked && saved != nil {
			return
		}
		var now []version
		for _, key := range m.config.Machine.Registry().KeysOf(tenancy.ID{}) {
			now = append(now, version{key.ID, key.AuthVersion})
		}
		if !slices.Equal(now, saved) {
			if err := m.config.Machine.Flush(); err != nil {
				m.config.Logger.Warn("could not flush the operators' keys", "error", err)
				return
			}
		}
		saved, checked = now, commands
	})
}

func repeat(ctx context.Context, step func()) {
	every := time.NewTicker(watchEvery)
	defer every.Stop()
	for {
		select {
		case <-every.C:
			step()
		case <-ctx.Done():
			return
		}
	}
}
