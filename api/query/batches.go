package query

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/peer"
)

// batches commits the writes of a query with CALL { … } IN TRANSACTIONS. Each batch is a separate write in the write queue. The outer
// query reads one version, and runs on the leader from start to finish.
type batches struct {
	engine *Engine
	ctx    context.Context
	run    *statement.Run
	term   uint64
	// newest is the version after the last batch, and index is its log index.
	newest fsm.Pinned
	index  uint64
	count  uint64 // batches committed
}

// writeInBatches runs a query with CALL { … } IN TRANSACTIONS on this node, which leads term.
func (e *Engine) writeInBatches(ctx context.Context, r *statement.Run, term uint64, sink statement.Sink) (statement.Summary, error) {
	end, ok := e.running.Batched().Begin(r.Input.Principal.Tenant())
	if !ok {
		return statement.Summary{}, fsm.ErrTenantMoving
	}
	defer end()
	index, err := e.leader.Confirm(ctx, term)
	if err != nil {
		return statement.Summary{}, err
	}
	if err := e.node.WaitApplied(ctx, index); err != nil {
		return statement.Summary{}, err
	}
	if err := r.ResolveAgain(); err != nil {
		return statement.Summary{}, err
	}
	place := r.Place()
	base, err := e.machine.Writable(ctx, place.Tenant, place.Database, graph.NeedConstraints)
	if err != nil {
		return statement.Summary{}, err
	}
	defer base.Release()
	b := &batches{engine: e, ctx: ctx, run: r, term: term, index: max(index, base.Index)}
	defer func() { b.newest.Release() }()
	rows := writequeue.NewRowBuffer(new(r.Encoder()).AppendRow, r.Options.Limits.MaxMemoryBytes, r.Running.ReserveOutput)
	summary, err := cypher.Transact(ctx, r.Query, base.Graph, r.Options, b, rows)
	if err != nil {
		return statement.Summary{}, b.after(r.EndCause(ctx, err))
	}
	result := rows.Result()
	result.Summary = summary
	result.Index = b.index
	delivered, err := e.deliver(r, result, sink)
	if err != nil {
		return statement.Summary{}, b.after(err)
	}
	return delivered, nil
}

// Commit implements cypher.Transactions.
func (b *batches) Commit(write func(d *graph.Draft) error) (name string, g *graph.Graph, err error) {
	id := leader.NewRequestID()
	name = hex.EncodeToString(id[:])
	b.run.Running.Set(running.Waiting)
	result, err := b.engine.runInWriteQueue(b.ctx, b.run, b.term, &writequeue.Job{
		Draft: func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
			return cypher.Summary{}, write(draft)
		},
		Options: cypher.Options{Pacer: b.run.Running}, Request: id, Wrote: b.run.Running.Wrote, NewIDs: true, Patience: forward.OutcomeWait, Waiter: b.engine.transactions.WaiterOf(b.run), Origin: b.run.Origin,
	})
	if err != nil {
		return name, nil, b.failed(err)
	}
	b.count++
	b.index = result.Index
	place := b.run.Place()
	newest, err := b.engine.machine.Pin(context.WithoutCancel(b.ctx), place.Tenant, place.Database) // it is in memory
	if err != nil {
		return name, nil, err
	}
	b.newest.Release()
	b.newest = newest
	return name, newest.Graph, nil
}

// batchCodes are the codes of errors that affect only one batch, so that the next one may still be written.
var batchCodes = []apierror.Code{
	apierror.QuerySyntax, apierror.QuerySemantic, apierror.QueryType, apierror.ConstraintViolation, apierror.AlreadyExists, apierror.StorageQuotaExceeded,
}

func (b *batches) failed(err error) error {
	if !slices.Contains(batchCodes, apierror.CodeOf(err)) {
		return err
	}
	return &cypher.BatchError{Cause: err, Message: b.engine.Explain(err).Detail}
}

// after adds the number of committed batches to an error. If there are none, the query had no effect and may be retried.
func (b *batches) after(err error) error {
	if b.count == 0 {
		return err
	}
	return b.engine.Explain(err).AfterBatches(b.count)
}

// forwardBatches sends a query with CALL { … } IN TRANSACTIONS to the leader. If the response is lost, the number of committed
// batches is unknown.
func (e *Engine) forwardBatches(ctx context.Context, r *statement.Run, id command.RequestID, node string, term uint64, sink statement.Sink) (statement.Summary, error) {
	request, err := encodeHop(ctx, r, id, term)
	if err != nil {
		return statement.Summary{}, fmt.Errorf("encode a forwarded write: %w", err)
	}
	defer awaitLeader(r.Running)()
	guarded := &forward.GuardedSink{Sink: sink}
	ctx, giveUp := e.withResponseGrace(ctx, node, id, guarded)
	defer giveUp()
	ctx, release := forward.WhileTermLasts(ctx, e.machine, term, guarded.Abandon)
	defer release()
	end, err := forward.Do(ctx, e.node, node, MethodCypher, request, guarded, r.Input.Load.Grow)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		return statement.Summary{}, forward.RemoteError(err)
	case errors.Is(err, peer.ErrNotTaken):
		return statement.Summary{}, leader.ErrNotTaken
	}
	return statement.Summary{}, fmt.Errorf("%w: %w", leader.ErrUnknownOutcome, err)
}
