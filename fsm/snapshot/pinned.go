package snapshot

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/store"
)

// A snapshot costs nothing while it shares its tables with the live store, but it pins each one that the store replaces.

// Sequence changes whenever there is a new snapshot.
func (s *Store) Sequence() uint64 { return s.finished.Load() }

// LacksTables is the result of PinnedBytes for a snapshot that must be renewed in any case, as after Release.
const LacksTables = math.MaxUint64

// PinnedBytes returns the disk space that Renew would free beside the store in liveDir, or LacksTables.
func (s *Store) PinnedBytes(liveDir string) (sizeBytes uint64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list, err := s.metas()
	if err != nil || len(list) == 0 {
		return 0, err
	}
	for _, table := range s.pinned(&list[0], liveDir) {
		if !s.files.Exists(table.Name) {
			return LacksTables, nil
		}
		sizeBytes += uint64(table.SizeBytes)
	}
	return sizeBytes, nil
}

// pinned returns the paths and sizes of the tables of a snapshot that the live store does not share.
func (s *Store) pinned(m *meta, liveDir string) (tables []FileInfo) {
	for _, file := range m.Header.Files {
		own := s.files.Join(s.path(m.Raft.ID), checkpointName, file.Name)
		live := s.files.Join(liveDir, file.Name)
		// Without hard links a checkpoint has copies, and the next one would have them too.
		copied := m.Sequence == s.renewed.Load() && s.files.Exists(live) && s.files.Exists(own)
		if store.IsTable(file.Name) && !copied && !s.files.Linked(own, live) {
			tables = append(tables, FileInfo{Name: own, SizeBytes: file.SizeBytes})
		}
	}
	return tables
}

// Renew replaces the newest snapshot, if there is one, by a later checkpoint with the same position in the log, which R23 allows.
// It needs neither Raft nor a quorum. The callback has the same contract as in Sink.Adopt.
func (s *Store) Renew(checkpoint func(dir string) (Header, error)) error {
	s.mu.Lock()
	list, err := s.metas()
	s.mu.Unlock()
	if err != nil || len(list) == 0 {
		return err
	}
	old := list[0].Raft
	created, err := s.Create(old.Version, old.Index, old.Term, old.Configuration, old.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	sink := created.(*Sink)
	if err = sink.Adopt(checkpoint); err == nil && sink.meta.Header.Applied < list[0].Header.Applied {
		err = fmt.Errorf("the store is behind snapshot %s", old.ID)
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	s.renewed.Store(sink.meta.Sequence)
	return sink.Close()
}

// Release deletes the tables that only the newest snapshot has, if the intact store in liveDir has applied as much. It writes
// nothing, and is the last resort on a full disk. The snapshot still says where the log begins, but cannot be sent or restored
// until it is renewed.
func (s *Store) Release(liveDir string, applied uint64) error {
	list, err := s.metas() // without mu, whose holder may be waiting for room
	if err != nil || len(list) == 0 || applied < list[0].Header.Applied || list[0].Sequence == s.received.Load() {
		return err
	}
	for _, table := range s.pinned(&list[0], liveDir) {
		err = errors.Join(err, s.files.Remove(table.Name))
	}
	s.finished.Add(1)
	return err
}

// DropTables deletes all tables of the newest snapshot, which then only says where the log begins.
func (s *Store) DropTables() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	list, err := s.metas()
	if err != nil || len(list) == 0 {
		return err
	}
	for _, file := range list[0].Header.Files {
		if store.IsTable(file.Name) {
			err = errors.Join(err, s.files.Remove(s.files.Join(s.path(list[0].Raft.ID), checkpointName, file.Name)))
		}
	}
	s.finished.Add(1)
	return errors.Join(err, s.reapDamaged())
}

// InUse names the checkpoints beside the newest snapshot, which are being written or streamed.
func (s *Store) InUse() ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list, errList := s.metas()
	names, errNames := s.files.List(s.dir)
	return slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasPrefix(name, temporaryPrefix) && (s.streamed[name] == 0 || len(list) > 0 && name == list[0].Raft.ID)
	}), errors.Join(errList, errNames)
}

// halfReaped reports whether a name is that of a snapshot which certainly has no meta file.
func (s *Store) halfReaped(name string) bool {
	if !strings.HasPrefix(name, snapshotPrefix) {
		return false
	}
	content, err := s.files.List(s.path(name))
	return err == nil && !slices.Contains(content, metaName)
}
