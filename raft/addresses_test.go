package raft

import (
	"slices"
	"testing"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/tcp/tcptest"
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
		moved.config.PeerListen = tcptest.Reserve(t)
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
