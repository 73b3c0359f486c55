package network

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/gossip"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/tcp"
)

// Config holds the settings of a Network. The fields are documented in raft.Config.
type Config struct {
	NodeID, Name, ClusterID, Version string
	PeerListen, PeerAdvertise        string
	HTTPAddress, BoltAddress         string
	GossipListen                     string
	GossipKey                        []byte
	GossipTransport                  gossip.Transport
	TLS                              peer.Identity
	ReserveRequest                   func(ctx context.Context, bytes int64) (release func(), err error)
	MaxRequestBytes                  int64
	Dial                             peer.Dial
	Listen                           peer.Open
	Logger                           *slog.Logger
}

// Machine is the part of the replicated state that the network reads.
type Machine interface {
	RemovedMember(nodeID string) bool
}

// Engine gives the Raft configuration and Raft's own connections. All methods but LeaderID must work before Raft has started.
type Engine interface {
	Server(nodeID string) (hraft.Server, bool)
	IsMember(nodeID string) bool
	LeaderID() string
	Transport() *Transport
}

// Network connects a node to the other nodes. It is safe for concurrent use.
type Network struct {
	config  Config
	machine Machine
	engine  Engine

	advertise   string         // host:port that other nodes dial
	listener    *peer.Listener // nil without a peer port
	client      *peer.Client   // nil without a peer port
	gossip      atomic.Pointer[gossip.Gossip]
	contacts    contacts
	removed     chan struct{}
	removedOnce sync.Once
}

// New returns a network without open ports.
func New(config Config, machine Machine, engine Engine) *Network {
	return &Network{
		config: config, machine: machine, engine: engine,
		contacts: contacts{last: map[string]time.Time{}}, removed: make(chan struct{}),
	}
}

// Listen opens the peer port, if one is configured. Close must be called even if it fails.
func (n *Network) Listen() error {
	if n.config.PeerListen == "" {
		return nil
	}
	listener, err := peer.Listen(peer.ListenerConfig{Address: n.config.PeerListen, Open: n.config.Listen, Identity: n.config.TLS,
		Gate: n.admit, Member: n.engine.IsMember, Logger: n.config.Logger, MaxRequestBytes: n.config.MaxRequestBytes, Reserve: n.config.ReserveRequest})
	if err != nil {
		return err
	}
	n.listener = listener
	n.advertise = n.config.PeerAdvertise
	if n.advertise == "" {
		n.advertise = tcp.AdvertisedAddress(n.config.PeerListen, listener.Addr())
	}
	host, _, err := net.SplitHostPort(n.advertise)
	if ip := net.ParseIP(host); err != nil || host == "" || (ip != nil && ip.IsUnspecified()) {
		return fmt.Errorf("peer.advertise: other nodes cannot dial %q: set it to host:port", n.advertise)
	}
	n.client = peer.NewClient(peer.ClientConfig{Identity: n.config.TLS, Gate: n.admit, Address: n.Address, Dial: n.config.Dial})
	return nil
}

// StartGossip starts gossip, if it is configured.
func (n *Network) StartGossip() error {
	if n.config.GossipListen == "" {
		return nil
	}
	host, _, err := net.SplitHostPort(n.advertise)
	if err != nil {
		return fmt.Errorf("peer.advertise %q: %w", n.advertise, err)
	}
	started, err := gossip.Start(gossip.Config{
		NodeID: n.config.NodeID, ClusterID: n.config.ClusterID,
		Listen: n.config.GossipListen, Advertise: host, Key: n.config.GossipKey, Transport: n.config.GossipTransport,
		Meta:   gossip.Meta{Name: n.config.Name, Peer: n.advertise, HTTP: n.config.HTTPAddress, Version: n.config.Version, Bolt: n.config.BoltAddress},
		Logger: n.config.Logger,
	}, nil)
	if err != nil {
		return err
	}
	n.gossip.Store(started)
	return nil
}

// newTransport returns a transport for one Raft instance, and fills in the fields of c that concern the peer port, which must be open.
func (n *Network) NewTransport(c TransportConfig) *Transport {
	c.Listener = n.listener
	c.Client = n.client
	c.Advertise = n.advertise
	c.Resolve = n.Address
	return newTransport(c)
}

// Listener returns the listener of the peer port, or nil without one.
func (n *Network) Listener() *peer.Listener { return n.listener }

// Client returns the client for other nodes' peer ports, or nil if this node has none.
func (n *Network) Client() *peer.Client { return n.client }

// Gossip returns this node's gossip agent, or nil if none has been started.
func (n *Network) Gossip() *gossip.Gossip { return n.gossip.Load() }

// StopGossip stops gossip, if it was started.
func (n *Network) StopGossip() error {
	if gossiping := n.gossip.Load(); gossiping != nil {
		return gossiping.Close()
	}
	return nil
}

// Close closes the peer port and all connections to other nodes.
func (n *Network) Close() error {
	if n.client != nil {
		n.client.Close()
	}
	if n.listener != nil {
		return n.listener.Close()
	}
	return nil
}
