// Package retention keeps the log for readers that are behind: members that catch up, and archives (R26). Without it, a member whose
// snapshot takes longer than the log's trailing entries last would need one snapshot after another.
//
// A reader has a hold: the first entry that it needs. Truncation stops there, and continues as the hold advances.
//
//	holds.go     which holds count, and how far the log may be truncated
//	members.go   when the hold of a member begins, advances and ends
//	pace.go      speeds, estimates, and the slowing of writers
//
// replication.go records how well each member receives the log.
//
//	sizes.go     the size of the log from an entry on
//
// Invariants: a hold only delays truncation, so safety never depends on it. It does not count if its reader makes no progress, its
// log exceeds the disk's room, or the disk is short. Writers are slowed only for a reader that makes progress, never below a least
// speed, and for a limited time. Holds.mu is a leaf lock.
package retention
