package api

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/audit/attribution"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/digest"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/expirer"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/tenancy"
)

// DefaultLockWait is the default of Config.LockWait.
const DefaultLockWait = lock.DefaultWait

// Config holds what the service depends on. All fields are required but Logger, Audit, Control, OAuth and those with a default.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	// Secret is the cluster's secret, from which the keys of bookmarks and transaction ids are derived.
	Secret    []byte
	ClusterID string
	// MaxStaleness is auth.max_staleness: how long a node without contact to the leader keeps authorizing and serving local
	// reads (R5).
	MaxStaleness time.Duration
	// TenantSettings are those of [compatibility], for tenants that are created without them.
	TenantSettings tenancy.Settings
	// DigestEvery and ScrubEvery are the intervals of digest comparisons and of the scrub (R18); 0 = the defaults of
	// api/cluster/digest.
	DigestEvery, ScrubEvery time.Duration
	// Queries limits the queries on this node; zero values stand for the defaults of api/txn/running.
	Queries running.Config
	// MessagesByPlan lets a tenant send requests as large as the memory of its queries, where the frontend has the default limit.
	MessagesByPlan bool
	// LockWait is transactions.lock_wait: how long a statement waits for locks; 0 = the default, negative = no locks are taken.
	LockWait time.Duration
	// Files says what LOAD CSV may read on this node; the zero value allows nothing but uploads.
	Files loadcsv.Settings
	// Audit records who did what; nil for none. Its owner closes it after the service.
	Audit *audit.Log
	// AuditHeadsEvery is how often the heads of the audit logs are written to the replicated log; 0 = 10 s.
	AuditHeadsEvery time.Duration
	// Control configures the control plane; nil for none.
	Control *control.Settings
	// OAuth says which access tokens are accepted; nil for none.
	OAuth *OAuthSettings
	// IssuerTransport reaches their issuer; nil for the network.
	IssuerTransport http.RoundTripper
	// AwaitJoin is cell.await_join: the cluster creates no tenant until it has joined as a cell.
	AwaitJoin bool
	// Settings are those that must be equal on all nodes; zero for none.
	Settings members.Settings
	// Host measures the system beneath the node; nil if nothing is known of it.
	Host func() health.Host
	// Renew stores renewed certificates of the node and its authority, and uses them; nil if it has none.
	Renew func(certificatePEM, authorityPEM []byte) error
	// SpendingDir is the directory of the spending files (api/admission/meter). It contains nothing else.
	SpendingDir string
	// Disk is the file system of SpendingDir.
	Disk    files.System
	Version string
	Logger  *slog.Logger
	// Tracer is nil if the node exports no spans.
	Tracer trace.Tracer
}

// Service implements everything that callers can ask for. It is safe for concurrent use. Close stops it.
type Service struct {
	*apierror.Explainer
	*members.Group
	*query.Engine

	machine     *fsm.StateMachine
	node        *raft.Node
	leader      *leader.Leader
	gate        *admission.Gate
	writeQueues *writequeue.Set
	txs         *tx.Table // of the term that this node leads
	reads       *tx.Table // held by connections, and have only read
	running     *running.Table
	views       *views.Cache
	messages    admission.SizePolicy
	digests     *digest.Keeper
	health      *health.Monitor
	control     *control.Plane  // nil if no hub is configured
	tokens      *oauth.Verifier // nil if OAuth is off
	ledger      *meter.Link
	audit       *audit.Log // nil if nothing is recorded
	version     string
	logger      *slog.Logger
	settings    tenancy.Settings
	frontends   []func() []Figure // the metrics of each frontend

	cells           *cells.Service
	databases       *databases.Admin
	records         *idempotency.Records
	expirer         *expirer.Expirer
	catalog         *plans.Catalog
	components      Components
	courier         *cells.Courier
	pipeline        *lifecycle.Pipeline
	recent          *running.Recent
	top             *health.Top
	txNumbers       *transaction.Numbers
	operations      operations
	residents       members.ResidentList
	auditHeadsEvery time.Duration
	authFailures    authFailures

	stop  func()
	owned sync.WaitGroup
}

