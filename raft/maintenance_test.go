package raft

import (
	"sync/atomic"
	"testing"
)

func TestMaintenance_ConvertsTheStableStoreOnlyWhenAllowed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	node := c.nodes[0]
	var allowed atomic.Bool
	var asked atomic.Int64
	node.config.AllowsStableConversion = func() bool {
		asked.Add(1)
		return allowed.Load()
	}
	c.start(node)
	c.write("before")
	wait(t, "a whole round of maintenance", func() bool { return asked.Load() >= 2 })
	if node.store.StableConverted() {
		t.Fatal("raft.db was converted although an earlier release may come back")
	}
	allowed.Store(true)
	wait(t, "the conversion", node.store.StableConverted)
	term := node.engine.Raft().CurrentTerm()
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	c.start(node)
	c.write("after")
	if now := node.engine.Raft().CurrentTerm(); now <= term {
		t.Errorf("term %d after a restart in term %d", now, term)
	}
}
