package restore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// Listed is a backup in a folder. What neither its name nor its header tells is zero.
type Listed struct {
	Path string
	// Kind is "scheduled", "full", "incremental" or "export".
	Kind      string
	Bytes     int64
	ClusterID string
	Index     uint64
	// Time is the moment of the backup, and Until the newest one that the folder's archive is known to carry it to.
	Time, Until time.Time
	// Note is why something is not known, or is wrong.
	Note string

	epoch uint32
}

// List returns the backups of a folder, the newest first.
func (v Vault) List(path string) ([]Listed, error) {
	if !storage.IsURL(path) {
		if _, err := os.Stat(path); err != nil {
			return nil, err
		}
	}
	if !IsFolder(path) {
		return nil, fmt.Errorf("%s names one backup: name its directory, or use \"nexus backup verify\"", path)
	}
	f, err := v.folder(path)
	if err != nil {
		return nil, err
	}
	files, err := f.backups()
	if err != nil {
		return nil, err
	}
	var list []Listed
	archives := map[storage.History]archiveExtent{}
	for _, file := range files {
		b := f.describe(file)
		if b.ClusterID != "" && b.Kind != "export" {
			history := storage.History{ClusterID: b.ClusterID, Epoch: b.epoch}
			if _, read := archives[history]; !read {
				if archives[history], err = f.extentOf(history); err != nil {
					return nil, err
				}
			}
			archives[history].extend(&b)
		}
		if err := context.Cause(f.ctx); err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}

func (f folder) describe(file storage.Entry) Listed {
	l := Listed{Path: f.store.Path(file.Name), Bytes: file.Size}
	if b, scheduled := storage.ParseBackup(file.Name); scheduled && file.Size > 0 {
		l.Kind = "scheduled"
		l.ClusterID = b.ClusterID
		l.epoch = b.Epoch
		l.Index = b.Index
		l.Time = b.Time
		l.Until = b.Time
		return l
	}
	err := f.readFile(file.Name, func(r *backup.Reader) error {
		h := r.Header
		l.Kind = "full"
		l.ClusterID = h.ClusterID
		l.epoch = h.Epoch
		l.Index = h.Index
		l.Time = h.Time
		l.Until = h.Time
		if h.Tenant != "" {
			l.Kind = "export"
		} else if h.Base != "" {
			l.Kind = "incremental"
		}
		return nil
	})
	if err == nil {
		return l
	}
	made, kind, _ := strings.Cut(strings.TrimSuffix(file.Name, suffix), "-")
	l.Time, _ = time.Parse(storage.NameTime, made) // zero if somebody else has named it
	if kind == "full" || kind == "incremental" {
		l.Kind = kind
	}
	l.Note = strings.TrimPrefix(err.Error(), "backup "+l.Path+": ")
	if errors.Is(err, errEncrypted) {
		l.Note = "encrypted"
	}
	return l
}

// archiveExtent is what a target has of a history's log.
type archiveExtent struct {
	head    storage.Head
	listing storage.Listing
}

func (f folder) extentOf(history storage.History) (e archiveExtent, err error) {
	log := storage.Log{Store: f.store, History: history}
	if e.head, err = log.Head(f.ctx); err == nil {
		e.listing, err = log.List(f.ctx, 0)
	}
	return e, err
}

func (e archiveExtent) extend(b *Listed) {
	if last, _ := e.listing.Reach(b.Index); last < e.head.Index {
		b.Note = fmt.Sprintf("the archive lacks entry %d", last+1)
	} else if e.head.Time.After(b.Time) {
		b.Until = e.head.Time
	}
}
