// Package round confirms that a leader still leads, once for all waiting reads, and shares calls between callers.
//
// Overview:
//
//  1. A read joins a [Group]. The group has at most one call in progress and one that others can still join.
//  2. A call can no longer be joined once it is sent: later reads wait for the next one. So a call serves only reads that
//     arrived before it was sent (R3, R4).
//  3. The leader's call notes the term and the commit index, then [Round.Confirm] asks every voter of the latest
//     configuration for its current term.
//  4. The round succeeds if a majority of the voters, the leader included, answers exactly that term. Learners are not asked.
//  5. Answers that arrive after the decision are still awaited, because cancelling a call costs a connection.
//  6. A voter may promise with its answer to stay in the term for a moment ([Promises]). While a majority has, [Round.Leased]
//     tells without a round what one would confirm.
//
// Invariants: an answer without a promise counts only for the round that asked for it; the requests to one voter are bounded.
//
// It must never know the peer channel, Raft's library or what a read reads.
package round
