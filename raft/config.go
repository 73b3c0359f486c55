package raft

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/gossip"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// Machine is the replicated state machine, as this package needs it. Apply and ApplyBatch return a []any for every command
// entry: one result for each command packed into it.
type Machine interface {
	hraft.BatchingFSM
	// Applied is the machine's own index, published after its store batch.
	Applied() uint64
	// AppliedTerm is the term of the last applied TermStart that matched the term of its entry.
	AppliedTerm() uint64
	// WaitApplied returns once Applied is at least index.
	WaitApplied(ctx context.Context, index uint64) error
	// ClusterID is the id from the applied ClusterInit, or "".
	ClusterID() string
	// RemovedMember reports whether a node was removed from this cluster (R32).
	RemovedMember(nodeID string) bool
	// DrainingMember reports whether a node is being drained: it must not lead, and votes only as long as needed.
	DrainingMember(nodeID string) bool
}

// Config holds the settings for [Open]. Raft's timeouts are multiplied by TimeoutFactor.
type Config struct {
	NodeID    string // a UUID made by "cluster init"
	Name      string // the operator's name for the node
	ClusterID string
	DataDir   string // must exist; holds the log

	// PeerListen is the host:port of the peer port. Empty: a single node without any port (standalone mode).
	PeerListen    string
	PeerAdvertise string // host:port that other nodes dial; empty: the host of PeerListen and the bound port
	HTTPAddress   string // sent to other nodes, for status and redirects
	BoltAddress   string // sent to other nodes, for clients' routing tables; "" for none
	TLS           peer.Identity

	GossipListen  string // host:port; empty: no gossip, only the addresses in Raft's configuration
	GossipKey     []byte
	ClusterSecret []byte

	Bootstrap bool     // help to create the cluster if the data directory is empty
	Peers     []string // peer addresses of all nodes of the new cluster, this one included
	Join      []string // peer addresses of a running cluster to join if the data directory is empty
	// SoleBootstrapper says that no other node has Bootstrap set, so this one need not have the lowest id.
	SoleBootstrapper bool

	TimeoutFactor float64 // 0 means 1
	// CommitTimeout is how long a leader without new entries waits before it tells followers of a commit; 0 = by TimeoutFactor.
	CommitTimeout time.Duration
	// NoReadLease stops this node from giving or relying on lease promises, so that strong reads depend on no clock (R3).
	NoReadLease bool
	// MaxRequestBytes is the largest request that another node may send; 0 = peer.DefaultMaxRequestBytes.
	MaxRequestBytes int64
	// ReserveRequest is peer.ListenerConfig.Reserve.
	ReserveRequest func(ctx context.Context, bytes int64) (release func(), err error)

	Snapshots hraft.SnapshotStore
	// BeforeStart is the check of R24, called before every start of Raft. Both indexes are 0 for an empty log.
	BeforeStart func(firstLogIndex, lastLogIndex uint64, snapshots hraft.SnapshotStore) error
	// Pack encodes commands as one log entry, which the machine unpacks.
	Pack func(commands [][]byte) []byte
	// TermStart encodes the command that opens a term (R1).
	TermStart func(term uint64) []byte
	// Level is the newest feature level that this program can apply. It is reported to other nodes; only the
	// machine interprets it.
	Level uint32
	// ClusterInit encodes the command that creates the cluster. It is proposed once, at a level that all members that
	// answer can apply. Nil: none is needed.
	ClusterInit func(term uint64, level uint32) []byte
	// Unfit is called once a second while this node leads. If it returns a reason, leadership is transferred. May be
	// nil.
	Unfit func() string

	// Clock is this host's clock. Nil: time.Now.
	Clock func() time.Time
	// Time packs the entries in place of Pack, unless it is nil.
	Time Timekeeper

	// Disk watches the disk of DataDir. Nil: this node's disk never blocks writes.
	Disk Disk
	// Files is the file system of DataDir. Watchdog times the writes of the log, and tells of the other calls that it intercepts.
	// Nil: one with StallLimit.
	Files    files.System
	Watchdog *files.Watchdog
	// DiscardStore is called when this node needs a snapshot that its disk has no room for, and the other voters are a healthy
	// majority. It frees the missing space if it can, and reports whether it did. May be nil.
	DiscardStore func(missingBytes uint64) (bool, error)
	// DiscardAlone lets DiscardStore be called without that majority.
	DiscardAlone bool
	// Damaged reports whether this node's copy of the data is damaged, so that it does not count for another's majority. May be nil.
	Damaged func() bool
	// Watched reports whether requests wait on this node for whatever is applied next. A follower then asks the leader what is
	// committed, instead of waiting for CommitTimeout. It is called for each append, and may be nil.
	Watched func() bool
	// StallLimit is how long a write to the log may take before Fatal is called; 0 = five minutes.
	StallLimit time.Duration
	// Archives returns, by name, the last entry that each archive has; 0 if that is unknown. The log after it is kept (R26). May be nil.
	Archives func() map[string]uint64
	// Revision is the commit that this program was built from, for the status.
	Revision string
	// ResidentBytes is reported in the status. May be nil.
	ResidentBytes func() uint64
	// Fatal ends the process after an error that it cannot recover from. Nil: log it and exit with status 1.
	Fatal func(reason string)
	// Dial opens connections to peers and Listen opens the peer port. Nil: those of package tcp.
	Dial    peer.Dial
	Listen  peer.Open
	Logger  *slog.Logger
	Version string
	// GossipTransport is used instead of the ports at GossipListen, unless it is nil.
	GossipTransport gossip.Transport
	// Knobs are for this module's tests.
	Knobs protocol.Knobs
}

