package logstore

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// Deleting entries only stops listing them: their bytes stay in the first segment.

// Erase deletes the entries up to an index, and removes from the files all that was deleted at the log's beginning. A snapshot
// must cover the index, and an entry must follow it. Appends wait meanwhile.
func (l *Log) Erase(through uint64) error {
	f := l.folder
	f.deleting.Lock()
	defer f.deleting.Unlock()
	first, errFirst := f.FirstIndex()
	last, errLast := f.LastIndex()
	if err := errors.Join(errFirst, errLast); err != nil {
		return err
	}
	if last <= through {
		return fmt.Errorf("erase the raft log up to entry %d: it ends at %d", through, last)
	}
	return l.once("Erase", func() error {
		if first <= through {
			if err := f.segments.DeleteRange(first, through); err != nil {
				return err
			}
		}
		return f.rewriteFirst()
	})
}

// rewriteFirst replaces the first segment by one without its deleted entries. One change of the list decides, and the library
// deletes the file that is not listed when it is opened.
func (s *segments) rewriteFirst() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.refresh(); err != nil {
		return err
	}
	// Deleting nothing waits for the library to finish a rotation, which changes the list.
	if err := s.library.DeleteRange(signpostIndex, signpostIndex); err != nil {
		return err
	}
	list := s.list.current()
	old := list.Segments[0]
	if old.MinIndex == old.BaseIndex {
		return nil
	}
	s.stale.Store(true)
	list.NextSegmentID++ // first, so that no later segment gets the id of a copy that a crash left behind
	if err := s.list.CommitState(list); err != nil {
		return err
	}
	copied, err := s.copyListed(old, list.NextSegmentID-1)
	if err != nil {
		return errors.Join(err, s.system.RemoveAll(segmentPath(s.directory, copied)))
	}
	list.Segments = slices.Concat([]types.SegmentInfo{copied}, list.Segments[1:])
	if err := s.list.CommitState(list); err != nil {
		return err
	}
	return s.refresh()
}

// copyListed writes a segment with those entries of another that are not deleted. The caller holds writing.
func (s *segments) copyListed(old types.SegmentInfo, id uint64) (copied types.SegmentInfo, err error) {
	copied = old
	copied.ID = id
	copied.BaseIndex = old.MinIndex
	full := !old.SealTime.IsZero()
	last := s.last.Load().index
	if full {
		last = old.MaxIndex
	}
	found, err := readSegment(s.directory, old)
	if err != nil {
		return copied, err
	}
	if last-old.BaseIndex >= uint64(len(found.entries)) {
		return copied, damaged("entry %d is not found in %s", last, segment.FileName(old))
	}
	var entries []types.LogEntry
	for index := old.MinIndex; index <= last; index++ {
		entries = append(entries, types.LogEntry{Index: index, Data: found.value(int(index - old.BaseIndex))})
	}
	writer, err := segment.NewFiler(s.directory, s.files).Create(copied)
	if err != nil {
		return copied, err
	}
	if err = writer.Append(entries); err == nil && full {
		copied.IndexStart, err = writer.ForceSeal()
	}
	return copied, errors.Join(err, writer.Close())
}
