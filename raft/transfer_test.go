package raft

import (
	"errors"
	"sync"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
)

// slowStore is a log store that accepts no entries while a test holds it. The node still answers heartbeats and calls.
type slowStore struct {
	*hraft.InmemStore
	mu      sync.Mutex
	held    chan struct{} // guarded by mu: not nil while writes block
	waiting bool          // guarded by mu: a write waits
}

func (s *slowStore) StoreLogs(entries []*hraft.Log) error {
	s.mu.Lock()
	held := s.held
	s.waiting = held != nil
	s.mu.Unlock()
	if held != nil {
		<-held
	}
	return s.InmemStore.StoreLogs(entries)
}

func (s *slowStore) hold() (release func()) {
	held := make(chan struct{})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held, s.waiting = held, false
	return sync.OnceFunc(func() {
		s.mu.Lock()
		s.held = nil
		s.mu.Unlock()
		close(held)
	})
}

func (s *slowStore) waits() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.waiting
}

// startSlow starts three nodes whose stores can be held, and holds a follower's while the leader sends it an entry.
func startSlow(t *testing.T) (c *harness, leader, slow *testNode, release func()) {
	t.Helper()
	c = newCluster(t, 3)
	stores := map[*testNode]*slowStore{}
	for _, node := range c.nodes {
		config, err := node.config.normalize(node.machine)
		if err != nil {
			t.Fatal(err)
		}
		stores[node] = &slowStore{InmemStore: hraft.NewInmemStore()}
		started, err := open(config, node.machine, logstore.Watch(stores[node], time.Hour, node.config.Fatal))
		if err != nil {
			t.Fatal(err)
		}
		c.started(node, started)
	}
	c.write("held by all")
	leader, slow = c.leader(), c.follower()
	release = stores[slow].hold()
	t.Cleanup(release)
	c.write("not taken by one")
	wait(t, "the entry to reach the slow follower", stores[slow].waits)
	return c, leader, slow, release
}

// TestLeader_IsRebuiltWhenATransferLeftItRefusing brings the library into the state in which it believes that a
// transfer never ends: two transfers to a follower that accepts no entries, and the end of the term before that
// follower answers. The node must lead again and accept writes.
func TestLeader_IsRebuiltWhenATransferLeftItRefusing(t *testing.T) {
	t.Parallel()
	c, old, slow, release := startSlow(t)
	target, _ := old.engine.Server(slow.config.NodeID)
	for failed := 0; failed < 2; {
		err := old.engine.Raft().LeadershipTransferToServer(target.ID, target.Address).Error()
		if err == nil {
			t.Fatal("leadership was transferred to a follower that accepts no entries")
		}
		if !errors.Is(err, hraft.ErrLeadershipTransferInProgress) { // the flag of the first outlasts it by a moment
			failed++
		}
	}
	c.links.mute(old.config.NodeID, true)
	wait(t, "the leader to step down", func() bool { return old.engine.Raft().State() != hraft.Leader })
	c.links.mute(old.config.NodeID, false)
	release()
	wait(t, "it to lead again", func() bool {
		if _, leading := old.Leadership(); leading {
			return true
		}
		for _, node := range c.nodes {
			if _, leading := node.Leadership(); leading {
				_ = node.TransferLeadership(testContext(t), old.config.NodeID) // tried again until it leads
			}
		}
		return false
	})
	c.write("under the old leader")
}

// TestTransfer_WaitsForAFollowerWithoutStoppingWrites transfers leadership to a follower that accepts no entries. The
// transfer must fail, and the leader must accept writes all the while.
func TestTransfer_WaitsForAFollowerWithoutStoppingWrites(t *testing.T) {
	t.Parallel()
	c, _, slow, _ := startSlow(t)
	c.steady(t, func(leader *testNode, term uint64) error {
		done := make(chan error, 1)
		go func() { done <- leader.TransferLeadership(testContext(t), slow.config.NodeID) }()
		for {
			outcome := leader.Propose(testContext(t), []byte("meanwhile"), term).Wait(testContext(t))
			if errors.Is(outcome.Err, hraft.ErrLeadershipTransferInProgress) {
				t.Fatal("a write was refused because of a transfer to a follower that accepts no entries")
			}
			select {
			case err := <-done:
				if err == nil {
					t.Fatal("leadership was transferred to a follower that accepts no entries")
				}
				return outcome.Err
			default:
			}
		}
	})
}
