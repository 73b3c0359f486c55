package query

import (
	"cmp"
	"context"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/migrate"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what an engine depends on. All fields are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	Gate        *admission.Gate
	Group       *members.Group
	WriteQueues *writequeue.Set
	Txs         *tx.Table // transactions of the term that this node leads
	Reads       *tx.Table // held transactions that have only read, on this node
	Running     *running.Table
	Views       *views.Cache
	Sealer      *bookmark.Sealer
	// Secret and ClusterID are the cluster's; transaction ids are sealed with both.
	Secret    []byte
	ClusterID string
	// MaxStaleness is auth.max_staleness: the greatest age of a local read (R5).
	MaxStaleness time.Duration
	Explainer    *apierror.Explainer
	Databases    Databases
	// Commands runs copies, and the database commands that have an idempotency key.
	Commands *databases.Admin
	// Records keeps the idempotency keys of writes whose commands cannot carry them.
	Records *idempotency.Records
	// Tracer is nil if the node exports no spans.
	Tracer trace.Tracer
	// Files says what LOAD CSV may read; the zero value is valid.
	Files loadcsv.Settings
	// Stopping is the node's stop; nil if nothing stops it in order.
	Stopping *running.StopStages
}

// Databases creates and drops databases. Errors are *apierror.Error.
type Databases interface {
	AddDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error
	DropDatabase(ctx context.Context, p tenancy.Principal, name string, charged *admission.Charge) error
}

// Engine runs auto-commit queries, and gives access to transactions, transfers and running queries. It is safe for concurrent use.
type Engine struct {
	*apierror.Explainer
	machine      *fsm.StateMachine
	node         *raft.Node
	leader       *leader.Leader
	gate         *admission.Gate
	group        *members.Group
	writeQueues  *writequeue.Set
	running      *running.Table
	views        *views.Cache
	databases    Databases
	commands     *databases.Admin
	records      *idempotency.Records
	tracer       trace.Tracer
	maxStaleness time.Duration
	stopping     *running.StopStages
	remoteWrites *remoteWrites

	preparer     *statement.Preparer
	consistency  *statement.ConsistencyResolver
	files        *loadcsv.Store
	steps        *bulk.StepWriter
	activity     *activity.Monitor
	transactions *transaction.Coordinator
	transfers    *bulk.Transfers
	migrations   *Migrations
}

// New returns an engine and registers its peer methods. The caller must run Activity().Watch and Transactions().EndAbandoned.
func New(c Config) (*Engine, error) {
	ids, err := tx.NewSealer(c.Secret, c.ClusterID)
	if err != nil {
		return nil, err
	}
	files, err := loadcsv.NewStore(loadcsv.Config{Settings: c.Files, Node: c.Node, Gate: c.Gate, Running: c.Running, Explainer: c.Explainer})
	if err != nil {
		return nil, err
	}
	e := &Engine{
		Explainer: c.Explainer, machine: c.Machine, node: c.Node, leader: c.Leader, gate: c.Gate, group: c.Group, writeQueues: c.WriteQueues,
		running: c.Running, views: c.Views, databases: c.Databases, commands: c.Commands, records: c.Records, tracer: c.Tracer, maxStaleness: c.MaxStaleness, files: files, stopping: cmp.Or(c.Stopping, running.NewStopStages()),
		consistency: statement.NewConsistencyResolver(c.Machine, c.Node, c.Leader, c.Sealer),
	}
	e.activity = activity.New(activity.Config{
		Machine: c.Machine, Node: c.Node, Gate: c.Gate, Running: c.Running, Txs: c.Txs, Explainer: c.Explainer, Secret: c.Secret,
	})
	e.preparer = statement.NewPreparer(statement.Config{
		Machine: c.Machine, Node: c.Node, Leader: c.Leader, Gate: c.Gate, Running: c.Running, Activity: e.activity, Files: files, Views: c.Views,
	})
	e.steps = bulk.NewStepWriter(c.Machine, c.WriteQueues, e.preparer)
	e.transfers = bulk.New(bulk.Config{
		Machine: c.Machine, Gate: c.Gate, Running: c.Running, Activity: e.activity, Preparer: e.preparer, Explainer: c.Explainer,
		Query: e.Cypher, Write: e.write,
	})
	e.migrations = migrate.New(migrate.Config{Machine: c.Machine, Gate: c.Gate, Preparer: e.preparer, Query: e.cypher})
	e.transactions = transaction.New(transaction.Config{
		Machine: c.Machine, Node: c.Node, Leader: c.Leader, Gate: c.Gate, Group: c.Group, WriteQueues: c.WriteQueues, Txs: c.Txs, Reads: c.Reads,
		IDs: ids, Running: c.Running, Preparer: e.preparer, Consistency: e.consistency, Activity: e.activity, Files: files,
		Explainer: c.Explainer, AutoCommit: e, Records: c.Records, Tracer: c.Tracer, Views: c.Views,
	})
	e.remoteWrites = &remoteWrites{}
	c.Node.HandleStream(MethodCypher, tenancy.PermissionPeerForward, e.serveCypher)
	c.Node.HandleCall(methodWithdraw, tenancy.PermissionPeerForward, e.remoteWrites.serveWithdraw)
	return e, nil
}

// Transactions returns the component that runs explicit transactions.
func (e *Engine) Transactions() *transaction.Coordinator { return e.transactions }

// Transfers returns the component that runs imports and exports.
func (e *Engine) Transfers() *bulk.Transfers { return e.transfers }

// Activity returns the component that lists and kills the queries in progress.
func (e *Engine) Activity() *activity.Monitor { return e.activity }

// Plans returns the number of prepared queries in the cache.
func (e *Engine) Plans() int { return e.preparer.CachedPlans() }

// Load starts to account for the memory and processor time that a request uses outside of its query. The caller must release it.
func (e *Engine) Load(ctx context.Context, p tenancy.Principal) *running.Load {
	return e.running.Load(ctx, running.RequestOf(p))
}
