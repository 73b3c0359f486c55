// Package network owns a node's endpoints: the peer port's listener and client (package peer) and gossip. It resolves node ids
// to addresses, carries calls and Raft's RPCs (transport.go) between nodes, and detects that this node was removed from the cluster.
//
// A standalone node has no endpoints. Registering a method then does nothing, and calls fail with protocol.ErrAlone.
//
// Invariants: only the Raft configuration decides who is a member; gossip only supplies addresses and names. A removed node is
// rejected at the peer port (R32). Listen is called once, before the network is shared with other goroutines.
package network
