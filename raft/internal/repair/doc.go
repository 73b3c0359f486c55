// Package repair replaces damaged entries of the local Raft log with intact copies from other nodes. By Raft's log matching
// property, an entry with the same index and term is identical on every node.
//
// Invariants: a copy is accepted only if its index and term match. A damaged entry is dropped only if both a snapshot and the state
// machine cover it; otherwise a node without a copy does not start. Fetching never waits for Raft's goroutines, which call it.
package repair
