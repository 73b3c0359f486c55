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
	"github.com/hivellm/nexus/cmd/nexus/internal/supervise"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
)

// Source says which state to bring back.
type Source struct {
	// Path is a backup, a folder of backups, the folder of a stopped node, or "-" for Input.
	Path  string
	Input io.Reader
	Vault Vault
	// Archive is a folder that backup.archive_dir named; "" for none.
	Archive string
	// Moment is up to when the archive is applied; zero for its end.
	Moment time.Time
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
	// Tenant is set if the image has only that one.
	Tenant string
	// Withdrawn is what ended after the moment, as far as the archive tells.
	Withdrawn fsm.Withdrawals
	// Warning is what the operator should know of the image; "" for nothing.
	Warning string

	config     fsm.Config
	supervisor *supervise.Supervisor
}

// imageBudgetBytes keeps a replay of many tenants within memory: databases that do not fit are changed on disk.
const imageBudgetBytes = 256 << 20

// Open reads and checks a source, in a temporary folder within work ("" for the system's). The caller must close the image.
func Open(ctx context.Context, source Source, work string) (*Image, error) {
	return build(ctx, work, source.SkipEntries, func(i *Image) error {
		if err := i.read(ctx, source); err != nil || source.Archive == "" {
			return err
		}
		return i.replayArchive(ctx, source)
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
	s, folder := c.source, filepath.Dir(c.source.Path)
	var err error
	switch {
	case s.Path == "-":
		err = s.Vault.read(s.Input, c.take)
	case IsFolder(s.Path):
		folder = s.Path
		err = s.Vault.newest(folder, func(h backup.Header) bool { return h.Tenant == "" && (s.Moment.IsZero() || !h.Time.After(s.Moment)) }, c.take)
	default:
		err = s.Vault.readFile(s.Path, c.take)
	}
	switch {
	case errors.Is(err, errNoBackup) && s.Moment.IsZero():
		return fmt.Errorf("%s holds no backup of a cluster (*%s)", folder, suffix)
	case errors.Is(err, errNoBackup):
		return fmt.Errorf("%s holds no backup of a cluster from before %s", folder, Format(s.Moment))
	case err != nil:
		return err
	}
	return s.Vault.readBases(folder, c.newest.Base, &c.records, c.take)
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
