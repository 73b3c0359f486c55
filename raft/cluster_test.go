package raft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/proposer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// TestCluster runs the tests that do no harm to their cluster on a shared one.
func TestCluster(t *testing.T) {
	c := newCluster(t, 3)
	for _, node := range c.nodes {
		node.config.NoReadLease = true // so that reads need rounds
		c.start(node)
	}
	c.leader()
	t.Run("Write_ReachesEveryMachine", func(t *testing.T) { c.replicates(t) })
	t.Run("Read_OnFollowerSeesTheLastWrite", func(t *testing.T) { c.followerReads(t) })
	t.Run("Read_SharesRounds", func(t *testing.T) { c.sharesRounds(t) })
	t.Run("Status_DescribesEveryMember", func(t *testing.T) { c.describes(t) })
	t.Run("Freshness_IsMeasuredOnEveryNode", func(t *testing.T) { c.fresh(t) })
	t.Run("Peer_StreamsFrames", func(t *testing.T) { c.streams(t) })
	t.Run("Propose_OtherTermIsNotAppended", func(t *testing.T) { c.otherTerm(t) })
	t.Run("Compact_DropsTheLogAndGoesOn", func(t *testing.T) { c.compacts(t) })
	t.Run("Transfer_FromAFollower", func(t *testing.T) { c.transfers(t) })
}

func (c *harness) replicates(t *testing.T) {
	c.steady(t, func(leader *testNode, term uint64) error {
		before := len(leader.machine.copyState().Commands)
		proposals := make([]*proposer.Proposal, 200)
		for i := range proposals {
			proposals[i] = leader.Propose(testContext(t), fmt.Appendf(nil, "command %d", i), term)
		}
		var last uint64
		for i, proposal := range proposals {
			outcome := proposal.Wait(testContext(t))
			if outcome.Kind != proposer.Applied || outcome.Result != before+i+1 {
				return fmt.Errorf("command %d: outcome %+v, want it applied with result %d", i, outcome, before+i+1)
			}
			last = max(last, outcome.Index)
		}
		for _, node := range c.nodes {
			if err := node.WaitApplied(testContext(t), last); err != nil {
				return err
			}
			if !slices.Equal(node.machine.copyState().Commands, leader.machine.copyState().Commands) {
				t.Fatalf("the commands on node %s differ from the leader's", node.config.NodeID)
			}
		}
		return nil
	})
}

func (c *harness) followerReads(t *testing.T) {
	for i := range 10 {
		outcome := c.write(fmt.Sprintf("seen %d", i))
		c.steady(t, func(*testNode, uint64) error {
			follower := c.follower()
			index, err := follower.ReadIndex(testContext(t))
			if err != nil {
				return err
			}
			if index < outcome.Index {
				t.Fatalf("read index %d is below %d, the index of an acknowledged write", index, outcome.Index)
			}
			return follower.WaitApplied(testContext(t), index)
		})
	}
}

func (c *harness) sharesRounds(t *testing.T) {
	const reads = 500
	c.steady(t, func(leader *testNode, _ uint64) error {
		var asked atomic.Int64
		leader.reads.CountRequests(&asked)
		defer leader.reads.CountRequests(nil)
		failed := make(chan error, reads)
		for range reads {
			go func() {
				_, err := leader.ReadIndex(testContext(t))
				failed <- err
			}()
		}
		var first error
		for range reads {
			first = cmp.Or(first, <-failed)
		}
		if first != nil {
			return first
		}
		if questions := asked.Load(); questions == 0 || questions > reads {
			t.Fatalf("%d reads sent %d requests to voters, want at least 1 and at most one per read", reads, questions)
		}
		t.Logf("%d reads, %d questions to 2 other voters", reads, asked.Load())
		return nil
	})
}

func (c *harness) describes(t *testing.T) {
	for _, node := range c.nodes {
		wait(t, "a status that is whole", func() bool {
			leader := c.leader()
			status := node.Status(testContext(t))
			whole := len(status.Members) == 3 && status.Quorum && status.FailuresTolerated == 1
			for _, member := range status.Members {
				isLeader := member.ID == leader.config.NodeID
				whole = whole && member.State == survey.StateAlive && member.Name == "n-"+member.ID &&
					isLeader == (member.Role == survey.RoleLeader) && member.DiskFree > 0 && member.Version == "test" &&
					member.HTTP == "http-"+member.ID && member.LastContact >= 0
			}
			seen, known := node.Leader()
			return whole && known && seen == leader.Self()
		})
	}
}

