package network

import (
	"fmt"

	"github.com/hivellm/nexus/raft/peer"
)

// admit rejects the connections of removed members (R32).
func (n *Network) admit(nodeID string) error {
	if n.machine.RemovedMember(nodeID) {
		return fmt.Errorf("node %s was removed from this cluster", nodeID)
	}
	return nil
}

// Removed is closed when this node learns, from its own state machine or from another member, that it was removed.
func (n *Network) Removed() <-chan struct{} { return n.removed }

// markRemoved closes Removed.
func (n *Network) markRemoved(how string) {
	n.removedOnce.Do(func() {
		n.config.Logger.Warn("this node was removed from the cluster", "node", n.config.NodeID, "known_by", how)
		close(n.removed)
	})
}

// ObserveError inspects the error of a call to another member, and closes Removed if it says that this node was removed.
func (n *Network) ObserveError(err error) {
	if peer.CodeOf(err) == peer.CodeRemoved {
		n.markRemoved("another member")
	}
}

// CheckRemovals checks whether this node was removed, and closes the connections of removed members that have left the
// configuration. Until they leave it, they stay connected so that they can learn of their removal through the log.
func (n *Network) CheckRemovals() {
	if n.machine.RemovedMember(n.config.NodeID) {
		n.markRemoved("its own state machine")
	}
	if n.client == nil {
		return
	}
	gone := func(id string) bool { return n.machine.RemovedMember(id) && !n.engine.IsMember(id) }
	n.client.CloseNodes(gone)
	n.listener.CloseNodes(gone)
	if current := n.engine.Transport(); current != nil {
		current.CloseOutbound(gone)
	}
}
