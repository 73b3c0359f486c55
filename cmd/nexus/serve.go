package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/damping"
	"github.com/hivellm/nexus/api/health"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/inspect"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/cmd/nexus/restore"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/tenancy"
)

// drainTimeout is how long a stopping node waits for running requests.
const drainTimeout = 10 * time.Second

func (p *program) serveCommand() *cobra.Command {
	var file string
	var join []string
	var skip []uint
	var stopWithInput bool
	command := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a node",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			settings, err := config.Load(file, os.LookupEnv, c.Flags())
			if err != nil {
				return err
			}
			if len(join) > 0 {
				settings.Cluster.Join, settings.Cluster.Bootstrap = join, false
			}
			settings.SkipEntries = indexesOf(skip)
			if len(skip) > 0 {
				if stopWithInput {
					return usage("--skip-entry and --stop-with-input both use standard input and cannot be combined")
				}
				if err := p.confirmSkip(c.Context(), settings.SkipEntries); err != nil {
					return err
				}
			}
			ctx := c.Context()
			if stopWithInput {
				ended, cancel := untilEOF(ctx, p.in)
				defer cancel()
				ctx = ended
			}
			return serve(ctx, settings, newLogger(p.notes, settings.Log))
		},
	}
	flags := command.Flags()
	flags.StringVar(&file, "config", "", "the node's configuration file")
	flags.StringSliceVar(&join, "join", nil, "peer addresses of a running cluster to join")
	flags.UintSliceVar(&skip, "skip-entry", nil, "skip this log entry, which no node can apply; needed on all nodes, asks for confirmation")
	flags.BoolVar(&stopWithInput, "stop-with-input", false, "stop when standard input ends")
	_ = flags.MarkHidden("stop-with-input")
	config.Flags(flags)
	return command
}

// untilEOF returns a context that ends when the stream does. Its goroutine reads until then: the stream is the
// process's standard input.
func untilEOF(ctx context.Context, in io.Reader) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, in) // an error also ends the context
		cancel()
	}()
	return ctx, cancel
}

func newLogger(out io.Writer, settings config.Log) *slog.Logger {
	var level slog.Level
	if err := level.UnmarshalText([]byte(settings.Level)); err != nil {
		level = slog.LevelInfo // cannot happen: the configuration was checked
	}
	options := &slog.HandlerOptions{Level: level}
	if settings.Format == "json" {
		return slog.New(slog.NewJSONHandler(out, options))
	}
	return slog.New(slog.NewTextHandler(out, options))
}

// node is a running node: its components, from the bottom up.
type node struct {
	lock    *provision.DataLock
	machine *fsm.Machine
	raft    *raft.Node
	audit   *audit.Log // nil if disabled
	service *api.Service
	http    *rest.Server
	// boltListener is nil if Bolt is not served, and bolt until the service is open.
	boltListener net.Listener
	bolt         *bolt.Server
	rpc          *rpc.Server // nil if RPC is not served
	logger       *slog.Logger

	reserve       *reserve.Reserve
	journal       inspect.Journal
	probe         *health.Probe // nil without health.listen
	observing     sync.WaitGroup
	stopObserving func()      // nil until the node is open
	started       atomic.Bool // all of the above is open
	certificates  sync.Mutex  // held while they are written and loaded
	stopUpkeep    func()      // nil unless it was started
}

