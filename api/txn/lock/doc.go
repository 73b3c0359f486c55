// Package lock makes the writers of one database take turns.
//
// For serializable transactions it only makes the validation of their commits succeed more often (R15): a lock may be lost, skipped
// or shared by accident. At read committed nothing else protects what a statement reads, so the owners are strict.
//
// A statement runs first and locks afterwards, when its keys are known:
//
//	Owner.Watch    a strict transaction is about to choose the version of an attempt
//	Owner.Begin    an attempt starts; the draft reports its keys to Want
//	Owner.Try      takes all of them, or none
//	 └ Owner.Wait  if it got none: the caller undoes the attempt, waits for the keys, and begins again
//	Owner.Keep     the statement has succeeded, and its locks stay; Undo if it has failed
//	Owner.Pin      the write queue runs the write or the commit; Applied follows if it takes effect, and then Unpin
//	Owner.Release  the writes are given up, or there were none
//
// A transaction's locks are exclusive. Single statements share theirs, since the write queue runs them one after another anyway, and so
// does a commit with the locks that it adds. A variant of a subject (graph.LockKey) is shared by all who hold it, and excludes the
// other variants. strict.go has the rules of read committed.
//
// Invariants: requests are granted in the order in which their statements first had to wait. One whose transaction holds locks
// passes those that wait for it (queue.go), so every cycle of waits is a real deadlock. Only strict owners wait
// longer than the table's bound.
//
// It knows nothing of tenants, versions or queries.
package lock
