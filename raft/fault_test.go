package raft

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/proposer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/round"
)

func TestLeader_CutOffCannotConfirmAndLosesNothingAcknowledged(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	old := c.leader()
	acknowledged := c.write("acknowledged")
	term, _ := old.Leadership()
	cut := time.Now()
	c.links.isolate(old.config.NodeID)
	if at, err := old.reads.ConfirmByRound(testContext(t)); !errors.Is(err, protocol.ErrNoLeader) {
		t.Fatalf("a leader without followers: read index %+v, error %v; want ErrNoLeader", at, err)
	}
	lost := old.Propose(testContext(t), []byte("lost"), term).Wait(testContext(t))
	if lost.Kind == proposer.Applied {
		t.Fatalf("a leader without followers applied a command: %+v", lost)
	}
	fresh := c.leader()
	if fresh == old {
		t.Fatal("the isolated node leads")
	}
	if err := fresh.WaitApplied(testContext(t), acknowledged.Index); err != nil {
		t.Fatal(err)
	}
	c.write("under the new leader")
	t.Logf("written again %s after the leader was cut off", time.Since(cut).Round(time.Millisecond))
	wait(t, "the cut-off node's freshness to grow old", func() bool {
		age, known := old.Freshness()
		return !known || age > time.Second
	})
	if err := old.reads.PollVoters(testContext(t), term); !errors.Is(err, round.ErrNotConfirmed) {
		t.Fatalf("confirm the old term: error %v, want ErrNotConfirmed", err)
	}
	c.links.heal(old.config.NodeID)
	wait(t, "the old leader to hold what the new one wrote", func() bool {
		return old.machine.Applied() >= fresh.machine.Applied() && old.engine.LeaderID() == fresh.config.NodeID
	})
	if err := old.reads.PollVoters(testContext(t), term); err == nil {
		t.Fatal("the old term is confirmed after healing")
	}
}

func TestRound_CountsVotersOnly(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	for _, node := range c.nodes {
		node.config.TimeoutFactor = 3 // keeps the leader in office on a busy machine
		c.start(node)
	}
	c.leader()
	learner := c.add("node-9")
	learner.config.TimeoutFactor = 3
	for _, node := range c.nodes[:3] {
		learner.config.Join = append(learner.config.Join, node.config.PeerListen)
	}
	c.start(learner)
	leader := c.leader()
	wait(t, "the learner to be a member that applied", func() bool {
		return leader.engine.IsMember("node-9") && learner.machine.AppliedTerm() == leader.machine.AppliedTerm()
	})
	if voters := leader.engine.Voters(); len(voters) != 3 {
		t.Fatalf("voters %v, want 3", voters)
	}
	if _, err := leader.reads.ConfirmByRound(testContext(t)); err != nil {
		t.Fatal(err)
	}
	for _, node := range c.nodes[:3] {
		if node != leader {
			c.links.isolate(node.config.NodeID)
		}
	}
	if _, err := leader.reads.ConfirmByRound(testContext(t)); err == nil {
		t.Fatal("a learner's answer confirmed the leader")
	}
}

// TestConfirmTerm_IsOfThatTermAlone: a result computed in an earlier term must not be confirmed, neither by another
// leader nor by the same node in a later term.
func TestConfirmTerm_IsOfThatTermAlone(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	var first uint64
	c.steady(t, func(leader *testNode, term uint64) error {
		first = term
		written := c.write("in the first term")
		index, err := leader.ConfirmTerm(testContext(t), term)
		if err == nil && index < written.Index {
			t.Fatalf("confirmed at index %d, but index %d was acknowledged", index, written.Index)
		}
		return err
	})
	old, next := c.leader(), c.follower()
	c.transfer(old, next)
	wait(t, "the next leader to tell the old one a read index", func() bool {
		_, leading := old.Leadership()
		_, err := old.ReadIndex(testContext(t))
		return !leading && err == nil
	})
	if _, err := old.ConfirmTerm(testContext(t), first); !errors.Is(err, protocol.ErrNoLeader) {
		t.Errorf("confirm the first term on a node that no longer leads: error %v, want ErrNoLeader", err)
	}
	c.transfer(c.leader(), old)
	wait(t, "the first leader to lead again", func() bool { _, leading := old.Leadership(); return leading })
	if _, err := old.ConfirmTerm(testContext(t), first); !errors.Is(err, protocol.ErrNoLeader) {
		t.Errorf("confirm the first term on the same node in a later term: error %v, want ErrNoLeader", err)
	}
}

