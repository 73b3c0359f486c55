package transaction

import (
	"cmp"
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// AutoCommitter runs a query outside of any explicit transaction. Errors are *apierror.Error.
type AutoCommitter interface {
	Cypher(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error)
	// CheckCommand returns what Cypher would now return for a command on a database, and changes nothing.
	CheckCommand(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error)
}

// Config holds the dependencies of a Coordinator. All fields are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	Gate        *admission.Gate
	Group       *members.Group
	WriteQueues *writequeue.Set
	// Txs holds the transactions of the term that this node leads, and Reads the held transactions that have only read.
	Txs, Reads *tx.Table
	// IDs seals and opens transaction ids.
	IDs         *tx.Sealer
	Running     *running.Table
	Preparer    *statement.Preparer
	Consistency *statement.ConsistencyResolver
	Activity    *activity.Monitor
	Files       *loadcsv.Store
	Views       *views.Cache
	Explainer   *apierror.Explainer
	// AutoCommit runs those statements of a held transaction that commit by themselves or address the system database.
	AutoCommit AutoCommitter
	Records    *idempotency.Records
	// Tracer is nil if the node exports no spans.
	Tracer trace.Tracer
}

// Coordinator accepts the steps of explicit transactions from clients, and runs each on the node where its transaction lives. It
// is safe for concurrent use.
type Coordinator struct {
	node       *raft.Node
	leader     *leader.Leader
	gate       *admission.Gate
	ids        *tx.Sealer
	running    *running.Table
	preparer   *statement.Preparer
	explainer  *apierror.Explainer
	autoCommit AutoCommitter
	records    *idempotency.Records

	validator *validator
	host      *host
	client    *client
	outcomes  *resolver
	claims    *claims
	abandoned chan abandoned // drained by EndAbandoned
}

// New returns a coordinator and registers its peer methods. The caller must run EndAbandoned.
func New(c Config) *Coordinator {
	checks := &validator{machine: c.Machine, gate: c.Gate, ids: c.IDs, preparer: c.Preparer, consistency: c.Consistency}
	outcomes := &resolver{machine: c.Machine, leader: c.Leader, txs: c.Txs, consistency: c.Consistency}
	own := newClaims()
	local := &host{
		machine: c.Machine, node: c.Node, leader: c.Leader, group: c.Group, writeQueues: c.WriteQueues, ids: c.IDs, preparer: c.Preparer,
		consistency: c.Consistency, activity: c.Activity, outcomes: outcomes, txs: c.Txs, reads: c.Reads, views: c.Views,
		orphans: &orphans{self: c.Node.Self().ID, own: own, leader: c.Leader, txs: c.Txs, holders: map[string]*holder{}},
	}
	peers := &server{
		leader: c.Leader, gate: c.Gate, group: c.Group, ids: c.IDs, running: c.Running, files: c.Files, explainer: c.Explainer,
		validator: checks, host: local, tracer: c.Tracer,
	}
	c.Node.HandleStream(MethodTx, tenancy.PermissionPeerForward, peers.serve)
	c.Node.HandleCall(methodClaims, tenancy.PermissionPeerQuery, own.serve)
	return &Coordinator{
		node: c.Node, leader: c.Leader, gate: c.Gate, ids: c.IDs, preparer: c.Preparer, explainer: c.Explainer, autoCommit: c.AutoCommit,
		validator: checks, host: local, client: &client{machine: c.Machine, node: c.Node, outcomes: outcomes}, outcomes: outcomes,
		records: c.Records, running: c.Running, claims: own, abandoned: make(chan abandoned, maxAbandoned),
	}
}

// Begin begins a transaction on the leader. Errors are *apierror.Error.
func (c *Coordinator) Begin(ctx context.Context, p tenancy.Principal, spec TxSpec) (TxInfo, error) {
	if err := c.validator.checkBegin(p, &spec); err != nil {
		return TxInfo{}, c.explainer.Explain(err)
	}
	info, err := leader.Do(ctx, c.leader, func(term uint64) (TxInfo, error) {
		begun, err := c.host.begin(ctx, term, p, txStart{TxSpec: spec, at: time.Now()})
		return infoOf(begun), err
	}, func(node string, term uint64) (TxInfo, error) {
		return c.client.begin(ctx, node, term, p, spec)
	})
	if err != nil {
		return TxInfo{}, c.explainer.Explain(err)
	}
	return info, nil
}

// Cypher runs one statement in a transaction. The request must have no consistency or bookmark. A
// statement that fails leaves the transaction unchanged. Errors are *apierror.Error.
func (c *Coordinator) Cypher(ctx context.Context, id string, request statement.Request, sink statement.Sink) (statement.Summary, error) {
	query, err := c.validator.checkStatement(request)
	if err == nil && query.NeedsImplicitTransaction() {
		err = errNeedsImplicit
	} else if err == nil && query.InTransactions() {
		err = apierror.New(apierror.BadRequest, "A query that commits by itself, such as apoc.periodic.iterate or CREATE DATABASE, cannot run in an explicit transaction over HTTP: send it to /cypher")
	}
	if err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	opened, err := c.ids.OpenFor(request.Principal, id)
	if err != nil && c.outcomes.fromAnotherCell(request.Principal, id) {
		err = tx.ErrMoved
	}
	if err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	run := func(ctx context.Context, request statement.Request, sink statement.Sink) (statement.Summary, error) {
		return c.runCharged(ctx, request, query, func(request statement.Input) (statement.Summary, error) {
			return c.route(ctx, opened, query, request, sink)
		})
	}
	if request.IdempotencyKey == "" || !query.Writes() {
		return run(ctx, request, sink)
	}
	request.Route = "transaction " + id
	summary, err := statement.Once(ctx, c.records, request, sink, run)
	if err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	return summary, nil
}

