package raft

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
)

// mark sets a mark on every machine, as a command of the log would.
func (c *harness) mark(set func(m *listMachine) map[string]bool, id string) {
	for _, node := range c.nodes {
		node.machine.mu.Lock()
		set(node.machine)[id] = true
		node.machine.mu.Unlock()
	}
}

func draining(m *listMachine) map[string]bool { return m.draining }
func removed(m *listMachine) map[string]bool  { return m.removed }

// TestMember_LeavesStepByStep removes the leader as a drain does: it transfers leadership to a node that is not
// leaving, is demoted and stays a learner, leaves the configuration, and learns of its removal. After that it is
// refused everywhere.
func TestMember_LeavesStepByStep(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	c.write("held by all")
	leaving, other := c.leader(), c.follower()
	id := leaving.config.NodeID
	c.mark(draining, id)
	c.mark(draining, other.config.NodeID)
	if err := leaving.TransferLeadership(testContext(t), other.config.NodeID); !errors.Is(err, protocol.ErrUnknownNode) {
		t.Fatalf("transfer to a node that is being drained: error %v, want ErrUnknownNode", err)
	}
	other.machine.mu.Lock()
	delete(other.machine.draining, other.config.NodeID)
	other.machine.mu.Unlock()
	wait(t, "leadership to move", func() bool { return leaving.TransferLeadership(testContext(t), "") == nil })
	leader := c.leader()
	wait(t, "its demotion", func() bool { return leader.Membership().Demote(testContext(t), id) == nil })
	eager := membership.NewPromoter(leader.roster, leader.machine, leader.monitor, 0)
	eager.Check() // the first check only notes that a learner keeps up
	eager.Check()
	if _, voter := leader.Membership().Suffrage(id); voter {
		t.Fatal("a node that is being drained was promoted again")
	}
	if role := roleOf(leader.Status(testContext(t)), id); role != survey.RoleDraining {
		t.Fatalf("role %s, want %s", role, survey.RoleDraining)
	}
	c.mark(removed, id)
	wait(t, "it to know", func() bool { return closed(leaving.Removed()) })
	if err := leader.Membership().Expel(testContext(t), id); err != nil {
		t.Fatal(err)
	}
	wait(t, "its connections to end", func() bool {
		_, err := leader.peers.Control(testContext(t), id, protocol.MethodTerm, nil)
		return err != nil
	})
	if err := leaving.Close(); err != nil {
		t.Fatal(err)
	}
	again, err := Open(context.Background(), leaving.config, leaving.machine)
	if err == nil {
		_ = again.Close()
	}
	if !errors.Is(err, protocol.ErrRemoved) {
		t.Fatalf("start of a removed node: error %v, want ErrRemoved", err)
	}
}

func roleOf(status survey.Status, id string) string {
	i := slices.IndexFunc(status.Members, func(m survey.Member) bool { return m.ID == id })
	if i < 0 {
		return ""
	}
	return status.Members[i].Role
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// TestMember_RemovedWhileAwayIsTold removes a node while it is down. With its data it learns of the removal when it
// starts; without its data it is refused.
func TestMember_RemovedWhileAwayIsTold(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	away := c.follower()
	id := away.config.NodeID
	if err := away.Close(); err != nil {
		t.Fatal(err)
	}
	away.Node = nil
	leader := c.leader()
	wait(t, "its removal", func() bool { return leader.Membership().Expel(testContext(t), id) == nil })
	for _, node := range c.nodes {
		if node != away {
			node.machine.mu.Lock()
			node.machine.removed[id] = true
			node.machine.mu.Unlock()
		}
	}
	c.start(away)
	wait(t, "it to be told", func() bool { return closed(away.Removed()) })
	if err := away.Close(); err != nil {
		t.Fatal(err)
	}
	away.Node = nil
	away.config.DataDir = t.TempDir()
	opened, err := Open(context.Background(), away.config, newListMachine())
	if err == nil {
		_ = opened.Close()
	}
	if !errors.Is(err, protocol.ErrRemoved) {
		t.Fatalf("start without data under a removed id: error %v, want ErrRemoved", err)
	}
}

func TestJoin_RefusesANodeThatLostItsData(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	leader := c.leader()
	if err := leader.holders.Record("node-9"); err != nil {
		t.Fatal(err)
	}
	_, err := c.client("node-9", leader.config.PeerListen).Call(testContext(t), leader.config.NodeID, 0, protocol.MethodJoin, []byte("127.0.0.1:1"))
	if err == nil || !strings.Contains(err.Error(), "held data") || leader.engine.IsMember("node-9") {
		t.Fatalf("a join request by a node that lost its data: error %v, want a refusal", err)
	}
}

// A learner gets entries before the one that adds it is committed, and a new leader may discard that one.
func TestJoin_IsRepeatedIfItsEntryWasLost(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	leader, learner := c.leader(), c.add("node-9")
	learner.config.Join = []string{leader.config.PeerListen}
	defer learner.machine.holdApply()() // so it is not recorded as holding data
	c.start(learner)
	wait(t, "the learner to get entries", func() bool { return learner.engine.IsMember("node-9") })
	if err := leader.Membership().Expel(testContext(t), "node-9"); err != nil {
		t.Fatal(err)
	}
	wait(t, "the learner to be added again", func() bool { return leader.engine.IsMember("node-9") })
}

func TestOpen_RefusesForeignAndIncompleteLogs(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	c.write("one")
	node := c.nodes[0]
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	node.Node = nil
	refused := func(want string, config Config, machine Machine) {
		t.Helper()
		opened, err := Open(context.Background(), config, machine)
		if err == nil {
			_ = opened.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("error %v, want %q", err, want)
		}
	}
	other := c.add("node-2")
	other.config.DataDir = node.config.DataDir
	refused("holds the log of node node-1", other.config, other.machine)

	store, err := logstore.Open(node.config.DataDir, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(store.DeleteRange(1, 2), store.Close()); err != nil {
		t.Fatal(err)
	}
	node.config.Snapshots = hraft.NewInmemSnapshotStore()
	refused("the raft log begins at 3", node.config, newListMachine())
}
