package restore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// chain reads a backup and the bases that it needs.
type chain struct {
	ctx     context.Context
	source  Source
	records backup.Restore
	newest  backup.Header
	// ending is nil unless the backup was chosen by it.
	ending *ending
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

// choice says whether a backup will do.
type choice func(origin) bool

func (fits choice) mayFit(b storage.Backup) bool {
	return fits(origin{History: b.History, index: b.Index, time: b.Time})
}

func (fits choice) read(f folder, read func(*backup.Reader) error) error {
	return f.newest(fits.mayFit, func(h backup.Header) bool { return h.Tenant == "" && fits(originOf(h)) }, read)
}

// chooseByEntry turns the choice of a backup by its time into one by the entry of the moment, since a wrong clock may have dated the
// backups. ofCluster accepts any time.
func (c *chain) chooseByEntry(f folder, byTime, ofCluster choice) (choice, error) {
	var from origin
	note := func(r *backup.Reader) error {
		from = originOf(r.Header)
		return nil
	}
	err := byTime.read(f, note)
	if errors.Is(err, errNoBackup) && ofCluster.read(f, note) != nil {
		return byTime, nil
	} else if err != nil && from.index == 0 {
		return nil, err
	}
	archive, err := from.findArchive(c.source, from.index-1)
	if err != nil {
		return byTime, nil // the restore reports it if there is a backup
	}
	end, err := findEnding(c.ctx, c.source, from, archive, true)
	if errors.Is(err, errTooEarly) || !byTime(from) && (errors.Is(err, fs.ErrNotExist) || end.last == math.MaxUint64) {
		return byTime, nil
	}
	c.ending = &end
	return func(o origin) bool {
		return o.History == from.History && o.index <= end.last && (end.last != math.MaxUint64 || byTime(o))
	}, err
}

func (c *chain) readNewest(f folder) (err error) {
	s := c.source
	ofCluster := func(o origin) bool { return s.ClusterID == "" || o.ClusterID == s.ClusterID }
	fits := choice(func(o origin) bool {
		return ofCluster(o) && (s.Moment.IsZero() || !o.time.After(s.Moment)) && (s.Index == 0 || o.index <= s.Index)
	})
	if err := f.checkOneCluster(fits.mayFit); err != nil {
		return err
	}
	if !s.Moment.IsZero() {
		if fits, err = c.chooseByEntry(f, fits, ofCluster); err != nil {
			return err
		}
	}
	err = fits.read(f, c.take)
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
	if c.newest.ID == "" {
		c.newest = r.Header
	}
	r.Progress = func() error {
		c.source.Progress(min(r.Records, r.Header.Entities), r.Header.Entities)
		return context.Cause(c.ctx)
	}
	return c.records.Read(r)
}
