package raft

import (
	"sync"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// sendHeartbeat sends a heartbeat of any term, and returns when it is answered or cut off.
func sendHeartbeat(from, to *testNode, term uint64) {
	id := []byte(from.config.NodeID)
	request := &hraft.AppendEntriesRequest{Term: term, RPCHeader: hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax, ID: id, Addr: id}}
	_ = from.engine.Transport().AppendEntries(hraft.ServerID(to.config.NodeID), "", request, &hraft.AppendEntriesResponse{})
}

// Heartbeats of several new terms wait for the same promise, and go on in any order.
func TestHeartbeats_NeverLowerTheTerm(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	from, to := c.nodes[0], c.nodes[1]
	for range 10 {
		term := to.engine.Raft().CurrentTerm()
		to.promises.Give(term)
		var sent sync.WaitGroup
		for _, ahead := range []uint64{100, 300, 200} {
			sent.Go(func() { sendHeartbeat(from, to, term+ahead) })
		}
		sent.Wait()
		if got := to.engine.Raft().CurrentTerm(); got < term+300 && !to.promises.Give(term+299) {
			t.Fatalf("the node is in term %d after it entered term %d", got, term+300)
		}
	}
}

// An instance that has stopped writes nothing: its store is closed next, or used by another instance.
func TestHeartbeats_EndWithTheInstance(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	from, to := c.nodes[0], c.nodes[1]
	newer := to.engine.Raft().CurrentTerm() + 100
	var sent sync.WaitGroup
	defer sent.Wait()
	to.promises.Give(newer - 1)
	sent.Go(func() { sendHeartbeat(from, to, newer) })
	wait(t, "the heartbeat's arrival", func() bool { return !to.promises.Give(newer - 1) })
	to.engine.Stop()
	if got := to.engine.Raft().CurrentTerm(); got < newer {
		t.Errorf("stopped in term %d while a heartbeat was entering term %d", got, newer)
	}
}
