package raft

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// The peer methods of this package. Other packages register theirs with HandleCall and HandleStream.
const (
	methodTerm      = "raft.term"
	methodReadIndex = "raft.read_index"
	methodStatus    = "member.status"
	methodTransfer  = "leader.transfer"
	methodProbe     = "member.probe"
	methodJoin      = "member.join"
	methodGreet     = "member.greet"
	methodEntry     = "raft.entry"
)

// Error codes of this package's methods.
const (
	codeForgot      = "forgot"
	codeNoLeader    = "no_leader"
	codeUnknownNode = "unknown_node"
	codeBadRequest  = "bad_request"
	codeNoEntry     = "no_entry"
)

func (n *Node) registerMethods() {
	n.HandleCall(methodTerm, tenancy.FunctionPeerRound, n.serveTerm)
	n.HandleCall(methodReadIndex, tenancy.FunctionPeerReadIndex, n.serveReadIndex)
	n.HandleCall(methodStatus, tenancy.FunctionPeerStatus, n.serveStatus)
	n.HandleCall(methodTransfer, tenancy.FunctionPeerDrain, n.serveTransfer)
	n.HandleCall(methodProbe, tenancy.FunctionPeerBootstrap, n.serveProbe)
	n.HandleCall(methodJoin, tenancy.FunctionPeerBootstrap, n.serveJoin)
	n.HandleCall(methodEntry, tenancy.FunctionPeerRaft, n.serveEntry)
}

// HandleCall registers a method with one request and one response, for callers that may use the function. On a node without a
// peer port it does nothing.
func (n *Node) HandleCall(method string, f tenancy.Function, handler peer.CallHandler) {
	if n.listener != nil {
		n.listener.HandleCall(method, admission(f), handler)
	}
}

// HandleStream registers a method that responds with frames, for callers that may use the function.
func (n *Node) HandleStream(method string, f tenancy.Function, handler peer.StreamHandler) {
	if n.listener != nil {
		n.listener.HandleStream(method, admission(f), handler)
	}
}

// admission is who may use a function over the peer channel: members, and to become one any node with the cluster's
// certificate. A function that does not ask for a peer's certificate has no place there.
func admission(f tenancy.Function) peer.Admission {
	switch {
	case f.Authenticator() != tenancy.ByPeerCertificate:
		panic("raft: " + f.Name() + " is not a function of peers")
	case f == tenancy.FunctionPeerBootstrap:
		return peer.Certificate
	}
	return peer.Member
}

// Methods lists the registered peer methods and who may call them.
func (n *Node) Methods() []peer.Method {
	if n.listener == nil {
		return nil
	}
	return n.listener.Methods()
}

// Call calls a method of another node. If the error is peer.ErrNotTaken, the method was certainly not run.
func (n *Node) Call(ctx context.Context, nodeID, method string, request []byte) ([]byte, error) {
	if n.client == nil {
		return nil, ErrAlone
	}
	answer, err := n.client.Call(ctx, nodeID, peer.Work, method, request)
	if err == nil {
		n.contacts.heard(nodeID)
	}
	return answer, err
}

// Stream calls a method of another node that responds with frames. The caller must close the stream.
func (n *Node) Stream(ctx context.Context, nodeID, method string, request []byte) (*peer.Stream, error) {
	return n.stream(ctx, nodeID, method, request, false)
}

// Exchange is Stream for a caller that sends frames too, until it calls CloseSend.
func (n *Node) Exchange(ctx context.Context, nodeID, method string, request []byte) (*peer.Stream, error) {
	return n.stream(ctx, nodeID, method, request, true)
}

func (n *Node) stream(ctx context.Context, nodeID, method string, request []byte, sends bool) (*peer.Stream, error) {
	if n.client == nil {
		return nil, ErrAlone
	}
	return n.client.Stream(ctx, nodeID, peer.Work, method, request, sends)
}

// control is Call for the cluster's own methods, which do not wait behind forwarded requests.
func (n *Node) control(ctx context.Context, nodeID, method string, request []byte) ([]byte, error) {
	if n.client == nil {
		return nil, ErrAlone
	}
	answer, err := n.client.Call(ctx, nodeID, peer.Control, method, request)
	if err == nil {
		n.contacts.heard(nodeID)
	}
	n.checkRemovedError(err)
	return answer, err
}

// contacts remembers when each node last answered, on the monotonic clock.
type contacts struct {
	mu   sync.Mutex
	last map[string]time.Time // guarded by mu; one per node that has a certificate
}

func (c *contacts) heard(nodeID string) {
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
