package gossip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// These intervals keep an idle cluster quiet. A dead node is detected within seconds, and no election depends on it.
const (
	probeInterval    = time.Second
	probeTimeout     = 500 * time.Millisecond
	gossipInterval   = 500 * time.Millisecond
	pushPullInterval = 30 * time.Second
	leaveTimeout     = 500 * time.Millisecond
	tcpTimeout       = 5 * time.Second
)

// maxNodes bounds the number of remembered nodes, dead ones included.
const maxNodes = 256

// Config is what [Start] needs.
type Config struct {
	NodeID    string
	ClusterID string
	Listen    string // host:port, TCP and UDP; port 0 picks one
	Advertise string // host at which others reach this node; empty: the host of Listen
	Key       []byte // 16, 24 or 32 bytes
	Meta      Meta
	Logger    *slog.Logger
	// Transport is used instead of the ports at Listen, unless it is nil. Close shuts it down.
	Transport Transport
}

// Transport carries the packets and streams of gossip.
type Transport = memberlist.Transport

// Node is what gossip knows of one node.
type Node struct {
	ID     string
	Gossip string // host:port
	Alive  bool
	Meta   Meta
}

// Gossip is this node's gossip member. Its methods may be called from any goroutine.
type Gossip struct {
	list    memberList
	own     Meta
	meta    atomic.Pointer[[]byte] // what is announced
	address string
	mu      sync.Mutex
	nodes   map[string]Node // guarded by mu, by node id
	changed func()
}

// memberList is a *memberlist.Memberlist. The interface keeps its B-tree from being compiled again in every package above this one.
type memberList interface {
	Join(addresses []string) (int, error)
	LocalNode() *memberlist.Node
	UpdateNode(timeout time.Duration) error
	Leave(timeout time.Duration) error
	Shutdown() error
}

// Start opens the gossip port. It calls changed, which must not block, whenever a node joined, left or moved. changed
// may be nil.
func Start(config Config, changed func()) (*Gossip, error) {
	meta, err := config.Meta.encode()
	if err != nil {
		return nil, err
	}
	if len(config.Key) == 0 {
		return nil, errors.New("gossip: a key is required")
	}
	g := &Gossip{own: config.Meta, nodes: map[string]Node{}, changed: changed}
	g.meta.Store(&meta)
	settings, err := settings(config, g)
	if err != nil {
		return nil, err
	}
	if g.list, err = memberlist.Create(settings); err != nil {
		return nil, fmt.Errorf("start gossip on %s: %w", config.Listen, err)
	}
	g.address = net.JoinHostPort(settings.AdvertiseAddr, strconv.Itoa(settings.AdvertisePort))
	return g, nil
}

// WithdrawBolt announces that this node has no Bolt address any more, and waits briefly until that has been sent.
func (g *Gossip) WithdrawBolt() error {
	without := g.own
	without.Bolt = ""
	meta, err := without.encode()
	if err != nil {
		return err
	}
	g.meta.Store(&meta)
	return g.list.UpdateNode(leaveTimeout)
}

// Address is the host:port of this node's gossip, for others to join.
func (g *Gossip) Address() string { return g.address }

// Join contacts other nodes by their gossip addresses. It succeeds if at least one of them answers.
func (g *Gossip) Join(addresses []string) error {
	if len(addresses) == 0 {
		return nil
	}
	if _, err := g.list.Join(addresses); err != nil {
		return fmt.Errorf("join gossip: %w", err)
	}
	return nil
}

// Nodes returns the known nodes, sorted by id, this node included.
func (g *Gossip) Nodes() []Node {
	g.mu.Lock()
	defer g.mu.Unlock()
	list := make([]Node, 0, len(g.nodes))
	for _, node := range g.nodes {
		list = append(list, node)
	}
	sort.Slice(list, func(i, j int) bool { return list[i].ID < list[j].ID })
	return list
}

// Hears reports whether a node is known and alive.
func (g *Gossip) Hears(id string) bool {
	node, known := g.Node(id)
	return known && node.Alive
}

// Node returns one known node.
func (g *Gossip) Node(id string) (Node, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	node, known := g.nodes[id]
	return node, known
}

// Close announces that this node leaves and closes the port.
func (g *Gossip) Close() error {
	leaving := g.list.Leave(leaveTimeout) // if nobody hears it, the others find out by probing
	if err := g.list.Shutdown(); err != nil {
		return errors.Join(leaving, fmt.Errorf("stop gossip: %w", err))
	}
	return nil
}