// serve runs a node until the context ends or the node has been removed from its cluster. Only this file wires the
// packages together.
func serve(ctx context.Context, c *config.Config, logger *slog.Logger) error {
	ctx, cancel := context.WithCancel(ctx)
	var collector sync.WaitGroup
	defer collector.Wait()
	defer cancel()
	collector.Go(func() { paceCollector(ctx) })
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	n, err := open(ctx, c, logger)
	if err != nil {
		return explainStart(err, c)
	}
	n.observe(ctx, c)
	logger = n.logger
	served := make(chan error, 3)
	n.started.Store(true)
	n.startUpkeep(c, hangups)
	go func() { served <- n.http.Serve() }()
	if n.rpc != nil {
		go func() { served <- n.rpc.Serve() }()
	}
	if n.bolt != nil {
		go func() { served <- n.bolt.Serve() }()
	}
	logger.Info("node started", "node", c.Node.Name, "http", n.http.Address(), "bolt", n.boltAddress(c), "peer", c.Peer.Listen, "data", c.DataDir, "version", version)
	select {
	case <-ctx.Done():
		logger.Info("node is stopping")
		defer logger.Info("node stopped")
		return n.close()
	case <-n.raft.Removed():
		logger.Warn("node is stopping: it was removed from the cluster, and its data folder cannot be used again", "node", c.Node.Name, "data", c.DataDir)
		return n.close()
	case err := <-served:
		return errors.Join(err, n.close())
	}
}

// open opens all components. After an error, those that were opened are closed again.
func open(ctx context.Context, c *config.Config, logger *slog.Logger) (n *node, err error) {
	n = &node{}
	n.logger = n.journal.Beside(logger)
	if err := n.openProbe(c); err != nil {
		return n, err
	}
	if err = n.openService(ctx, c); err == nil {
		err = n.openDoors(ctx, c)
	}
	if err != nil {
		err = errors.Join(err, n.close())
	}
	return n, err
}

// openService opens everything below the HTTP server.
func (n *node) openService(ctx context.Context, c *config.Config) error {
	if err := checkMode(c); err != nil {
		return err
	}
	if err := joinByToken(ctx, c); err != nil {
		return err
	}
	files, err := readFiles(c)
	if err != nil {
		return err
	}
	if n.lock, err = provision.LockData(c.DataDir); err != nil {
		return err
	}
	if err := restore.FinishRecovery(c.DataDir); err != nil {
		return err
	}
	n.reserve, err = reserve.Keep(ctx, reserve.Config{Dir: c.DataDir, SizeBytes: uint64(c.DiskReserve), Space: disk.Space, Logger: n.logger})
	if err != nil {
		return err
	}
	fatal := func(index uint64, err error) {
		n.logger.Error("fatal error: the node cannot continue", "index", index, "error", err)
		os.Exit(refusal.ExitFailure)
	}
	budget := limitMemory(c, n.logger)
	if n.audit, err = openAudit(c, files.identity.NodeID, n.logger); err != nil {
		return err
	}
	if err := n.recordSkip(c.SkipEntries); err != nil {
		return err
	}
	n.machine, err = fsm.Open(fsm.Config{
		Dir: filepath.Join(c.DataDir, provision.FolderMachine), ClusterID: files.identity.ClusterID, Logger: n.logger, Fatal: fatal,
		MemoryBudgetBytes: budget, SkipEntries: c.SkipEntries,
		Store: fsm.StoreOptions{}.OnDiskFull(func() { n.reserve.Await() }),
	})
	if err != nil {
		return fmt.Errorf("open the state machine: %w", err)
	}
	go n.machine.Load()
	n.logger.Info("store opened", "store_index", n.machine.Applied())
	if err := n.listenBolt(c); err != nil {
		return err
	}
	settings := raftConfig(c, files, n.machine, n.logger)
	settings.BoltAddress = n.boltAddress(c)
	settings.Disk, settings.Revision = n.reserve, revision()
	if n.raft, err = raft.Open(ctx, settings, n.machine); err != nil {
		return err
	}
	n.machine.AwaitLoad()
	plane, err := controlSettings(c, n.logger)
	if err != nil {
		return err
	}
	n.service, err = api.New(api.Config{
		Control: plane,
		Renew: func(certificate, authority []byte) error {
			return n.loadCertificates(c, map[string][]byte{c.Peer.CertFile: certificate, c.Peer.CAFile: authority})
		},
		Machine: n.machine, Node: n.raft, Secret: files.secret, ClusterID: files.identity.ClusterID,
		Queries: queryLimits(budget, setProcs(), n.slowLog(c)), Audit: n.audit, Host: hostOf(c, budget),
		MaxStaleness: c.MaxStaleness, SpendingDir: filepath.Join(c.DataDir, provision.FolderSpending), Version: version, Logger: n.logger,
	})
	return err
}