// New returns the service, registers its calls, and follows leadership until Close.
func New(c Config) (*Service, error) {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Service{
		Explainer: apierror.NewExplainer(c.Logger), machine: c.Machine, node: c.Node, version: c.Version, logger: c.Logger, settings: c.TenantSettings,
		audit: c.Audit, auditHeadsEvery: cmp.Or(c.AuditHeadsEvery, headsEvery),
		txs: tx.NewTable(), reads: tx.NewTable(), running: running.NewTable(c.Queries), recent: new(running.Recent),
	}
	s.messages = admission.SizePolicy{Machine: c.Machine, Node: admission.SizeLimitOfNode(s.running.MemoryLimit()), ByPlan: c.MessagesByPlan}
	s.running.CountProcessorTime(s.recent)
	s.views = views.New(c.Machine, s.running)
	replaced := func(place fsm.Place, g *graph.Graph) uint64 {
		return fsm.PinnedVersion{Machine: c.Machine, Place: place, Graph: g}.Bytes()
	}
	s.txs.ChargeTo(s.running, replaced)
	s.reads.ChargeTo(s.running, replaced)
	s.reads.Open(tx.HereTerm)
	s.writeQueues = writequeue.New(writequeue.Config{Machine: c.Machine, Node: c.Node, Running: s.running, Logger: c.Logger, NowMs: c.Node.NowMs, LockWait: c.LockWait})
	s.leader = leader.New(c.Node, c.Machine, s.writeQueues.Term, attribution.NewRecorder(s.AuditTrail().recordEvent))
	if err := s.openParts(c); err != nil {
		return nil, err
	}
	s.AuditTrail().serveAuditLog()
	s.addOperations()
	s.cells.ServeAudit(s.AuditTrail().serveCellAudit)
	s.cells.Serve()
	s.followLeadership()
	return s, nil
}

// openParts creates the parts of the service, those without dependencies first.
func (s *Service) openParts(c Config) (err error) {
	sealer, err := bookmark.NewSealer(c.Secret, c.ClusterID)
	if err != nil {
		return err
	}
	if c.OAuth != nil {
		if s.tokens, err = oauth.NewVerifier(*c.OAuth, c.IssuerTransport, c.Logger); err != nil {
			return err
		}
	}
	s.ledger, err = meter.Connect(meter.LinkConfig{
		Dir: c.SpendingDir, Files: c.Disk, Cluster: c.ClusterID, Machine: c.Machine, Node: c.Node, Leader: s.leader, MaxStaleness: c.MaxStaleness, Logger: c.Logger,
		Draining: func() bool { return members.Draining(c.Node, c.Machine) }, Resident: s.changedResidents,
	})
	if err != nil {
		return err
	}
	s.catalog = plans.NewCatalog(c.Machine, s.leader.Command, c.Logger)
	s.cells = cells.New(cells.Config{
		Machine: c.Machine, Node: c.Node, Leader: s.leader, WriteQueues: s.writeQueues, Meter: s.ledger.Meter, Running: s.running, Hub: s.hubOfCells, Tokens: s.tokens,
		Plans: s.catalog, MaxStaleness: c.MaxStaleness, AwaitJoin: c.AwaitJoin, Version: c.Version, Explainer: s.Explainer, Logger: c.Logger,
	})
	if c.Control != nil {
		s.control, err = control.New(control.Config{
			Settings: *c.Control, Machine: c.Machine, Node: c.Node, Placer: s.cells.Placer, Screen: s.cells.Placer.ScreenKeys, Logger: c.Logger,
			DelayMove: s.running.Batched().Begin,
			Command:   tenants.WithSettings(s.leader.Command, c.TenantSettings),
		})
		if err != nil {
			return err
		}
	}
	s.digests = digest.New(digest.Config{
		Machine: c.Machine, Node: c.Node, Logger: c.Logger, Mark: s.mark, MarkPlaces: s.markPlaces,
		Every: c.DigestEvery, ScrubEvery: c.ScrubEvery,
	})
	s.gate = admission.New(admission.Config{
		Machine: c.Machine, Node: c.Node, Leader: s.leader, Meter: s.ledger.Meter, Control: s.control, Tokens: s.tokens,
		MaxStaleness: c.MaxStaleness, Explainer: s.Explainer,
	})
	s.running.BillTo(s.gate.CountTime)
	s.running.ExplainBy(func(cause error) error { return s.Explain(cause) })
	s.courier = cells.NewCourier(cells.CourierConfig{
		Log: c.Audit, Node: c.Node, Machine: c.Machine, Cells: s.cells, Requests: func() int64 { return s.Group.Requests() }, Record: s.AuditTrail().recordEvent, Logger: c.Logger,
	})
	s.Group = members.New(members.Config{
		Machine: c.Machine, Node: c.Node, Leader: s.leader, Gate: s.gate, Transactions: s.openTransactions, Unsettled: s.ledger.Meter.Unsettled, Logger: c.Logger,
		Renew: c.Renew, Record: s.AuditTrail().recordEvent, Settings: c.Settings, Hub: s.control, AuditPending: s.courier.Pending,
	})
	s.pipeline = lifecycle.New(s.gate, s.Group, s.AuditTrail(), s.recent, c.Tracer)
	s.top = health.NewTop(c.Machine, c.Node, s.gate, s.recent)
	s.txNumbers, err = transaction.NewNumbers(transaction.NumbersConfig{Node: c.Node, Leader: s.leader, Gate: s.gate, Txs: s.txs, Secret: c.Secret, ClusterID: c.ClusterID})
	if err != nil {
		return err
	}
	s.health = health.New(health.Config{
		Machine: c.Machine, Node: c.Node, Gate: s.gate, Digests: s.digests, Control: s.control, Audit: c.Audit, Host: c.Host, Logger: c.Logger,
		Group: s.Group, Cells: s.cells.Admin.Overview, Tokens: s.tokens,
	})
	s.records = idempotency.New(c.Machine, s.leader, s.Explainer)
	s.databases = databases.New(databases.Config{Machine: c.Machine, Node: c.Node, Leader: s.leader, Gate: s.gate, WriteQueues: s.writeQueues, Running: s.running})
	s.expirer = expirer.New(expirer.Config{
		Machine: c.Machine, Node: c.Node, Leader: s.leader, Gate: s.gate, WriteQueues: s.writeQueues, InUse: s.top.InUse, Record: s.AuditTrail().recordEvent, Logger: c.Logger,
	})
	s.Engine, err = query.New(query.Config{
		Machine: c.Machine, Node: c.Node, Leader: s.leader, Gate: s.gate, Group: s.Group, WriteQueues: s.writeQueues, Txs: s.txs, Reads: s.reads, Running: s.running,
		Sealer: sealer, Secret: c.Secret, ClusterID: c.ClusterID, MaxStaleness: c.MaxStaleness, Explainer: s.Explainer, Databases: s, Files: c.Files,
		Views: s.views, Commands: s.databases, Records: s.records, Stopping: s.pipeline.Stopping(), Tracer: c.Tracer,
	})
	return err
}