func settings(config Config, g *Gossip) (*memberlist.Config, error) {
	host, port, err := splitAddress(config.Listen)
	if err != nil {
		return nil, err
	}
	if host, err = resolve(host); err != nil {
		return nil, fmt.Errorf("gossip.listen %s: %w", config.Listen, err)
	}
	advertise, err := advertisedIP(host, config.Advertise)
	if err != nil {
		return nil, err
	}
	s := memberlist.DefaultLANConfig()
	s.Name = config.NodeID
	s.Label = config.ClusterID
	s.BindAddr = host
	s.BindPort = port
	s.AdvertiseAddr = advertise
	s.AdvertisePort = port
	s.SecretKey = config.Key
	s.Transport = config.Transport
	s.ProbeInterval = probeInterval
	s.ProbeTimeout = probeTimeout
	s.GossipInterval = gossipInterval
	s.PushPullInterval = pushPullInterval
	s.TCPTimeout = tcpTimeout
	s.EnableCompression = false
	s.DeadNodeReclaimTime = time.Second // a node may come back at another address
	s.Delegate = delegate{g}
	s.Events = delegate{g}
	s.Alive = delegate{g}
	s.LogOutput = logWriter{config.Logger}
	return s, nil
}

func splitAddress(address string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, fmt.Errorf("gossip address: %w", err)
	}
	if port, err = strconv.Atoi(text); err != nil {
		return "", 0, fmt.Errorf("gossip address %s: %w", address, err)
	}
	if host == "" {
		host = "0.0.0.0"
	}
	return host, port, nil
}

// advertisedIP returns the IP address at which others reach this node.
func advertisedIP(bind, advertise string) (string, error) {
	if ip := net.ParseIP(bind); advertise == "" || (ip != nil && !ip.IsUnspecified()) {
		advertise = bind
	}
	resolved, err := resolve(advertise)
	if err != nil {
		return "", fmt.Errorf("gossip advertise address: %w", err)
	}
	return resolved, nil
}

// resolveTimeout bounds the name look-up at the start.
const resolveTimeout = 5 * time.Second

// resolve turns a host into an IP address, because memberlist given a name would listen on every interface. It prefers
// IPv4, as peers do when they dial.
func resolve(host string) (string, error) {
	if _, err := netip.ParseAddr(host); err == nil {
		return host, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
	defer cancel()
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return "", fmt.Errorf("resolve host name: %w", err)
	}
	for _, ip := range found {
		if ip.Unmap().Is4() {
			return ip.Unmap().String(), nil
		}
	}
	return found[0].String(), nil // a look-up without an error has a result
}

// remember stores what memberlist reports about a node.
func (g *Gossip) remember(node *memberlist.Node, alive bool) {
	meta, err := decodeMeta(node.Meta)
	g.mu.Lock()
	known, found := g.nodes[node.Name]
	switch {
	case err != nil && found:
		known.Alive = alive
		g.nodes[node.Name] = known
	case err == nil && (found || len(g.nodes) < maxNodes):
		g.nodes[node.Name] = Node{ID: node.Name, Gossip: node.Address(), Alive: alive, Meta: meta}
	}
	g.mu.Unlock()
	if g.changed != nil {
		g.changed()
	}
}

// delegate is the part of Gossip that memberlist calls, holding its own locks.
type delegate struct{ g *Gossip }

func (d delegate) NodeMeta(int) []byte                { return *d.g.meta.Load() }
func (d delegate) NotifyMsg([]byte)                   {}
func (d delegate) GetBroadcasts(_, _ int) [][]byte    { return nil }
func (d delegate) LocalState(bool) []byte             { return nil }
func (d delegate) MergeRemoteState([]byte, bool)      {}
func (d delegate) NotifyJoin(node *memberlist.Node)   { d.g.remember(node, true) }
func (d delegate) NotifyUpdate(node *memberlist.Node) { d.g.remember(node, true) }
func (d delegate) NotifyLeave(node *memberlist.Node)  { d.g.remember(node, false) }

// NotifyAlive rejects nodes without a valid description.
func (d delegate) NotifyAlive(node *memberlist.Node) error {
	_, err := decodeMeta(node.Meta)
	return err
}

// logWriter turns memberlist's log lines into log records.
type logWriter struct{ logger *slog.Logger }

func (w logWriter) Write(line []byte) (int, error) {
	text := string(bytes.TrimSpace(line))
	switch {
	case w.logger == nil || bytes.Contains(line, []byte("[DEBUG]")):
	case bytes.Contains(line, []byte("[ERR]")), bytes.Contains(line, []byte("[WARN]")):
		w.logger.Warn("gossip", "text", text)
	default:
		w.logger.Debug("gossip", "text", text)
	}
	return len(line), nil
}
