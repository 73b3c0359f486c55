package raft

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/round"
)

// TestLease_ATransferWaitsForThePromises: a transfer is the fastest way to a new leader, and the library lets it pass all its
// own checks.
func TestLease_ATransferWaitsForThePromises(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	for range 5 {
		var leader, next *testNode
		var asked time.Time
		var answer round.Answer
		wait(t, "a promise", func() bool {
			leader, next, asked = c.leader(), c.follower(), time.Now()
			answer, _ = leader.reads.AskTerm(testContext(t), next.config.NodeID)
			return answer.Promised
		})
		_ = leader.TransferLeadership(testContext(t), next.config.NodeID) // the promise holds whether it succeeds or not
		if next.engine.Raft().CurrentTerm() != answer.Term && time.Since(asked) < round.PromiseFor {
			t.Fatalf("a voter left term %d within %v of its promise", answer.Term, time.Since(asked))
		}
	}
}

func TestLease_NeedsBothNodesConsent(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.nodes[2].config.NoReadLease = true
	for _, node := range c.nodes {
		c.start(node)
	}
	c.leader()
	for _, pair := range [][2]int{{0, 2}, {2, 0}} {
		wait(t, "an answer", func() bool {
			answer, err := c.nodes[pair[0]].reads.AskTerm(testContext(t), c.nodes[pair[1]].config.NodeID)
			if answer.Promised {
				t.Errorf("node %d got a promise from node %d", pair[0], pair[1])
			}
			return err == nil
		})
	}
}

// A read lease needs a majority of the latest configuration, also after reads have found the one before.
func TestLease_FollowsTheConfiguration(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	leader := c.leader()
	wait(t, "the voters to be cached", func() bool {
		first, second := leader.engine.LeaderVoters(), leader.engine.LeaderVoters()
		return len(first) == 1 && &first[0] == &second[0]
	})
	leader.engine.Raft().AddVoter("node-9", "node-9", 0, 0) // never committed, since the node does not exist
	wait(t, "the new configuration", func() bool { return len(leader.engine.Voters()) == 2 })
	if got := leader.engine.LeaderVoters(); len(got) != 2 {
		t.Errorf("a read counts the voters %v, want two", got)
	}
}
