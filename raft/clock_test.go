package raft

import (
	"sync/atomic"
	"testing"
	"time"
)

func TestLeader_WhoseClockIsOffGivesLeadershipAway(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	ahead := map[string]*atomic.Int64{}
	for _, node := range c.nodes {
		by := &atomic.Int64{}
		ahead[node.config.NodeID] = by
		node.config.Clock = func() time.Time { return time.Now().Add(time.Duration(by.Load())) }
		c.start(node)
	}
	first := c.leader()
	ahead[first.config.NodeID].Store(int64(-3 * time.Second))
	wait(t, "another leader", func() bool {
		_, leading := first.Leadership()
		return !leading && c.leader() != first
	})
	if off := c.leader().monitor.MeasureClockSkew(); off > time.Second {
		t.Fatalf("the new leader's clock is off by %v, want at most a second", off)
	}
}
