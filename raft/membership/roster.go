package membership

import (
	"context"
	"fmt"
	"log/slog"

	hraft "github.com/hashicorp/raft"
	"github.com/vmihailenco/msgpack/v5"
	"golang.org/x/sync/semaphore"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// Config holds the settings of this package's types. The fields are documented in raft.Config.
type Config struct {
	NodeID string
	Logger *slog.Logger
}

// Leadership reports the current term, and whether this node leads and has opened it (R1).
type Leadership interface {
	Leadership() (term uint64, leading bool)
}

// Roster reads and changes the Raft configuration. It is safe for concurrent use.
type Roster struct {
	config     Config
	life       *protocol.Lifetime
	engine     *engine.Engine
	peers      *network.Network
	leadership Leadership
	holders    *DataHolders
	// removing is held while a member is removed, so that UpdateAddresses cannot add it again. A second removal waits only as
	// long as its context lasts.
	removing *semaphore.Weighted
}

// NewRoster returns a roster. The caller must register ServeJoin.
func NewRoster(config Config, life *protocol.Lifetime, engine *engine.Engine, peers *network.Network, leadership Leadership,
	holders *DataHolders) *Roster {
	return &Roster{config: config, life: life, engine: engine, peers: peers, leadership: leadership, holders: holders, removing: semaphore.NewWeighted(1)}
}

// Voters lists the node ids of the voters of the latest configuration.
func (r *Roster) Voters() []string { return r.engine.Voters() }

// Learners lists the node ids of the members of the latest configuration that do not vote.
func (r *Roster) Learners() []string { return r.engine.Learners() }

// Suffrage reports whether a node is in the latest configuration, and whether it is a voter.
func (r *Roster) Suffrage(nodeID string) (member, voter bool) {
	server, found := r.engine.Server(nodeID)
	return found, found && server.Suffrage == hraft.Voter
}

// Demote turns a voter into a learner. It must run on the leader, and does nothing for a learner. It returns ErrNotLeader, the
// context's error, or Raft's.
func (r *Roster) Demote(ctx context.Context, nodeID string) error {
	if _, leading := r.leadership.Leadership(); !leading {
		return protocol.ErrNotLeader
	}
	if err := r.life.AwaitContext(ctx, r.engine.Raft().DemoteVoter(hraft.ServerID(nodeID), 0, protocol.EnqueueTimeout)); err != nil {
		return fmt.Errorf("demote %s: %w", nodeID, err)
	}
	r.config.Logger.Info("voter demoted to learner", "node", nodeID)
	return nil
}

// Expel removes a member from the configuration. It must run on the leader, and does nothing for a node that is not a member. Its
// errors are those of Demote.
func (r *Roster) Expel(ctx context.Context, nodeID string) error {
	if _, leading := r.leadership.Leadership(); !leading {
		return protocol.ErrNotLeader
	}
	if err := r.removing.Acquire(ctx, 1); err != nil {
		return fmt.Errorf("remove %s from the configuration: %w", nodeID, err)
	}
	defer r.removing.Release(1)
	if err := r.life.AwaitContext(ctx, r.engine.Raft().RemoveServer(hraft.ServerID(nodeID), 0, protocol.EnqueueTimeout)); err != nil {
		return fmt.Errorf("remove %s from the configuration: %w", nodeID, err)
	}
	r.config.Logger.Info("member removed from the configuration", "node", nodeID)
	return nil
}

// ServeJoin handles protocol.MethodJoin. It adds the caller, identified by its certificate, as a learner.
func (r *Roster) ServeJoin(ctx context.Context, from string, request []byte) ([]byte, error) {
	if len(request) == 0 || len(request) > 256 {
		return nil, peer.Refuse(protocol.CodeBadRequest, "a join request must contain the peer address of the new node")
	}
	if r.holders.Has(from) { // it may have lost its data, and with it its votes
		return nil, peer.Refuse(protocol.CodeForgot, "node %s has recorded that node %s held data: a node that lost its data must join under a new id", r.config.NodeID, from)
	}
	if _, leading := r.leadership.Leadership(); !leading {
		leader, _ := r.peers.Leader()
		return msgpack.Marshal(protocol.JoinResponse{Leader: leader.Peer})
	}
	address := hraft.ServerAddress(request)
	if known, found := r.engine.Server(from); !found || known.Address != address && known.Suffrage != hraft.Voter {
		if err := r.life.AwaitContext(ctx, r.engine.Raft().AddNonvoter(hraft.ServerID(from), address, 0, protocol.EnqueueTimeout)); err != nil {
			return nil, peer.Fail(peer.CodeFailed, "add learner %s: %v", from, err)
		}
		r.config.Logger.Info("learner added", "node", from, "peer", string(request))
	}
	return msgpack.Marshal(protocol.JoinResponse{Accepted: true})
}
