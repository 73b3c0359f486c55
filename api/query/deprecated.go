package query

import (
	"context"
	"io"

	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/tenancy"
)

// BeginTx begins a transaction on the leader.
//
// Deprecated: use Transactions().Begin.
func (e *Engine) BeginTx(ctx context.Context, p tenancy.Principal, spec TxSpec) (TxInfo, error) {
	return e.transactions.Begin(ctx, p, spec)
}

// TxCypher runs one statement in a transaction.
//
// Deprecated: use Transactions().Cypher.
func (e *Engine) TxCypher(ctx context.Context, id string, request Request, sink Sink) (Summary, error) {
	return e.transactions.Cypher(ctx, id, request, sink)
}

// CommitTx commits a transaction.
//
// Deprecated: use Transactions().Commit.
func (e *Engine) CommitTx(ctx context.Context, p tenancy.Principal, id string, arrivedMs int64) (TxCommit, error) {
	return e.transactions.Commit(ctx, p, id, arrivedMs)
}

// RollbackTx rolls a transaction back.
//
// Deprecated: use Transactions().Rollback.
func (e *Engine) RollbackTx(ctx context.Context, p tenancy.Principal, id string) error {
	return e.transactions.Rollback(ctx, p, id)
}

// Hold begins a transaction for a connection.
//
// Deprecated: use Transactions().Hold.
func (e *Engine) Hold(ctx context.Context, p tenancy.Principal, spec TxSpec) (*HeldTx, error) {
	return e.transactions.Hold(ctx, p, spec)
}

// EndAbandoned sends the queued rollbacks of held transactions until ctx ends.
//
// Deprecated: use Transactions().EndAbandoned.
func (e *Engine) EndAbandoned(ctx context.Context) {
	e.transactions.EndAbandoned(ctx)
}

// Watch cancels queries whose authorization has ended, until ctx ends.
//
// Deprecated: use Activity().Watch.
func (e *Engine) Watch(ctx context.Context) {
	e.activity.Watch(ctx)
}

// RunningQueries lists the queries in progress on all nodes.
//
// Deprecated: use Activity().List.
func (e *Engine) RunningQueries(ctx context.Context, p tenancy.Principal) (list []RunningQuery, missing []string, err error) {
	return e.activity.List(ctx, p)
}

// RunningQuery returns one query in progress.
//
// Deprecated: use Activity().Get.
func (e *Engine) RunningQuery(ctx context.Context, p tenancy.Principal, id string) (RunningQuery, error) {
	return e.activity.Get(ctx, p, id)
}

// KillQuery cancels a query on any node.
//
// Deprecated: use Activity().Kill.
func (e *Engine) KillQuery(ctx context.Context, p tenancy.Principal, id string) error {
	return e.activity.Kill(ctx, p, id)
}

// CheckImport returns an error if an import would exceed a quota.
//
// Deprecated: use Transfers().CheckImport.
func (e *Engine) CheckImport(ctx context.Context, t Transfer, growth tenancy.Usage) (identity string, err error) {
	return e.transfers.CheckImport(ctx, t, growth)
}

// ImportStep writes a step that the client has built.
//
// Deprecated: use Transfers().ImportStep.
func (e *Engine) ImportStep(ctx context.Context, t Transfer, s step.Step) (step.Receipt, error) {
	return e.transfers.ImportStep(ctx, t, s)
}

// Ingest imports files.
//
// Deprecated: use Transfers().Ingest.
func (e *Engine) Ingest(ctx context.Context, t Transfer, in Ingestion) (transfer.Report, error) {
	return e.transfers.Ingest(ctx, t, in)
}

// Export writes a database to out.
//
// Deprecated: use Transfers().Export.
func (e *Engine) Export(ctx context.Context, t Transfer, what export.Export, out io.Writer) (uint64, error) {
	return e.transfers.Export(ctx, t, what, out)
}
