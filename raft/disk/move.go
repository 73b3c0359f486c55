package disk

import (
	"errors"
	"fmt"
	"path/filepath"

	hraft "github.com/hashicorp/raft"
)

const (
	// moveBatchBytes is how much is copied with one sync.
	moveBatchBytes = 4 << 20
	// movePasses is how often the copy catches up with the appends before it makes them wait.
	movePasses = 3
)

// InSegments reports whether nothing is left for MoveToSegments to do.
func (l *Log) InSegments() bool {
	if l.folder == nil {
		return true
	}
	l.folder.mu.RLock()
	defer l.folder.mu.RUnlock()
	return l.folder.segments != nil
}

// MoveToSegments moves the entries from raft.db into segments, while the log is in use. Releases that know no segments
// refuse the log afterwards. One transaction of raft.db decides: after a crash or an error before it, the log is as it was
// and the move can begin again.
func (l *Log) MoveToSegments() error {
	if l.InSegments() {
		return nil
	}
	f := l.folder
	f.deleting.Lock()
	defer f.deleting.Unlock()
	target, err := createSegments(f.options)
	if err != nil {
		return fmt.Errorf("create %s: %w", f.options.directory, err)
	}
	if err = l.moveInto(target); err == nil {
		return nil
	}
	err = errors.Join(err, target.Close())
	if l.broken.Load() == nil { // else the transaction may be on the disk
		err = errors.Join(err, f.options.system.RemoveAll(f.options.directory))
	}
	return fmt.Errorf("move the raft log into %s: %w", f.options.directory, err)
}

func (l *Log) moveInto(target *segments) error {
	f := l.folder
	for range movePasses {
		if err := copyEntries(l, target); err != nil { // l repairs what is damaged
			return err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return l.once("MoveToSegments", func() error {
		if err := copyEntries(f.bolt, target); err != nil {
			return err
		}
		if err := target.mark.fix(*target.last.Load()); err != nil {
			return err
		}
		if err := target.list.takeOver(f); err != nil {
			return err
		}
		f.segments = target
		return nil
	})
}

// createSegments creates an empty log in the place of whatever an earlier move left.
func createSegments(options segmentOptions) (*segments, error) {
	if err := options.system.RemoveAll(options.directory); err != nil {
		return nil, err
	}
	if err := options.system.MkdirAll(options.directory); err != nil {
		return nil, err
	}
	if err := errors.Join(createEndMark(options.system, options.directory), final(options.system.SyncDirectory(filepath.Dir(options.directory)))); err != nil {
		return nil, err
	}
	created, _, err := openSegments(options, &segmentList{})
	return created, err
}

// entrySource is what copyEntries reads.
type entrySource interface {
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	GetLog(index uint64, into *hraft.Log) error
}

// copyEntries appends the entries that the target lacks. raft.db may have a gap where a snapshot was installed: what
// stands before it is left behind.
func copyEntries(source entrySource, target *segments) error {
	last, errLast := source.LastIndex()
	first, errFirst := source.FirstIndex()
	if err := errors.Join(errFirst, errLast); err != nil {
		return err
	}
	var pending []*hraft.Log
	sizeBytes := 0
	for index := max(first, target.last.Load().index+1); index <= last; index++ {
		entry := new(hraft.Log)
		err := source.GetLog(index, entry)
		pending, sizeBytes = append(pending, entry), sizeBytes+len(entry.Data)+encodedOverhead
		switch {
		case errors.Is(err, hraft.ErrLogNotFound):
			err = target.DeleteRange(first, index)
		case err == nil && (index == last || sizeBytes >= moveBatchBytes):
			err = target.StoreLogs(pending)
		case err == nil:
			continue
		}
		if err != nil {
			return err
		}
		pending, sizeBytes = nil, 0
	}
	return nil
}

// signpostIndex is the index of the only entry that stays in raft.db. A release that knows no segments finds a log that
// begins far beyond its data, and does not start. With an empty log it would vote as if it had acknowledged nothing.
const signpostIndex = 1 << 62

func signpost() *hraft.Log { return &hraft.Log{Index: signpostIndex, Term: 1, Type: hraft.LogNoop} }

// giveUpEntries replaces the entries of raft.db by the list of the segments that hold them.
func (s *sealed) giveUpEntries(list []byte) error {
	return s.update(func(c *change) (err error) {
		tx := c.logs.Tx()
		if err := tx.DeleteBucket(bucketLogs); err != nil {
			return err
		}
		if c.logs, err = tx.CreateBucket(bucketLogs); err != nil {
			return err
		}
		return errors.Join(c.write(signpost()), c.put(segmentsKey, list))
	})
}
