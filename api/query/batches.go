package query

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/forward"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/peer"
)

// batches commits what a query with CALL { … } IN TRANSACTIONS writes: each batch is a write of its own in the lane. The rows
// come from one version, and the query runs on the leader from its beginning to its end.
type batches struct {
	engine *Engine
	ctx    context.Context
	run    *run
	term   uint64
	// newest is the version after the last batch, and index its bookmark's.
	newest fsm.Pinned
	index  uint64
	count  uint64 // of the batches that were committed
}

// batchPatience is how long the outcome of a batch is waited for once the query's time is over. A node that has forwarded the
// query waits for answerGrace.
const batchPatience = answerGrace / 2

// writeInBatches runs a query with CALL { … } IN TRANSACTIONS on this node, which leads term.
func (e *Engine) writeInBatches(ctx context.Context, r *run, term uint64, sink Sink) (Summary, error) {
	index, err := e.leader.Confirm(ctx, term)
	if err != nil {
		return Summary{}, err
	}
	if err := e.node.WaitApplied(ctx, index); err != nil {
		return Summary{}, err
	}
	place := r.place()
	base, err := e.machine.Writable(ctx, place.Tenant, place.Database, graph.NeedConstraints)
	if err != nil {
		return Summary{}, err
	}
	defer base.Release()
	b := &batches{engine: e, ctx: ctx, run: r, term: term, index: max(index, base.Index)}
	defer func() { b.newest.Release() }()
	rows, began := lane.NewHeld(r.request.Format.AppendRow, r.options.Limits.MaxMemoryBytes), time.Now()
	summary, err := cypher.Transact(ctx, r.query, base.Graph, r.options, b, rows)
	if err != nil {
		return Summary{}, b.after(r.endCause(ctx, err))
	}
	result := rows.Result()
	result.Summary, result.Index, result.Compute = summary, b.index, time.Since(began)
	delivered, err := e.deliver(r, result, sink)
	if err != nil {
		return Summary{}, b.after(err)
	}
	return delivered, nil
}

// Commit implements cypher.Transactions.
func (b *batches) Commit(write func(d *graph.Draft) error) (name string, g *graph.Graph, err error) {
	id := leader.NewRequestID()
	name = hex.EncodeToString(id[:])
	b.run.running.Set(running.Waiting)
	result, err := b.engine.runInLane(b.ctx, b.run, b.term, &lane.Job{
		Draft: func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
			return cypher.Summary{}, write(draft)
		},
		Request: id, Wrote: b.run.running.Wrote, NewIDs: true, Patience: batchPatience, Waiter: b.run.running,
	})
	if err != nil {
		return name, nil, b.failed(err)
	}
	b.count, b.index = b.count+1, result.Index
	place := b.run.place()
	newest, err := b.engine.machine.Pin(context.WithoutCancel(b.ctx), place.Tenant, place.Database) // it is in memory
	if err != nil {
		return name, nil, err
	}
	b.newest.Release()
	b.newest = newest
	return name, newest.Graph, nil
}

// batchCodes are the codes of errors that concern a batch alone, so that the next one may be written.
var batchCodes = []refusal.Code{
	refusal.QuerySyntax, refusal.QuerySemantic, refusal.QueryType, refusal.ConstraintViolation, refusal.AlreadyExists, refusal.StorageQuotaExceeded,
}

func (b *batches) failed(err error) error {
	if !slices.Contains(batchCodes, refusal.CodeOf(err)) {
		return err
	}
	return &cypher.BatchError{Cause: err, Message: b.engine.Explain(err).Detail}
}

// after adds to an error how many batches were committed before it. Without any, the query had no effect, and may run again.
func (b *batches) after(err error) error {
	if b.count == 0 {
		return err
	}
	return b.engine.Explain(err).AfterBatches(b.count)
}

// forwardBatches sends a query with CALL { … } IN TRANSACTIONS to the leader. If the answer is lost, nobody knows how many
// batches were committed.
func (e *Engine) forwardBatches(ctx context.Context, r *run, id fsm.RequestID, node string, term uint64, sink Sink) (Summary, error) {
	request, err := encodeHop(r, id, term, remaining(ctx))
	if err != nil {
		return Summary{}, fmt.Errorf("encode a forwarded write: %w", err)
	}
	defer r.running.Set(running.Waiting)
	r.running.Set(running.Elsewhere)
	ctx, giveUp := pastDeadline(ctx)
	defer giveUp()
	end, err := forward.Do(ctx, e.node, node, MethodCypher, request, sink)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		return Summary{}, remoteFailure(err)
	case errors.Is(err, peer.ErrNotTaken):
		return Summary{}, leader.ErrNotTaken
	}
	return Summary{}, fmt.Errorf("%w: %w", leader.ErrUnknownOutcome, err)
}
