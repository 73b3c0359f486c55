package restore

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/internal/supervise"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Source says which state to bring back.
type Source struct {
	// Path is a backup, a folder of backups, the folder of a stopped node, or "-" for Input. The first two may be
	// s3:// URLs.
	Path  string
	Input io.Reader
	Vault Vault
	// Archive is a folder or URL that backup.archive_dir or backup.target named. For "" a target's own archive is applied,
	// unless Path is one file and Moment and Index are zero.
	Archive string
	// ClusterID chooses among the clusters that share a folder; "" for any.
	ClusterID string
	// Moment is up to when the archive is applied; zero for its end.
	Moment time.Time
	// Index is the last entry to apply, in place of a Moment; 0 for none.
	Index uint64
	// SkipEntries are those that the cluster skipped (R34).
	SkipEntries []uint64
	// Progress is told how many records were read.
	Progress func(done, all uint64)
}

// Image is a state of a cluster in a temporary folder.
type Image struct {
	*fsm.Offline
	// Time is the moment of the state.
	Time time.Time
	// EntryTime is that of the last entry that was applied from the archive; zero for none.
	EntryTime time.Time
	// Tenant is set if the image has only that one.
	Tenant string
	// Withdrawn is what ended after the moment, as far as the archive tells.
	Withdrawn fsm.Withdrawals
	// Warning is what the operator should know of the image; "" for nothing.
	Warning string
	// Age is how long ago Time was when the source was read: no more than that can have been lost.
	Age time.Duration
	// Unarchived bounds the loss if the cluster could write to its target until it stopped; zero if nothing does.
	Unarchived time.Duration

	// ending is set if the backup was chosen by it.
	ending     *ending
	header     backup.Header
	config     fsm.Config
	supervisor *supervise.Supervisor
}

// imageBudgetBytes keeps a replay of many tenants within memory: databases that do not fit are changed on disk.
const imageBudgetBytes = 256 << 20

// Open reads and checks a source, in a temporary folder within work ("" for the system's). The caller must close the image.
func Open(ctx context.Context, source Source, work string) (*Image, error) {
	source.Vault = source.Vault.WithContext(ctx)
	if err := source.checkMoment(); err != nil {
		return nil, err
	}
	return build(ctx, work, source.SkipEntries, func(i *Image) error {
		if err := i.read(ctx, source); err != nil {
			return err
		}
		now := time.Now()
		archive, err := i.origin().findArchive(source, i.Applied()-1)
		if archive != nil {
			err = i.replayArchive(ctx, source, archive)
		}
		i.Age = max(0, now.Sub(i.Time))
		return err
	})
}

func build(ctx context.Context, work string, skip []uint64, fill func(*Image) error) (*Image, error) {
	dir, err := os.MkdirTemp(work, "nexus-image-")
	if err != nil {
		return nil, err
	}
	i := &Image{supervisor: supervise.From(ctx)}
	i.supervisor.Temporary(dir)
	i.config = fsm.Config{Dir: dir, SkipEntries: skip, MemoryBudgetBytes: imageBudgetBytes, Store: i.supervisor.StoreOptions(filepath.Dir(dir))}
	if err = fill(i); err == nil {
		err = i.Recount(ctx)
	}
	if err == nil { // from now on whole databases are loaded on request
		i.config.MemoryBudgetBytes = 0
		if err = i.Offline.Close(); err == nil {
			i.Offline, err = fsm.OpenOffline(i.config)
		}
	}
	if err != nil {
		return nil, errors.Join(err, i.Close())
	}
	return i, nil
}

// Service returns the id of the service that the image is of. An export of release 0.22.0 or earlier does not tell it.
func (i *Image) Service() (id string, known bool) {
	if i.Tenant == "" {
		return i.Offline.Service(), true
	}
	return i.header.Service, i.header.Service != ""
}

// WrittenSinceRestore reports whether a tenant is known to differ from the backup that the image's cluster was restored from, if any.
func (i *Image) WrittenSinceRestore(id tenancy.ID) bool {
	if i.Tenant == "" {
		return i.Registry().WrittenAfter(id, i.History().Term)
	}
	return i.header.Written
}

// StatusOf returns the status of a tenant, and since when it has had that. Without a stamp, a suspension counts as new, and an
// active status as old as it can be, since a backup that was restored and saved again is newer than its contents.
func (i *Image) StatusOf(account *tenancy.Account) (command.TenantStatus, error) {
	stamp, err := i.Directory().Status(account.ID)
	if i.Tenant != "" {
		stamp = command.TenantStatus{Status: account.Status, Epoch: i.header.StatusEpoch, RevisionMs: i.header.StatusMs}
	}
	if stamp.Status != account.Status || stamp.RevisionMs == 0 {
		residence, _ := i.Registry().Residence(account.ID)
		stamp = command.TenantStatus{Status: account.Status, Epoch: residence.Epoch, RevisionMs: i.History().RevisionMs}
		if account.Status == tenancy.StatusSuspended {
			stamp.RevisionMs = i.Time.UnixMilli()
		}
	}
	return stamp, err
}

// Close deletes the image.
func (i *Image) Close() (err error) {
	if i.Offline != nil {
		err = i.Offline.Close()
	}
	return errors.Join(err, os.RemoveAll(i.config.Dir))
}

func (i *Image) read(ctx context.Context, source Source) (err error) {
	if id, _ := provision.ReadNodeID(source.Path); id != "" { // anything else is read as a backup
		survivor, err := OpenSurvivorContext(ctx, source.Path)
		if err != nil {
			return err
		}
		return errors.Join(survivor.copyTo(ctx, i), survivor.Close())
	}
	i.Offline, err = fsm.Rebuild(i.config, func(put fsm.VisitRecord) error {
		c := chain{ctx: ctx, source: source, records: backup.Restore{Put: put}}
		err := c.read()
		i.Time = c.newest.Time
		i.Tenant = c.newest.Tenant
		i.header = c.newest
		i.ending = c.ending
		return err
	})
	return err
}

// Format returns a moment as the API writes times.
func Format(moment time.Time) string { return moment.UTC().Format("2006-01-02T15:04:05.000Z") }
