package network

// Contact identifies a node and gives its addresses. Name and HTTP of another node come from gossip, and may be empty shortly
// after a start.
type Contact struct {
	ID, Name   string
	HTTP, Peer string // host:port
	Bolt       string // host:port for clients; "" for none
}

// Advertise returns the peer address that other nodes dial to reach this one, or "" without a peer port.
func (n *Network) Advertise() string { return n.advertise }

// Self returns this node's own contact.
func (n *Network) Self() Contact {
	return Contact{ID: n.config.NodeID, Name: n.config.Name, HTTP: n.config.HTTPAddress, Peer: n.advertise, Bolt: n.config.BoltAddress}
}

// Leader returns the leader, as far as this node knows it.
func (n *Network) Leader() (Contact, bool) {
	id := n.engine.LeaderID()
	switch id {
	case "":
		return Contact{}, false
	case n.config.NodeID:
		return n.Self(), true
	}
	leader := Contact{ID: id}
	leader.Peer, _ = n.Address(id)
	if gossiping := n.gossip.Load(); gossiping != nil {
		if node, found := gossiping.Node(id); found {
			leader.Name = node.Meta.Name
			leader.HTTP = node.Meta.HTTP
			leader.Bolt = node.Meta.Bolt
		}
	}
	return leader, true
}

// Address returns a node's peer address: from gossip if known, otherwise from the configuration.
func (n *Network) Address(nodeID string) (string, bool) {
	if gossiping := n.gossip.Load(); gossiping != nil {
		if node, found := gossiping.Node(nodeID); found && node.Meta.Peer != "" {
			return node.Meta.Peer, true
		}
	}
	server, found := n.engine.Server(nodeID)
	return string(server.Address), found
}
