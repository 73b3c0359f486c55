package raft

import (
	"context"
	"math"

	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// Self returns this node's own contact.
func (n *Node) Self() network.Contact { return n.peers.Self() }

// Membership returns the component that reads and changes the Raft configuration.
func (n *Node) Membership() *membership.Roster { return n.roster }

// Status asks every member for its state. Members are in the order of the configuration.
func (n *Node) Status(ctx context.Context) survey.Status { return n.monitor.Status(ctx) }

// Members returns the members with their current state. It takes at most half a second.
func (n *Node) Members(ctx context.Context) []survey.Member { return n.Status(ctx).Members }

// Live returns this node and the members that gossip reports as alive. If gossip does not know all members, as just after a start,
// it asks them, which takes at most half a second.
func (n *Node) Live(ctx context.Context) []network.Contact { return n.monitor.Live(ctx) }

// WithdrawBolt takes this node out of the other nodes' routing tables for good, if there is gossip. Call it before Close.
func (n *Node) WithdrawBolt() error {
	if gossiping := n.peers.Gossip(); gossiping != nil {
		return gossiping.WithdrawBolt()
	}
	return nil
}

// Surveyed returns the status from the last periodic survey, a few seconds ago, without asking any node. The caller must not
// modify it.
func (n *Node) Surveyed() survey.Status { return n.monitor.Last() }

// DiskState returns the state of this node's disk.
func (n *Node) DiskState() reserve.State { return n.config.Disk.State() }

// DiskRoomBytes returns how much data this node's disk can take without refusing writes. A disk that is not watched has no limit.
func (n *Node) DiskRoomBytes() uint64 {
	if disk, ok := n.config.Disk.(interface{ RoomBytes() uint64 }); ok {
		return disk.RoomBytes()
	}
	return math.MaxUint64
}

// CheckDisks returns a *DiskError while data must not grow (R28). A voter that does not answer does not block writes.
func (n *Node) CheckDisks() error { return n.monitor.CheckDisks() }

// ClaimRewrite is ClaimRoom for records that replace others. It needs room only on a quorum, where laterBytes must fit too.
func (n *Node) ClaimRewrite(tenant tenancy.ID, sizeBytes, laterBytes uint64) error {
	return n.monitor.ClaimRewrite(tenant, sizeBytes, laterBytes)
}

// UnclaimedRoomBytes returns the largest size that ClaimRoom would accept now for a delete.
func (n *Node) UnclaimedRoomBytes(tenant tenancy.ID) uint64 { return n.monitor.RoomBytes(tenant) }

// ClaimRoom announces bytes that every disk will take, and returns a *DiskError if one of them needs that room to get smaller, or
// for tenants that store less than storedBytes.
func (n *Node) ClaimRoom(tenant tenancy.ID, sizeBytes, storedBytes uint64) error {
	return n.monitor.ClaimRoom(tenant, sizeBytes, storedBytes)
}

// BootstrapRefusal returns the reason why this node can neither create nor join a cluster. It is nil once the node is
// in one, and while nothing is wrong.
func (n *Node) BootstrapRefusal() error { return n.discovery.Obstacle() }

// Superseded reports whether a new, empty node has taken a member's peer address, as after the loss of a data directory.
func (n *Node) Superseded(ctx context.Context, m survey.Member) bool {
	return n.discovery.Superseded(ctx, m.ID, m.Peer)
}

// Removed is closed when this node learns, from its own machine or another member, that it was removed from the
// cluster. The caller must then stop the node.
func (n *Node) Removed() <-chan struct{} { return n.peers.Removed() }
