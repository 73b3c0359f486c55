package raft

import (
	"time"

	"github.com/hivellm/nexus/raft/peer"
)

// CertificateExpiry returns when the certificates of this node and of its authority end; zero times without a peer port.
func (n *Node) CertificateExpiry() (node, authority time.Time) { return n.config.TLS.Expiry() }

// Identity returns this node's certificates.
func (n *Node) Identity() peer.Identity { return n.config.TLS }

// Invite holds an invitation for a new node on this node's peer port.
func (n *Node) Invite(invitation peer.Invitation) error {
	if n.listener == nil {
		return ErrAlone
	}
	return n.listener.Invite(invitation)
}
