// Package watch tells a waiting request what happened to its command in the log, even if the leader or the connection
// to it is lost (R10).
//
// Invariants: a watch ends at most once. The number of watches is bounded. The state machine calls Notify with the
// events of a batch, in log order, before it publishes the batch's index or term. The table's lock is a leaf: no other
// lock is acquired while it is held.
package watch
