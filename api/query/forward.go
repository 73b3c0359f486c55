package query

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// MethodCypher is the peer method that carries a query to the leader.
const MethodCypher = "api.cypher"

// Hop is a forwarded query: the request, the id of its API key, and the leader's term in which it may run.
type Hop struct {
	Term        uint64
	ID          command.RequestID
	KeyID       string
	AuthVersion uint64

	Function       string
	ReadOnly       bool
	Query          string
	Parameters     []byte // canonical
	Database       string
	Consistency    statement.Consistency
	TimeoutMs      int64
	IdempotencyKey string
	Route          string
	ArrivedMs      int64

	More HopMore `msgpack:"-"`
}

// HopMore holds the fields that the previous release does not know.
type HopMore struct {
	Format   answer.Format
	Metadata []byte // canonical
	Files    loadcsv.Origin
	// RequestID and TraceID are copied from the Request.
	RequestID, TraceID string
	// Migration is only sent at a feature level at which all nodes know it.
	Migration *migration.Step `msgpack:",omitempty"`
	// DatabaseID is copied from the Request, at a feature level at which all nodes check it.
	DatabaseID string
	// Span is the traceparent for the leader's spans, if the request is sampled.
	Span string `msgpack:",omitempty"`
}

// Extension implements peer.Extended.
func (r *Hop) Extension() any { return &r.More }

// permission returns the permission that the request names, or the zero Permission if the plan determines it.
func (r *Hop) permission() (tenancy.Permission, error) {
	if r.Function == "" {
		return tenancy.Permission{}, nil
	}
	permission, known := tenancy.LookupPermission(r.Function)
	if !known {
		return tenancy.Permission{}, apierror.New(apierror.NotFound, "This node does not know the permission %q", r.Function)
	}
	return permission, nil
}

func encodeHop(ctx context.Context, r *statement.Run, id command.RequestID, term uint64) ([]byte, error) {
	q := r.Input
	parameters, err := forward.EncodeCounted(q.Parameters, q.Load)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&Hop{
		Term: term, ID: id, KeyID: q.Principal.KeyID(), AuthVersion: q.Principal.AuthVersion(),
		Function: q.Permission.Name(), ReadOnly: q.ReadOnly, Query: q.Query, Parameters: parameters, Database: q.Database, Consistency: statement.Strong,
		TimeoutMs: remaining(ctx).Milliseconds(), IdempotencyKey: q.IdempotencyKey, Route: q.Route, ArrivedMs: q.ArrivedMs,
		More: HopMore{q.Format, forward.EncodeMetadata(q.Metadata), q.Files.Origin(), q.RequestID, q.TraceID, q.Migration, q.DatabaseID, lifecycle.TraceParentOf(ctx)},
	})
}

// forwardRead has the leader serve a strong read (R4), and passes the response on unchanged. leader.ErrNotTaken means that the
// leader, or the connection to it, was lost.
func (e *Engine) forwardRead(ctx context.Context, r *statement.Run, sink statement.Sink) (statement.Summary, error) {
	to, known := e.node.Leader()
	if !known || to.ID == e.node.Self().ID {
		return statement.Summary{}, leader.ErrNotTaken
	}
	ctx, onLeader := phase.Enter(ctx, phase.Leader)
	defer onLeader.End()
	request, err := encodeHop(ctx, r, command.RequestID{}, e.machine.AppliedTerm()) // the leader ignores the term of a read
	if err != nil {
		return statement.Summary{}, fmt.Errorf("encode a forwarded read: %w", err)
	}
	defer r.Running.Set(running.Waiting)
	r.Running.Set(running.Elsewhere)
	end, err := forward.Do(lateDeadline{ctx}, e.node, to.ID, MethodCypher, request, sink, r.Input.Load.Grow)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		return statement.Summary{}, forward.RemoteError(err)
	case errors.Is(err, peer.ErrTooLarge):
		return statement.Summary{}, apierror.New(apierror.QueryLimitExceeded, "%s", apierror.Sentence(peer.TextOf(err)))
	case ctx.Err() != nil:
		return statement.Summary{}, context.Cause(ctx)
	case errors.Is(err, running.ErrMemory):
		return statement.Summary{}, err
	}
	return statement.Summary{}, fmt.Errorf("%w: %w", leader.ErrNotTaken, err)
}

// lateDeadline ends with its context, but reports a deadline that is forward.ResponseGrace later. On the other node the query then
// ends by the time limit in its Hop, whose error names the limit, and not by the call's deadline, whose error does not.
type lateDeadline struct{ context.Context }

// Deadline implements context.Context.
func (c lateDeadline) Deadline() (time.Time, bool) {
	deadline, bounded := c.Context.Deadline()
	return deadline.Add(forward.ResponseGrace), bounded
}

