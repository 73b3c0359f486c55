package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/hivellm/nexus/tenancy"
)

// Snapshot is a consistent view of the whole store at one applied position. Safe for concurrent use until Close.
type Snapshot struct {
	view  hidden // a *pebble.Snapshot
	at    position
	users *users
}

// Snapshot opens a view. No batch may be committed meanwhile, or the position and the view would not match.
func (s *Store) Snapshot() *Snapshot {
	view := &Snapshot{view: dbOf(s).NewSnapshot(), at: *s.applied.Load(), users: s.users}
	s.users.addView(view)
	return view
}

// Applied returns the position of the view.
func (s *Snapshot) Applied() (index, term uint64) { return s.at.index, s.at.term }

// Space returns one tenant's database in the view.
func (s *Snapshot) Space(t tenancy.ID, db tenancy.DatabaseID) Space {
	return Space{from: s.view, prefix: spacePrefix(t, db)}
}

// System returns the system space in the view.
func (s *Snapshot) System() System { return System{from: s.view} }

// Close ends the view.
func (s *Snapshot) Close() error {
	defer s.users.removeView(s)
	return s.view.(*pebble.Snapshot).Close()
}

// Checkpoint creates a complete store in dir, which must not exist, with everything committed so far. It flushes, then
// makes hard links, so the cost depends on what has changed. It returns the position read back from the checkpoint's
// own files (R23). It fails for a store that is known to be damaged, because the checkpoint would share its files.
func (s *Store) Checkpoint(dir string) (index, term uint64, err error) {
	if err := s.Damage(); err != nil {
		return 0, 0, fmt.Errorf("cannot make a checkpoint: %w", err)
	}
	if err := s.Flush(); err != nil {
		return 0, 0, err
	}
	return s.Link(dir)
}

// Link is Checkpoint without the flush: it has what is durable, and takes almost no disk space.
func (s *Store) Link(dir string) (index, term uint64, err error) {
	if err := s.Damage(); err != nil {
		return 0, 0, fmt.Errorf("cannot make a checkpoint: %w", err)
	}
	if err := dbOf(s).Checkpoint(dir); err != nil {
		return 0, 0, fmt.Errorf("into %s: %w", dir, failure("checkpoint", err))
	}
	if index, term, err = peekApplied(dir, Options{fs: s.fs}); err != nil {
		return 0, 0, err
	}
	return index, term, Files{s.fs}.SyncDir(dir) // Pebble has created its lock file, which a snapshot lists with the others
}

// peekApplied reads the applied position of a closed store without changing it.
func peekApplied(dir string, o Options) (index, term uint64, err error) {
	if err := checkFiles(o.fileSystem(), dir); err != nil {
		return 0, 0, fmt.Errorf("inspect the store in %s: %w", dir, err)
	}
	p := pebbleOptions(o, newHealth(o))
	p.ReadOnly = true
	db, err := pebble.Open(dir, p)
	if err != nil {
		return 0, 0, fmt.Errorf("in %s: %w", dir, failure("inspect", err))
	}
	raw, found, err := read(db, systemKey(systemApplied, nil))
	if err == nil && !found {
		err = fmt.Errorf("%w: no applied position in %s", ErrForeign, dir)
	}
	if err := errors.Join(err, db.Close()); err != nil {
		return 0, 0, err
	}
	at, err := decodePosition(raw)
	return at.index, at.term, err
}
