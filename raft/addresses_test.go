//go:build !race

// When a follower's address changes, hashicorp/raft (1.7.3, 1.8.0) stores the follower's unchanged id again, while updateLastAppended
// reads it without the lock. That is harmless, but the race detector reports it.

package raft

import (
	"net"
	"slices"
	"sync"
	"testing"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/rafttest"
	"github.com/hivellm/nexus/raft/survey"
)

// TestAddresses_AreStoredSoThatAllNodesCanRestart moves each node to another port, one at a time. No setting names the new
// ports, so after a restart of all nodes they can only come from the Raft configuration.
func TestAddresses_AreStoredSoThatAllNodesCanRestart(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	stop := func(node *testNode) {
		if err := node.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, moved := range c.nodes {
		stop(moved)
		moved.config.PeerListen = rafttest.ReservePorts(t)
		c.start(moved)
		want := hraft.Server{Suffrage: hraft.Voter, ID: hraft.ServerID(moved.config.NodeID), Address: hraft.ServerAddress(moved.config.PeerListen)}
		for _, node := range c.nodes {
			wait(t, "the voter's new address in the configuration", func() bool { return slices.Contains(node.engine.Servers(), want) })
		}
	}
	for _, node := range c.nodes {
		stop(node)
	}
	for _, node := range c.nodes {
		c.start(node)
	}
	c.write("at the new addresses")
}

// TestMember_IsFoundAtOtherPorts restarts a node at another address.
func TestMember_IsFoundAtOtherPorts(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	moved := c.follower()
	id := moved.config.NodeID
	if err := moved.Close(); err != nil {
		t.Fatal(err)
	}
	moved.Node = nil
	old := moved.config.PeerListen
	moved.config.PeerListen = rafttest.ReservePorts(t)
	c.links.mu.Lock()
	delete(c.links.owner, old)
	c.links.owner[moved.config.PeerListen] = id
	c.links.mu.Unlock()
	written := c.write("while it was away")
	c.start(moved)
	if err := moved.WaitApplied(testContext(t), written.Index); err != nil {
		t.Fatalf("the cluster did not find the node at its new address: %v", err)
	}
	leader := c.leader()
	wait(t, "its address to be known", func() bool {
		for _, m := range leader.Status(testContext(t)).Members {
			if m.ID == id {
				return m.Peer == moved.config.PeerListen && m.State == survey.StateAlive
			}
		}
		return false
	})
}

// A node that crashes says no goodbye, so the others refuse its new gossip address until they have found the old one dead. It
// hears them meanwhile, and must ask again all the same.
func TestMember_IsFoundAtOtherPortsAfterACrash(t *testing.T) {
	t.Parallel()
	var packets rafttest.GossipNetwork
	var crashed sync.Map // by gossip address
	moveGossip := func(node *testNode) {
		address := rafttest.ReservePorts(t)
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		node.config.GossipListen = address
		node.config.GossipTransport = packets.Transport(listener, new(net.Dialer).DialContext, func(string) bool {
			_, silent := crashed.Load(address)
			return !silent
		})
	}
	c := newCluster(t, 3)
	for _, node := range c.nodes {
		moveGossip(node)
		c.start(node)
	}
	moved := c.follower()
	id, old := moved.config.NodeID, moved.config.GossipListen
	knows := func(node *testNode) bool { return node.peers.Gossip().Hears(id) }
	wait(t, "all nodes to know it", func() bool { return knows(c.nodes[0]) && knows(c.nodes[1]) && knows(c.nodes[2]) })

	crashed.Store(old, true)
	if err := moved.Close(); err != nil {
		t.Fatal(err)
	}
	moved.config.PeerListen = rafttest.ReservePorts(t)
	moveGossip(moved)
	c.start(moved)

	leader := c.leader()
	wait(t, "the old address to be given up", func() bool {
		known, _ := leader.peers.Gossip().Node(id)
		return !known.Alive || known.Gossip != old
	})
	written := c.write("after the move")
	if err := moved.WaitApplied(testContext(t), written.Index); err != nil {
		t.Fatalf("the cluster did not find the node at its new address: %v", err)
	}
}
