package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"syscall"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node/reclaim"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/reserve"
)

// newNode returns a node with what every component may rely on. Nothing is open yet.
func newNode(c *config.Config, env Environment, logger *slog.Logger) *Node {
	n := &Node{env: env, logger: logger}
	n.settings.Store(c)
	return n
}

// open opens all components. After an error, those that were opened are closed again.
func open(ctx context.Context, c *config.Config, release Release, logger *slog.Logger, env Environment) (n *Node, err error) {
	n = newNode(c, env, logger)
	n.release, n.logger = release, n.journal.Beside(logger)
	if err := checkBackups(c.Backup); err != nil {
		return n, err
	}
	if err := n.openProbe(c); err != nil {
		return n, err
	}
	if err = n.openService(ctx, c); err == nil {
		err = n.openFrontends(ctx, c)
	}
	if err != nil {
		return n, errors.Join(err, n.close())
	}
	n.startSelfManagement(c)
	return n, nil
}

// openFolder takes the data directory and reads the files that say who the node is.
func (n *Node) openFolder(ctx context.Context, c *config.Config) (files nodeFiles, err error) {
	if err := checkMode(c); err != nil {
		return files, err
	}
	if err := joinByToken(ctx, c); err != nil {
		return files, err
	}
	if c.Cluster.SecretsDir != "" {
		files, err = n.provisionSelf(c)
	} else if files, err = readFiles(c); err == nil {
		n.lock, err = provision.LockData(c.DataDir)
	}
	if err != nil {
		return files, err
	}
	if err := restore.FinishRecovery(c.DataDir); err != nil {
		return files, err
	}
	n.watchDisk(c)
	n.reserve, err = reserve.Keep(ctx, reserve.Config{Dir: c.DataDir, SizeBytes: uint64(c.DiskReserve), Files: n.disk, Logger: n.logger})
	return files, err
}

