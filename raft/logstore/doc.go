// Package logstore stores Raft's log on a disk that may hang, fill up or return damaged data.
//
// Overview:
//
//  1. [Open] checks raft.db before bbolt opens it, because a damaged page makes bbolt panic or show an older state. It
//     converts a log of an earlier format (docs/specs/raft-log.md).
//  2. [Log] is the log store that Raft uses. It declares itself monotonic, so that Raft deletes old entries after it has
//     installed a snapshot. It never returns an entry that fails its check: [Log.RepairWith] provides a copy.
//  3. Every write is timed. One that takes longer than [HangLimit] shows in [Log.Stall], and is fatal only at the
//     watchdog's limit (R28). After a failed write there is no
//     other, because the content of the disk is unknown. A full disk is the exception: the write can be repeated.
//  4. [Log.Since] returns the entries and bytes since the last snapshot, which trigger the next one.
//  5. The entries are in the segments of hashicorp/raft-wal. [Open] checks those too before the library sees them.
//  6. hashicorp/raft-boltdb keeps the term and the vote in raft.db, with a checksum in each value (stable.go).
//  7. [Log.Erase] removes the bytes of deleted entries from the files.
//
// Invariants: writes are synced before they are acknowledged; the counters never go below zero.
//
// It must never know what an entry means.
package logstore