// openDoors opens the servers for clients.
func (n *node) openDoors(ctx context.Context, c *config.Config) (err error) {
	settings := rest.Config{
		Service: n.service, Listen: c.HTTP.Listen, TLSCertFile: c.HTTP.TLSCertFile, TLSKeyFile: c.HTTP.TLSKeyFile,
		Insecure: c.HTTP.Insecure, MaxBodyBytes: c.HTTP.MaxBodyBytes, Agents: mcpHandler(n.service, c.Embedders, n.logger), Logger: n.logger, Damping: damping.New(),
		DebugFiles: func() (map[string][]byte, error) { return n.journal.Files(c) },
	}
	if c.Mode == config.ModeStandalone {
		if settings.Open, err = prepareStandalone(ctx, c, n.service); err != nil {
			return err
		}
	}
	if n.http, err = rest.New(settings); err != nil {
		return err
	}
	if err := n.http.Listen(); err != nil {
		return err
	}
	if err := n.openRPC(c, settings.Open, settings.Damping); err != nil {
		return err
	}
	return n.openBolt(c, settings.Open, settings.Damping)
}

// openAudit opens the node's audit log, which exists only in cluster mode.
func openAudit(c *config.Config, nodeID string, logger *slog.Logger) (*audit.Log, error) {
	if !c.Audit.Enabled || c.Mode != config.ModeCluster {
		return nil, nil
	}
	opened, err := audit.Open(audit.Config{
		Dir: filepath.Join(c.DataDir, auditFolder), NodeID: nodeID, Node: c.Node.Name,
		Segments: int(max(1, c.Audit.MaxBytes/audit.DefaultSegmentBytes)), Logger: logger,
	})
	if err != nil {
		return nil, fmt.Errorf("open the audit log: %w", err)
	}
	return opened, nil
}

// close closes all components from the top down. It may be called once, also on a node that is only partly open.
func (n *node) close() error {
	faults := []error{n.closeObservers()}
	n.closeDoors()
	if n.stopUpkeep != nil {
		n.stopUpkeep()
	}
	if n.service != nil {
		n.transferLeadership()
		n.service.Close()
	}
	if n.audit != nil {
		faults = append(faults, n.audit.Close())
	}
	if n.raft != nil {
		faults = append(faults, n.raft.Close())
	}
	if n.machine != nil {
		faults = append(faults, n.machine.Close())
	}
	if n.probe != nil {
		faults = append(faults, n.probe.Close())
	}
	if n.lock != nil {
		faults = append(faults, n.lock.Release())
	}
	return errors.Join(faults...)
}

// closeDoors stops accepting requests and waits for running ones, except for writes whose outcome cannot become known.
func (n *node) closeDoors() {
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	var doors, others sync.WaitGroup
	if n.http != nil {
		others.Go(func() { n.service.LetGo(ctx) })
		doors.Go(func() {
			if err := n.http.Shutdown(ctx); err != nil {
				n.logger.Warn("running requests were interrupted", "error", err)
			}
		})
	}
	doors.Go(func() { n.closeBolt(ctx) })
	doors.Go(func() { n.closeRPC(ctx) })
	doors.Wait()
	cancel()
	others.Wait()
}

// transferTimeout is how long a stopping leader tries to transfer leadership.
const transferTimeout = time.Second

