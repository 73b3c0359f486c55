package snapshot

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/graph/store"
)

// Names in the snapshots' directory.
const (
	snapshotPrefix  = "snapshot-"
	temporaryPrefix = "making-"
	damagedPrefix   = "damaged-" // snapshots that Forget renamed, until there is a new one
	metaName        = "meta.json"
	metaCopyName    = "meta-copy.json"
	checkpointName  = "store"
)

// Store implements hraft.SnapshotStore. Safe for concurrent use.
type Store struct {
	files store.Files
	dir   string
	// damaged is called with the name of a damaged file of a Raft snapshot that was about to be streamed.
	damaged func(file string)

	// finished counts the changes of the newest snapshot. renewed and received are the sequence numbers of the last snapshot that
	// Renew made, and of the last that came from another node, which the machine may still have to restore.
	finished, renewed, received atomic.Uint64

	mu                sync.Mutex
	sequence          uint64         // guarded by mu: the last sequence number used in a snapshot id
	streamed          map[string]int // guarded by mu: open streams, by snapshot id
	checkpointStreams int            // guarded by mu: open streams of checkpoints that are not snapshots
}

var _ hraft.SnapshotStore = (*Store)(nil)

// meta is the content of the meta file next to a checkpoint.
type meta struct {
	Format   int
	Sequence uint64
	Raft     hraft.SnapshotMeta
	Header   Header
	Sums     map[string]uint32 // checksums of the files that are not tables; nil if written by the previous release
}

// Open opens the snapshots in dir, which it creates if needed, and removes unfinished ones. It calls damaged, which may
// be nil, with the name of a damaged file whose snapshot was about to be streamed.
func Open(files store.Files, dir string, damaged func(file string)) (*Store, error) {
	if err := files.MakeDir(dir); err != nil {
		return nil, fmt.Errorf("create the directory of snapshots: %w", err)
	}
	if damaged == nil {
		damaged = func(string) {}
	}
	s := &Store{files: files, dir: dir, damaged: damaged, streamed: map[string]int{}}
	names, err := files.List(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if strings.HasPrefix(name, temporaryPrefix) {
			if err := files.Remove(s.path(name)); err != nil {
				return nil, fmt.Errorf("remove the unfinished snapshot %s: %w", name, err)
			}
		}
	}
	if err := s.forgetUnreadable(names); err != nil {
		return nil, err
	}
	list, err := s.metas()
	if err != nil {
		return nil, err
	}
	for i := range list {
		s.sequence = max(s.sequence, list[i].Sequence)
		if err := s.repairMeta(&list[i]); err != nil {
			return nil, fmt.Errorf("repair the meta file of snapshot %s: %w", list[i].Raft.ID, err)
		}
	}
	return s, nil
}

// forgetUnreadable renames snapshots with two damaged meta files, so that they are no longer listed. The caller that
// starts Raft checks whether the log covers what they held.
func (s *Store) forgetUnreadable(names []string) error {
	for _, name := range names {
		if !s.listed(name) {
			continue
		}
		if _, err := s.readMeta(name); !errors.Is(err, ErrCorrupt) {
			continue // metas reports other errors
		}
		if err := s.files.Rename(s.path(name), s.path(damagedPrefix+name)); err != nil {
			return fmt.Errorf("set aside snapshot %s with damaged meta files: %w", name, err)
		}
	}
	return s.files.SyncDir(s.dir)
}

// listed reports whether a name is that of a snapshot with a meta file. An interrupted reap deletes that file first.
func (s *Store) listed(name string) bool {
	return strings.HasPrefix(name, snapshotPrefix) && s.files.Exists(s.files.Join(s.path(name), metaName))
}

