package restore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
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
	// LoadsDatabases says that the caller loads each database that it uses. A load compares a database with its digest, so Open does not.
	LoadsDatabases bool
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
	supervisor *Supervisor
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
		if err != nil || source.LoadsDatabases && !i.Lost() {
			return err
		}
		return i.Recount(ctx)
	})
}

func build(ctx context.Context, work string, skip []uint64, fill func(*Image) error) (*Image, error) {
	dir, err := os.MkdirTemp(work, "nexus-image-")
	if err != nil {
		return nil, err
	}
	i := &Image{supervisor: SupervisorFrom(ctx)}
	i.supervisor.Temporary(dir)
	i.config = fsm.Config{Dir: dir, SkipEntries: skip, MemoryBudgetBytes: imageBudgetBytes, Store: i.supervisor.StoreOptions(filepath.Dir(dir))}
	if err = fill(i); err == nil { // from now on whole databases are loaded on request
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

// Service returns the id of the service that the image is of. An export of release 0.22.0 or earlier tells only that of its cluster.
func (i *Image) Service() string {
	if i.Tenant == "" {
		return i.Offline.Service()
	}
	return cmp.Or(i.header.Service, i.ClusterID())
}

// Holds returns the holds that keep a tenant suspended. A suspension that the file does not date counts as one of the file's moment.
func (i *Image) Holds(account *tenancy.Account) ([]tenancy.Fact, error) {
	if account.Status != tenancy.StatusSuspended {
		return nil, nil
	}
	holds := slices.Clone(i.header.Holds)
	if i.Tenant == "" {
		record, err := i.Directory().Record(account.ID)
		if err != nil {
			return nil, err
		}
		holds = record.Holds()
	}
	if len(holds) == 0 {
		holds = []tenancy.Fact{{Kind: tenancy.FactSuspension, Epoch: i.header.StatusEpoch, AtMs: i.header.StatusMs}}
	}
	return i.Dated(holds), nil
}

// Dated gives the holds that have no time the moment of the image, and returns them.
func (i *Image) Dated(holds []tenancy.Fact) []tenancy.Fact {
	for k := range holds {
		if holds[k].IsStamp() && holds[k].AtMs <= 1 {
			holds[k].AtMs = i.Time.UnixMilli()
		}
	}
	return holds
}

// RevokedKeys returns the keys of a tenant that the source knows as ended, although it has no key record that says so.
func (i *Image) RevokedKeys(id tenancy.ID) ([]tenancy.Route, error) {
	if i.Tenant != "" {
		return i.header.RevokedKeys, nil
	}
	revoked, err := i.Directory().RevokedKeys(id)
	return append(revoked, i.Withdrawn.LaterRevoked(id)...), err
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
