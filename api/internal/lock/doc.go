// Package lock makes the writers of one database take turns, so that the validation of their commits rarely fails. Correctness
// never depends on it (R15): a lock may be lost, skipped or shared by accident. At read committed the owners are strict, and a
// transaction then has a conflict only with a writer that was not.
//
// A statement runs first and locks afterwards, when its keys are known:
//
//	Owner.Begin    an attempt starts; the draft reports its keys to Want
//	Owner.Try      takes all of them, or none
//	 └ Owner.Wait  if it got none: the caller undoes the attempt, waits for the keys, and begins again
//	Owner.Keep     the statement has succeeded, and its locks stay; Undo if it has failed
//	Owner.Release  the writes are applied, or given up
//
// A transaction's locks are exclusive. Single statements share theirs, since the lane runs them one after another anyway. Of a
// pair of keys (graph.LockKey), each is shared by all who hold it, and excludes the other.
//
// Invariants: requests are granted in the order in which their statements first had to wait. One whose transaction holds locks
// already waits for holders only, not for earlier requests, so every cycle of waits is a real deadlock. Only strict owners wait
// longer than the table's bound. An owner holds at most MaxHeld locks.
//
// It knows nothing of tenants, versions or queries.
package lock
