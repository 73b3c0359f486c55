package query

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher"
)

// write runs a query that can write: in a write queue of this node if it leads, and otherwise by forwarding it to the leader.
func (e *Engine) write(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	if r.Input.Bookmark != "" { // a write always sees the latest state, so the bookmark is only validated
		if _, err := e.consistency.OpenBookmark(r.Input.Principal.Tenant(), r.Input.Bookmark); err != nil {
			return statement.Summary{}, err
		}
	}
	id := leader.NewRequestID()
	return leader.Do(ctx, e.leader, func(term uint64) (statement.Summary, error) {
		return e.writeHere(ctx, r, id, term, sink)
	}, func(node string, term uint64) (statement.Summary, error) {
		return e.forwardWrite(ctx, r, id, node, term, sink)
	})
}

// writeHere runs a write in this node's write queue for the given term.
func (e *Engine) writeHere(ctx context.Context, r *statement.Run, id command.RequestID, term uint64, sink statement.Sink) (statement.Summary, error) {
	if r.Input.IsImportStep() {
		result, err := e.steps.Write(ctx, r, id, term, e.transactions.WaiterOf(r))
		if err != nil {
			return statement.Summary{}, err
		}
		return e.deliver(r, result, sink)
	}
	if r.Query.InTransactions() {
		return e.writeInBatches(ctx, r, term, sink)
	}
	for { // a write whose database a restore has replaced had no effect, and runs again on the new one
		if err := r.ResolveAgain(); err != nil {
			return statement.Summary{}, err
		}
		job := &writequeue.Job{
			Query: r.Query, Options: r.Options, Request: id, Idempotency: e.idempotencyKey(r), Forwarded: r.Input.Forwarded,
			Encode: new(r.Encoder()).AppendRow, ReserveRows: r.Running.ReserveOutput, Wrote: r.Running.Wrote,
			Waiter: e.transactions.WaiterOf(r), Migration: r.Input.Migration, Origin: r.Origin,
		}
		result, err := e.runInWriteQueue(ctx, r, term, job)
		if err == nil {
			return e.deliver(r, result, sink)
		}
		if !errors.Is(writequeue.ExplainGone(e.machine, r.Place(), r.Database.Name, err), writequeue.ErrReplaced) || ctx.Err() != nil {
			return statement.Summary{}, err
		}
	}
}

// runInWriteQueue runs a job. If the job needs a file whose URL was not known in advance, the file is staged outside of the write queue and the
// job is run again. cypher.MaxFiles bounds the number of attempts.
func (e *Engine) runInWriteQueue(ctx context.Context, r *statement.Run, term uint64, job *writequeue.Job) (writequeue.Result, error) {
	job.IDForms = job.IDForms.With(r.Options.IDForm)
	if r.Input.Files == nil {
		return e.writeQueues.Run(ctx, term, r.Place(), job)
	}
	for {
		attempt := *job // the write queue keeps state in it
		result, err := e.writeQueues.Run(ctx, term, r.Place(), &attempt)
		unstaged, ok := errors.AsType[*loadcsv.UnstagedError](err)
		if !ok {
			return result, err
		}
		r.Running.Set(running.Waiting)
		err = r.Input.Files.Stage(ctx, unstaged.URL)
		if !r.Input.Files.Has(unstaged.URL) {
			return writequeue.Result{}, err
		}
	}
}

