package logstore

import (
	"io/fs"
	"sync/atomic"
	"syscall"
	"testing"
)

// A follower drops a former leader's entries while its disk is full. Raft asks again with the next append, and by then
// there is room. The log must still open after a restart.
func TestSegments_ATruncationIsRepeatedAfterAFullDisk(t *testing.T) {
	var full atomic.Bool
	directory := t.TempDir()
	log := newSmall(t, directory, watchedFiles{step: func() error {
		if full.Load() {
			return &fs.PathError{Op: "write", Path: "segment", Err: syscall.ENOSPC}
		}
		return nil
	}})
	want := entries(1, 3, 1, 10)
	must(t, log.StoreLogs(want))

	full.Store(true)
	if err := log.DeleteRange(3, 3); err == nil {
		t.Fatal("the truncation needed no room")
	}
	full.Store(false)
	want[2] = entryOf(3, 2, 10)
	must(t, log.DeleteRange(3, 3), log.StoreLog(want[2]))
	holds(t, log, want, 1)
	must(t, log.Close())

	goesOn(t, directory, want)
}
