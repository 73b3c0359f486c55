package apitest

import (
	"cmp"
	"fmt"
	"log/slog"
	"path/filepath"
	"runtime"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
)

// defaultBudgetBytes stands in for half of the machine's memory, so that tests do not depend on the machine.
const defaultBudgetBytes = 1 << 30

// commitTimeout applies on the real clock. Scaled by SteadyFactor, it would be most of the time of a test that asks a follower.
const commitTimeout = 25 * time.Millisecond

// loadSettings reads the node's nexus.toml, and applies its addresses and the cluster's options.
func (n *Node) loadSettings() (*config.Config, error) {
	c, err := config.Load(filepath.Join(n.Dir, provision.FileConfig), func(string) (string, bool) { return "", false }, nil)
	if err != nil {
		return nil, err
	}
	o := n.cluster.options
	c.HTTP.Listen = n.HTTPAddress
	c.Bolt.Listen = n.BoltAddress
	c.RPC.Listen = n.RPCAddress
	c.Peer.Listen = n.peerAddress
	if c.Cluster.Bootstrap {
		c.Cluster.Peers = n.cluster.peers
	}
	if o.Network == nil {
		c.Gossip.Listen = ""
	}
	c.DiskReserve = reserveBytes
	c.MemoryBudget = int64(cmp.Or(n.MemoryBudgetBytes, defaultBudgetBytes))
	c.TimeoutFactor = cmp.Or(o.TimeoutFactor, c.TimeoutFactor)
	c.MaxStaleness = cmp.Or(o.MaxStaleness, c.MaxStaleness)
	c.HTTP.MaxBodyBytes = cmp.Or(o.MaxBodyBytes, c.HTTP.MaxBodyBytes)
	c.HTTP.MaxBodyBytesGiven = c.HTTP.MaxBodyBytesGiven || o.MaxBodyBytes != 0
	c.Audit.Enabled = c.Audit.Enabled && !o.Unaudited
	c.AwaitJoin = o.Beside != nil
	if o.Control != nil {
		err = o.Control.configure(c)
	}
	if o.Settings != nil {
		o.Settings(n.Name, c)
	}
	return c, err
}

// environment returns the host of one run of the node. faults has the errors that the node logs.
func (n *Node) environment(faults *Logged) node.Environment {
	o, links := n.cluster.options, n.cluster.Links
	env := node.Environment{
		Listen: o.Network.listen(), Dial: links.dial(n.Name),
		Now:   func() time.Time { return time.Now().Add(time.Duration(n.Ahead.Load())) },
		Files: n.files(), Store: n.Store,
		Processors: func() int { return runtime.GOMAXPROCS(0) }, LimitMemory: func(uint64, *slog.Logger) {},
		MaxFiles: func() uint64 { return o.MaxFiles },
		Hangups:  n.hangups, Reloading: node.Reloading{Load: n.loadSettings, Level: new(slog.LevelVar)},
		Exit: func(code int) { panic(fmt.Sprintf("%s exits with %d:\n%s", n.Name, code, faults)) },
		Overrides: node.Overrides{
			Raft: n.overrideRaft, Service: n.overrideService, Bolt: o.Bolt, RPC: o.RPC, MCP: o.MCP,
			Applier: func(m *fsm.StateMachine) raft.Machine { return &GatedMachine{StateMachine: m, Gate: n.Gate} },
		},
	}
	if o.Control != nil {
		env.Hub = o.Control.Transport
	}
	if o.Network != nil {
		listener, err := o.Network.Listen("tcp", n.spec.Gossip())
		reaches := func(address string) bool { return !links.cut(n.Name, links.ownerOf(address)) }
		env.Gossip = o.Network.gossip.Transport(must(n.t, listener, err), env.Dial, reaches)
	}
	return env
}

func (n *Node) overrideRaft(c *raft.Config) {
	o := n.cluster.options
	if o.Network == nil {
		c.CommitTimeout = commitTimeout
	}
	if n.Name == o.Earlier {
		c.Level = command.MinServedLevel
	}
	if encode := c.ClusterInit; o.Born != 0 {
		c.ClusterInit = func(term uint64, _ uint32) []byte { return encode(term, o.Born) }
	}
	if o.Raft != nil {
		o.Raft(n.Name, c)
	}
}

func (n *Node) overrideService(c *api.Config) {
	o, q := n.cluster.options, &c.Queries
	c.DigestEvery = cmp.Or(o.DigestEvery, c.DigestEvery)
	c.ScrubEvery = cmp.Or(o.ScrubEvery, c.ScrubEvery)
	c.AuditHeadsEvery = cmp.Or(o.AuditHeadsEvery, c.AuditHeadsEvery)
	q.PerTenant = cmp.Or(o.QueriesAtOnce, q.PerTenant)
	q.QueuePerTenant = cmp.Or(o.QueriesQueued, q.QueuePerTenant)
	q.MemoryBytes = cmp.Or(o.QueryMemoryBytes, q.MemoryBytes)
	if c.Control != nil && o.Control != nil && o.Control.Adjust != nil {
		o.Control.Adjust(c.Control)
	}
	if o.Configure != nil {
		o.Configure(n.Name, c)
	}
}
