// Package apitest runs whole nodes in one process, on loopback and in temporary directories, wired as cmd wires them. It is
// for the tests of the service and of the doors; no product code imports it.
package apitest

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fsmtest"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// Patience bounds every wait in a test cluster.
const Patience = 20 * time.Second

// Node is one node of a test cluster.
type Node struct {
	Service *api.Service
	Machine *fsm.Machine
	Raft    *raft.Node
	// Audit is nil if the cluster is unaudited.
	Audit *audit.Log
	// Gate delays the machine's applies.
	Gate *fsmtest.Gate
	// Name identifies the node in Links.
	Name string
	// Bolt is where the test serves Bolt for the node; nil unless the options ask for it.
	Bolt net.Listener
	// Ahead is how many nanoseconds the node's clock, as its group sees it, is ahead of the others'.
	Ahead atomic.Int64
	// Disk is what the node says of its disk.
	Disk Disk
	// MemoryBudgetBytes is the machine's budget, 0 for none. Change it between Stop and Restart.
	MemoryBudgetBytes uint64
	// Store configures the machine's store. Change it between Stop and Restart.
	Store fsm.StoreOptions

	dir  string
	open func()
}

// Figure returns a number of the node as /metrics shows it, the first one of that name; -1 if there is none.
func (n *Node) Figure(name string) float64 {
	for _, f := range n.Service.Figures() {
		if f.Name == name {
			return f.Value
		}
	}
	return -1
}

// Options configure the nodes' services. The zero value is what the product uses.
type Options struct {
	DigestEvery, ScrubEvery, AuditHeadsEvery time.Duration
	// Control makes a node's control-plane settings at each start; nil for none.
	Control func() *control.Settings
	// Configure adjusts the service's configuration of the named node at each start; it may be nil.
	Configure func(node string, c *api.Config)
	// MaxStaleness is auth.max_staleness; 0 = 10 s.
	MaxStaleness time.Duration
	// QueriesAtOnce and QueriesQueued are a tenant's limits on one node; 0 = the defaults of api/running.
	QueriesAtOnce, QueriesQueued int
	// QueryMemoryBytes is the memory of all queries of a node; 0 = the default.
	QueryMemoryBytes int64
	// Unaudited is audit.enabled = false.
	Unaudited bool
	// Logger receives the logs of all nodes; nil discards them.
	Logger *slog.Logger
	// Bolt opens a port on loopback for each node.
	Bolt bool
	// Network carries all traffic between the nodes; nil for loopback.
	Network *Network
	// TimeoutFactor is raft.timeout_factor; 0 = 1.
	TimeoutFactor float64
	// Born is the feature level at which the cluster is created; 0 = the newest. Earlier names a node that claims to support
	// only the first one; "" = none.
	Born    uint32
	Earlier string
	// Joining is how many of the nodes, the last ones, join the cluster that the others create.
	Joining int
	// Beside is the Links of another cluster, which this one shares, so that its nodes are numbered after those.
	Beside *Links
}

// Cluster is a group of nodes with one operator key.
type Cluster struct {
	Nodes       []*Node
	Links       *Links
	OperatorKey string
	ID          string

	authority *peer.Authority
	options   Options
}

func (c *Cluster) levelOf(node string) uint32 {
	if node == c.options.Earlier {
		return command.LevelFirst
	}
	return fsm.FeatureLevel
}

// steadyFactor keeps a leader in office on a busy machine, also while queries take all processors of the nodes' one process.
const steadyFactor = 4

// Start starts n nodes and waits until all are ready. They stop when the test ends. Elections are slow: a test that needs one
// uses StartWith.
func Start(t testing.TB, n int) *Cluster {
	t.Helper()
	if n == 1 {
		return StartWith(t, n, Options{})
	}
	return StartWith(t, n, Options{TimeoutFactor: steadyFactor})
}

// StartWith is Start with options.
func StartWith(t testing.TB, n int, options Options) *Cluster {
	t.Helper()
	c := &Cluster{ID: randomID(), options: options}
	operator, part, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c.OperatorKey = operator.Reveal()
	init := &fsm.ClusterInit{ClusterID: c.ID, FeatureLevel: cmp.Or(c.options.Born, fsm.FeatureLevel), OperatorKey: tenancy.KeyRecord{
		ID: part.ID, Name: "operator", Kind: tenancy.KeyOperator, Role: tenancy.RoleOperator,
		SecretSHA256: part.SecretHash, AllowedFunctions: tenancy.EveryFunction(), AuthVersion: 1,
	}}
	authority, err := peer.NewAuthority(c.ID)
	if err != nil {
		t.Fatal(err)
	}
	c.authority = authority
	if c.Links = options.Beside; c.Links == nil {
		c.Links = newLinks(options.Network)
	}
	addresses := c.Links.add(t, options.Network, n)
	for i := range n {
		c.Nodes = append(c.Nodes, startNode(t, c, addresses, i, authority, *init))
	}
	for _, node := range c.Nodes {
		WaitFor(t, "node ready", func() bool { return node.Service.Ready().Ready })
	}
	return c
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i+1) }