// repairMeta makes sure that both copies of a snapshot's meta file are intact. Without one, Raft does not know where its
// log begins.
func (s *Store) repairMeta(m *meta) error {
	raw, err := encodeMeta(m)
	if err != nil {
		return err
	}
	dir := s.path(m.Raft.ID)
	for _, name := range []string{metaName, metaCopyName} {
		path := s.files.Join(dir, name)
		if found, err := s.readAll(path); err == nil && bytes.Equal(found, raw) {
			continue
		}
		if err := s.write(path+".tmp", raw); err != nil {
			return err
		}
		if err := s.files.Rename(path+".tmp", path); err != nil {
			return err
		}
	}
	return s.files.SyncDir(dir)
}

func (s *Store) readAll(path string) ([]byte, error) {
	file, err := s.files.Open(path)
	if err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(io.LimitReader(file, 2*maxHeader))
	return raw, errors.Join(err, file.Close())
}

func (s *Store) write(path string, raw []byte) error {
	file, err := s.files.Create(path)
	if err != nil {
		return err
	}
	_, err = file.Write(raw)
	return errors.Join(err, file.Sync(), file.Close())
}

// Create implements hraft.SnapshotStore.
func (s *Store) Create(version hraft.SnapshotVersion, index, term uint64, configuration hraft.Configuration,
	configurationIndex uint64, _ hraft.Transport) (hraft.SnapshotSink, error) {
	if version != 1 {
		return nil, fmt.Errorf("snapshot version %d is not supported", version)
	}
	s.mu.Lock()
	s.sequence++
	sequence := s.sequence
	s.mu.Unlock()
	id := fmt.Sprintf("%s%d-%d-%d", snapshotPrefix, term, index, sequence)
	k := &Sink{store: s, temporary: s.path(temporaryPrefix + id), meta: meta{
		Format: Format, Sequence: sequence,
		Raft: hraft.SnapshotMeta{
			Version: version, ID: id, Index: index, Term: term,
			Configuration: configuration, ConfigurationIndex: configurationIndex,
		},
	}}
	if err := s.files.MakeDir(k.temporary); err != nil {
		return nil, fmt.Errorf("create a directory for the snapshot: %w", err)
	}
	return k, nil
}

// List implements hraft.SnapshotStore. The newest snapshot is first.
func (s *Store) List() ([]*hraft.SnapshotMeta, error) {
	s.mu.Lock() // or a snapshot could be reaped while it is read
	defer s.mu.Unlock()
	list, err := s.metas()
	if err != nil {
		return nil, err
	}
	out := make([]*hraft.SnapshotMeta, len(list))
	for i := range list {
		out[i] = &list[i].Raft
	}
	return out, nil
}

// Taken returns when the newest snapshot was written; zero if there is none.
func (s *Store) Taken() (time.Time, error) {
	list, err := s.List()
	if err != nil || len(list) == 0 {
		return time.Time{}, err
	}
	return s.files.Modified(s.path(list[0].ID))
}

// Open implements hraft.SnapshotStore. The stream must be closed; until then the snapshot is kept.
func (s *Store) Open(id string) (*hraft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m, err := s.readMeta(id)
	if err != nil {
		return nil, nil, err
	}
	s.streamed[id]++
	opened := newStream(s.files, s.files.Join(s.path(id), checkpointName), m.Header, m.Sums, func() error {
		return s.release(id)
	})
	opened.damaged = s.damaged
	opened.owner = s
	return &m.Raft, opened, nil
}

func (s *Store) release(id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.streamed[id]--
	if s.streamed[id] == 0 {
		delete(s.streamed, id)
	}
	return s.reap()
}

// reap removes all snapshots but the newest and those being streamed. The caller holds mu.
func (s *Store) reap() error {
	list, err := s.metas()
	if err != nil {
		return err
	}
	for _, old := range list[min(1, len(list)):] {
		if s.streamed[old.Raft.ID] > 0 {
			continue
		}
		if err := s.files.Remove(s.path(old.Raft.ID)); err != nil {
			return fmt.Errorf("remove the old snapshot %s: %w", old.Raft.ID, err)
		}
	}
	return nil
}

