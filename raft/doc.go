// Package raft makes a process a member of a cluster: consensus, leadership, linearizable reads, membership, and calls between
// nodes.
//
// hashicorp/raft orders the log, but its signals do not say when a new leader may act: it can report leadership before the state machine has
// applied the entries of earlier terms. This package decides that from the state machine, and adds what the library leaves out.
//
// An example: a node wins term 8 while its state machine still lacks ten entries of term 7. It proposes TermStart, and does not report
// that it leads until it has applied that entry, and so the ten before it. Its first write is therefore computed on the newest state.
//
// [Node] is the entry point. It creates the components in its subdirectories (wiring.go), starts and stops them in order (node.go), and
// delegates to them. Each component owns its state, states its invariants in its doc.go, and uses only those listed above it:
//
//	protocol      shared names, errors and timeouts; the node's context and goroutines
//	retention     each member's progress, and the log that members and archives still need (R26)
//	network       the peer port, gossip, addresses, calls and Raft's RPCs; detects this node's removal
//	engine        the instance of hashicorp/raft, which is rebuilt after two known faults
//	survey        the members' status, disks (R28) and clocks (R29)
//	leadership    opens terms (R1), transfers leadership, and finds read indexes (R3, R4, R5)
//	membership    bootstraps, joins, promotions and removals; detects an outdated copy of the data directory
//	maintenance   snapshots and truncates the log (R26), and replaces damaged entries
//
// The life of a node:
//
//  1. [Open] checks that node id, certificate, data directory and machine belong to one cluster, opens the log (package logstore), the
//     peer port (package peer) and gossip, and starts Raft.
//  2. A new cluster is bootstrapped once: when all expected peers are empty and prove that they have the same secret, the one with
//     the lowest node id writes the first configuration.
//  3. The winner of an election proposes TermStart until its own machine has applied it in the same term, and then, once,
//     ClusterInit. Only then does [Node.Leadership] report that it leads (R1).
//  4. [Node.Propose] passes a command to group commit (package proposer) and reports its outcome. [Node.ReadIndex] returns the
//     index for a linearizable read on any node.
//  5. To remove a member, check [Status.Without], then demote and expel it through [Node.Membership]. [Node.Removed] tells a node
//     that it was removed.
//
// Invariants: leadership is computed from the term and the machine together, never taken from a signal. Nothing waits for
// raft.AppliedIndex. The library's VerifyLeader, Barrier, Restore and RestoreCommittedLogs are not used. Only the Raft
// configuration decides who is a member. Only the library's main goroutine changes the term.
//
// The package must never know what a command means, what a tenant is, or how a query runs.
package raft
