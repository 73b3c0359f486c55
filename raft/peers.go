package raft

import (
	"context"
	"net"
	"time"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/tenancy"
)

// HandleCall registers a method with one request and one response, for callers that have the permission f. On a node without a peer
// port it does nothing.
func (n *Node) HandleCall(method string, f tenancy.Permission, handler peer.CallHandler) {
	n.peers.HandleCall(method, f, handler)
}

// HandleStream registers a method that responds with frames, for callers that have the permission f.
func (n *Node) HandleStream(method string, f tenancy.Permission, handler peer.StreamHandler) {
	n.peers.HandleStream(method, f, handler)
}

// Methods lists the registered peer methods and who may call them.
func (n *Node) Methods() []peer.Method {
	if n.peers.Listener() == nil {
		return nil
	}
	return n.peers.Listener().Methods()
}

// Call calls a method of another node. If the error is peer.ErrNotTaken, the method was certainly not run.
func (n *Node) Call(ctx context.Context, nodeID, method string, request []byte) ([]byte, error) {
	return n.peers.Call(ctx, nodeID, method, request)
}

// Stream calls a method of another node that responds with frames. The caller must close the stream.
func (n *Node) Stream(ctx context.Context, nodeID, method string, request []byte) (*peer.Stream, error) {
	return n.peers.Stream(ctx, nodeID, method, request, false)
}

// Exchange is Stream for a caller that sends frames too, until it calls CloseSend.
func (n *Node) Exchange(ctx context.Context, nodeID, method string, request []byte) (*peer.Stream, error) {
	return n.peers.Stream(ctx, nodeID, method, request, true)
}

// CertificateExpiry returns when the certificates of this node and of its authority expire; zero times without a peer port.
func (n *Node) CertificateExpiry() (node, authority time.Time) { return n.config.TLS.Expiry() }

// Identity returns this node's certificates.
func (n *Node) Identity() peer.Identity { return n.config.TLS }

// Invite offers an invitation for a new node on this node's peer port.
func (n *Node) Invite(invitation peer.Invitation) error {
	if n.peers.Listener() == nil {
		return protocol.ErrAlone
	}
	return n.peers.Listener().Invite(invitation)
}

// ServeCells passes on the connections that other cells open to this node's peer port, if it has one.
func (n *Node) ServeCells(cells peer.Cells) {
	if listener := n.peers.Listener(); listener != nil {
		listener.ServeCells(cells)
	}
}

// DialCell connects to a node of another cell.
func (n *Node) DialCell(ctx context.Context, address string, verify func(peer.Foreigner) error) (net.Conn, error) {
	if n.peers.Client() == nil {
		return nil, protocol.ErrAlone
	}
	return n.peers.Client().DialCell(ctx, address, verify)
}