// deliver passes the rows of a finished write to the sink. Lost rows are reported as such, because the client would take an empty
// result to mean that nothing matched.
func (e *Engine) deliver(r *statement.Run, result writequeue.Result, sink statement.Sink) (statement.Summary, error) {
	if err := e.checkReplay(r, result); err != nil {
		return statement.Summary{}, err
	}
	columns := result.Columns
	if columns == nil {
		columns = r.Query.Columns()
	}
	position := e.consistency.Bookmark(r.Input.Principal.Tenant(), result.Index)
	if result.RowsLost && len(columns) > 0 {
		if !result.Replayed {
			return statement.Summary{}, resultLost(r, &apierror.Applied{Stats: types.QueryStats(result.Summary.Stats), Bookmark: position})
		}
		result.Summary.Notifications = append(result.Summary.Notifications, statement.RowsNotKept)
	}
	var more statement.SummaryMore
	if ranHere := !result.Replayed && e.leader.Term() != 0; ranHere { // otherwise the write may have reached another database of that name
		more.DatabaseID = r.DatabaseID()
	}
	err := sink.Columns(columns)
	for i := 0; i < len(result.Rows) && err == nil; i++ {
		err = sink.Row(result.Rows[i])
	}
	if errors.Is(err, running.ErrMemory) { // that error is retryable, but the write must not be repeated
		return statement.Summary{}, noMemoryForRows(r, &apierror.Applied{Stats: types.QueryStats(result.Summary.Stats), Bookmark: position})
	}
	if err != nil {
		return statement.Summary{}, err
	}
	return statement.Summary{
		Stats: result.Summary.Stats, Notifications: result.Summary.Notifications, Plan: result.Summary.Plan,
		Bookmark:    position,
		Node:        e.node.Self().Name,
		Leader:      e.leader.Name(),
		Consistency: statement.Strong,
		Replayed:    result.Replayed,
		Rows:        uint64(len(result.Rows)),
		Compute:     r.Running.TakeTime(),
		More:        more,
	}, nil
}

// checkReplay refuses to repeat the result of a write whose database is gone.
func (e *Engine) checkReplay(r *statement.Run, result writequeue.Result) error {
	registry := e.machine.Registry()
	switch {
	case result.RecordedIn != nil:
		return idempotency.CheckLive(registry, r.Place().Tenant, *result.RecordedIn)
	case result.RecordedAt != 0 && result.RecordedAt < registry.SwappedAt(r.Place()): // the stored record does not name its database
		return idempotency.ErrDatabaseGone
	}
	return nil
}

// resultLost returns the error for a write that was applied but whose rows are no longer available. applied is nil if its
// statistics are unknown too.
func resultLost(r *statement.Run, applied *apierror.Applied) *apierror.Error {
	lost := &apierror.Error{
		Code: apierror.AnswerLost, Applied: applied,
		Detail: "The write was applied exactly once, but its rows were lost with the node that computed them",
		Hint:   "Query the written data instead of retrying: a retry would apply the write twice",
	}
	if r.Input.IdempotencyKey != "" {
		lost.Hint = "Retry with the same Idempotency-Key: the write will not be applied twice"
	}
	return lost
}

// noMemoryForRows is resultLost for rows that this node cannot hold.
func noMemoryForRows(r *statement.Run, applied *apierror.Applied) *apierror.Error {
	lost := resultLost(r, applied)
	lost.Detail = "The write was applied exactly once, but this node does not have enough memory to return its rows"
	return lost
}

// idempotencyKey returns the key under which a write is recorded, or nil if the client sent none.
func (e *Engine) idempotencyKey(r *statement.Run) *command.IdempotencyKey {
	if r.Input.IdempotencyKey == "" {
		return nil
	}
	if r.Input.IsImportStep() {
		return bulk.IdempotencyKey(r, e.machine.Registry().Origin(r.Place()))
	}
	return &command.IdempotencyKey{Key: r.Input.IdempotencyKey, Hash: requestHash(r), ArrivedMs: r.Input.ArrivedMs, Last: true}
}

// requestHash hashes the route, the database, the query and the canonical parameters (R10).
func requestHash(r *statement.Run) [32]byte {
	database := r.Database.Name
	if r.Query != nil && r.Query.Kind() == cypher.KindDatabase { // it may create or drop the request's own
		database = r.Input.ReplacedID
	}
	return idempotency.Hash([]byte(r.Input.Route), []byte(database), []byte(r.Input.Query), forward.EncodeParameters(r.Input.Parameters))
}
