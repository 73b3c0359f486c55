// Package transport carries the RPCs of hashicorp/raft over the node's peer port, with mutual TLS.
//
// A Transport serves one Raft instance and owns its connections, so that shutting it down unblocks the instance's goroutines.
//
// Invariants: a dialled connection is verified against the id of the node that Raft wants to reach. A transfer is limited by the
// time without progress, not by its total time (R23). Only Raft's main goroutine changes the term: see Transport. A follower commits
// only what the leader of the same term has committed: see commit.go.
package transport
