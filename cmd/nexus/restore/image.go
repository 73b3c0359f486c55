package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/internal/catalog"
	"github.com/hivellm/nexus/cmd/nexus/internal/storage"
	"github.com/hivellm/nexus/cmd/nexus/internal/supervise"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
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
		archive, err := i.findArchive(source)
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
		i.Time, i.Tenant = c.newest.Time, c.newest.Tenant
		return err
	})
	return err
}

// chain reads a backup and the bases that it needs.
type chain struct {
	ctx     context.Context
	source  Source
	records backup.Restore
	newest  backup.Header
}

func (c *chain) read() error {
	s := c.source
	f, name, err := s.Vault.locate(s.Path)
	switch {
	case err != nil:
	case s.Path == "-":
		err = s.Vault.read(s.Input, c.take)
	case name == "":
		err = c.readNewest(f)
	default:
		err = f.readFile(name, c.take)
	}
	if err != nil {
		return err
	}
	if s.ClusterID != "" && c.newest.ClusterID != s.ClusterID {
		return fmt.Errorf("the backup is of cluster %s, not of %s", c.newest.ClusterID, s.ClusterID)
	}
	return f.readBases(c.newest.Base, &c.records, c.take)
}

func (c *chain) readNewest(f folder) error {
	s := c.source
	fits := func(clusterID string, made time.Time, index uint64) bool {
		return (s.ClusterID == "" || clusterID == s.ClusterID) && (s.Moment.IsZero() || !made.After(s.Moment)) && (s.Index == 0 || index <= s.Index)
	}
	mayFit := func(b catalog.Backup) bool { return fits(b.ClusterID, b.Time, b.Index) }
	if err := f.checkOneCluster(mayFit); err != nil {
		return err
	}
	err := f.newest(mayFit, func(h backup.Header) bool { return h.Tenant == "" && fits(h.ClusterID, h.Time, h.Index) }, c.take)
	if !errors.Is(err, errNoBackup) {
		return err
	}
	if _, err := os.Stat(f.path); err != nil && !storage.IsURL(f.path) {
		return err
	}
	of := "a cluster"
	if s.ClusterID != "" {
		of = "cluster " + s.ClusterID
	}
	if s.Index != 0 {
		return fmt.Errorf("%s holds no backup of %s from before entry %d", f.path, of, s.Index)
	}
	if s.Moment.IsZero() {
		return fmt.Errorf("%s holds no backup of %s (*%s)", f.path, of, suffix)
	}
	return fmt.Errorf("%s holds no backup of %s from before %s", f.path, of, Format(s.Moment))
}

func (c *chain) take(r *backup.Reader) error {
	c.newest = cmp.Or(c.newest, r.Header)
	r.Progress = func() error {
		c.source.Progress(min(r.Records, r.Header.Entities), r.Header.Entities)
		return context.Cause(c.ctx)
	}
	return c.records.Read(r)
}

// Format returns a moment as the API writes times.
func Format(moment time.Time) string { return moment.UTC().Format("2006-01-02T15:04:05.000Z") }
