package audit

import (
	"errors"
	"fmt"
	"io/fs"
)

// Every request adds a record, also while the disk is too short for more data, and without a record no request begins: not even the
// delete that would free the disk. So the log has an allowance, which counts as used from the start. Growth of data is refused while
// the log still has that room, and no lack of space removes a record within it. Beyond the allowance, and up to MaxBytes, the log
// keeps what the data leaves room for.

const (
	// diskShare is the part of the disk to which the allowance is limited.
	diskShare = 10
	// filesOfAllowance is the least number of files in the allowance, as the log shrinks by whole files.
	filesOfAllowance = 8
	// leastFileBytes is the lower bound for the size of a file and for its margin.
	leastFileBytes = 2 * maxLine
)

// Disk is the disk that the log shares with the node's data. *reserve.Reserve implements it.
type Disk interface {
	Measured() (freeBytes, totalBytes uint64)
	// RoomBytes is how much the data may grow.
	RoomBytes() uint64
	// Pledge sets how much of the free space the log may yet take.
	Pledge(sizeBytes uint64)
}

func (c Config) allowance() int64 {
	if c.Disk == nil {
		return c.MaxBytes
	}
	_, totalBytes := c.Disk.Measured()
	return min(c.MaxBytes, int64(totalBytes/diskShare))
}

func fileSizes(allowance int64) (segmentBytes, margin int64) {
	segmentBytes = min(DefaultSegmentBytes, max(allowance/filesOfAllowance, leastFileBytes))
	return segmentBytes, max(segmentBytes/(DefaultSegmentBytes/marginBytes), leastFileBytes)
}

// finishedBytes returns the size of the files before the current one.
func (l *Log) finishedBytes() (sizeBytes int64) {
	for _, s := range l.kept[:max(0, len(l.kept)-1)] {
		sizeBytes += s.sizeBytes
	}
	return sizeBytes
}

// exceeds reports whether the oldest file must go, if the finished ones have a size.
func (l *Log) exceeds(finishedBytes int64) bool {
	switch c := l.config; {
	case len(l.kept) < 2:
		return false
	case c.MaxBytes == 0:
		return len(l.kept) > c.Segments
	case finishedBytes+c.SegmentBytes > c.MaxBytes:
		return true
	default:
		return c.Disk != nil && finishedBytes-l.kept[0].sizeBytes >= c.allowance() && c.Disk.RoomBytes() == 0
	}
}

// prune lists the files, and removes the oldest ones that exceed the bounds.
func (l *Log) prune() (err error) {
	if l.kept, err = segments(l.config.Files, l.config.Dir); err != nil {
		return err
	}
	return l.shareDisk()
}

// shareDisk gives back what the data needs of the files beyond the allowance, and pledges what the log may yet take. At most, that
// is the allowance, the file that straddles its start, and two files with their margins: one is finished after the next is created.
func (l *Log) shareDisk() error {
	finishedBytes := l.finishedBytes()
	for ; l.exceeds(finishedBytes); l.kept = l.kept[1:] {
		if err := l.config.Files.Remove(l.kept[0].path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove the oldest audit file: %w", err)
		}
		finishedBytes -= l.kept[0].sizeBytes
	}
	if disk := l.config.Disk; disk != nil {
		next := l.config.SegmentBytes + l.marginBytes
		disk.Pledge(uint64(max(0, min(l.config.allowance()+l.config.SegmentBytes, l.config.MaxBytes)-finishedBytes) + next))
	}
	return nil
}
