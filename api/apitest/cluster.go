// Package apitest runs clusters of the shipped node in one process: from the files of "nexus cluster init", with all frontends, on
// loopback or on a network in memory. It is the fixture of the tests of the service and the frontends; no product code imports it.
package apitest

import (
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/rafttest"
	"github.com/hivellm/nexus/tenancy"
)

// Patience bounds every wait in a test cluster.
const Patience = 20 * time.Second

// Options configure the nodes. The zero value is what the product uses.
type Options struct {
	DigestEvery, ScrubEvery, AuditHeadsEvery time.Duration
	// Control connects the nodes to a hub; nil for none.
	Control *HubSettings
	// Settings changes what the named node has read from its nexus.toml, at each start and SIGHUP; it may be nil.
	Settings func(node string, c *config.Config)
	// Bolt, RPC and MCP adjust the frontends where no setting does; each may be nil.
	Bolt func(*bolt.Config)
	RPC  func(*rpc.Config)
	MCP  func(*mcp.Handler)
	// Store is the first value of each node's Store.
	Store fsm.StoreOptions
	// Syncs lets the nodes' syncs and allocations reach their file systems. Most tests need neither: they do not lose the page cache.
	Syncs bool
	// MaxBodyBytes is http.max_body_bytes; 0 = the default.
	MaxBodyBytes int64
	// Configure adjusts the service's configuration of the named node at each start; it may be nil.
	Configure func(node string, c *api.Config)
	// Raft does the same for the configuration of Raft.
	Raft func(node string, c *raft.Config)
	// MaxStaleness is auth.max_staleness; 0 = 10 s.
	MaxStaleness time.Duration
	// QueriesAtOnce and QueriesQueued are a tenant's limits on one node; 0 = the defaults of api/txn/running.
	QueriesAtOnce, QueriesQueued int
	// QueryMemoryBytes is the memory of all queries of a node; 0 = the default.
	QueryMemoryBytes int64
	// MaxFiles is how many files each node believes that it may open; 0 for any number.
	MaxFiles uint64
	// Unaudited is audit.enabled = false.
	Unaudited bool
	// Logger receives the logs of all nodes; nil discards them.
	Logger *slog.Logger
	// Network carries all traffic, and needs virtual time. Without it nodes use loopback, and do not gossip: a member that
	// leaves would wait for the next round.
	Network *Network
	// TimeoutFactor is raft.timeout_factor; 0 = 1.
	TimeoutFactor float64
	// Born is the feature level at which the cluster is created; 0 = the newest. A cluster below command.MinServedLevel is raised
	// as it starts. Earlier names a node that claims to support only that level; "" = none.
	Born    uint32
	Earlier string
	// Unready returns the cluster without waiting until it is ready.
	Unready bool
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

	dir     string   // of "cluster init"
	peers   []string // the addresses of the founders
	options Options
}

// SteadyFactor keeps a leader in office on a busy machine, also while queries take all processors of the nodes' one process.
const SteadyFactor = 4

// Start starts n nodes and waits until all are ready. They stop when the test ends. Elections are slow: a test that needs one
// uses StartWith.
func Start(t testing.TB, n int) *Cluster {
	t.Helper()
	if n == 1 {
		return StartWith(t, n, Options{})
	}
	return StartWith(t, n, Options{TimeoutFactor: SteadyFactor})
}

// StartWith is Start with options.
func StartWith(t testing.TB, n int, options Options) *Cluster {
	t.Helper()
	c := &Cluster{options: options, dir: t.TempDir(), Links: options.Beside}
	if c.Links == nil {
		c.Links = newLinks(options.Network)
		if options.Network != nil {
			t.Cleanup(func() { time.Sleep(rafttest.GossipLinger) })
		}
	}
	c.provision(t, n)
	for _, node := range c.Nodes {
		node.Reopen()
		t.Cleanup(func() { node.Stop(t) })
	}
	if options.Unready {
		return c
	}
	for _, node := range c.Nodes {
		node.awaitReady(t)
		c.Operator(t, node)
	}
	return c
}

// provision creates the files of the cluster and of its nodes.
func (c *Cluster) provision(t testing.TB, nodes int) {
	t.Helper()
	var specs []provision.NodeSpec
	for range nodes {
		n := newNode(t, c)
		c.Nodes = append(c.Nodes, n)
		specs = append(specs, n.spec)
	}
	founders := nodes - c.options.Joining
	for _, n := range c.Nodes[:founders] {
		c.peers = append(c.peers, n.peerAddress)
	}
	made, err := provision.Init(c.dir, specs[:founders])
	c.ID = must(t, made, err).ClusterID
	for _, spec := range specs[founders:] {
		made, err = provision.Add(c.dir, spec, c.peers)
		must(t, made, err)
	}
	key, err := provision.ReadKey(filepath.Join(c.dir, provision.FileOperatorKey))
	c.OperatorKey = must(t, key, err).Reveal()
}

// Kill ends a node as kill -9 ends a process: Restart finds what the node had written by then, and no other node is told. It
// needs a synctest bubble, where nothing changes while the files are copied. Requests to the node must have returned.
func (c *Cluster) Kill(t testing.TB, n *Node) {
	t.Helper()
	c.Links.Isolate(n.Name)
	synctest.Wait()
	left := t.TempDir()
	if err := os.CopyFS(left, os.DirFS(n.Dir)); err != nil {
		t.Fatal(err)
	}
	n.Stop(t)
	n.Dir = left
	c.Links.Heal(n.Name)
}

// must fails the test if err is not nil.
func must[T any](t testing.TB, made T, err error) T {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// Leader waits for a leader and returns it.
func (c *Cluster) Leader(t testing.TB) *Node {
	t.Helper()
	var leader *Node
	WaitFor(t, "a leader", func() bool {
		for _, n := range c.Nodes {
			if n.Service != nil && n.Service.Ready().Leader {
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

// Tenant creates a tenant without limits and a key for it, through the leader.
func (c *Cluster) Tenant(t testing.TB, name string) (account tenancy.Account, key string) {
	t.Helper()
	return c.TenantWith(t, tenants.Spec{Name: name})
}

// TenantWith is Tenant with a plan or limits.
func (c *Cluster) TenantWith(t testing.TB, spec tenants.Spec) (account tenancy.Account, key string) {
	t.Helper()
	leader := c.Leader(t)
	operator := c.Operator(t, leader)
	account, err := leader.Service.Components().Tenants.Create(t.Context(), operator, spec)
	if err != nil {
		t.Fatal(err)
	}
	made, err := leader.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{
		Tenant: account.ID.String(), Name: spec.Name, Permissions: tenancy.EveryPermission(),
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
