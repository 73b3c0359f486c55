package query

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/forward"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// MethodCypher sends a query to the leader.
const MethodCypher = "api.cypher"

// Hop is a forwarded query: the request, its key, and the term that it is meant for.
type Hop struct {
	Term        uint64
	ID          fsm.RequestID
	KeyID       string
	AuthVersion uint64

	Function       string
	ReadOnly       bool
	Query          string
	Parameters     []byte // canonical
	Database       string
	Consistency    Consistency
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
	Files    FileOrigin
}

// Extension implements wire.Extended.
func (r *Hop) Extension() any { return &r.More }

// function returns the function that the request asks for, or the zero Function if the plan determines it.
func (r *Hop) function() (tenancy.Function, error) {
	if r.Function == "" {
		return tenancy.Function{}, nil
	}
	function, known := tenancy.LookupFunction(r.Function)
	if !known {
		return tenancy.Function{}, refusal.New(refusal.NotFound, "This node does not know the function %q", r.Function)
	}
	return function, nil
}

func encodeHop(r *run, id fsm.RequestID, term uint64, left time.Duration) ([]byte, error) {
	q := r.request
	parameters, err := encodeForHop(q)
	if err != nil {
		return nil, err
	}
	return wire.Marshal(&Hop{
		Term: term, ID: id, KeyID: q.Principal.KeyID(), AuthVersion: q.Principal.AuthVersion(),
		Function: q.Function.Name(), ReadOnly: q.ReadOnly, Query: q.Query, Parameters: parameters, Database: q.Database, Consistency: Strong,
		TimeoutMs: left.Milliseconds(), IdempotencyKey: q.IdempotencyKey, Route: q.Route, ArrivedMs: q.ArrivedMs, More: HopMore{q.Format, encodeMetadata(q.Metadata), q.fileOrigin()},
	})
}

// forwardRead has the leader serve a strong read (R4). The answer is passed on unchanged. ErrNotTaken means that the leader,
// or the connection to it, was lost.
func (e *Engine) forwardRead(ctx context.Context, r *run, sink Sink) (Summary, error) {
	to, known := e.node.Leader()
	if !known || to.ID == e.node.Self().ID {
		return Summary{}, leader.ErrNotTaken
	}
	request, err := encodeHop(r, fsm.RequestID{}, e.machine.AppliedTerm(), remaining(ctx)) // a read is for no term: this node may be behind
	if err != nil {
		return Summary{}, fmt.Errorf("encode a forwarded read: %w", err)
	}
	defer r.running.Set(running.Waiting)
	r.running.Set(running.Elsewhere)
	end, err := forward.Do(lateDeadline{ctx}, e.node, to.ID, MethodCypher, request, sink)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		return Summary{}, remoteFailure(err)
	case errors.Is(err, peer.ErrTooLarge):
		return Summary{}, refusal.New(refusal.QueryLimitExceeded, "%s", refusal.Sentence(peer.TextOf(err)))
	case ctx.Err() != nil:
		return Summary{}, context.Cause(ctx)
	}
	return Summary{}, fmt.Errorf("%w: %w", leader.ErrNotTaken, err)
}

// lateDeadline ends with its context, but tells the other node a deadline that is answerGrace later. There the query must
// end by the time limit in its Hop, which has a name, and not by the deadline of the call, which has none.
type lateDeadline struct{ context.Context }

// Deadline implements context.Context.
func (c lateDeadline) Deadline() (time.Time, bool) {
	deadline, bounded := c.Context.Deadline()
	return deadline.Add(answerGrace), bounded
}

// forwardWrite sends a write to the leader. Meanwhile this node watches its own machine for the write, so that it learns the
// outcome whatever happens to the leader or the connection (R10).
func (e *Engine) forwardWrite(ctx context.Context, r *run, id fsm.RequestID, node string, term uint64, sink Sink) (Summary, error) {
	if r.query.InTransactions() {
		return e.forwardBatches(ctx, r, id, node, term, sink)
	}
	request, err := encodeHop(r, id, term, remaining(ctx))
	if err != nil {
		return Summary{}, fmt.Errorf("encode a forwarded write: %w", err)
	}
	watch := e.machine.WatchThrough(id, term)
	defer watch.Cancel()
	guarded := &startSink{Sink: sink}
	defer r.running.Set(running.Waiting)
	r.running.Set(running.Elsewhere)
	end, err := e.askLeader(ctx, node, request, watch, guarded)
	var failure *forward.Failure
	switch {
	case err == nil:
		return decodeSummary(end)
	case errors.As(err, &failure):
		if err = remoteFailure(err); !isUnknown(err) {
			return Summary{}, err
		} // the leader is stopping or was replaced: this node's machine may still learn the outcome
	case errors.Is(err, peer.ErrNotTaken):
		return Summary{}, leader.ErrNotTaken
	case guarded.hasStarted(): // rows were sent, so it was applied; the remaining rows are lost, and the answer must break off
		return Summary{}, r.answerLost(nil)
	}
	outcome, err := leader.Await(ctx, watch)
	if err != nil {
		return Summary{}, err
	}
	return e.answerOutcome(r, outcome, sink)
}

// isUnknown reports whether a refusal leaves the outcome open.
func isUnknown(err error) bool {
	var refused *refusal.Error
	return errors.As(err, &refused) && refused.Code == refusal.UnknownOutcome
}

