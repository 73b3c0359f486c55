package health

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
)

// The thresholds of docs/HEALTH.md.
const (
	maxBackupDelay = time.Hour
	maxArchiveLag  = time.Minute
)

// Backups is what a node has last seen in backup.target.
type Backups struct {
	Target  string
	Archive bool // the log is archived there too
	// Last is the moment of the newest scheduled backup, and Restorable the newest that can be restored. Both are zero if no
	// backup is known.
	Last, Restorable time.Time
	// Due is when the next backup should begin.
	Due time.Time
	// Error is why this node's last access to the target or its last backup failed; PruneError is the same for pruning.
	Error, PruneError string
}

// WatchBackups includes backup.target in status, checks and metrics, or no longer if status is nil.
func (m *Monitor) WatchBackups(status func() Backups) {
	if status == nil {
		m.backups.Store(nil)
	} else {
		m.backups.Store(&status)
	}
}

// backupFacts are Backups at one moment, by the node's own clock. Without a target only Missing can be set.
type backupFacts struct {
	Target, Error, PruneError string
	Known                     bool // there is a backup
	Age, Overdue              time.Duration
	RestorableMs              int64
	RestorableAge             time.Duration
	ArchiveLag                time.Duration // RestorableAge if the log is archived
	// Missing means that the cluster expects backups, and this node has no target. elsewhere means that another node has one.
	Missing   bool
	elsewhere bool
}

func (m *Monitor) backupFacts() backupFacts {
	if status := m.backups.Load(); status != nil {
		return (*status)().at(time.Now())
	}
	return backupFacts{Missing: m.config.Machine.ExpectsBackups() && !m.backupsOff.Load()}
}

// SetBackupsOff says whether the operator has switched scheduled backups off.
func (m *Monitor) SetBackupsOff(off bool) { m.backupsOff.Store(off) }

// RememberBackups records in the log, while this node leads, that the cluster has backups or that they were switched off.
func (m *Monitor) RememberBackups(ctx context.Context, propose func(context.Context, func(command.Header) command.Command) (fsm.Result, error)) {
	repeat(ctx, func() {
		expected := m.config.Machine.ExpectsBackups()
		wanted := m.backupFacts().Known || expected && !m.backupsOff.Load()
		if wanted == expected {
			return
		}
		_, _ = propose(ctx, func(h command.Header) command.Command { return &command.ExpectBackups{Header: h, Expected: wanted} }) // the next step repeats it
	})
}

const (
	missingBackups = "this cluster has had scheduled backups, and this node has no backup.target"
	remedyBackups  = `give every node the same [backup], or set backup.schedule = "off"`
)

func (f *facts) anyHasBackups() bool {
	for _, e := range f.examined {
		if e.Backups.Target != "" {
			return true
		}
	}
	return false
}

func (b Backups) at(now time.Time) backupFacts {
	f := backupFacts{Target: b.Target, Error: b.Error, PruneError: b.PruneError, Known: !b.Last.IsZero(), Overdue: max(0, now.Sub(b.Due))}
	if f.Known {
		f.Age = max(0, now.Sub(b.Last))
		f.RestorableAge = max(0, now.Sub(b.Restorable))
		f.RestorableMs = b.Restorable.UnixMilli()
	}
	if b.Archive {
		f.ArchiveLag = f.RestorableAge
	}
	return f
}

func formatTime(moment time.Time) string { return moment.UTC().Format("2006-01-02T15:04:05.000Z") }

// Backups returns the part of the cluster's status about backup.target, nil if that is not set.
func (m *Monitor) Backups() *types.Backups {
	status := m.backups.Load()
	if status == nil {
		return nil
	}
	b := (*status)()
	f := b.at(time.Now())
	row := &types.Backups{Target: b.Target, Archive: b.Archive, NextBackupAt: formatTime(b.Due), Error: b.Error}
	if f.Known {
		row.LastBackupAt = new(formatTime(b.Last))
		row.LastBackupAgeSeconds = new(int64(f.Age.Seconds()))
		row.RestorableUntil = new(formatTime(b.Restorable))
		row.RestorableAgeSeconds = new(int64(f.RestorableAge.Seconds()))
	}
	return row
}

func checkBackups(e examination) Finding {
	const readLog = "read why in the leader's log; until then: nexus backup create"
	b := e.Backups
	state := "no backup is known in " + b.Target
	if b.Known {
		state = fmt.Sprintf("the last backup is %v old; restorable until %s (%v ago)",
			b.Age.Round(time.Second), formatTime(time.UnixMilli(b.RestorableMs)), b.RestorableAge.Round(time.Second))
	}
	switch {
	case b.Missing && b.elsewhere:
		return Warning.Because(missingBackups).Next(remedyBackups)
	case b.Missing:
		return Failure.Because("backups have stopped: " + missingBackups).Next(remedyBackups)
	case b.Target == "":
		return OK.Because("backup.target is not set")
	case b.Error != "":
		return Failure.Because("%s; %s", b.Error, state).Next("repair backup.target or the access to it; the node resumes automatically")
	case b.Overdue > maxBackupDelay:
		return Failure.Because("a backup has been due for %v; %s", b.Overdue.Round(time.Second), state).Next(readLog)
	case b.ArchiveLag > maxArchiveLag:
		return Failure.Because("the archive lags or has a gap; %s", state).Next(readLog)
	case !b.Known:
		return Warning.Because("%s", state).Next("wait for the first one, which begins at once")
	case b.PruneError != "":
		return Warning.Because("old backups are not deleted: %s; %s", b.PruneError, state).Next("let the nodes list and delete in backup.target, and keep backup.retention above the bucket's own")
	}
	return OK.Because("%s", state)
}

func (g gauges) backups(b backupFacts) {
	age, restorable := -1.0, 0.0
	if b.Known {
		age = b.Age.Seconds()
		restorable = float64(b.RestorableMs) / 1000
	}
	overdue := b.Overdue.Seconds()
	lag := b.ArchiveLag.Seconds()
	if b.Missing { // alerts take the minimum of all nodes, which a 0 would silence
		overdue = math.NaN()
		lag = math.NaN()
	}
	g.add("nexus_backup_age_seconds", "Age of the last good backup in backup.target; -1 if none is known.", age)
	g.add("nexus_backup_restorable_timestamp_seconds", "The newest moment that can be restored from backup.target; 0 if none is known.", restorable)
	g.add("nexus_backup_overdue_seconds", "How long a scheduled backup has been due.", overdue)
	g.add("nexus_backup_archive_lag_seconds", "Age of the newest restorable moment, if the log is archived in backup.target.", lag)
	g.flag("nexus_backup_failing", "1 while this node cannot use backup.target, lacks it although the cluster has had one, or its backup has failed.", b.Error != "" || b.Missing)
}
