package node

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/tenancy"
)

// openRaft starts consensus.
func (n *Node) openRaft(ctx context.Context, c *config.Config, settings raft.Config) (err error) {
	var machine raft.Machine = n.machine
	if wrap := n.env.Overrides.Applier; wrap != nil {
		machine = wrap(n.machine)
	}
	if n.self == nil {
		n.raft, err = raft.Open(ctx, settings, machine)
		return err
	}
	if n.machine.ClusterID() == "" {
		if settings.Peers, err = n.self.awaitPeers(ctx); err != nil {
			return err
		}
	}
	settings.Bootstrap = c.Founder()
	settings.SoleBootstrapper = true
	settings.Join = append(n.self.others(settings.Peers), settings.Join...)
	if n.raft, err = raft.Open(ctx, settings, machine); errors.Is(err, protocol.ErrRemoved) {
		return errors.Join(err, n.self.markRemoved())
	}
	return err
}

// httpAddress returns the address that clients are told. They cannot connect to a wildcard, so it is replaced by the host of
// peer.advertise.
func httpAddress(c *config.Config) string {
	host, port, _ := net.SplitHostPort(c.HTTP.Listen)
	reached, _, err := net.SplitHostPort(c.Peer.Advertise)
	if err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		return net.JoinHostPort(reached, port)
	}
	return c.HTTP.Listen
}

func (n *Node) raftConfig(c *config.Config, files nodeFiles) raft.Config {
	machine := n.machine
	made := raft.Config{
		NodeID: files.identity.NodeID, Name: c.Node.Name, ClusterID: files.identity.ClusterID, DataDir: c.DataDir,
		PeerListen: c.Peer.Listen, PeerAdvertise: c.Peer.Advertise, HTTPAddress: httpAddress(c), TLS: files.identity,
		GossipListen: c.Gossip.Listen, GossipKey: files.gossipKey, ClusterSecret: files.secret,
		Bootstrap: c.Cluster.Bootstrap && files.operator != nil, Peers: c.Cluster.Peers, Join: c.Cluster.Join,
		TimeoutFactor: c.TimeoutFactor, NoReadLease: !c.ReadLease,
		ResidentBytes: machine.Residency().ResidentBytes, Snapshots: machine.Snapshots(), BeforeStart: machine.BeforeStart, Pack: command.Pack,
		TermStart: func(term uint64) []byte {
			return mustEncode(&command.TermStart{Header: n.systemHeader(term), NodeID: files.identity.NodeID})
		},
		MaxRequestBytes: maxPeerRequest(c), ReserveRequest: n.reservePeerRequest,
		Logger: n.logger, Level: command.FeatureLevel,
		Listen: n.env.Listen, Dial: n.env.Dial, GossipTransport: n.env.Gossip, Clock: n.env.Now, Time: timekeeper{machine},
		Fatal: n.fatal, Files: n.disk, Watchdog: n.watchdog, Archives: n.archives,
		DiscardStore: machine.Reclaimer().DiscardStore, DiscardAlone: c.DiscardStore, Damaged: machine.Reclaimer().Damaged,
		Watched: machine.Feed().Watched,
	}
	if files.operator != nil {
		made.ClusterInit = func(term uint64, level uint32) []byte {
			header := n.systemHeader(term)
			operator := *files.operator
			operator.CreatedAtMs = header.TimeMs
			return mustEncode(&command.ClusterInit{
				Header: header, ClusterID: files.identity.ClusterID, OperatorKey: operator, FeatureLevel: level,
			})
		}
	}
	return made
}

// peerEncodingFactor is how much larger a request may be between nodes than over HTTP: "9e9," becomes nine bytes.
const peerEncodingFactor = 3

// maxPeerRequest returns the size of the largest request that another node with the same settings may forward.
func maxPeerRequest(c *config.Config) int64 {
	largest := c.HTTP.MaxBodyBytes
	if !c.HTTP.MaxBodyBytesGiven {
		largest = max(largest, api.LargestMessage(int64(queryMemory(memoryBudget(c)))))
	}
	return max(peer.DefaultMaxRequestBytes, peerEncodingFactor*largest)
}

// reservePeerRequest counts a forwarded request as memory of queries while its tenant is still unknown.
func (n *Node) reservePeerRequest(ctx context.Context, bytes int64) (release func(), err error) {
	service := n.peerService.Load()
	if service == nil {
		return nil, errors.New("the node is starting")
	}
	load := service.LoadOf(ctx, tenancy.ID{})
	if err := load.Grow(2 * bytes); err != nil { // decoding copies it
		load.Release()
		return nil, err
	}
	return load.Release, nil
}

func (n *Node) systemHeader(term uint64) command.Header {
	return command.Header{Term: term, TimeMs: n.env.Now().UnixMilli()}
}

// mustEncode encodes a command that the node itself creates. An error is a bug.
func mustEncode(cmd command.Command) []byte {
	encoded, err := command.Encode(cmd)
	if err != nil {
		panic(fmt.Sprintf("encode a system command: %v", err))
	}
	return encoded
}

// timekeeper implements raft.Timekeeper.
type timekeeper struct{ machine *fsm.StateMachine }

func (t timekeeper) Pack(commands [][]byte, monotonicMs, clockMs int64) []byte {
	return t.machine.PackEntry(commands, command.Reading{MonotonicMs: monotonicMs, ClockMs: clockMs})
}

func (t timekeeper) EarliestMs() int64 {
	if now := t.machine.Time(); now.Trusted {
		return now.SettledMs
	}
	return 0
}