// answerGrace is how long the leader may take to answer once this node's own machine knows the outcome of a write.
const answerGrace = time.Second

// askLeader sends a write to the leader and receives the answer. It gives up if the leader stays silent although the watch
// knows the outcome, so that a hanging leader does not hide it.
func (e *Engine) askLeader(ctx context.Context, node string, request []byte, watch *fsm.Watch, guarded *startSink) ([]byte, error) {
	ctx, giveUp := pastDeadline(ctx)
	defer giveUp()
	patience := time.AfterFunc(answerGrace/4, func() { // most answers come sooner, and need no goroutine
		afterOutcome(ctx, watch, func() {
			if guarded.abandon() {
				giveUp()
			}
		})
	})
	defer patience.Stop()
	return forward.Do(ctx, e.node, node, MethodCypher, request, guarded)
}

// pastDeadline returns a context that ends answerGrace after ctx's deadline. The leader has the same deadline, and its
// answer is worth that wait.
func pastDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			time.AfterFunc(answerGrace, cancel) // harmless if the call has returned by then
			return
		}
		cancel()
	})
	return longer, func() {
		stop()
		cancel()
	}
}

// answerOutcome answers from what this node's own machine saw, with the rows in the applied command.
func (e *Engine) answerOutcome(r *run, outcome fsm.WatchOutcome, sink Sink) (Summary, error) {
	kept := r.idempotency()
	if outcome.Kind == fsm.OutcomeApplied {
		result, err := lane.Told(e.machine, r.place(), kept, outcome.Result)
		if err != nil {
			return Summary{}, err
		}
		result.Replayed = result.Replayed || result.RowsLost && kept != nil // the same answer as for a repeated request with the key
		return e.deliver(r, result, sink)
	}
	if kept != nil {
		if result, found, err := lane.Replay(e.machine, r.place(), kept); found {
			if err != nil {
				return Summary{}, err
			}
			return e.deliver(r, result, sink)
		}
	}
	if outcome.Kind == fsm.OutcomeLaterTerm {
		return Summary{}, leader.ErrNotTaken
	}
	return Summary{}, leader.ErrUnknownOutcome
}

// remoteFailure decodes the other node's refusal. ErrNotTaken means that the request had no effect and may go to another
// node.
func remoteFailure(err error) error {
	var failure *forward.Failure
	if !errors.As(err, &failure) {
		return leader.Missed(err)
	}
	if failure.TooLarge != "" {
		return refusal.New(refusal.PayloadTooLarge, "%s", refusal.Sentence(failure.TooLarge))
	}
	var refused refusal.Error
	if err := wire.Unmarshal(failure.Encoded, &refused); err != nil {
		return fmt.Errorf("decode a peer's refusal: %w", err)
	}
	if refused.Code == refusal.NoLeader {
		return fmt.Errorf("%w: %w", leader.ErrNotTaken, &refused)
	}
	return &refused
}

func decodeSummary(end []byte) (Summary, error) {
	var summary Summary
	if err := wire.Unmarshal(end, &summary); err != nil {
		return Summary{}, fmt.Errorf("decode a peer's summary: %w", err)
	}
	return summary, nil
}

// encodeForHop encodes a request's parameters for another node. Load counts them twice more: the encoding, and its copy in
// transit.
func encodeForHop(request Request) (encoded []byte, err error) {
	size := value.MapOf(request.Parameters).Spread()
	if size < longText {
		return encodeParameters(request.Parameters), nil
	}
	if err := request.Load.Grow(2 * size); err != nil {
		return nil, err
	}
	err = request.Load.Piece(func() { encoded = encodeParameters(request.Parameters) })
	return encoded, err
}

// decodedBytes is the memory per decoded value, including the shorter list from which it was moved. A text takes as much as
// its encoding.
const decodedBytes = 56

// decodeParameters decodes the parameters of a forwarded request, and counts their memory for the tenant.
func decodeParameters(encoded []byte, load *running.Load) (*value.Map, error) {
	defer load.Rest()
	if err := load.Grow(2 * int64(len(encoded))); err != nil {
		return nil, err
	}
	v, rest, err := value.DecodeWith(encoded, func() error {
		if err := load.Grow(value.LookEvery * decodedBytes); err != nil {
			return err
		}
		return load.Pace()
	})
	if err != nil && !errors.Is(err, value.ErrEncoding) {
		return nil, err
	}
	if err != nil || len(rest) > 0 || v.Kind() != value.KindMap {
		return nil, fmt.Errorf("decode forwarded parameters: %w", errors.Join(err, errors.New("not a map")))
	}
	return v.Map(), nil
}

// encodeMetadata encodes what a client says about its request; nil for nothing.
func encodeMetadata(m *value.Map) []byte {
	if m.Len() == 0 {
		return nil
	}
	return encodeParameters(m)
}

// decodeMetadata returns nil for what is no map: it only informs.
func decodeMetadata(encoded []byte) *value.Map {
	if v, rest, err := value.Decode(encoded); err == nil && len(rest) == 0 && v.Kind() == value.KindMap {
		return v.Map()
	}
	return nil
}

// remaining returns the time until the context's deadline; 0 = none.
func remaining(ctx context.Context) time.Duration {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return 0
	}
	return max(time.Millisecond, time.Until(deadline))
}
