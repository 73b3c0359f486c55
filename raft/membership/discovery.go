package membership

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// The code in discovery*.go brings an empty node into a cluster, and afterwards keeps gossip connected to all members.
//
// Nodes find each other with probes. The response to a probe says whether the node is empty, and proves that it has the cluster's
// secret without revealing it.
//
// Invariants: a cluster is bootstrapped only when every configured peer has answered, is empty and has the secret, and only by the
// peer with the lowest id, or by the only one that is configured to. An empty node does not start if a peer has recorded that it
// held data.

const (
	// discoveryFast is the pause between rounds of probes until this node is in a cluster.
	discoveryFast = 250 * time.Millisecond
	// discoverySlow is the pause after that.
	discoverySlow = 5 * time.Second
)

// DiscoveryConfig holds the settings of a Discovery. The fields are documented in raft.Config.
type DiscoveryConfig struct {
	NodeID, Name, ClusterID, DataDir string
	ClusterSecret                    []byte
	Bootstrap, SoleBootstrapper      bool
	Peers, Join                      []string
	Logger                           *slog.Logger
}

// DiscoveryMachine is the part of the replicated state that shows whether this node is empty.
type DiscoveryMachine interface {
	Applied() uint64
	ClusterID() string
}

// discoveredHolders reports whether a node is known to have held data.
type discoveredHolders interface {
	Has(nodeID string) bool
}

// Discovery discovers the other nodes. It is safe for concurrent use.
type Discovery struct {
	config  DiscoveryConfig
	life    *protocol.Lifetime
	machine DiscoveryMachine
	engine  *engine.Engine
	peers   *network.Network
	holders discoveredHolders

	mu       sync.Mutex
	obstacle error // guarded by mu
}

// NewDiscovery returns an agent. On a node with a peer port, the caller must register ServeProbe and run Run.
func NewDiscovery(config DiscoveryConfig, life *protocol.Lifetime, machine DiscoveryMachine, engine *engine.Engine, peers *network.Network, holders discoveredHolders) *Discovery {
	return &Discovery{config: config, life: life, machine: machine, engine: engine, peers: peers, holders: holders}
}

// Obstacle returns the reason why this node can neither create nor join a cluster, or nil.
func (a *Discovery) Obstacle() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.obstacle
}

// setObstacle records the reason, and logs it if it changed.
func (a *Discovery) setObstacle(reason error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	fresh := reason != nil && (a.obstacle == nil || a.obstacle.Error() != reason.Error())
	a.obstacle = reason
	if fresh {
		a.config.Logger.Warn("this node is not in a cluster yet", "reason", reason.Error())
	}
}

// CheckLostData must be called if the data directory has no Raft state, before Raft starts. It returns an error if a peer has
// recorded that this node held data, or that it was removed.
func (a *Discovery) CheckLostData() error {
	addresses := append(append([]string(nil), a.config.Peers...), a.config.Join...)
	if a.peers.Client() == nil || len(addresses) == 0 {
		return nil
	}
	for _, found := range a.probeAll(addresses) {
		if peer.CodeOf(found.err) == peer.CodeRemoved {
			return fmt.Errorf("node %s: %w", a.config.NodeID, protocol.ErrRemoved)
		}
		if found.err == nil && found.answer.Seen {
			return fmt.Errorf("data directory %s is empty, but node %s has recorded that node %s held data: "+
				"a node that lost its data must be removed (nexus cluster remove %s) and join again under a new id "+
				"(nexus cluster init --add)", a.config.DataDir, found.answer.Node, a.config.NodeID, a.config.NodeID)
		}
	}
	return nil
}

// Run looks for other nodes until this node stops: first to create or join a cluster, and then to keep gossip connected.
func (a *Discovery) Run() {
	if servers := a.engine.Servers(); len(servers) == 1 && contains(servers, a.config.NodeID) { // there is no leader to wait for
		a.campaign()
	}
	for {
		pause := discoverySlow
		if len(a.engine.Servers()) == 0 {
			pause = discoveryFast
			a.createOrJoin()
		} else {
			a.setObstacle(nil)
			if addresses := a.unseenByGossip(); len(addresses) > 0 {
				pause = time.Second
				a.joinGossip(a.probeAll(addresses))
			}
			a.repeatJoin()
		}
		if !a.life.Pause(pause) {
			return
		}
	}
}

// createOrJoin makes one attempt to create or join a cluster.
func (a *Discovery) createOrJoin() {
	if a.config.Bootstrap && len(a.config.Peers) > 0 {
		answers := a.probeAll(a.config.Peers)
		a.joinGossip(answers)
		if len(a.config.Join) == 0 || !slices.ContainsFunc(answers, probed.hasData) {
			a.considerBootstrap(answers)
			if a.config.SoleBootstrapper {
				return // there is no cluster to join
			}
		}
	}
	if len(a.config.Join) > 0 {
		a.joinGossip(a.probeAll(a.config.Join))
		a.setObstacle(a.askToJoin())
	}
}

// unseenByGossip lists the peer addresses of the members that gossip does not see. Without a leader it lists every known address,
// because the members may have moved, or this node may have been removed while it was down.
func (a *Discovery) unseenByGossip() []string {
	alone := a.engine.LeaderID() == ""
	gossiping := a.peers.Gossip()
	if gossiping == nil && !alone {
		return nil
	}
	var addresses []string
	for _, server := range a.engine.Servers() {
		id := string(server.ID)
		if id == a.config.NodeID || !alone && gossiping.Hears(id) {
			continue
		}
		if address, known := a.peers.Address(id); known {
			addresses = append(addresses, address, string(server.Address))
		}
	}
	if alone {
		addresses = append(append(addresses, a.config.Peers...), a.config.Join...)
	}
	slices.Sort(addresses)
	return slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == a.peers.Advertise() })
}

// joinGossip contacts the gossip ports of the nodes that answered, unless gossip hears them.
//
// A member without a leader contacts them in any case, since they may not hear it: after a crash and a restart at other addresses,
// they refuse its new address until they have found the old one dead, and gossip would offer it again only after 30 s.
func (a *Discovery) joinGossip(answers []probed) {
	gossiping := a.peers.Gossip()
	if gossiping == nil {
		return
	}
	cutOff := len(a.engine.Servers()) > 0 && a.engine.LeaderID() == ""
	var addresses []string
	for _, found := range answers {
		if found.err != nil || found.answer.Gossip == "" || found.answer.Node == a.config.NodeID {
			continue
		}
		if cutOff || !gossiping.Hears(found.answer.Node) {
			addresses = append(addresses, found.answer.Gossip)
		}
	}
	if err := gossiping.Join(addresses); err != nil && a.life.Context().Err() == nil {
		a.config.Logger.Debug("could not join gossip", "error", err.Error())
	}
}
