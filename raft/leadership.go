package raft

import (
	"context"

	"github.com/hivellm/nexus/raft/leadership"
	"github.com/hivellm/nexus/raft/network"
)

// Leadership reports whether this node leads now: Raft has elected it, its own machine has applied the TermStart of the current
// term (R1), and the cluster has been created.
func (n *Node) Leadership() (term uint64, leading bool) { return n.leadership.Leadership() }

// WatchLeadership sends the current state, and the newest one after each change, until ctx or the node ends; then it
// closes the channel. A slow reader may miss states in between but never the last one.
func (n *Node) WatchLeadership(ctx context.Context) <-chan leadership.Leadership {
	return n.leadership.Watch(ctx)
}

// TransferLeadership transfers leadership to a voter, or to the one that is furthest ahead if nodeID is "". It can be
// called on any node and returns once the leader has stepped down. Errors: ErrNoLeader, ErrUnknownNode, the context's,
// or why the transfer failed.
func (n *Node) TransferLeadership(ctx context.Context, nodeID string) error {
	return n.transferer.Transfer(ctx, nodeID)
}

// Leader returns the leader, as far as this node knows it.
func (n *Node) Leader() (network.Contact, bool) { return n.peers.Leader() }
