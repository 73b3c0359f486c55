package logstore

import (
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// SegmentsName is the name of the folder with the log's segments in the data directory.
const SegmentsName = "wal"

// segmentBytes is the size at which a segment is full. A segment is read whole when it is checked.
const segmentBytes = 16 << 20

// segmentOptions say where segments are and how they are written.
type segmentOptions struct {
	directory string
	boltFiles
	files     types.VFS // on system
	sizeBytes int
}

// segments holds sealed entries in files that are only appended to (hashicorp/raft-wal): one sync for an append, where
// bbolt needs two.
type segments struct {
	segmentOptions
	list *segmentList
	mark endMark
	last atomic.Pointer[position]
	// stale says that the library's state may differ from the disk's, so that it must not write again. It undoes a failed
	// append, but not a failed rotation or truncation of the end: a repeated one would list a table that was never written.
	stale atomic.Bool

	writing sync.Mutex    // held during every change
	mu      sync.RWMutex  // held too while files are closed or overwritten, from which the library does not protect readers
	library writeAheadLog // guarded by either
	room    []byte        // guarded by writing: for the entries of an append, which the library copies
}

// appendRoomBytes is how much of an append needs no memory of its own.
const appendRoomBytes = 1 << 20

// openSegments checks the listed segments and opens them. It also returns the entries that fail their check.
func openSegments(options segmentOptions, list *segmentList) (*segments, []Damage, error) {
	mark, err := openEndMark(options.system, options.directory)
	if err != nil {
		return nil, nil, err
	}
	s := &segments{segmentOptions: options, list: list, mark: mark, room: make([]byte, appendRoomBytes)}
	damages, err := s.open()
	if err != nil {
		return nil, nil, errors.Join(err, mark.file.Close())
	}
	return s, damages, nil
}

// open starts an instance of the library on what the disk holds, in the place of the one before.
func (s *segments) open() ([]Damage, error) {
	durable, err := s.mark.read()
	if err != nil {
		return nil, err
	}
	found, listed := recovery{system: s.system, directory: s.directory, durable: durable}, s.list.current()
	recovered, err := found.run(listed)
	if err == nil && recovered.NextSegmentID != listed.NextSegmentID {
		err = s.list.CommitState(recovered)
	}
	if err == nil {
		err = s.endAt(found.last)
	}
	if err != nil {
		return nil, err
	}
	library, err := wal.Open(s.directory, wal.WithCodec(sealedCodec{}), wal.WithMetaStore(s.list), wal.WithSegmentSize(s.sizeBytes),
		wal.WithSegmentFiler(sealedFiler{segment.NewFiler(s.directory, s.files), &s.stale}), wal.WithLogger(hclog.NewNullLogger()))
	if errors.Is(err, wal.ErrCorrupt) {
		return nil, damaged("the header or name of a segment: %v", err)
	} else if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.library != nil {
		err = s.library.Close()
	}
	s.library = library
	return found.damages, err
}

// refresh replaces a stale instance of the library. The caller holds writing.
func (s *segments) refresh() error {
	if !s.stale.Load() {
		return nil
	}
	if _, err := s.open(); err != nil {
		return err
	}
	s.stale.Store(false)
	return nil
}

// endAt records the last durable entry. On a full disk the mark stays behind, as it may: the entries are stored.
func (s *segments) endAt(last position) error {
	s.last.Store(&last)
	if err := s.mark.advance(last); !harmless(err) {
		return err
	}
	return nil
}

// StoreLogs appends entries.
func (s *segments) StoreLogs(entries []*hraft.Log) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.refresh(); err != nil {
		return err
	}
	last := *s.last.Load()
	carriers := make([]*hraft.Log, len(entries))
	room := s.room
	for i, entry := range entries {
		value, err := sealEntry(room, entry, last.term)
		if err != nil {
			return err
		}
		room = room[min(len(room), max(len(value), storedBytes(entry))):]
		last = position{entry.Index, entry.Term}
		carriers[i] = &hraft.Log{Index: entry.Index, Data: value}
	}
	return s.appendSealed(carriers, last)
}

// appendSealed appends stored values, which are the Data of the carriers. The caller holds writing, or is the only user.
func (s *segments) appendSealed(carriers []*hraft.Log, last position) error {
	err := s.library.StoreLogs(carriers)
	if errors.Is(err, wal.ErrSealed) { // it could not begin the next segment, as on a full disk, and never tries again
		s.stale.Store(true)
		if err = s.refresh(); err == nil {
			err = s.library.StoreLogs(carriers)
		}
	}
	if err != nil {
		return err
	}
	return s.endAt(last)
}

// DeleteRange deletes entries at the beginning or at the end.
func (s *segments) DeleteRange(low, high uint64) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.refresh(); err != nil {
		return err
	}
	last := *s.last.Load()
	atEnd := low <= last.index && last.index <= high
	if atEnd {
		last = position{}
		if term := s.termOf(low - 1); term != 0 {
			last = position{low - 1, term}
		}
		if err := s.mark.fix(last); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.library.DeleteRange(low, high); err != nil {
		if atEnd {
			s.stale.Store(true)
		}
		return err
	}
	s.last.Store(&last)
	return nil
}

// replace overwrites a damaged entry.
func (s *segments) replace(entry *hraft.Log) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	value, err := sealEntry(nil, entry, s.termOf(entry.Index-1))
	if err != nil {
		return err
	}
	if term := s.termOf(entry.Index); term != entry.Term {
		return nil // it was deleted while the copy was fetched
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, info := range slices.Backward(s.list.current().Segments) {
		if info.MinIndex <= entry.Index {
			if err := overwrite(s.system, s.directory, info, entry.Index, value); err != nil {
				return openError(s.directory, err)
			}
			return nil
		}
	}
	return hraft.ErrLogNotFound
}

// stored reads an entry without decoding it. One whose frame cannot be read is empty, and so fails its check.
func (s *segments) stored(index uint64) (stored, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if first, err := s.library.FirstIndex(); err != nil {
		return stored{}, err
	} else if index < first { // the library still finds what was deleted from the last segment
		return stored{}, hraft.ErrLogNotFound
	}
	var carrier hraft.Log
	if err := s.library.GetLog(index, &carrier); errors.Is(err, hraft.ErrLogNotFound) {
		return stored{}, err
	}
	return openSeal(index, carrier.Data), nil
}

// termOf returns the term of an entry, even of a damaged one; 0 if there is none or nothing tells.
func (s *segments) termOf(index uint64) uint64 {
	if last := s.last.Load(); last.index == index {
		return last.term
	}
	if own, err := s.stored(index); err != nil || own.sealed {
		return own.seal.term
	}
	next, _ := s.stored(index + 1)
	return next.seal.before
}

// GetLog reads an entry. The error is a *Damage for one that fails its check.
func (s *segments) GetLog(index uint64, into *hraft.Log) error {
	found, err := s.stored(index)
	if err == nil && found.read(index, into) != nil {
		return &Damage{Index: index, Term: s.termOf(index)}
	}
	return err
}

// FirstIndex returns 0 for an empty log.
func (s *segments) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.library.FirstIndex()
}

// LastIndex returns 0 for an empty log.
func (s *segments) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.library.LastIndex()
}

// Close closes the files.
func (s *segments) Close() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.library.Close(), s.mark.file.SyncData(), s.mark.file.Close())
}

// writeAheadLog is a *wal.WAL. The interface keeps its generic types from being compiled again in every package above this one.
type writeAheadLog interface {
	hraft.LogStore
	io.Closer
}
