package network

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/tenancy"
)

// HandleCall registers a method with one request and one response, for callers that have the permission f.
func (n *Network) HandleCall(method string, f tenancy.Permission, handler peer.CallHandler) {
	if n.listener != nil {
		n.listener.HandleCall(method, admission(f), handler)
	}
}

// HandleStream registers a method that responds with frames, for callers that have the permission f.
func (n *Network) HandleStream(method string, f tenancy.Permission, handler peer.StreamHandler) {
	if n.listener != nil {
		n.listener.HandleStream(method, admission(f), handler)
	}
}

// admission maps a peer permission to the callers that have it: any node with a certificate of the cluster may bootstrap or
// join, and everything else is for members. It panics for a permission that is not granted by peer certificates.
func admission(f tenancy.Permission) peer.Admission {
	switch {
	case f.Authenticator() != tenancy.ByPeerCertificate:
		panic("raft: " + f.Name() + " is not a peer permission")
	case f == tenancy.PermissionPeerBootstrap:
		return peer.Certificate
	}
	return peer.Member
}

// Call calls a method of another node. If the error is peer.ErrNotTaken, the method was certainly not run.
func (n *Network) Call(ctx context.Context, nodeID, method string, request []byte) ([]byte, error) {
	if n.client == nil {
		return nil, protocol.ErrAlone
	}
	answer, err := n.client.Call(ctx, nodeID, peer.Work, method, request)
	if err == nil {
		n.contacts.record(nodeID)
	}
	return answer, err
}

// Stream calls a method of another node that responds with frames. If sends is set, the caller sends frames too.
func (n *Network) Stream(ctx context.Context, nodeID, method string, request []byte, sends bool) (*peer.Stream, error) {
	if n.client == nil {
		return nil, protocol.ErrAlone
	}
	return n.client.Stream(ctx, nodeID, peer.Work, method, request, sends)
}

// Control is Call for the cluster's own methods, which must not queue behind forwarded requests.
func (n *Network) Control(ctx context.Context, nodeID, method string, request []byte) ([]byte, error) {
	if n.client == nil {
		return nil, protocol.ErrAlone
	}
	answer, err := n.client.Call(ctx, nodeID, peer.Control, method, request)
	if err == nil {
		n.contacts.record(nodeID)
	}
	n.ObserveError(err)
	return answer, err
}

// SinceContact returns the time since a node last answered a call, or a negative duration if it never has.
func (n *Network) SinceContact(nodeID string) time.Duration { return n.contacts.since(nodeID) }

// contacts records when each node last answered, on the monotonic clock.
type contacts struct {
	mu   sync.Mutex
	last map[string]time.Time // guarded by mu; one per node that has a certificate
}

func (c *contacts) record(nodeID string) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last[nodeID] = now
}

// since returns the time since a node last answered. Negative: never.
func (c *contacts) since(nodeID string) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	at, known := c.last[nodeID]
	if !known {
		return -1
	}
	return time.Since(at)
}
