package raft

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/reserve"
)

// TransferLeadership transfers leadership to a voter, or to the one that is furthest ahead if nodeID is "". It can be
// called on any node and returns once the leader has stepped down. Errors: ErrNoLeader, ErrUnknownNode, the context's,
// or why the transfer failed.
func (n *Node) TransferLeadership(ctx context.Context, nodeID string) error {
	if _, elected := n.elected(); elected {
		return n.giveLeadership(ctx, nodeID)
	}
	leader := n.leaderID()
	if leader == "" || leader == n.config.NodeID {
		return ErrNoLeader
	}
	if nodeID == leader {
		return nil
	}
	_, err := n.control(ctx, leader, methodTransfer, []byte(nodeID))
	switch peer.CodeOf(err) {
	case codeNoLeader:
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	case codeUnknownNode:
		return fmt.Errorf("%w: %w", ErrUnknownNode, err)
	}
	return err
}

func (n *Node) serveTransfer(ctx context.Context, _ string, request []byte) ([]byte, error) {
	if _, elected := n.elected(); !elected {
		return nil, peer.Refuse(codeNoLeader, "node %s does not lead", n.config.NodeID)
	}
	return nil, n.giveLeadership(ctx, string(request))
}

func (n *Node) giveLeadership(ctx context.Context, nodeID string) error {
	if nodeID == n.config.NodeID {
		return nil
	}
	target, err := n.successor(ctx, nodeID)
	if err != nil {
		return err
	}
	if err := n.awaitLog(ctx, string(target.ID)); err != nil {
		return err
	}
	ended, free := n.transfers.begin()
	if !free {
		return fmt.Errorf("transfer leadership: %w", hraft.ErrLeadershipTransferInProgress)
	}
	done := make(chan error, 1)
	go func() {
		err := n.await(n.raft().LeadershipTransferToServer(target.ID, target.Address))
		ended()
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("transfer leadership: %w", err)
		}
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// successor picks the voter that becomes leader: the requested one, or the one furthest ahead, but none that is being
// drained. It must answer now: during a transfer to a dead node the library accepts no writes.
func (n *Node) successor(ctx context.Context, nodeID string) (hraft.Server, error) {
	servers := n.servers()
	answers := n.askStatuses(ctx, servers)
	best, known := -1, false
	for i, server := range servers {
		id := string(server.ID)
		if server.Suffrage != hraft.Voter || id == n.config.NodeID || (nodeID != "" && id != nodeID) || n.machine.DrainingMember(id) {
			continue
		}
		known = true
		if answers[i] != nil && answers[i].Disk != reserve.Full && (best < 0 || answers[i].Applied > answers[best].Applied) {
			best = i
		}
	}
	wanted := "other voter"
	if nodeID != "" {
		wanted = "voter " + nodeID
	}
	switch {
	case !known:
		return hraft.Server{}, fmt.Errorf("%w: %w", ErrUnknownNode,
			peer.Refuse(codeUnknownNode, "there is no %s in the configuration that is not being drained", wanted))
	case best < 0:
		return hraft.Server{}, fmt.Errorf("transfer leadership: no %s answers and has room on its disk", wanted)
	}
	return servers[best], nil
}

const (
	// catchUpTimeout is how long the successor may take to receive what this node's log held when it was chosen.
	catchUpTimeout = time.Second
	// catchUpPoll is the pause between two checks of that.
	catchUpPoll = 10 * time.Millisecond
)

// awaitLog waits until the successor has everything that this node's log holds now. Writes continue meanwhile, whereas
// the library would refuse them while it waited for the same. It also keeps a transfer from starting while the library
// still waits for the follower's answer to an earlier one, after which it could refuse writes forever.
func (n *Node) awaitLog(ctx context.Context, nodeID string) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.scale(catchUpTimeout))
	defer cancel()
	last := n.raft().LastIndex()
	for {
		status := n.askStatus(ctx, nodeID)
		if status != nil && max(status.Last, status.Commit) >= last {
			return nil
		}
		if !pauseIn(ctx, catchUpPoll) {
			return fmt.Errorf("transfer leadership: node %s did not catch up with the log in time", nodeID)
		}
	}
}

// transfers tracks whether this node is transferring leadership, and detects when the library refuses entries because of a
// transfer that has ended.
//
// The library waits for a follower's answer in a place that the end of a term does not clear, and its flag for a running
// transfer can stay set for the life of the instance. The node then wins elections, suppresses others
// with its heartbeats, and refuses every entry. Only a new instance helps.
type transfers struct {
	mu      sync.Mutex
	current *struct{ _ byte } // guarded by mu: the transfer in progress, or nil
	refused time.Time         // guarded by mu: the first refusal since the last accepted entry, or zero
}

// begin starts a transfer, unless one is in progress.
func (t *transfers) begin() (ended func(), free bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current != nil {
		return nil, false
	}
	own := &struct{ _ byte }{}
	t.current, t.refused = own, time.Time{}
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.current == own {
			t.current = nil
		}
	}, true
}

// forget resets the state for a new instance of the library, which knows nothing of earlier transfers.
func (t *transfers) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.current, t.refused = nil, time.Time{}
}

// answered takes the library's answer to an entry. It reports whether entries have been refused for longer than
// patience while no transfer is in progress: the flag may outlast a transfer by a moment.
func (t *transfers) answered(err error, patience time.Duration) (stuck bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case !errors.Is(err, hraft.ErrLeadershipTransferInProgress) || t.current != nil:
		t.refused = time.Time{}
	case t.refused.IsZero():
		t.refused = time.Now()
	}
	return !t.refused.IsZero() && time.Since(t.refused) > patience
}

// checkTransferStuck takes the library's answer to an entry, and requests a rebuild if the library refuses them all.
func (n *Node) checkTransferStuck(err error) {
	if n.transfers.answered(err, n.config.scale(heartbeatTimeout)) {
		n.requestRebuild("it refuses entries because of a leadership transfer that has ended")
	}
}