// Health returns what tells operators how the cluster is.
func (s *Service) Health() *health.Monitor { return s.health }

// Idempotency returns what runs a request at most once under its key.
func (s *Service) Idempotency() *idempotency.Records { return s.records }

// Top returns the rankings of tenants for operators.
func (s *Service) Top() *health.Top { return s.top }

// openTransactions returns how many transactions of several statements this node holds.
func (s *Service) openTransactions() int { return s.txs.Count() + s.reads.Count() }

// stopPatience is how long a stopping node waits for writes that are in the log. A majority needs less than that.
const stopPatience = time.Second

// Close stops what the service started and waits for it. The node and the machine must still be open. Writes that no
// majority settles in time end with an unknown outcome.
func (s *Service) Close() {
	patience := time.AfterFunc(stopPatience, s.machine.Watches().Close)
	defer patience.Stop()
	s.stop()
	s.writeQueues.Close()
	s.txs.Close()
	s.reads.Close()
	s.views.Close()
	s.owned.Wait()
	s.cells.Close()
	s.digests.Close()
	if s.control != nil {
		s.control.Close()
	}
	s.writeQueues.Wait()
	if err := s.ledger.Meter.Close(); err != nil {
		s.logger.Error("closing the usage file failed, usage may be lost", "error", err)
	}
}

// AbandonWritesWithoutLeader helps a node to stop while requests are in progress. Once no leader has been known for
// stopPatience, requests that wait for a majority end with an unknown outcome. It returns then, or when the context ends.
func (s *Service) AbandonWritesWithoutLeader(ctx context.Context) {
	if awaitNoLeader(ctx, s.node, stopPatience) {
		s.machine.Watches().Close()
	}
}

// Self returns this node's id, name and version.
func (s *Service) Self() (id, name, version string) {
	self := s.node.Self()
	return self.ID, self.Name, s.version
}
