package reclaim

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"time"
)

const (
	recordName   = "erasure.json"
	recordFormat = 1
)

// record is what an Eraser remembers across restarts. Losing it, or finding an outdated one, only brings a pass forward.
type record struct {
	Format int `json:"format"`
	// Pending says that data which was deleted at Time, or later, is on the disk. Otherwise there was none at Time, when the store
	// had applied the log up to Index.
	Pending bool      `json:"pending"`
	Time    time.Time `json:"time"`
	Index   uint64    `json:"index"`
}

// load finds out what earlier runs have left in a store with an applied index.
func (e *Eraser) load(applied uint64) {
	var saved record
	raw, err := e.config.Files.ReadFile(filepath.Join(e.config.Dir, recordName))
	if err == nil {
		err = json.Unmarshal(raw, &saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		e.config.Logger.Warn("the record of erasures cannot be read: erasing again", "error", err)
	}
	if err != nil || saved.Format != recordFormat {
		saved = record{}
	}
	e.saved = saved
	switch {
	case saved.Pending:
		e.waiting = debt{since: earlier(saved.Time, time.Now()), last: applied}
	case saved.Index != applied: // the node has crashed, or an earlier release has run
		e.waiting = debt{since: e.plausible(saved.Time), last: applied}
	}
}

// save writes the record if what is due has changed. A node that stops also records its index.
func (e *Eraser) save(stopping bool) error {
	status := e.Status()
	now := record{Format: recordFormat, Time: time.Now(), Index: status.ErasedThrough}
	if status.PendingSince != nil {
		now = record{Format: recordFormat, Pending: true, Time: *status.PendingSince}
	}
	if e.saved.Format != 0 && now.Pending == e.saved.Pending && (now.Pending && now.Time.Equal(e.saved.Time) || !now.Pending && !stopping) {
		return nil
	}
	raw, err := json.Marshal(now)
	if err == nil {
		err = e.config.Files.Replace(filepath.Join(e.config.Dir, recordName), raw, 0o600)
	}
	if err == nil {
		e.saved = now
	}
	return err
}
