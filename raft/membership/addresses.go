package membership

import (
	"slices"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/protocol"
)

// UpdateAddresses replaces a member's address in the configuration with the one that it advertises. Running nodes follow gossip,
// but after a restart of all nodes only the configuration tells them where the others are. It must be called periodically, and
// does nothing on a follower.
func (r *Roster) UpdateAddresses() {
	if _, leading := r.leadership.Leadership(); !leading {
		return
	}
	if !r.removing.TryAcquire(1) {
		return
	}
	defer r.removing.Release(1)
	servers := r.engine.Servers()
	for _, server := range servers {
		address := hraft.ServerAddress(r.advertised(string(server.ID)))
		// Raft refuses a configuration with one address twice, so an address that a dead member had waits for its removal.
		if address == "" || slices.ContainsFunc(servers, func(s hraft.Server) bool { return s.Address == address }) {
			continue
		}
		// For an existing member, AddNonvoter changes only the address: a voter stays a voter.
		if err := r.life.Await(r.engine.Raft().AddNonvoter(server.ID, address, 0, protocol.EnqueueTimeout)); err != nil {
			r.config.Logger.Warn("could not store a member's new address", "node", string(server.ID), "error", err.Error())
		} else {
			r.config.Logger.Info("member's address changed", "node", string(server.ID), "from", string(server.Address), "peer", string(address))
		}
		return
	}
}

// advertised returns the peer address that a member announces now, or "" if gossip does not hear it.
func (r *Roster) advertised(nodeID string) string {
	if nodeID == r.config.NodeID {
		return r.peers.Advertise()
	}
	if gossiping := r.peers.Gossip(); gossiping == nil || !gossiping.Hears(nodeID) {
		return ""
	}
	address, _ := r.peers.Address(nodeID)
	return address
}
