// Package store is a durable, ordered key-value store on top of Pebble, divided into spaces.
//
// Overview:
//
//	Open(dir)               checks the format version; the error for an incomplete or foreign directory says what to do
//	 ├ System()             the system space: applied index, tenants, keys, idempotency records, members
//	 ├ Space(tenant, db)    one tenant's database: the only access to graph data
//	 ├ NewBatch()           pending writes; Commit writes them atomically with the Raft index and term
//	 ├ Snapshot()           a consistent view of all spaces at one applied index
//	 ├ Purge()              compacts away all that was deleted or overwritten (docs/specs/reclaiming.md)
//	 └ Checkpoint(dir)      a flush, then hard links: the content of a Raft snapshot
//	Damage()                the first damaged file found; readers get ErrCorrupt, and the owner is notified
//	Live                    manages the CURRENT file, which names the live store's directory (R25)
//
// Invariants: Store itself has no methods to read or write keys. Every key of a space begins with its tenant and database,
// which only this package adds, and every iterator is bounded by that prefix. The write-ahead log is off: the Raft log is
// the durable copy, a flush is an ordered prefix of the batches, and each batch includes its applied index (R16).
//
// It must never know what its values mean.
package store
