package raft

import (
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/proposer"
)

func TestProposeAll_IsSlowedWhenTheKeptLogRunsOutOfRoom(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1) // its disk has nothing to spare, so the room is 64 MiB
	leader := c.leader()
	transfer := leader.holds.BeginTransfer("member", c.write("in the snapshot").Index, 1<<30)
	for range 9 {
		c.write(strings.Repeat("x", proposer.MaxCommandBytes))
	}
	_, _ = transfer.Write([]byte("progress"))
	leader.holds.Update()
	term, _ := leader.Leadership()
	began := time.Now()
	for range 3 {
		leader.ProposeAll(testContext(t), [][]byte{make([]byte, 32<<10)}, term)
	}
	if _, slowing := leader.Compactor().Retained(); !slowing || time.Since(began) < 250*time.Millisecond {
		t.Errorf("slowing %t; 64 KiB took %v, want 256 KiB/s", slowing, time.Since(began))
	}
}