// normalize checks a configuration and fills in defaults.
func (c Config) normalize(machine Machine) (Config, error) {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.TimeoutFactor == 0 {
		c.TimeoutFactor = 1
	}
	if c.Disk == nil {
		free, total, _ := c.Files.Space(c.DataDir) // opening the log reports a missing directory
		c.Disk = unwatchedDisk{free, total}
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Fatal == nil {
		logger := c.Logger
		c.Fatal = func(reason string) {
			logger.Error("fatal error, stopping the node", "reason", reason)
			os.Exit(1)
		}
	}
	if c.Watchdog == nil {
		c.Watchdog = &files.Watchdog{Limit: c.StallLimit, Fatal: c.Fatal, Logger: c.Logger}
	}
	switch {
	case c.NodeID == "" || c.ClusterID == "" || c.DataDir == "":
		return c, errors.New("raft: node id, cluster id and data directory are required")
	case c.Snapshots == nil || c.Pack == nil || c.TermStart == nil:
		return c, errors.New("raft: snapshot store, Pack and TermStart are required")
	case c.TimeoutFactor < 0.1 || c.TimeoutFactor > 100 || math.IsNaN(c.TimeoutFactor):
		return c, fmt.Errorf("raft.timeout_factor %v is not between 0.1 and 100", c.TimeoutFactor)
	}
	if err := c.checkIdentity(); err != nil {
		return c, err
	}
	if id := machine.ClusterID(); id != "" && id != c.ClusterID {
		return c, fmt.Errorf("data directory %s belongs to cluster %s, not %s: start it with that cluster's files",
			c.DataDir, id, c.ClusterID)
	}
	return c, nil
}

func (c Config) checkIdentity() error {
	if c.PeerListen == "" {
		if len(c.Peers)+len(c.Join) > 0 || c.GossipListen != "" {
			return errors.New("raft: peers, join addresses and gossip need a peer port")
		}
		return nil
	}
	if c.TLS.ClusterID != c.ClusterID || c.TLS.NodeID != c.NodeID {
		return fmt.Errorf("peer certificate belongs to %s, but this is node %s of cluster %s", c.TLS, c.NodeID, c.ClusterID)
	}
	if len(c.ClusterSecret) == 0 {
		return errors.New("raft: a cluster secret is required")
	}
	return nil
}