// openService opens everything below the HTTP server.
func (n *Node) openService(ctx context.Context, c *config.Config) error {
	files, err := n.openFolder(ctx, c)
	if err != nil {
		return err
	}
	n.space = reclaim.NewSpace(n.reserve, n.logger)
	waiter := n.diskWaiter(ctx, c.DataDir)
	storeOptions := n.prepareStore(c, waiter)
	fatal := func(index uint64, err error) {
		if waiter.command != nil { // it has no log
			waiter.command.Fail(fmt.Errorf("the node in %s cannot continue at index %d: %w", c.DataDir, index, err))
		}
		n.logger.Error("fatal error: the node cannot continue", "index", index, "error", err)
		n.env.Exit(apierror.ExitFailure)
	}
	budget := memoryBudget(c)
	n.env.LimitMemory(budget, n.logger)
	storeOptions = sizedStore(storeOptions, n.env.Processors(), uint64(budget), n.reserve.SizeBytes())
	records := audit.Config{NodeID: files.identity.NodeID, Files: n.disk, Disk: n.reserve, Logger: n.logger}
	if n.audit, err = openAudit(c, records, n.env.Overrides.Audit); err != nil {
		return err
	}
	if err := n.recordSkip(c.SkipEntries); err != nil {
		return err
	}
	var cache fsm.CacheOptions
	if waiter.command == nil { // a command that opens a stopped node checks its records, and leaves no images behind
		cache = fsm.CacheOptions{Dir: filepath.Join(c.DataDir, provision.FolderCache), Files: n.disk, SpareBytes: n.reserve.SpareBytes}
	}
	n.machine, err = fsm.Open(overridden(fsm.Config{
		Dir: filepath.Join(c.DataDir, provision.FolderMachine), ClusterID: files.identity.ClusterID, Logger: n.logger, Fatal: fatal,
		MemoryBudgetBytes: budget, SkipEntries: c.SkipEntries, Cache: cache, Store: storeOptions,
	}, n.env.Overrides.Machine))
	if err != nil {
		return fmt.Errorf("open the state machine: %w", err)
	}
	if waiter.command == nil {
		n.openEraser(c)
	}
	go n.machine.Load()
	n.logger.Info("store opened", "store_index", n.machine.Applied())
	if err := n.listenBolt(c); err != nil {
		return err
	}
	settings := n.raftConfig(c, files)
	settings.BoltAddress = n.boltAddress(c)
	settings.Disk = waiter
	settings.Version = n.release.Version
	settings.Revision = n.release.Revision
	if err := n.openRaft(ctx, c, overridden(settings, n.env.Overrides.Raft)); err != nil {
		return err
	}
	n.machine.AwaitLoad()
	if c.Cluster.Bootstrap && files.operator == nil && n.machine.ClusterID() == "" {
		n.logger.Warn("this node cannot create a cluster: a file from nexus cluster init is neither in data_dir nor beside cluster.secret_file",
			"file", provision.FileOperatorHash)
	}
	secrets, err := readHubSecrets(c.HiveHub)
	if err != nil {
		return err
	}
	n.shared = func(c *config.Config) (members.Settings, error) { return sharedSettings(c, secrets, files.secret) }
	shared, err := n.shared(c)
	if err != nil {
		return err
	}
	if n.gateway, err = hubGateway(c.HiveHub, secrets); err != nil {
		return err
	}
	plane, err := controlSettings(c.HiveHub, secrets, n.env.Hub, n.logger)
	if err != nil {
		return err
	}
	var tracer trace.Tracer
	if n.spans = startTelemetry(c.Node.Name, n.release.Version, n.logger); n.spans != nil {
		tracer = n.spans.Tracer(phase.Scope)
	}
	loads := c.LoadCSV
	loads.TempDir = c.DataDir
	n.service, err = api.New(overridden(api.Config{
		Control: plane, OAuth: c.OAuthSettings(), Settings: shared, Files: loads, AwaitJoin: c.AwaitJoin, MessagesByPlan: !c.HTTP.MaxBodyBytesGiven,
		Renew: func(certificate, authority []byte) error {
			return n.loadCertificates(c, map[string][]byte{c.Peer.CertFile: certificate, c.Peer.CAFile: authority})
		},
		Machine: n.machine, Node: n.raft, Secret: files.secret, ClusterID: files.identity.ClusterID,
		Queries: queryLimits(budget, n.env.Processors(), n.slowLog(c)), Audit: n.audit, Host: hostOf(c, files, budget),
		TenantSettings: c.TenantSettings(), LockWait: c.LockWait, MaxStaleness: c.MaxStaleness, SpendingDir: filepath.Join(c.DataDir, provision.FolderSpending), Disk: n.disk,
		Version: n.release.Version, Logger: n.logger, Tracer: tracer,
	}, n.env.Overrides.Service))
	n.peerService.Store(n.service)
	return err
}

// openFrontends opens the servers for clients.
func (n *Node) openFrontends(ctx context.Context, c *config.Config) (err error) {
	settings := rest.Config{
		Service: n.service, Listen: c.HTTP.Listen, TLSCertFile: c.HTTP.TLSCertFile, TLSKeyFile: c.HTTP.TLSKeyFile,
		Insecure: c.HTTP.Insecure, MaxBodyBytes: c.HTTP.MaxBodyBytes, Agents: n.mcpHandler(c.Embedders), Logger: n.logger, Damping: socket.NewDamping(),
		DebugFiles: func() (map[string][]byte, error) { return n.journal.Files(n.settings.Load()) },
		Gateway:    n.gateway, OpenPort: n.env.Listen, Descriptors: descriptorShare{n, httpEighths},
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

// explainStart adds advice to an error that prevents a node from starting.
func explainStart(err error, c *config.Config) error {
	advice := ""
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		advice = fmt.Sprintf("the disk of %s is full: free some space and start again; no acknowledged write is lost", c.DataDir)
	case errors.Is(err, syscall.EADDRINUSE):
		advice = "another process uses this address: stop it, or configure other ports in " + c.File()
	case errors.Is(err, fs.ErrPermission):
		advice = "the process has no permission for this file: start it as the files' owner"
	case errors.Is(err, fs.ErrNotExist) && c.Cluster.SecretsDir != "":
		advice = "a file is missing: \"nexus cluster secrets\" creates those of cluster.secrets_dir"
	case errors.Is(err, fs.ErrNotExist):
		advice = "a file is missing: copy the node's complete directory, as \"nexus cluster init\" created it"
	default:
		return err
	}
	return fmt.Errorf("%w\n  %s", err, advice)
}
