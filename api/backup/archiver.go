package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm"
)

const (
	// archiveEvery is how often new entries are appended and synced.
	archiveEvery = 250 * time.Millisecond
	// A file is closed at this size or age, so that old ones can be deleted or carried away.
	segmentBytes = 64 << 20
	segmentAge   = time.Hour
	// stallAfter is how long one step may take before the archive counts as failing: a lost mount hangs without an error.
	stallAfter = time.Minute
)

// ArchiverConfig is what an Archiver needs.
type ArchiverConfig struct {
	Folder string
	NodeID string
	// Retention is how long a file is kept after its last entry.
	Retention time.Duration
	Machine   interface {
		ClusterID() string
		Epoch() uint32
		Applied() uint64
	}
	Log interface {
		FirstIndex() (uint64, error)
		Entries(first, last uint64, visit func(*fsm.Entry) error) error
	}
	// Clock has the time by which files expire; nil stands for the host's.
	Clock  interface{ SettledTime() time.Time }
	Logger *slog.Logger
}

// Archiver copies what a node has applied into an archive. The node keeps the log after Archived, within bounds (R26).
type Archiver struct {
	config   ArchiverConfig
	archived atomic.Uint64             // the last index that was written
	failure  atomic.Pointer[error]     // of the last step; nil if it succeeded
	stepping atomic.Pointer[time.Time] // when the running step began or last committed; nil between steps

	file    *os.File // nil before the first entry, and after an error
	opened  time.Time
	written int
}

// NewArchiver returns an archiver that does nothing before Run.
func NewArchiver(config ArchiverConfig) *Archiver { return &Archiver{config: config} }

// Archived returns the last index that is known to be in the archive. Safe for concurrent use.
func (a *Archiver) Archived() uint64 { return a.archived.Load() }

// Behind returns how many applied entries are not in the archive yet. Safe for concurrent use.
func (a *Archiver) Behind() uint64 {
	applied := a.config.Machine.Applied()
	return applied - min(applied, a.archived.Load())
}

// Check returns why the archive cannot be written, or nil. Safe for concurrent use.
func (a *Archiver) Check() error {
	if err := a.failure.Load(); err != nil {
		return *err
	}
	if began := a.stepping.Load(); began != nil && time.Since(*began) > stallAfter {
		return fmt.Errorf("a write to %s has taken %v", a.config.Folder, time.Since(*began).Round(time.Second))
	}
	return nil
}

// Run archives until the context ends, and once more then.
func (a *Archiver) Run(ctx context.Context) {
	defer a.closeFile()
	every := time.NewTicker(archiveEvery)
	defer every.Stop()
	for failing, last := false, false; !last; {
		select {
		case <-every.C:
		case <-ctx.Done():
			last = true
		}
		err := a.checkedStep()
		switch {
		case err != nil && !failing:
			a.config.Logger.Error("the log is not being archived: check backup.archive_dir", "error", err)
		case err == nil && failing:
			a.config.Logger.Info("the log is being archived again")
		}
		failing = err != nil
	}
}

// checkedStep takes a step and records its outcome for Check.
func (a *Archiver) checkedStep() error {
	a.stepping.Store(new(time.Now()))
	defer a.stepping.Store(nil)
	err := a.checkFile()
	if err == nil {
		err = a.step()
	}
	if err == nil {
		a.failure.Store(nil)
		return nil
	}
	a.failure.Store(&err)
	a.closeFile()
	a.archived.Store(0) // the files say how far the archive reaches
	return err
}

// checkFile fails if the open file is no longer in the folder: writes to a deleted file succeed.
func (a *Archiver) checkFile() error {
	if a.file == nil {
		return nil
	}
	open, err := a.file.Stat()
	if err != nil {
		return err
	}
	named, err := os.Stat(a.file.Name())
	if err == nil && !os.SameFile(open, named) {
		err = fmt.Errorf("%s was replaced while it was written", a.file.Name())
	}
	return err
}

