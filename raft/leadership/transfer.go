package leadership

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/survey"
)

// TransferConfig holds the settings of a Transferer. The fields are documented in raft.Config.
type TransferConfig struct {
	NodeID string
	Factor protocol.Factor
	Disk   interface{ State() reserve.State }
	Unfit  func() string
	Logger *slog.Logger
}

// DrainMachine is the part of the replicated state that rules out a successor.
type DrainMachine interface {
	DrainingMember(nodeID string) bool
}

// Transferer moves leadership to another voter. It is safe for concurrent use, except for CheckFitness.
type Transferer struct {
	config  TransferConfig
	life    *protocol.Lifetime
	machine DrainMachine
	engine  *engine.Engine
	peers   *network.Network
	monitor *survey.Monitor

	clock clockWatch // used only by CheckFitness
}

// NewTransferer returns a transferer. The caller must register ServeTransfer.
func NewTransferer(config TransferConfig, life *protocol.Lifetime, machine DrainMachine, engine *engine.Engine, peers *network.Network,
	monitor *survey.Monitor) *Transferer {
	return &Transferer{config: config, life: life, machine: machine, engine: engine, peers: peers, monitor: monitor}
}

// Transfer moves leadership to the given voter, or to the one that is furthest ahead if nodeID is "". On a follower it forwards
// the request to the leader.
func (t *Transferer) Transfer(ctx context.Context, nodeID string) error {
	if _, elected := t.engine.Elected(); elected {
		return t.transferTo(ctx, nodeID)
	}
	leader := t.engine.LeaderID()
	if leader == "" || leader == t.config.NodeID {
		return protocol.ErrNoLeader
	}
	if nodeID == leader {
		return nil
	}
	_, err := t.peers.Control(ctx, leader, protocol.MethodTransfer, []byte(nodeID))
	switch peer.CodeOf(err) {
	case protocol.CodeNoLeader:
		return fmt.Errorf("%w: %w", protocol.ErrNoLeader, err)
	case protocol.CodeUnknownNode:
		return fmt.Errorf("%w: %w", protocol.ErrUnknownNode, err)
	}
	return err
}

// ServeTransfer handles protocol.MethodTransfer.
func (t *Transferer) ServeTransfer(ctx context.Context, _ string, request []byte) ([]byte, error) {
	if _, elected := t.engine.Elected(); !elected {
		return nil, peer.Refuse(protocol.CodeNoLeader, "node %s is not the leader", t.config.NodeID)
	}
	return nil, t.transferTo(ctx, string(request))
}

// transferTo performs a transfer on the leader. If ctx ends, a transfer that has begun continues in the background.
func (t *Transferer) transferTo(ctx context.Context, nodeID string) error {
	if nodeID == t.config.NodeID {
		return nil
	}
	target, err := t.successor(ctx, nodeID)
	if err != nil {
		return err
	}
	if err := t.awaitCatchUp(ctx, string(target.ID)); err != nil {
		return err
	}
	ended, free := t.engine.BeginTransfer()
	if !free {
		return fmt.Errorf("transfer leadership: %w", hraft.ErrLeadershipTransferInProgress)
	}
	done := make(chan error, 1)
	go func() {
		err := t.life.Await(t.engine.Raft().LeadershipTransferToServer(target.ID, target.Address))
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

// successor picks the next leader: the requested voter, or the one that is furthest ahead, but never one that is being drained. It
// must answer now, because Raft accepts no writes during a transfer to a dead node.
func (t *Transferer) successor(ctx context.Context, nodeID string) (hraft.Server, error) {
	servers := t.engine.Servers()
	answers := t.monitor.AskAll(ctx, servers)
	best, known := -1, false
	for i, server := range servers {
		id := string(server.ID)
		if server.Suffrage != hraft.Voter || id == t.config.NodeID || (nodeID != "" && id != nodeID) || t.machine.DrainingMember(id) {
			continue
		}
		known = true
		if answers[i] != nil && answers[i].Disk != reserve.Full && answers[i].DiskStall == 0 && (best < 0 || answers[i].Applied > answers[best].Applied) {
			best = i
		}
	}
	wanted := "other voter"
	if nodeID != "" {
		wanted = "voter " + nodeID
	}
	switch {
	case !known:
		return hraft.Server{}, fmt.Errorf("%w: %w", protocol.ErrUnknownNode,
			peer.Refuse(protocol.CodeUnknownNode, "there is no %s in the configuration that is not being drained", wanted))
	case best < 0:
		return hraft.Server{}, fmt.Errorf("transfer leadership: no %s is reachable and has free disk space", wanted)
	}
	return servers[best], nil
}

const (
	// catchUpTimeout is how long the successor may take to receive what this node's log held when it was chosen.
	catchUpTimeout = time.Second
	// catchUpPoll is the pause between two checks of that.
	catchUpPoll = 10 * time.Millisecond
)

// awaitCatchUp waits until the successor has every entry that is in this node's log now. Writes continue meanwhile, whereas Raft
// would reject them during its own wait. This also prevents a transfer from starting while Raft still awaits the follower's
// response to an earlier one, after which it could reject writes forever.
func (t *Transferer) awaitCatchUp(ctx context.Context, nodeID string) error {
	ctx, cancel := context.WithTimeout(ctx, t.config.Factor.Scale(catchUpTimeout))
	defer cancel()
	last := t.engine.Raft().LastIndex()
	for {
		status := t.monitor.Ask(ctx, nodeID)
		if status != nil && max(status.Last, status.Commit) >= last {
			return nil
		}
		if !protocol.Sleep(ctx, catchUpPoll) {
			return fmt.Errorf("transfer leadership: node %s did not catch up with the log in time", nodeID)
		}
	}
}
