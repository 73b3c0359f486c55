package raft

import "testing"

// A routing table with fewer nodes than answer would strand a driver when those fail.
func TestLive_HasMembersThatGossipHasNotHeardOf(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	for i, node := range c.nodes {
		if node.config.GossipListen = ""; i == 0 {
			node.config.GossipListen, node.config.GossipKey = "127.0.0.1:0", make([]byte, 32)
		}
		c.start(node)
	}
	wait(t, "all three to be live", func() bool { return len(c.nodes[0].Live(testContext(t))) == 3 })
}
