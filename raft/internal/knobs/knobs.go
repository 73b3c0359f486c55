// Package knobs has what a simulation changes in package raft, and no setting reaches.
package knobs

import "io"

// Knobs is zero in the product.
type Knobs struct {
	// SnapshotEntries is the number of entries that triggers a snapshot, and that stays behind one; 0 = the defaults.
	SnapshotEntries uint64
	// Files writes the segments of the log, in the place of package os.
	Files Files
	// DelayWrite is called at the start of each timed write of the log, and blocks to stall it. No lock of the log is held then,
	// so virtual time goes on.
	DelayWrite func()
}

// Files opens files of the host's file system, from which the log also reads directly.
type Files interface {
	OpenFile(path string, flag int) (File, error)
	SyncDirectory(path string) error
}

// File is an open file. The error of a failed Sync is never harmless.
type File = interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Truncate(size int64) error
	Sync() error
}
