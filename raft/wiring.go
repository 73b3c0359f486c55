package raft

import (
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/internal/maintenance"
	"github.com/hivellm/nexus/raft/leadership"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/round"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// newNode creates the components of a node, each from those before it. It opens no port and starts no goroutine.
func newNode(c Config, machine Machine, store *logstore.Log) *Node {
	n := &Node{
		config: c, machine: machine, store: store, life: protocol.NewLifetime(), promises: round.NewPromises(), progress: new(retention.ReplicationTracker),
		created: time.Now(),
	}
	store.AwaitRoomWith(c.Disk.Await)
	factor := protocol.Factor(c.TimeoutFactor)

	n.holds = retention.New(retention.Config{Disk: c.spareDisk, Archives: c.Archives, Logger: c.Logger})
	n.engine = engine.New(engine.Config{
		NodeID: c.NodeID, Factor: factor, Snapshots: c.Snapshots, BeforeStart: c.BeforeStart, Fatal: c.Fatal, Logger: c.Logger,
		CommitTimeout: c.CommitTimeout, DataDir: c.DataDir, Holds: n.holds,
	}, machine, store, n.promises)
	n.peers = network.New(network.Config{
		NodeID: c.NodeID, Name: c.Name, ClusterID: c.ClusterID, Version: c.Version, PeerListen: c.PeerListen, PeerAdvertise: c.PeerAdvertise,
		HTTPAddress: c.HTTPAddress, BoltAddress: c.BoltAddress, GossipListen: c.GossipListen, GossipKey: c.GossipKey, TLS: c.TLS,
		MaxRequestBytes: c.MaxRequestBytes, ReserveRequest: c.ReserveRequest,
		Dial: c.Dial, Listen: c.Listen, GossipTransport: c.GossipTransport, Logger: c.Logger,
	}, machine, n.engine)
	n.monitor = survey.New(survey.Config{
		NodeID: c.NodeID, Name: c.Name, ClusterID: c.ClusterID, Space: c.measuredDisk, HTTPAddress: c.HTTPAddress, BoltAddress: c.BoltAddress,
		Version: c.Version, Revision: c.Revision, Level: c.Level, Factor: factor, TLS: c.TLS, Clock: c.Clock, Disk: c.Disk,
		ResidentBytes: c.ResidentBytes, Damaged: c.Damaged, Holds: n.holds,
	}, n.life, machine, n.engine, n.peers, n.progress)

	n.leadership = leadership.NewTracker(leadership.TrackerConfig{
		Pack: n.pack, TermStart: c.TermStart, ClusterInit: c.ClusterInit, Logger: c.Logger,
	}, n.life, machine, n.engine, n.monitor)
	n.transferer = leadership.NewTransferer(leadership.TransferConfig{
		NodeID: c.NodeID, Factor: factor, Disk: c.Disk, Unfit: c.Unfit, Logger: c.Logger,
	}, n.life, machine, n.engine, n.peers, n.monitor)
	n.reads = leadership.NewReader(leadership.ReaderConfig{
		NodeID: c.NodeID, NoReadLease: c.NoReadLease, Watched: c.Watched,
	}, n.life, machine, n.engine, n.peers, n.leadership, n.promises)

	members := membership.Config{NodeID: c.NodeID, Logger: c.Logger}
	n.holders = membership.NewDataHolders(members, n.life, store, n.engine, n.monitor)
	n.roster = membership.NewRoster(members, n.life, n.engine, n.peers, n.leadership, n.holders)
	n.discovery = membership.NewDiscovery(membership.DiscoveryConfig{
		NodeID: c.NodeID, Name: c.Name, ClusterID: c.ClusterID, DataDir: c.DataDir, ClusterSecret: c.ClusterSecret,
		Bootstrap: c.Bootstrap, SoleBootstrapper: c.SoleBootstrapper, Peers: c.Peers, Join: c.Join, Logger: c.Logger,
	}, n.life, machine, n.engine, n.peers, n.holders)

	n.greeter = membership.NewGreeter(membership.GreeterConfig{
		NodeID: c.NodeID, DataDir: c.DataDir, Peers: c.Peers, Join: c.Join, Factor: factor, Fatal: c.Fatal, Logger: c.Logger,
	}, n.life, machine, store, n.engine, n.peers)
	n.repairer = maintenance.NewRepairer(maintenance.RepairerConfig{
		NodeID: c.NodeID, DataDir: c.DataDir, Peers: c.Peers, Join: c.Join, Factor: factor, Snapshots: c.Snapshots, Logger: c.Logger,
	}, n.life, machine, store, n.engine, n.peers)
	n.compactor = maintenance.NewCompactor(maintenance.CompactorConfig{
		Space: c.measuredDisk, Disk: c.Disk, Scarce: c.scarceDisk, SnapshotEntries: c.Knobs.SnapshotEntries, Logger: c.Logger,
		SlowestApplied: n.monitor.SlowestApplied, Holds: n.holds,
	}, n.life, store, n.engine)
	return n
}

// registerMethods registers the peer methods that need a running Raft instance. The greeter registers its own earlier.
func (n *Node) registerMethods() {
	n.peers.HandleCall(protocol.MethodTerm, tenancy.PermissionPeerRound, n.reads.ServeTerm)
	n.peers.HandleCall(protocol.MethodReadIndex, tenancy.PermissionPeerReadIndex, n.reads.ServeReadIndex)
	n.peers.HandleCall(protocol.MethodStatus, tenancy.PermissionPeerStatus, n.monitor.ServeStatus)
	n.peers.HandleCall(protocol.MethodTransfer, tenancy.PermissionPeerDrain, n.transferer.ServeTransfer)
	n.peers.HandleCall(protocol.MethodProbe, tenancy.PermissionPeerBootstrap, n.discovery.ServeProbe)
	n.peers.HandleCall(protocol.MethodJoin, tenancy.PermissionPeerBootstrap, n.roster.ServeJoin)
	// A node that joins knows no members before it has its snapshot.
	n.peers.HandleCall(protocol.MethodRoom, tenancy.PermissionPeerBootstrap, network.ClaimRoom(roomMaker{n}.makeRoom).Serve)
	n.peers.HandleCall(protocol.MethodEntry, tenancy.PermissionPeerRaft, n.repairer.ServeEntry)
}
