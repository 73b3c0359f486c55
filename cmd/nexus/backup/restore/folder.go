package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// folder is a directory of backups, or a prefix in a bucket.
type folder struct {
	ctx   context.Context
	vault Vault
	path  string
	store storage.Store
}

func (v Vault) folder(path string) (f folder, err error) {
	f = folder{ctx: v.ctx, vault: v, path: path}
	if f.ctx == nil {
		f.ctx = context.Background()
	}
	f.store, err = storage.Open(path, v.buckets)
	return f, err
}

// locate returns the folder that a path names, or else the folder and the name of its file.
func (v Vault) locate(path string) (f folder, name string, err error) {
	if !IsFolder(path) {
		path, name = storage.Split(path)
		if strings.Contains(path, ":") && !storage.IsURL(path) && !strings.HasPrefix(path, "/") {
			path = "./" + path // without it a local name may look like a URL
		}
	}
	f, err = v.folder(path)
	return f, name, err
}

// upload creates a file in a bucket.
func (f folder) upload(name string, write func(io.Writer) error) error {
	switch existing, err := f.store.Open(f.ctx, name); {
	case err == nil:
		return errors.Join(errExists, existing.Close())
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return f.store.Put(f.ctx, name, write)
}

// readBases passes the backup with an id and its bases to read, which passes them to records, until those lack nothing. It
// goes through the folder once: a base is older than what refers to it.
func (f folder) readBases(id string, records *backup.Restore, read func(*backup.Reader) error) error {
	if !records.Missing() {
		return nil
	}
	files, unread := f.backups()
	// Opening a file may cost a passphrase's scrypt, and only earlier releases build on scheduled backups: those come last.
	scheduled := slices.DeleteFunc(slices.Clone(files), func(file storage.Entry) bool { return !isScheduled(file) })
	for _, file := range append(slices.DeleteFunc(files, isScheduled), scheduled...) {
		needed := false
		err := f.readFile(file.Name, func(r *backup.Reader) error {
			needed = r.Header.ID == id
			if !needed {
				return nil
			}
			id = r.Header.Base
			return read(r)
		})
		if needed && (err != nil || !records.Missing()) {
			return err
		}
		unread = errors.Join(unread, err)
	}
	return errors.Join(fmt.Errorf("the backup is incremental, and %s lacks one of those before it (id %s)", f.path, id), unread)
}

func isScheduled(file storage.Entry) bool {
	_, scheduled := storage.ParseBackup(file.Name)
	return scheduled
}

var errNoBackup = errors.New("no such backup")

// newest reads the newest backup that fits. mayFit rules out scheduled ones by their names. Any other file that cannot be
// opened is an error: it may be the one.
func (f folder) newest(mayFit func(storage.Backup) bool, fits func(backup.Header) bool, read func(*backup.Reader) error) error {
	files, err := f.backups()
	if err != nil {
		return err
	}
	for _, file := range files {
		if b, scheduled := storage.ParseBackup(file.Name); scheduled && !mayFit(b) {
			continue
		}
		found := false
		err := f.readFile(file.Name, func(r *backup.Reader) error {
			if found = fits(r.Header); !found {
				return nil
			}
			return read(r)
		})
		if found || err != nil {
			return err
		}
	}
	return errNoBackup
}

// checkOneCluster returns an error if two clusters have used the folder as their target at the same time, so that the newest
// backup could be of either. A restored cluster that has succeeded its original is no such case.
func (f folder) checkOneCluster(mayFit func(storage.Backup) bool) error {
	listing, err := f.store.List(f.ctx, "", "")
	backups := slices.DeleteFunc(storage.Backups(listing), func(b storage.Backup) bool { return !mayFit(b) })
	if err != nil || len(backups) == 0 {
		return err
	}
	chosen := backups[len(backups)-1].ClusterID
	since := backups[slices.IndexFunc(backups, func(b storage.Backup) bool { return b.ClusterID == chosen })].Time
	checked := map[string]bool{chosen: true}
	for _, b := range slices.Backward(backups) {
		if checked[b.ClusterID] {
			continue
		}
		checked[b.ClusterID] = true
		head, err := storage.Log{Store: f.store, History: b.History}.Head(f.ctx)
		if err != nil {
			return err
		}
		if b.Time.After(since) || head.Time.After(since) {
			return fmt.Errorf("the clusters %s and %s both back up to %s: choose one with --cluster-id", chosen, b.ClusterID, f.path)
		}
	}
	return nil
}

// backups lists the folder's backups, the newest first.
func (f folder) backups() (files []storage.Entry, err error) {
	listing, err := f.store.List(f.ctx, "", "")
	made := map[string]string{}
	for _, file := range slices.Backward(listing) {
		if strings.HasSuffix(file.Name, suffix) {
			files = append(files, file)
			made[file.Name] = f.timeOf(file.Name)
		}
	}
	slices.SortStableFunc(files, func(a, b storage.Entry) int { return strings.Compare(made[b.Name], made[a.Name]) })
	return files, err
}

// timeOf returns when a backup was made, in the form of storage.NameTime. A file that somebody else has named is asked. If it
// cannot be read it counts as the newest, which it may be.
func (f folder) timeOf(name string) string {
	made, _, _ := strings.Cut(name, "-")
	if _, err := time.Parse(storage.NameTime, made); err == nil {
		return made
	}
	err := f.readFile(name, func(r *backup.Reader) error {
		made = r.Header.Time.Format(storage.NameTime)
		return nil
	})
	if err != nil {
		return "9999"
	}
	return made
}

func (f folder) readFile(name string, read func(*backup.Reader) error) error {
	file, err := f.store.Open(f.ctx, name)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := f.vault.read(file, read); err != nil {
		return fmt.Errorf("backup %s: %w", f.store.Path(name), err)
	}
	return nil
}
