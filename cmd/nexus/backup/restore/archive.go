package restore

import (
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
)

// ErrNoArchive is returned for a source with a moment but no archived log.
var ErrNoArchive = errors.New("without the archived log, only the moment of a backup can be restored")

// archivedLog is a backup.Archive or a *storage.ArchiveReader.
type archivedLog interface {
	Entries(after uint64, visit func(*fsm.Entry) error) error
	Starts() ([]uint64, error)
}

// origin is the state that an archive continues.
type origin struct {
	storage.History
	index uint64
	time  time.Time
	// tenant is set for an export.
	tenant string
}

func originOf(h backup.Header) origin {
	return origin{storage.History{ClusterID: h.ClusterID, Epoch: h.Epoch}, h.Index, h.Time, h.Tenant}
}

func (i *Image) origin() origin {
	return origin{storage.History{ClusterID: i.ClusterID(), Epoch: i.Epoch()}, i.Applied(), i.Time, i.Tenant}
}

// bounded reports whether the archive is to be applied only up to some point.
func (s Source) bounded() bool { return !s.Moment.IsZero() || s.Index != 0 }

// checkMoment returns ErrNoArchive before a backup is read if no backup can have an archive.
func (s Source) checkMoment() error {
	if !s.bounded() || s.Archive != "" {
		return nil
	}
	f, _, err := s.Vault.locate(s.Path)
	if err != nil {
		return err
	}
	listing, err := f.store.List(f.ctx, "", "")
	if err == nil && (s.Path == "-" || !slices.ContainsFunc(listing, isHistory)) {
		return ErrNoArchive
	}
	return err
}

func isHistory(entry storage.Entry) bool {
	_, ok := storage.ParseDir(entry.Name)
	return ok && entry.IsDir
}

// findArchive returns the log that a source names, nil for none. It can read the entries after an index.
func (o origin) findArchive(source Source, after uint64) (archivedLog, error) {
	if source.Archive != "" {
		return o.namedArchive(source, after)
	}
	stopped, _ := provision.ReadNodeID(source.Path)
	if source.Path != "-" && stopped == "" && o.tenant == "" && (IsFolder(source.Path) || source.bounded()) {
		f, _, err := source.Vault.locate(source.Path)
		if err != nil {
			return nil, err
		}
		if archive, err := o.targetArchive(f, after); archive != nil || err != nil {
			return archive, err
		}
	}
	if source.bounded() {
		return nil, ErrNoArchive
	}
	return nil, nil
}

// namedArchive opens a backup.archive_dir or, if it has none of the files of one, a backup.target.
func (o origin) namedArchive(source Source, after uint64) (archivedLog, error) {
	f, err := source.Vault.folder(source.Archive)
	if err != nil {
		return nil, err
	}
	names, err := f.Names(o.Dir())
	if !slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, ".nxl") }) && err == nil {
		if archive, err := o.targetArchive(f, after); archive != nil || err != nil {
			return archive, err
		}
	}
	if !storage.IsURL(source.Archive) {
		return backup.ArchiveOf(source.Archive, o.ClusterID, o.Epoch), nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return backup.ArchiveIn(f, o.ClusterID, o.Epoch), nil
}

func (o origin) targetArchive(f folder, after uint64) (archivedLog, error) {
	reader, err := storage.Log{Store: f.store, History: o.History}.NewReader(f.ctx, after, f.vault.identities)
	if reader == nil {
		return nil, err
	}
	return reader, nil
}

// Names implements backup.ArchiveFiles.
func (f folder) Names(dir string) (names []string, err error) {
	listing, err := f.store.List(f.ctx, dir, "")
	if err == nil && len(listing) == 0 {
		err = &fs.PathError{Op: "list", Path: f.store.Path(dir), Err: fs.ErrNotExist}
	}
	for _, entry := range listing {
		names = append(names, entry.Name)
	}
	return names, err
}

// Open implements backup.ArchiveFiles.
func (f folder) Open(name string) (io.ReadCloser, error) { return f.store.Open(f.ctx, name) }