func (c *harness) fresh(t *testing.T) {
	for _, node := range c.nodes {
		wait(t, "freshness under three seconds", func() bool {
			age, known := node.Freshness()
			return known && age.Seconds() < 3
		})
	}
}

func (c *harness) streams(t *testing.T) {
	leader, follower := c.leader(), c.follower()
	leader.HandleStream("test.echo", tenancy.PermissionPeerForward, func(ctx context.Context, from string, stream *peer.ServerStream) error {
		if from != follower.config.NodeID {
			return peer.Refuse("who", "came as %s", from)
		}
		for range 3 {
			if err := stream.Send(stream.Request()); err != nil {
				return err
			}
		}
		return peer.Fail("enough", "three are enough")
	})
	stream, err := follower.Stream(testContext(t), leader.config.NodeID, "test.echo", []byte("hello"))
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	for range 3 {
		if frame, err := stream.Receive(); err != nil || string(frame) != "hello" {
			t.Fatalf("received %q, %v; want \"hello\"", frame, err)
		}
	}
	if _, err := stream.Receive(); peer.CodeOf(err) != "enough" || errors.Is(err, peer.ErrNotTaken) {
		t.Fatalf("after the last frame: error %v, want code \"enough\"", err)
	}
	_, err = follower.Call(testContext(t), leader.config.NodeID, "test.unknown", nil)
	if !errors.Is(err, peer.ErrNotTaken) || peer.CodeOf(err) != peer.CodeUnknownMethod {
		t.Fatalf("a call of an unknown method: error %v, want code %q", err, peer.CodeUnknownMethod)
	}
}

func (c *harness) otherTerm(t *testing.T) {
	leader := c.leader()
	term, _ := leader.Leadership()
	for _, node := range c.nodes {
		other := term + 1
		if node != leader {
			other = term
		}
		outcome := node.Propose(testContext(t), []byte("never"), other).Wait(testContext(t))
		if outcome.Kind != proposer.NotAppended || !errors.Is(outcome.Err, proposer.ErrTermOver) {
			t.Errorf("node %s, term %d: outcome %+v, want not appended because the term is over", node.config.NodeID, other, outcome)
		}
	}
	if slices.ContainsFunc(leader.machine.copyState().Commands, func(s string) bool { return s == "never" }) {
		t.Error("a command of another term was applied")
	}
}

func (c *harness) compacts(t *testing.T) {
	leader := c.leader()
	c.write(strings.Repeat("x", 100))
	if err := leader.Compactor().Compact(); err != nil {
		t.Fatal(err)
	}
	if entries, sizeBytes := leader.store.Since(); entries > 4 || sizeBytes > 100 { // an election may add a few
		t.Errorf("after the snapshot the log counts %d entries of %d bytes, want at most 4 of 100", entries, sizeBytes)
	}
	if list, err := leader.snapshots.List(); err != nil || len(list) == 0 {
		t.Errorf("snapshots %v, error %v; want at least one", list, err)
	}
	c.write("after the snapshot")
}

func (c *harness) transfers(t *testing.T) {
	leader, follower := c.leader(), c.follower()
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	states := follower.WatchLeadership(ctx)
	if first := <-states; first.Leading {
		t.Fatalf("a follower's first state is %+v, want one that does not lead", first)
	}
	before, _ := leader.Leadership()
	c.transfer(follower, follower)
	for state := range states {
		if state.Leading {
			if state.Term <= before {
				t.Fatalf("the new leader's term %d is not after %d", state.Term, before)
			}
			break
		}
	}
	if _, leading := leader.Leadership(); leading {
		t.Fatal("the old leader still says it leads")
	}
	c.write("after the transfer")
	var err error
	wait(t, "the old leader to know a leader", func() bool {
		err = leader.TransferLeadership(testContext(t), "no such node")
		return !errors.Is(err, protocol.ErrNoLeader)
	})
	if !errors.Is(err, protocol.ErrUnknownNode) {
		t.Fatalf("transfer to an unknown node: error %v, want ErrUnknownNode", err)
	}
}
