// Package readindex finds the log index that a linearizable read must wait for, and measures how stale this node's data may be.
//
// On the leader the read index is the commit index, confirmed either by the voters' lease or by a round in which a majority
// reports the leader's term (package round). A follower asks the leader. Concurrent reads share one round or one call.
//
// Invariants: a shared round or call starts after every read that uses it has arrived (R3, R4). The commit index is read before
// leadership is confirmed. Staleness is measured on the monotonic clock, from the moment at which a request was sent (R5).
package readindex
