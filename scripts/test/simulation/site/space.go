package site

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/hivellm/nexus/raft/files"
)

// space is the room on a host's disk. Once it has a limit, the node's own files use it up, and a call that needs more fails.
type space struct {
	mu sync.Mutex
	// limitBytes is what the node's files may take; 0 = DiskBytes. Other programs have the rest. Guarded by mu, as all below.
	limitBytes int64
	usedBytes  int64
	counted    bool    // usedBytes is up to date
	reported   *uint64 // measured in the place of the free space, unless it is nil
}

// LimitDisk leaves the node at most so much more space than its files take now.
func (h *Host) LimitDisk(freeBytes int64) {
	h.space.mu.Lock()
	defer h.space.mu.Unlock()
	h.space.counted = false
	h.space.limitBytes = min(cmp.Or(h.space.limitBytes, DiskBytes), max(1, h.space.used(h.Dir)+freeBytes))
}

// TakeDisk lowers the limit of LimitDisk.
func (h *Host) TakeDisk(sizeBytes int64) {
	h.space.mu.Lock()
	defer h.space.mu.Unlock()
	h.space.limitBytes = max(1, h.space.limitBytes-sizeBytes)
}

// ReportFree sets the free space that the node measures. Its writes succeed regardless: a writer that waits for room holds mutexes,
// which stops virtual time.
func (h *Host) ReportFree(freeBytes uint64) {
	h.space.mu.Lock()
	defer h.space.mu.Unlock()
	h.space.reported = &freeBytes
}

// FreeDisk ends LimitDisk and ReportFree.
func (h *Host) FreeDisk() {
	h.space.mu.Lock()
	defer h.space.mu.Unlock()
	h.space.limitBytes, h.space.reported = 0, nil
}

// used returns the size of the files in a directory, with hard links counted once. The caller holds mu.
func (s *space) used(dir string) int64 {
	if s.counted {
		return s.usedBytes
	}
	sizes := map[uint64]int64{}
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error { // files come and go meanwhile
		if err != nil || entry.IsDir() {
			return nil
		}
		if info, err := entry.Info(); err == nil {
			stat := info.Sys().(*syscall.Stat_t)
			if sizes[stat.Ino] = stat.Size; entry.Name() == "raft.db" { // bbolt doubles its file with a hole, which takes no space
				sizes[stat.Ino] = min(stat.Size, stat.Blocks*512)
			}
		}
		return nil
	})
	s.usedBytes, s.counted = 0, true
	for _, size := range sizes {
		s.usedBytes += size
	}
	return s.usedBytes
}

// limitSpace is an interceptor.
func (h *Host) limitSpace(call files.Call, run func() error) error {
	s := &h.space
	if call.Op == files.Update { // it waits for bbolt's lock, whose holder may be writing
		err := run()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.counted = false
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if call.Op == files.Measure {
		*call.Space = files.Space{FreeBytes: DiskBytes, TotalBytes: DiskBytes}
		if s.reported != nil {
			call.Space.FreeBytes = *s.reported
		} else if s.limitBytes > 0 {
			call.Space.FreeBytes = uint64(max(0, s.limitBytes-s.used(h.Dir)))
		}
		return nil
	}
	switch call.Op {
	case files.Write, files.Allocate:
		if s.limitBytes == 0 {
			break
		}
		growth := max(0, call.Offset+call.SizeBytes-statOf(call.Descriptor).Size)
		if growth > 0 && s.used(h.Dir)+growth > s.limitBytes {
			return &fs.PathError{Op: string(call.Op), Path: call.Path, Err: syscall.ENOSPC}
		}
		s.usedBytes += growth
	case files.Create, files.Truncate, files.Rename, files.Remove, files.RemoveAll:
		s.counted = false
	}
	return run()
}
