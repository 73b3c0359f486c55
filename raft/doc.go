// Package raft makes a process a member of a cluster: consensus, leadership, read rounds, membership, and the calls
// between nodes.
//
// Overview:
//
//  1. [Open] checks that node id, certificate, data directory and machine belong to one cluster, opens raft.db (package
//     disk), the peer port (package peer) and gossip, and starts Raft.
//  2. A new cluster is bootstrapped once: when all expected peers are empty and prove that they have the same secret, the
//     one with the lowest node id writes the first configuration.
//  3. The winner of an election proposes TermStart until its own machine has applied it in the same term, then, once,
//     ClusterInit. Only then does [Node.Leadership] report that it leads (R1).
//  4. [Node.Propose] passes a command to group commit (package proposer) and reports its outcome.
//  5. [Node.ReadIndex] returns the index for a linearizable read on any node. On the leader it is the commit index,
//     confirmed by the voters: by a round or their lease (package round). A follower asks the leader, with one shared call for all
//     waiting reads (R3, R4).
//  6. [Node.Freshness] measures how old this node's data may be (R5).
//  7. [Node.HandleCall], [Node.HandleStream], [Node.Call] and [Node.Stream] carry forwarded requests between nodes.
//  8. [Node.Status] and [Node.TransferLeadership] are for operators. [Status.Without], [Node.Demote] and [Node.Expel] are
//     the steps of removing a member; [Node.Removed] tells a node that it was removed.
//     A voter counts while it acknowledges log (replication.go). [Node.Surveyed] is a recent status, by which
//     [Node.CheckDisks] refuses growth (R28, package reserve).
//  9. The log is compacted by size (R26). The library's instance is rebuilt after two faults: snapshot installs without
//     progress, and refused entries after a leadership transfer has ended.
//
// Invariants: leadership is never taken from a signal but read from the term and the machine together; nothing waits for
// raft.AppliedIndex; the library's VerifyLeader, Barrier, Restore and RestoreCommittedLogs are not used; only the Raft
// configuration decides who is a member; only the library's main goroutine changes the term (heartbeats.go).
//
// It must never know what a command means, what a tenant is, or how a query runs.
package raft