// Forget removes the newest snapshot, which is damaged, from the list if Raft's log covers everything after the
// snapshot before it, or after nothing. The arguments are the first and last index of the log. Raft must not be
// running. It returns false if the log does not reach that far.
func (s *Store) Forget(newest *hraft.SnapshotMeta, firstLogIndex, lastLogIndex uint64) (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list, err := s.metas()
	if err != nil || len(list) == 0 || list[0].Raft.ID != newest.ID {
		return false, err
	}
	var before uint64
	if len(list) > 1 {
		before = list[1].Raft.Index
	}
	if firstLogIndex == 0 || firstLogIndex > before+1 || lastLogIndex < newest.Index {
		return false, nil
	}
	if err := s.files.Rename(s.path(newest.ID), s.path(damagedPrefix+newest.ID)); err != nil {
		return false, fmt.Errorf("set aside the damaged snapshot %s: %w", newest.ID, err)
	}
	return true, s.files.SyncDir(s.dir)
}

// reapDamaged removes the snapshots that were set aside, and what an interrupted reap has left. The caller holds mu.
func (s *Store) reapDamaged() error {
	names, err := s.files.List(s.dir)
	for _, name := range names {
		if strings.HasPrefix(name, damagedPrefix) || s.halfReaped(name) {
			err = errors.Join(err, s.files.Remove(s.path(name)))
		}
	}
	return err
}

// metas returns the content of all meta files, newest first.
func (s *Store) metas() ([]meta, error) {
	names, err := s.files.List(s.dir)
	if err != nil {
		return nil, err
	}
	var list []meta
	for _, name := range names {
		if !s.listed(name) {
			continue
		}
		m, err := s.readMeta(name)
		if err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b meta) int {
		switch {
		case a.Raft.Index != b.Raft.Index:
			return cmp.Compare(b.Raft.Index, a.Raft.Index)
		case a.Raft.Term != b.Raft.Term:
			return cmp.Compare(b.Raft.Term, a.Raft.Term)
		}
		return cmp.Compare(b.Sequence, a.Sequence)
	})
	return list, nil
}

func (s *Store) readMeta(id string) (meta, error) {
	var m meta
	if !plainName(id) || !strings.HasPrefix(id, snapshotPrefix) {
		return m, fmt.Errorf("there is no snapshot %q", id)
	}
	var faults []error
	for _, name := range []string{metaName, metaCopyName} {
		raw, err := s.readAll(s.files.Join(s.path(id), name))
		if err == nil {
			m, err = decodeMeta(raw)
		}
		switch {
		case err != nil:
			faults = append(faults, fmt.Errorf("%s: %w", name, err))
		case m.Format != Format:
			return m, fmt.Errorf("snapshot %s has format %d, but this release reads format %d", id, m.Format, Format)
		default:
			return m, nil
		}
	}
	return m, fmt.Errorf("read the meta files of snapshot %s: %w", id, errors.Join(faults...))
}

func (s *Store) path(name string) string { return s.files.Join(s.dir, name) }

// Sink is a snapshot that is being written. Only one goroutine may use it.
type Sink struct {
	store     *Store
	temporary string
	meta      meta
	incoming  *receiver // set by the first Write
	adopted   bool
	ended     bool
}

var _ hraft.SnapshotSink = (*Sink)(nil)

// ID implements hraft.SnapshotSink.
func (k *Sink) ID() string { return k.meta.Raft.ID }

// Adopt makes this node's own snapshot. checkpoint must create the directory and return the header, in which Adopt sets
// Files, Index and Term.
func (k *Sink) Adopt(checkpoint func(dir string) (Header, error)) error {
	if k.incoming != nil || k.adopted || k.ended {
		return errors.New("the snapshot already has its content")
	}
	dir := k.checkpointDir()
	h, err := checkpoint(dir)
	if err != nil {
		return err
	}
	h.Index = k.meta.Raft.Index
	h.Term = k.meta.Raft.Term
	if h.Files, err = listFiles(k.store.files, dir); err != nil {
		return err
	}
	k.adopted = true
	k.meta.Header = h
	return h.check()
}