// runCharged charges a statement, receives its uploads, calls run, and records the usage. Errors are *apierror.Error.
func (c *Coordinator) runCharged(ctx context.Context, given statement.Request, query *cypher.Query, run func(statement.Input) (statement.Summary, error)) (statement.Summary, error) {
	request := statement.Input{Request: given}
	started := time.Now()
	if err := c.preparer.AttachFiles(&request, query); err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	defer request.Files.Close()
	charging, cancel := c.gate.WithTimeLimit(ctx, request.Principal, cmp.Or(request.Since, started), request.Timeout)
	defer cancel()
	if err := c.gate.Charge(charging, request.Principal, query.BilledAsWrite(), request.Charge); err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	if request.Uploads != nil {
		if err := request.Files.Receive(ctx, request.Uploads); err != nil {
			return statement.Summary{}, c.explainer.Explain(err)
		}
		request.Uploads = nil
		request.Since = time.Now()
	}
	summary, err := run(request)
	if enough := (*statement.EnoughError)(nil); errors.As(err, &enough) && !query.Writes() { // another node served the read, and its summary was not received
		summary = statement.Summary{Node: c.node.Self().Name, Leader: c.leader.Name(), Rows: enough.Rows}
		err = nil
	}
	if err != nil {
		return statement.Summary{}, c.explainer.Explain(err)
	}
	c.gate.CountWork(request.Principal, summary.Rows, summary.Compute)
	summary.Elapsed, summary.Effect = time.Since(started), query.Effect()
	return summary, nil
}

// route runs a statement on the node where its transaction lives.
func (c *Coordinator) route(ctx context.Context, id tx.ID, query *cypher.Query, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	if id.Node == c.node.Self().ID {
		return c.host.execute(ctx, id, request, sink)
	}
	return c.client.execute(ctx, id, request, query.Writes(), sink)
}

// Commit commits a transaction. A repeated call returns the same result, marked as replayed (R14). arrivedMs is when the request
// arrived, in Unix milliseconds. Errors are *apierror.Error.
func (c *Coordinator) Commit(ctx context.Context, p tenancy.Principal, id string, arrivedMs int64) (TxCommit, error) {
	opened, err := c.validator.openID(p, id)
	if errors.Is(err, tx.ErrUnknown) && c.outcomes.fromAnotherCell(p, id) {
		commit, found, recordErr := c.outcomes.recordedCommit(ctx, p, tx.ID{Text: id})
		if found && recordErr == nil {
			return commit, nil
		}
		err = cmp.Or(recordErr, tx.ErrMoved)
	}
	if err != nil {
		return TxCommit{}, c.explainer.Explain(err)
	}
	commit, err := c.commit(ctx, p, opened, arrivedMs)
	if err != nil {
		return TxCommit{}, c.explainCommit(opened, err)
	}
	return commit, nil
}

// commit commits a transaction on the node where it lives.
func (c *Coordinator) commit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	arrivedMs = c.host.machine.Time().Arrival(arrivedMs, leader.NowMs())
	if id.Node == c.node.Self().ID {
		return c.host.commit(ctx, p, id, arrivedMs)
	}
	return c.client.commit(ctx, p, id, arrivedMs)
}

// explainCommit converts the error of a commit for the client. If the outcome is unknown but can still be determined, the hint
// says how.
func (c *Coordinator) explainCommit(id tx.ID, err error) *apierror.Error {
	refused := c.explainer.Explain(err)
	if refused.Code != apierror.UnknownOutcome || !id.Held && c.outcomes.recordExpired(id) {
		return refused
	}
	hinted := *refused
	hinted.Hint = "Send the same commit again, to any node: it is never applied twice, and the response reports the outcome"
	if id.Held {
		hinted.Hint = "The transaction may have been applied: check its changes before you retry it"
	}
	return &hinted
}

// Rollback rolls a transaction back. Errors are *apierror.Error.
func (c *Coordinator) Rollback(ctx context.Context, p tenancy.Principal, id string) error {
	opened, err := c.validator.openID(p, id)
	if err != nil {
		return c.explainer.Explain(err)
	}
	if opened.Node == c.node.Self().ID {
		err = c.host.rollback(ctx, p, opened)
	} else {
		err = c.client.rollback(ctx, p, opened)
	}
	if err != nil {
		return c.explainer.Explain(err)
	}
	return nil
}

// Conflicts returns how many transactions have failed on this node because data that they had read was changed.
func (c *Coordinator) Conflicts() uint64 { return c.host.conflicts.Load() }
