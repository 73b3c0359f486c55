package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/cmd/nexus/backup/autobackup"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/inspect"
	"github.com/hivellm/nexus/cmd/nexus/node/reclaim"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/reserve"
)

// Release names the program, for other nodes and for clients.
type Release struct{ Version, Revision string }

// Node is a running node: its components, from the bottom up.
type Node struct {
	env     Environment
	release Release
	lock    *provision.DataLock
	self    *selfManaged // nil without cluster.secrets_dir
	machine *fsm.StateMachine
	raft    *raft.Node
	audit   *audit.Log               // nil if disabled
	spans   *sdktrace.TracerProvider // nil unless the node exports spans
	service *api.Service
	// peerService is service for the requests of other nodes, which may arrive while it is being made.
	peerService atomic.Pointer[api.Service]
	http        *rest.Server
	gateway     *rest.Gateway // nil if none is configured
	// boltListener is nil if Bolt is not served, and bolt until the service is open.
	boltListener net.Listener
	bolt         *bolt.Server
	rpc          *rpc.Server // nil if RPC is not served
	serving      sync.WaitGroup
	served       chan error // has room for the result of each frontend
	logger       *slog.Logger
	slow         *running.SlowLog

	// settings are those in effect. shared returns the part of them that is compared with other nodes, with the secrets that
	// were read at the start.
	settings atomic.Pointer[config.Config]
	shared   func(*config.Config) (members.Settings, error)
	// backupSecret is the secretDigest with which the backups were started. Only followHangups uses it.
	backupSecret [sha256.Size]byte
	// archiver and keeper are those that run, or nil.
	archiver atomic.Pointer[backup.Archiver]
	keeper   atomic.Pointer[autobackup.Keeper]

	space *reclaim.Space
	// disk is the file system of the data directory, whose calls watchdog times.
	disk     files.System
	watchdog *files.Watchdog
	eraser   *reclaim.Eraser // nil in a command that has opened a stopped node

	reserve       *reserve.Reserve
	journal       inspect.Journal
	probe         *health.Probe // nil without health.listen
	probeAddress  string
	observing     sync.WaitGroup
	stopObserving func()      // nil until the node is open
	started       atomic.Bool // all of the above is open
	certificates  sync.Mutex  // held while they are written and loaded
	stopUpkeep    func()      // nil unless it was started
}

// Run runs a node that has the process to itself, until the context ends or the node has been removed from its cluster. It
// reloads the node's settings on SIGHUP.
func (r Reloading) Run(ctx context.Context, c *config.Config, release Release, logger *slog.Logger) error {
	ctx, cancel := context.WithCancel(ctx)
	var collector sync.WaitGroup
	defer collector.Wait()
	defer cancel()
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	env := processEnvironment()
	env.Hangups = hangups
	env.Reloading = r
	n, err := Start(ctx, c, release, logger, env)
	if err != nil {
		return err
	}
	// Pacing begins after the start, which allocates heavily while it reads the log: that would raise the heap's target as requests do.
	collector.Go(func() { paceCollector(ctx) })
	collector.Go(func() { heapLimitsOf(memoryBudget(c), uint64(machineMemory())).follow(ctx) })
	select {
	case <-ctx.Done():
		n.logger.Info("node is stopping")
		defer n.logger.Info("node stopped")
		return n.close()
	case <-n.raft.Removed():
		n.logger.Warn("node is stopping: it was removed from the cluster, and its data directory cannot be used again", "node", c.Node.Name, "data", c.DataDir)
		return n.close()
	case err := <-n.served:
		return errors.Join(err, n.close())
	}
}

// Start opens a node and begins to serve. It does not wait for a leader. The context must last until the caller stops the node.
func Start(ctx context.Context, c *config.Config, release Release, logger *slog.Logger, env Environment) (*Node, error) {
	n, err := open(ctx, c, release, logger, env)
	if err != nil {
		return nil, explainStart(err, c)
	}
	n.observe(ctx, c)
	n.started.Store(true)
	n.startUpkeep(c, env.Reloading, env.Hangups)
	n.served = make(chan error, 3)
	n.serving.Go(func() { n.served <- n.http.Serve() })
	if n.rpc != nil {
		n.serving.Go(func() { n.served <- n.rpc.Serve() })
	}
	if n.bolt != nil {
		n.serving.Go(func() { n.served <- n.bolt.Serve() })
	}
	n.logger.Info("node started", "node", c.Node.Name, "http", n.http.Address(), "bolt", n.boltAddress(c), "peer", c.Peer.Listen, "health", n.probeAddress,
		"data", c.DataDir, "version", release.Version)
	return n, nil
}

// Components are the parts of a running node that tests examine. Those that are switched off are nil.
type Components struct {
	Reserve *reserve.Reserve
	Machine *fsm.StateMachine
	Raft    *raft.Node
	Audit   *audit.Log
	Service *api.Service
	HTTP    *rest.Server
	Bolt    *bolt.Server
	RPC     *rpc.Server
}

// Components returns the node's parts, which the node owns.
func (n *Node) Components() Components {
	return Components{n.reserve, n.machine, n.raft, n.audit, n.service, n.http, n.bolt, n.rpc}
}
