// Package protocol has the definitions that the components of package raft share: the names and error codes of their peer
// methods, their errors, Raft's timeouts, and the Lifetime of a node's goroutines.
// Names and codes are part of the wire format and must not change.
package protocol

import (
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/raft/peer"
)

// The peer methods of package raft. Other packages register theirs with Node.HandleCall and Node.HandleStream.
const (
	MethodTerm      = "raft.term"
	MethodReadIndex = "raft.read_index"
	MethodStatus    = "member.status"
	MethodTransfer  = "leader.transfer"
	MethodProbe     = "member.probe"
	MethodJoin      = "member.join"
	MethodGreet     = "member.greet"
	MethodEntry     = "raft.entry"
	MethodRoom      = "member.room"
)

// The error codes of these methods.
const (
	CodeForgot      = "forgot"
	CodeNoLeader    = "no_leader"
	CodeUnknownNode = "unknown_node"
	CodeBadRequest  = "bad_request"
	CodeNoEntry     = "no_entry"
)

// Package raft exports these errors, except ErrRemoved, and documents them.
var (
	ErrNoLeader    = apierror.Sentinel(apierror.NoLeader, "no leader")
	ErrNotLeader   = errors.New("this node is not the leader")
	ErrUnknownNode = errors.New("unknown node")
	ErrAlone       = fmt.Errorf("this node has no peer port: %w", peer.ErrNotTaken)
	// ErrRemoved prevents a node that was removed from its cluster from starting.
	ErrRemoved = errors.New("this node was removed from the cluster: its data directory cannot be used again; " +
		`create a new node with "nexus cluster init --add"`)
)

// Raft's timeouts at factor 1 (docs/specs/protocol.md).
const (
	HeartbeatTimeout = 500 * time.Millisecond
	LeaseTimeout     = 250 * time.Millisecond
	CommitTimeout    = 50 * time.Millisecond
	TransportTimeout = 10 * time.Second
	// MaxAppendEntries bounds the entries of one append (R7).
	MaxAppendEntries = 16
)

// EnqueueTimeout bounds the wait until the main loop of hashicorp/raft accepts an entry.
const EnqueueTimeout = 2 * time.Second

// Factor is the setting raft.timeout_factor.
type Factor float64

// Scale multiplies a duration by the factor.
func (f Factor) Scale(d time.Duration) time.Duration { return time.Duration(float64(d) * float64(f)) }

// JoinResponse is the response of MethodJoin. It either accepts the joining node or names the leader.
type JoinResponse struct {
	Accepted bool   `msgpack:"accepted"`
	Leader   string `msgpack:"leader"` // peer address to ask instead; "" when unknown
}
