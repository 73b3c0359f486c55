package protocol

// This file has what a simulation changes in package raft, and no setting reaches.

// Knobs is zero in the product.
type Knobs struct {
	// SnapshotEntries is the number of entries that triggers a snapshot, and that stays behind one; 0 = the defaults.
	SnapshotEntries uint64
	// DelayWrite is called at the start of each timed write of the log, and blocks to stall it. Unlike in an interceptor of the
	// files, no lock of the log is held then, so virtual time goes on.
	DelayWrite func()
}