func listFiles(files store.Files, dir string) ([]FileInfo, error) {
	names, err := files.List(dir)
	if err != nil {
		return nil, err
	}
	list := make([]FileInfo, 0, len(names))
	for _, name := range names {
		path := files.Join(dir, name)
		if files.IsDir(path) {
			return nil, fmt.Errorf("the checkpoint contains a directory (%s), which cannot be streamed", name)
		}
		size, err := files.Size(path)
		if err != nil {
			return nil, err
		}
		list = append(list, FileInfo{Name: name, SizeBytes: size})
	}
	return list, nil
}

// Write implements io.Writer. It receives another node's stream.
func (k *Sink) Write(p []byte) (int, error) {
	if k.adopted || k.ended {
		return 0, errors.New("the snapshot already has its content")
	}
	if k.incoming == nil {
		if err := k.store.files.MakeDir(k.checkpointDir()); err != nil {
			return 0, err
		}
		k.incoming = newReceiver(k.store.files, k.checkpointDir())
	}
	return k.incoming.Write(p)
}

// Close implements io.Closer. It syncs a complete snapshot and gives it its name, and removes an incomplete one.
func (k *Sink) Close() error {
	if k.ended {
		return nil
	}
	k.ended = true
	if err := k.finish(); err != nil {
		return errors.Join(fmt.Errorf("close snapshot %s: %w", k.ID(), err), k.store.files.Remove(k.temporary))
	}
	return nil
}

func (k *Sink) finish() error {
	if err := k.settleHeader(); err != nil {
		return err
	}
	size, err := k.meta.Header.sizeBytes()
	if err != nil {
		return err
	}
	k.meta.Raft.Size = size
	if err := k.writeMeta(); err != nil {
		return err
	}
	s := k.store
	defer s.finished.Add(1)
	if !k.adopted {
		s.received.Store(k.meta.Sequence)
	}
	if err := s.files.Rename(k.temporary, s.path(k.ID())); err != nil {
		return err
	}
	if err := s.files.SyncDir(s.dir); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.reap(), s.reapDamaged())
}

// settleHeader checks that the content is complete and has the position that Raft expects.
func (k *Sink) settleHeader() error {
	switch {
	case k.adopted:
		return nil
	case k.incoming == nil:
		return corrupt("it is empty")
	}
	if err := k.incoming.finish(); err != nil {
		return err
	}
	k.meta.Header = k.incoming.header
	if h := k.meta.Header; h.Index != k.meta.Raft.Index || h.Term != k.meta.Raft.Term {
		return corrupt("it is at index %d, term %d, instead of index %d, term %d", h.Index, h.Term, k.meta.Raft.Index, k.meta.Raft.Term)
	}
	return nil
}

func (k *Sink) writeMeta() (err error) {
	if k.meta.Sums, err = sumsOf(k.store.files, k.checkpointDir(), k.meta.Header.Files); err != nil {
		return err
	}
	raw, err := encodeMeta(&k.meta)
	if err != nil {
		return err
	}
	for _, name := range []string{metaCopyName, metaName} {
		if err := k.store.write(k.store.files.Join(k.temporary, name), raw); err != nil {
			return err
		}
	}
	return k.store.files.SyncDir(k.temporary)
}

// Cancel implements hraft.SnapshotSink.
func (k *Sink) Cancel() error {
	if k.ended {
		return nil
	}
	k.ended = true
	if k.incoming != nil {
		_ = k.incoming.finish() // the snapshot is incomplete: it was cancelled
	}
	return k.store.files.Remove(k.temporary)
}

func (k *Sink) checkpointDir() string { return k.store.files.Join(k.temporary, checkpointName) }
