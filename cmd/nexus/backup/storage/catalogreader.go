package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sync"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/fsm"
)

const (
	// SegmentBytes is the size at which a segment is uploaded early.
	SegmentBytes = 8 << 20
	// maxSegmentBytes is far above that with the largest entry added.
	maxSegmentBytes = 64 << 20
	// readAhead is how many segments are fetched at once: most are small, and a day has thousands.
	readAhead = 8
)

// ArchiveReader reads the entries of a Log. It is not safe for concurrent use.
type ArchiveReader struct {
	// Head was read before the segments were listed, so they reach at least as far unless some were lost.
	Head Head

	ctx        context.Context
	log        Log
	segments   []Segment
	identities []age.Identity
	keys       map[string]openedKey
}

type openedKey struct {
	identities []age.Identity
	err        error
}

// NewReader returns a reader for the entries after an index, or nil if the target has no archive of this history.
func (l Log) NewReader(ctx context.Context, after uint64, identities []age.Identity) (*ArchiveReader, error) {
	head, err := l.Head(ctx)
	if err != nil {
		return nil, err
	}
	listing, err := l.List(ctx, after)
	if err != nil || head.Index == 0 && len(listing.Segments) == 0 {
		return nil, err
	}
	return &ArchiveReader{Head: head, ctx: ctx, log: l, segments: listing.Segments, identities: identities, keys: map[string]openedKey{}}, nil
}

// Starts returns the first index of each segment, in order. Entries can begin there.
func (r *ArchiveReader) Starts() (starts []uint64, _ error) {
	for _, s := range r.segments {
		starts = append(starts, s.First)
	}
	return starts, nil
}

// fetched is a segment that is being downloaded.
type fetched struct {
	content []byte
	err     error
	done    chan struct{}
}

// Entries visits the entries after an index in order, to the end of the archive or to a *backup.GapError. Where a segment is
// damaged, those that overlap it make up for it.
func (r *ArchiveReader) Entries(after uint64, visit func(*fsm.Entry) error) error {
	var fetching sync.WaitGroup
	defer fetching.Wait()
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	var queue []*fetched // of the current segment and those after it
	var unreadable error // why segments with the next entry could not be read
	var end uint64
	for i, s := range r.segments {
		for len(queue) < readAhead && i+len(queue) < len(r.segments) {
			f, name := &fetched{done: make(chan struct{})}, r.log.nameOf(r.segments[i+len(queue)].file())
			queue = append(queue, f)
			fetching.Go(func() {
				defer close(f.done)
				f.content, f.err = ReadFile(ctx, r.log.Store, name, maxSegmentBytes)
			})
		}
		f := queue[0]
		queue = queue[1:]
		end = max(end, s.Last)
		if s.First > after+1 {
			break
		}
		<-f.done
		if s.Last <= after {
			continue
		}
		var stopped error
		damage, err := r.read(s, f, func(entry *fsm.Entry) error {
			if entry.Index > after {
				after, unreadable = entry.Index, nil
				stopped = visit(entry)
			}
			return stopped
		})
		if stopped != nil {
			return stopped
		} else if err != nil {
			return err
		} else if damage != nil {
			unreadable = errors.Join(unreadable, fmt.Errorf("%s: %w", r.log.Store.Path(r.log.nameOf(s.file())), damage))
		}
	}
	if after < end {
		return &backup.GapError{After: after, Cause: unreadable}
	}
	return nil
}

// read visits the entries of a segment. damage is a fault of its files, err one of the storage.
func (r *ArchiveReader) read(s Segment, f *fetched, visit func(*fsm.Entry) error) (damage, err error) {
	if errors.Is(f.err, fs.ErrNotExist) {
		return errors.New("it was deleted meanwhile"), nil
	} else if f.err != nil {
		return nil, f.err
	}
	var in io.Reader = bytes.NewReader(f.content)
	if s.Key != "" {
		key, err := r.key(s.Key)
		if err != nil || key.err != nil {
			return key.err, err
		}
		if in, damage = age.Decrypt(in, key.identities...); damage != nil {
			return damage, nil
		}
	}
	return backup.ReadBatch(in, s.First, s.Last, visit), nil
}

func (r *ArchiveReader) key(id string) (openedKey, error) {
	key, known := r.keys[id]
	if known {
		return key, nil
	}
	switch file, err := ReadFile(r.ctx, r.log.Store, r.log.nameOf(keyFile(id)), maxRecordBytes); {
	case errors.Is(err, fs.ErrNotExist):
		key.err = fmt.Errorf("its key %s is missing", keyFile(id))
	case err != nil:
		return key, err
	default:
		key.identities, key.err = openKey(file, r.identities)
	}
	r.keys[id] = key
	return key, nil
}