func (a *Archiver) step() error {
	machine := a.config.Machine
	if machine.ClusterID() == "" {
		return nil
	}
	archive := ArchiveOf(a.config.Folder, machine.ClusterID(), machine.Epoch())
	last := machine.Applied()
	first, err := a.nextIndex(archive)
	if err != nil || first == 0 || first > last {
		return err
	}
	var batch Batch
	synced := time.Now()
	return a.config.Log.Entries(first, last, func(entry *fsm.Entry) error {
		batch.Add(entry)
		if batch.inFrame() && entry.Index < last {
			return nil
		}
		err := a.append(archive, &batch)
		if err == nil && (entry.Index == last || time.Since(synced) >= archiveEvery) {
			err = a.commit(entry.Index)
			synced = time.Now()
		}
		return err
	})
}

// commit syncs the entries up to last. A long step commits as it goes, so that the node sees its progress and frees the log.
func (a *Archiver) commit(last uint64) error {
	if err := a.file.Sync(); err != nil {
		return err
	}
	a.archived.Store(last)
	a.stepping.Store(new(time.Now()))
	if a.written >= segmentBytes || time.Since(a.opened) >= segmentAge {
		a.closeFile()
	}
	return nil
}

// nextIndex returns the first entry to archive, 0 if the log is empty.
func (a *Archiver) nextIndex(archive Archive) (uint64, error) {
	if a.archived.Load() == 0 {
		if err := a.resume(archive); err != nil {
			return 0, err
		}
	}
	oldest, err := a.config.Log.FirstIndex()
	if err != nil || oldest == 0 {
		return 0, err
	}
	archived := a.archived.Load()
	if archived != 0 && oldest > archived+1 {
		a.config.Logger.Warn("this node's archive has a gap: make a backup, unless another node has archived these entries", "from", archived+1, "to", oldest-1)
		a.closeFile()
		a.archived.Store(oldest - 1)
	}
	return max(oldest, archived+1), nil
}

// resume finds the last entry that can be read from this node's files.
func (a *Archiver) resume(archive Archive) error {
	if err := os.MkdirAll(archive.dir, 0o700); err != nil {
		return err
	}
	list, err := archive.segments()
	for _, s := range slices.Backward(list) {
		if s.node != a.config.NodeID {
			continue
		}
		a.archived.Store(s.first - 1)
		err = s.entries(func(entry *fsm.Entry) error {
			a.archived.Store(entry.Index)
			return nil
		})
		break
	}
	if errors.Is(err, ErrDamaged) { // the rest is archived again
		return nil
	}
	return err
}

// append moves the entries of a batch to the end of the open file, or into a new file.
func (a *Archiver) append(archive Archive, batch *Batch) error {
	defer batch.reset()
	data := batch.Bytes()
	if a.file != nil {
		data = data[len(archiveMagic):]
	} else if err := a.openFile(archive, batch.First); err != nil {
		return err
	}
	n, err := a.file.Write(data)
	a.written += n
	return err
}

// openFile begins a file. An existing file of the same name holds no readable entry.
func (a *Archiver) openFile(archive Archive, first uint64) (err error) {
	if err := a.prune(archive); err != nil {
		return err
	}
	if a.file, err = os.OpenFile(archive.pathOf(first, a.config.NodeID), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600); err != nil {
		return err
	}
	a.opened = time.Now()
	a.written = 0
	return fsm.StoreOptions{}.Files().SyncDir(archive.dir)
}

// prune deletes this node's files that are older than the retention.
func (a *Archiver) prune(archive Archive) error {
	now := time.Now()
	if a.config.Clock != nil {
		now = a.config.Clock.SettledTime()
	}
	list, err := archive.segments()
	for _, s := range list {
		if info, missing := os.Stat(s.path); s.node == a.config.NodeID && missing == nil && now.Sub(info.ModTime()) > a.config.Retention {
			err = errors.Join(err, os.Remove(s.path))
		}
	}
	return err
}

func (a *Archiver) closeFile() {
	if a.file != nil {
		_ = a.file.Close() // what counts as archived was synced
		a.file = nil
	}
}