// forwardWrite sends a write to the leader. Meanwhile this node watches its own state machine for the write, so that it learns the
// outcome even if the leader or the connection is lost (R10).
func (e *Engine) forwardWrite(ctx context.Context, r *statement.Run, id command.RequestID, node string, term uint64, sink statement.Sink) (statement.Summary, error) {
	ctx, onLeader := phase.Enter(ctx, phase.Leader)
	defer onLeader.End()
	if r.Query.InTransactions() {
		return e.forwardBatches(ctx, r, id, node, term, sink)
	}
	request, err := encodeHop(ctx, r, id, term)
	if err != nil {
		return statement.Summary{}, fmt.Errorf("encode a forwarded write: %w", err)
	}
	watch := e.machine.Watches().AddForwarded(id, term)
	defer watch.Cancel()
	guarded := &forward.GuardedSink{Sink: sink}
	defer awaitLeader(r.Running)()
	end, err := e.sendWrite(ctx, node, id, request, watch, guarded, r.Input.Load)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		if err = forward.RemoteError(err); !forward.IsUnknownOutcome(err) {
			return statement.Summary{}, err
		} // the leader is stopping or was replaced: this node's machine may still learn the outcome
	case errors.Is(err, peer.ErrNotTaken):
		return statement.Summary{}, leader.ErrNotTaken
	case guarded.Started() && errors.Is(err, running.ErrMemory):
		return statement.Summary{}, noMemoryForRows(r, nil)
	case guarded.Started(): // rows were sent, so it was applied; the remaining rows are lost, and the response must be aborted
		return statement.Summary{}, resultLost(r, nil)
	}
	outcome, err := leader.Await(ctx, watch)
	if err != nil {
		return statement.Summary{}, err
	}
	return e.deliverOutcome(r, outcome, sink)
}

// slowWrite is the time after which a forwarded write is taken to wait for locks.
const slowWrite = 100 * time.Millisecond

// awaitLeader marks a query whose write the leader runs, until answered is called.
func awaitLeader(q *running.Query) (answered func()) {
	q.Set(running.Elsewhere)
	slow := time.AfterFunc(slowWrite, q.BlockElsewhere)
	return func() {
		slow.Stop()
		q.Set(running.Waiting)
		q.Unblock()
	}
}

// sendWrite sends a write to the leader and receives the response. It gives up if the leader stays silent although the watch has
// learned the outcome, so that a hung leader cannot delay the result.
func (e *Engine) sendWrite(ctx context.Context, node string, id command.RequestID, request []byte, watch *fsm.Watch, guarded *forward.GuardedSink, load *running.Load) ([]byte, error) {
	ctx, giveUp := e.withResponseGrace(ctx, node, id, guarded)
	defer giveUp()
	timer := time.AfterFunc(forward.ResponseGrace/4, func() { // most responses arrive sooner, and need no goroutine
		forward.AfterOutcome(ctx, watch, func() {
			if guarded.Abandon() {
				giveUp()
			}
		})
	})
	defer timer.Stop()
	return forward.Do(ctx, e.node, node, MethodCypher, request, guarded, load.Grow)
}

// withResponseGrace returns a context that ends forward.ResponseGrace after the deadline of ctx, or at once if ctx is cancelled.
// The leader has the same deadline, and its response at that deadline says more than a local timeout. A response that has begun also
// outlasts the grace period of a stop, since its write is applied.
func (e *Engine) withResponseGrace(ctx context.Context, node string, id command.RequestID, response *forward.GuardedSink) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		cancelSoon := func() { time.AfterFunc(forward.ResponseGrace, cancel) } // harmless if the call has returned by then
		switch {
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			cancelSoon()
		case errors.Is(context.Cause(ctx), running.ErrStopping) && response.Started():
			context.AfterFunc(e.stopping.Patience(), cancelSoon)
		case errors.Is(context.Cause(ctx), running.ErrStopping) && e.withdraw(node, id):
			context.AfterFunc(e.stopping.Patience(), cancel)
		default:
			cancel()
		}
	})
	return longer, func() {
		stop()
		cancel()
	}
}

// deliverOutcome builds the result of a forwarded write from the outcome that this node's state machine observed. The rows come
// from the applied command or from the idempotency record.
func (e *Engine) deliverOutcome(r *statement.Run, outcome fsm.WatchOutcome, sink statement.Sink) (statement.Summary, error) {
	key := e.idempotencyKey(r)
	if outcome.Kind == fsm.OutcomeApplied {
		result, err := writequeue.ResultFromApply(e.machine, r.Place(), key, outcome.Result)
		if err != nil {
			return statement.Summary{}, err
		}
		result.Replayed = result.Replayed || result.RowsLost && key != nil // as for a retry under the same key
		return e.deliver(r, result, sink)
	}
	if key != nil {
		if result, found, err := writequeue.Replay(e.machine, r.Place(), key); found {
			if err != nil {
				return statement.Summary{}, err
			}
			return e.deliver(r, result, sink)
		}
	}
	if outcome.Kind == fsm.OutcomeLaterTerm {
		return statement.Summary{}, leader.ErrNotTaken
	}
	return statement.Summary{}, leader.ErrUnknownOutcome
}

func decodeSummary(end []byte) (statement.Summary, error) {
	var summary statement.Summary
	if err := peer.Unmarshal(end, &summary); err != nil {
		return statement.Summary{}, fmt.Errorf("decode a peer's summary: %w", err)
	}
	return summary, nil
}

// remaining returns the time until the context's deadline; 0 = none.
func remaining(ctx context.Context) time.Duration {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return 0
	}
	return max(time.Millisecond, time.Until(deadline))
}
