package raft

import (
	"context"
	"time"
)

// ReadIndex returns the index that a linearizable read arriving now must wait for, on any node (R3, R4). The caller
// then waits ([Node.WaitApplied]) and reads from its own machine. Errors: ErrNoLeader, or the context's.
func (n *Node) ReadIndex(ctx context.Context) (uint64, error) { return n.reads.ReadIndex(ctx) }

// ConfirmTerm is ReadIndex for a result that this node computes as the leader of a term. The voters must confirm exactly that term,
// because the index of another leader would prove nothing about the result. Errors: ErrNoLeader, or the context's.
func (n *Node) ConfirmTerm(ctx context.Context, term uint64) (uint64, error) {
	return n.reads.ConfirmTerm(ctx, term)
}

// WaitApplied returns once this node's own machine has applied index. The library's AppliedIndex is not sufficient, because it
// advances as soon as entries are queued for the machine.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	n.reads.Await(index)
	return n.machine.WaitApplied(ctx, index)
}

// Freshness returns how old this node's data may be: the time since it sent the last read-index call whose index it has
// applied. It returns false until the first measurement after a start; such data counts as stale.
func (n *Node) Freshness() (time.Duration, bool) { return n.reads.Freshness() }