func startNode(t testing.TB, c *Cluster, addresses []string, i int, authority *peer.Authority, init fsm.ClusterInit) *Node {
	t.Helper()
	nodeID, clusterID, name := randomID(), c.ID, c.Links.ownerOf(addresses[i])
	certificate, key, err := authority.Issue(nodeID, []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	identity, err := peer.NewIdentity(certificate, key, authority.CertificatePEM())
	if err != nil {
		t.Fatal(err)
	}
	n := &Node{Name: name, Gate: &fsmtest.Gate{}, dir: t.TempDir()}
	boltAddress := ""
	if c.options.Bolt {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		n.Bolt = must(t, listener, err)
		boltAddress = listener.Addr().String()
	}
	clock := func() time.Time { return time.Now().Add(time.Duration(n.Ahead.Load())) }
	fatal := func(reason string) { panic(name + ": " + reason) }
	peers, join := addresses[:len(addresses)-c.options.Joining], []string(nil)
	if i >= len(peers) {
		peers, join = nil, peers
	}
	n.open = func() {
		t.Helper()
		machine, err := fsm.Open(fsm.Config{
			Dir: n.MachineDir(), ClusterID: clusterID, Logger: c.options.Logger,
			MemoryBudgetBytes: n.MemoryBudgetBytes,
			Store:             n.Store,
			Cache:             fsm.CacheOptions{Dir: filepath.Join(n.dir, "cache")},
			Fatal:             func(index uint64, err error) { fatal(fmt.Sprintf("entry %d: %v", index, err)) },
		})
		n.Machine = must(t, machine, err)
		go machine.Load()
		node, err := raft.Open(context.Background(), raft.Config{
			NodeID: nodeID, Name: name, ClusterID: clusterID, DataDir: n.dir,
			BoltAddress: boltAddress,
			PeerListen:  addresses[i], TLS: identity, ClusterSecret: c.secret(),
			Bootstrap: join == nil, Peers: peers, Join: join,
			Snapshots: machine.Snapshots(), BeforeStart: machine.BeforeStart, Pack: fsm.Pack,
			TermStart: func(term uint64) []byte { return encode(t, &fsm.TermStart{Header: header(term), NodeID: nodeID}) },
			ClusterInit: func(term uint64, _ uint32) []byte {
				made := init
				made.Header = header(term)
				return encode(t, &made)
			},
			Fatal:         fatal,
			Level:         c.levelOf(name),
			Dial:          c.Links.dial(name),
			Listen:        c.options.Network.listen(),
			Clock:         clock,
			Disk:          &n.Disk,
			TimeoutFactor: c.options.TimeoutFactor,
			Logger:        c.options.Logger,
		}, &fsmtest.Machine{Machine: machine, Gate: n.Gate})
		n.Raft = must(t, node, err)
		machine.AwaitLoad()
		var plane *control.Settings
		if c.options.Control != nil {
			plane = c.options.Control()
		}
		if !c.options.Unaudited {
			log, err := audit.Open(audit.Config{Dir: n.AuditDir(), NodeID: nodeID, Node: name, Logger: c.options.Logger})
			n.Audit = must(t, log, err)
		}
		config := api.Config{
			Audit: n.Audit, AuditHeadsEvery: c.options.AuditHeadsEvery,
			Control: plane, Queries: running.Config{PerTenant: c.options.QueriesAtOnce, QueuePerTenant: c.options.QueriesQueued, MemoryBytes: c.options.QueryMemoryBytes},
			Machine: machine, Node: n.Raft, Secret: c.secret(), ClusterID: clusterID,
			MaxStaleness: cmp.Or(c.options.MaxStaleness, 10*time.Second), Version: "test", Logger: c.options.Logger,
			SpendingDir: filepath.Join(n.dir, "spending"),
			DigestEvery: c.options.DigestEvery, ScrubEvery: c.options.ScrubEvery,
		}
		if c.options.Configure != nil {
			c.options.Configure(name, &config)
		}
		service, err := api.New(config)
		n.Service = must(t, service, err)
	}
	n.open()
	t.Cleanup(func() { n.Stop(t) })
	return n
}

// MachineDir is the directory of the node's machine, for tests that damage the files of a stopped node.
func (n *Node) MachineDir() string { return filepath.Join(n.dir, "machine") }

// AuditDir is the directory of the node's audit log.
func (n *Node) AuditDir() string { return filepath.Join(n.dir, "audit") }

// Stop closes a node. It does nothing if the node is stopped already.
func (n *Node) Stop(t testing.TB) {
	t.Helper()
	if n.Service == nil {
		return
	}
	n.Service.Close()
	faults := errors.Join(n.Raft.Close(), n.Machine.Close())
	if n.Audit != nil {
		faults = errors.Join(faults, n.Audit.Close())
	}
	if faults != nil {
		t.Error(faults)
	}
	n.Service = nil
}

// Kill ends a node as kill -9 ends a process: Restart finds what the node had written by then, and no other node is told. It
// needs a synctest bubble, where nothing changes while the files are copied. Requests to the node must have returned.
func (c *Cluster) Kill(t testing.TB, n *Node) {
	t.Helper()
	c.Links.Isolate(n.Name)
	synctest.Wait()
	left := t.TempDir()
	if err := os.CopyFS(left, os.DirFS(n.dir)); err != nil {
		t.Fatal(err)
	}
	n.Stop(t)
	n.dir = left
	c.Links.Heal(n.Name)
}

// Restart starts a stopped node with its own files and waits until it is ready. Nobody may use the node meanwhile.
func (n *Node) Restart(t testing.TB) {
	t.Helper()
	n.open()
	WaitFor(t, "node ready", func() bool { return n.Service.Ready().Ready })
}

// Reopen is Restart without the wait, for a node that needs others to become ready.
func (n *Node) Reopen() { n.open() }

// must fails the test if err is not nil.
func must[T any](t testing.TB, made T, err error) T {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	return made
}

func header(term uint64) fsm.Header {
	return fsm.Header{Term: term, TimeMs: time.Now().UnixMilli()}
}

func encode(t testing.TB, c fsm.Command) []byte {
	encoded, err := fsm.Encode(c)
	if err != nil {
		t.Error(err)
	}
	return encoded
}

// Leader waits for a leader and returns it.
func (c *Cluster) Leader(t testing.TB) *Node {
	t.Helper()
	var leader *Node
	WaitFor(t, "a leader", func() bool {
		for _, n := range c.Nodes {
			if n.Service.Ready().Leader {
				leader = n
				return true
			}
		}
		return false
	})
	return leader
}

// Follower returns a node that is not the leader.
func (c *Cluster) Follower(t testing.TB) *Node {
	t.Helper()
	leader := c.Leader(t)
	for _, n := range c.Nodes {
		if n != leader {
			return n
		}
	}
	t.Fatal("a cluster of one has no follower")
	return nil
}

// Operator authenticates the operator's key on a node.
func (c *Cluster) Operator(t testing.TB, n *Node) tenancy.Principal {
	t.Helper()
	return Authenticate(t, n, c.OperatorKey)
}

// Authenticate authenticates a key on a node, waiting until the node knows the key.
func Authenticate(t testing.TB, n *Node, key string) tenancy.Principal {
	t.Helper()
	var principal tenancy.Principal
	WaitFor(t, "the key known", func() (ok bool) {
		var err error
		principal, err = n.Service.Authenticate(key)
		return err == nil
	})
	return principal
}

// Tenant creates a tenant and a key for it, through the leader.
func (c *Cluster) Tenant(t testing.TB, name string) (account tenancy.Account, key string) {
	t.Helper()
	leader := c.Leader(t)
	operator := c.Operator(t, leader)
	account, err := leader.Service.CreateTenant(t.Context(), operator, api.TenantSpec{Name: name})
	if err != nil {
		t.Fatal(err)
	}
	made, err := leader.Service.CreateKey(t.Context(), operator, api.KeySpec{
		Tenant: account.ID.String(), Name: name, Functions: tenancy.EveryFunction(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return account, made.Text
}

// WaitFor waits until a condition holds, and fails the test after Patience.
func WaitFor(t testing.TB, what string, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(Patience)
	for tick := time.NewTicker(2 * time.Millisecond); ; <-tick.C {
		if holds() {
			tick.Stop()
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for: %s", Patience, what)
		}
	}
}

func randomID() string {
	var b [16]byte
	rand.Read(b[:])
	h := hex.EncodeToString(b[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}