func TestLeadership_WaitsForItsOwnMachine(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	old, next := c.leader(), c.follower()
	wait(t, "the cluster to be made on both", func() bool { return next.machine.Applied() == old.machine.Applied() })
	release := next.machine.holdApply()
	defer release()
	c.transfer(old, next)
	wait(t, "the library to say leader", func() bool { _, elected := next.engine.Elected(); return elected })
	// The no-op of the new term commits; the machine has applied nothing of it.
	wait(t, "an entry of the new term to commit", func() bool { return next.engine.Raft().CommitIndex() > next.machine.Applied() })
	if _, leading := next.Leadership(); leading {
		t.Fatal("leading before TermStart was applied")
	}
	if _, err := next.reads.ConfirmByRound(testContext(t)); !errors.Is(err, protocol.ErrNoLeader) {
		t.Fatalf("a read before TermStart was applied: error %v, want ErrNoLeader", err)
	}
	release()
	wait(t, "the new leader to lead", func() bool { _, leading := next.Leadership(); return leading })
}

func TestRead_IndexIsTheCommitIndexNotTheLeadersApplied(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	c.steady(t, func(leader *testNode, term uint64) error {
		follower := c.follower()
		before := len(follower.machine.copyState().Commands)
		release := leader.machine.holdApply()
		defer release()
		proposal := leader.Propose(testContext(t), []byte("shown by a follower first"), term)
		wait(t, "the follower to apply what the leader has not", func() bool {
			_, elected := leader.engine.Elected()
			return len(follower.machine.copyState().Commands) > before || !elected
		})
		shown := follower.machine.Applied()
		index, err := leader.ReadIndex(testContext(t))
		if err != nil {
			return err
		}
		if index < shown {
			t.Fatalf("read index %d, but a follower already showed %d", index, shown)
		}
		short, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
		defer cancel()
		if err := leader.WaitApplied(short, index); err == nil {
			t.Fatal("waited for the library's applied index, not the machine's")
		}
		release()
		if outcome := proposal.Wait(testContext(t)); outcome.Kind != proposer.Applied {
			return outcome.Err
		}
		return nil
	})
}

func TestFollower_LateGetsASnapshot(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	late := c.follower()
	c.links.isolate(late.config.NodeID)
	for i := range 30 {
		c.write(fmt.Sprint(i))
	}
	leader := c.leader()
	settings := leader.engine.Raft().ReloadableConfig()
	settings.TrailingLogs = 1
	if err := leader.engine.Raft().ReloadConfig(settings); err != nil {
		t.Fatal(err)
	}
	if err := leader.engine.Raft().Snapshot().Error(); err != nil {
		t.Fatal(err)
	}
	c.links.heal(late.config.NodeID)
	wait(t, "the late node to catch up", func() bool { return late.machine.Applied() >= leader.machine.Applied() })
	if list, err := late.snapshots.List(); err != nil || len(list) == 0 {
		t.Fatalf("the follower caught up without a snapshot: %v, %v", list, err)
	}
	c.write("after the snapshot")
	wait(t, "the late node to follow", func() bool {
		return len(late.machine.copyState().Commands) == len(c.leader().machine.copyState().Commands)
	})
}

func TestEngine_FollowsTheLeaderAfterARebuild(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	stuck := c.follower()
	before := stuck.engine.Raft()
	stuck.engine.RequestRebuild("a test asks for it")
	wait(t, "a rebuilt instance", func() bool { return stuck.engine.Raft() != before })
	outcome := c.write("after the rebuild")
	if err := stuck.WaitApplied(testContext(t), outcome.Index); err != nil {
		t.Fatal(err)
	}
}