// transferLeadership avoids an election when the leader stops. If it fails, there will be an election.
func (n *node) transferLeadership() {
	if _, leading := n.raft.Leadership(); !leading {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), transferTimeout)
	defer cancel()
	if err := n.raft.TransferLeadership(ctx, ""); err != nil {
		n.logger.Debug("leadership was not transferred", "error", err)
	}
}

// nodeFiles are the contents of the files from "cluster init".
type nodeFiles struct {
	identity  peer.Identity
	secret    []byte
	gossipKey []byte
	// operator is nil if its file is missing; such a node never bootstraps a cluster.
	operator *tenancy.KeyRecord
}

func readFiles(c *config.Config) (files nodeFiles, err error) {
	if c.Mode == config.ModeStandalone {
		return standaloneFiles(c)
	}
	if files.identity, err = peer.LoadIdentity(c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile); err != nil {
		return files, err
	}
	id, err := provision.ReadNodeID(c.DataDir)
	if err != nil {
		return files, err
	}
	if id != "" && id != files.identity.NodeID {
		return files, fmt.Errorf("%s belongs to node %s, but %s is the certificate of node %s: restore the node's own files",
			filepath.Join(c.DataDir, provision.FileNodeID), id, c.Peer.CertFile, files.identity.NodeID)
	}
	if files.secret, err = provision.ReadSecret(c.Cluster.SecretFile); err != nil {
		return files, err
	}
	if c.Gossip.KeyFile != "" {
		if files.gossipKey, err = provision.ReadSecret(c.Gossip.KeyFile); err != nil {
			return files, err
		}
	}
	files.operator, err = provision.ReadOperator(c.DataDir)
	return files, err
}

func raftConfig(c *config.Config, files nodeFiles, machine *fsm.Machine, logger *slog.Logger) raft.Config {
	made := raft.Config{
		NodeID: files.identity.NodeID, Name: c.Node.Name, ClusterID: files.identity.ClusterID, DataDir: c.DataDir,
		PeerListen: c.Peer.Listen, PeerAdvertise: c.Peer.Advertise, HTTPAddress: c.HTTP.Listen, TLS: files.identity,
		GossipListen: c.Gossip.Listen, GossipKey: files.gossipKey, ClusterSecret: files.secret,
		Bootstrap: c.Cluster.Bootstrap && files.operator != nil, Peers: c.Cluster.Peers, Join: c.Cluster.Join,
		TimeoutFactor: c.TimeoutFactor, NoReadLease: !c.ReadLease,
		ResidentBytes: machine.ResidentBytes, Snapshots: machine.Snapshots(), BeforeStart: machine.BeforeStart, Pack: fsm.Pack,
		TermStart: func(term uint64) []byte {
			return mustEncode(&fsm.TermStart{Header: systemHeader(term), NodeID: files.identity.NodeID})
		},
		MaxRequestBytes: max(peer.DefaultMaxRequestBytes, peerEncodingFactor*c.HTTP.MaxBodyBytes),
		Logger:          logger, Version: version, Level: fsm.FeatureLevel,
	}
	if files.operator != nil {
		made.ClusterInit = func(term uint64, level uint32) []byte {
			header := systemHeader(term)
			operator := *files.operator
			operator.CreatedAtMs = header.TimeMs
			return mustEncode(&fsm.ClusterInit{
				Header: header, ClusterID: files.identity.ClusterID, OperatorKey: operator, FeatureLevel: level,
			})
		}
	}
	return made
}

// peerEncodingFactor is how much larger a request may be between nodes than over HTTP: "9e9," becomes nine bytes.
const peerEncodingFactor = 3

func systemHeader(term uint64) fsm.Header {
	return fsm.Header{Term: term, TimeMs: time.Now().UnixMilli()}
}

// mustEncode encodes a command that the node itself creates. An error is a bug.
func mustEncode(command fsm.Command) []byte {
	encoded, err := fsm.Encode(command)
	if err != nil {
		panic(fmt.Sprintf("encode a system command: %v", err))
	}
	return encoded
}
