// Package autobackup keeps a cluster's backup target current: it takes scheduled backups, archives the log, and prunes both.
//
// Every node runs a Keeper. The target is their only shared record, so nothing goes through the log:
//
//	backups.go   a backup is due when the newest one in the target is too old, or when the archive has a gap after it
//	archive.go   committed entries go into segments; the head tells the other nodes that somebody does this
//	owner.go     the target is left alone if it holds data that this cluster has lost
//	prune.go     after each backup, what the retention no longer needs is deleted
//
// The leader acts at once, and the other nodes when they have seen the work left undone for a while.
//
// Invariants: two nodes that act at once only duplicate work, because files appear atomically, names say what they hold,
// and pruning deletes only what is older than backups that it has seen. The node never waits for the target.
package autobackup