func TestNode_RestartsWithItsLog(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	c.write("before")
	for _, node := range c.nodes {
		if err := node.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, node := range c.nodes {
		node.machine = newListMachine() // a machine that lost its store gets the whole log again
		c.start(node)
	}
	c.write("after")
	if commands := c.leader().machine.copyState().Commands; len(commands) < 2 || commands[0] != "before" || commands[len(commands)-1] != "after" {
		t.Fatalf("commands after the restart: %q, want \"before\" first and \"after\" last", commands)
	}
}

func TestNode_RunsWithoutAPeerPort(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	node := c.nodes[0]
	node.config.PeerListen, node.config.GossipListen, node.config.Peers = "", "", nil
	c.start(node)
	outcome := c.write("alone")
	index, err := node.ReadIndex(testContext(t))
	if err != nil || index < outcome.Index {
		t.Fatalf("read index %d, error %v; want at least %d", index, err, outcome.Index)
	}
	if status := node.Status(testContext(t)); !status.Quorum || status.FailuresTolerated != 0 || len(status.Members) != 1 {
		t.Fatalf("status %+v, want one member, a quorum and no tolerated failure", status)
	}
	if _, err := node.Call(testContext(t), "other", "x", nil); !errors.Is(err, peer.ErrNotTaken) {
		t.Fatalf("a call on a node without a peer port: error %v, want ErrNotTaken", err)
	}
}

func TestNode_ThatLostItsDataIsRefused(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	c.write("held by all")
	lost := c.follower()
	wait(t, "the others to know that the node holds data", func() bool { return c.leader().holders.Has(lost.config.NodeID) })
	if err := lost.Close(); err != nil {
		t.Fatal(err)
	}
	lost.config.DataDir, lost.machine = t.TempDir(), newListMachine()
	again, err := Open(context.Background(), lost.config, lost.machine)
	if err == nil {
		_ = again.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "lost its data") {
		t.Fatalf("start of a voter that lost its data: error %v, want one that says so", err)
	}
}

func TestLeader_UnfitGivesLeadershipAway(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	var unfit sync.Map
	for _, node := range c.nodes {
		node.config.Unfit = func() string {
			if _, is := unfit.Load(node.config.NodeID); is {
				return "its clock is off"
			}
			return ""
		}
		c.start(node)
	}
	first := c.leader()
	unfit.Store(first.config.NodeID, true)
	wait(t, "another leader", func() bool {
		_, leading := first.Leadership()
		return !leading && c.leader() != first
	})
}

func TestLearner_BecomesAVoterOnceClose(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	learner := c.add("node-9")
	learner.config.Join = []string{c.nodes[0].config.PeerListen}
	c.start(learner)
	leader := c.leader()
	wait(t, "the learner to be a member", func() bool { return leader.engine.IsMember("node-9") })
	eager := membership.NewPromoter(leader.roster, leader.machine, leader.monitor, 0)
	wait(t, "the learner to be a voter", func() bool {
		eager.Check()
		return len(leader.engine.Voters()) == 2
	})
	outcome := c.write("by two")
	if err := learner.WaitApplied(testContext(t), outcome.Index); err != nil {
		t.Fatal(err)
	}
}

// TestFollower_CatchesUpAtTenMegabytesASecond sends as much as one append may carry (R7) over a slow link: the transport's
// timeout must allow it.
func TestFollower_CatchesUpAtTenMegabytesASecond(t *testing.T) {
	if os.Getenv("NEXUS_SLOW") == "" {
		t.Skip("SKIPPED: takes half a minute and more; NEXUS_SLOW=1 runs it")
	}
	c := startAll(t, 3)
	late := c.follower()
	c.links.isolate(late.config.NodeID)
	for range protocol.MaxAppendEntries {
		c.write(strings.Repeat("x", proposer.MaxCommandBytes))
	}
	c.links.mu.Lock()
	c.links.rate[late.config.NodeID] = 10 << 20
	c.links.mu.Unlock()
	began := time.Now()
	c.links.heal(late.config.NodeID)
	for range 8 { // wait gives up after fifteen seconds each
		ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
		err := late.WaitApplied(ctx, c.leader().machine.Applied())
		cancel()
		if err == nil {
			t.Logf("%d MiB in %s", protocol.MaxAppendEntries*proposer.MaxCommandBytes>>20, time.Since(began).Round(100*time.Millisecond))
			return
		}
	}
	t.Fatal("the late node did not catch up in two minutes")
}

func TestNode_ThatComesBackGetsEntriesAtOnce(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	away := c.follower()
	if err := away.Close(); err != nil {
		t.Fatal(err)
	}
	leader := c.leader()
	if err := leader.TransferLeadership(testContext(t), away.config.NodeID); err == nil {
		t.Fatal("leadership was transferred to a node that is down")
	}
	for range 20 { // the library tries to send each to the node that is away
		c.write("while away")
	}
	began := time.Now()
	c.start(away)
	outcome := c.write("after")
	if err := away.WaitApplied(testContext(t), outcome.Index); err != nil {
		t.Fatal(err)
	}
	t.Logf("fed %s after its start", time.Since(began).Round(time.Millisecond))
}
