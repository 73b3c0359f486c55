// Package replication tracks, on the leader, how well each member receives the log. hashicorp/raft does not expose that, so
// RecordingTransport observes the acknowledgements, and the periodic survey supplies the applied indexes.
//
// Invariants: the records belong to one term; a later term discards them, and updates for an earlier term are ignored.
// Heartbeats do not count as acknowledgements. Tracker.mu is a leaf lock.
package replication
