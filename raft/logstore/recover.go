package logstore

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/hivellm/nexus/raft/files"
)

// raft-wal trusts the disk. It takes a damaged frame or a missing file for the end of the log, leaves the remains of a torn
// append where later ones may seem to continue with them, and never appends again if a crash came between filling a segment
// and listing the next. So the segments are checked and put in order before it opens them.

// recovery is one pass over the segments.
type recovery struct {
	system    files.System
	directory string
	durable   position // by the end mark
	entryCheck
}

// run checks all entries, cuts off a torn append, and returns the list of segments to go on with. It changes nothing in a
// log that it refuses.
func (r *recovery) run(list types.PersistentState) (types.PersistentState, error) {
	if len(list.Segments) == 0 {
		return list, nil
	}
	list.Segments = slices.Clone(list.Segments)
	tail := &list.Segments[len(list.Segments)-1]
	for _, full := range list.Segments[:len(list.Segments)-1] {
		found, err := readSegment(r.directory, full)
		if err == nil {
			err = r.check(full, found)
		}
		if err != nil {
			return list, err
		}
	}
	kept, err := r.recoverTail(*tail)
	if err != nil || kept.IndexStart == 0 {
		return list, err
	}
	kept.SealTime = time.Now()
	*tail = kept
	next := kept.MaxIndex + 1
	list.Segments = append(list.Segments, types.SegmentInfo{
		ID: list.NextSegmentID, BaseIndex: next, MinIndex: next, SizeLimit: kept.SizeLimit, CreateTime: kept.SealTime,
	})
	list.NextSegmentID++
	return list, nil
}

func segmentPath(directory string, info types.SegmentInfo) string {
	return filepath.Join(directory, segment.FileName(info))
}

// readSegment reads a segment. A missing one has no frames: it is listed before it is created.
func readSegment(directory string, info types.SegmentInfo) (frames, error) {
	content, err := os.ReadFile(segmentPath(directory, info))
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	return readFrames(content), err
}

// check looks at the entries that a segment must have.
func (r *recovery) check(info types.SegmentInfo, found frames) error {
	for index := info.MinIndex; index <= info.MaxIndex; index++ {
		entry := int(index - info.BaseIndex)
		if entry >= len(found.entries) || info.IndexStart != 0 && !found.listed(int(info.IndexStart), entry) {
			return damaged("entry %d is not found in %s", index, segment.FileName(info))
		}
		if err := r.next(index, found.value(entry)); err != nil {
			return err
		}
	}
	return nil
}

// recoverTail ends the last segment after the last batch that is whole, or was durable once. It returns the segment with
// its last index, and with its table if it is full.
func (r *recovery) recoverTail(tail types.SegmentInfo) (types.SegmentInfo, error) {
	found, err := readSegment(r.directory, tail)
	if err != nil {
		return tail, err
	}
	var last batch
	for _, b := range found.batches {
		wasDurable := b.entries > last.entries && tail.BaseIndex+uint64(last.entries) <= r.durable.index
		if wasDurable || found.whole(b) {
			last = b
		}
	}
	tail.MaxIndex = tail.BaseIndex + uint64(last.entries) - 1
	tail.IndexStart = uint64(last.table)
	if err := r.check(tail, found); err != nil {
		return tail, err
	}
	if r.last.index <= r.durable.index {
		if err := r.endsAt(r.durable); err != nil {
			return tail, err
		}
	}
	path := segmentPath(r.directory, tail)
	if last.entries == 0 {
		return tail, os.RemoveAll(path) // the library creates it
	}
	return tail, changeFile(r.system, path, func(handle *files.File) error {
		// The seals have judged the entries. The library would drop them all for the checksum of their batch.
		_, err := handle.WriteAt(little.AppendUint32(nil, found.checksum(last)), int64(last.commit+frameLengthAt))
		if err != nil {
			return err
		}
		return handle.Truncate(int64(last.commit + frameHeaderBytes))
	})
}

// overwrite puts a stored value in the place of a damaged one, which had the same length.
func overwrite(system files.System, directory string, info types.SegmentInfo, index uint64, value []byte) error {
	found, err := readSegment(directory, info)
	if err != nil {
		return err
	}
	entry := int(index - info.BaseIndex)
	if entry >= len(found.entries) || padded(len(found.value(entry))) != padded(len(value)) {
		return damaged("the place of entry %d is not found in %s", index, segment.FileName(info))
	}
	return changeFile(system, segmentPath(directory, info), func(handle *files.File) error {
		_, err := handle.WriteAt(append(little.AppendUint32(nil, uint32(len(value))), value...), int64(found.entries[entry]+frameLengthAt))
		return err
	})
}
