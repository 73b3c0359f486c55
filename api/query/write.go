package query

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// write runs a query that can write: in a lane of this node while it leads, else one hop away.
func (e *Engine) write(ctx context.Context, r *run, sink Sink) (Summary, error) {
	if r.request.Bookmark != "" { // a write is at least as new as anything; the bookmark is only checked
		if _, err := e.openBookmark(r.request.Principal.Tenant(), r.request.Bookmark); err != nil {
			return Summary{}, err
		}
	}
	id := leader.NewRequestID()
	return leader.Do(ctx, e.leader, func(term uint64) (Summary, error) {
		return e.writeHere(ctx, r, id, term, sink)
	}, func(node string, term uint64) (Summary, error) {
		return e.forwardWrite(ctx, r, id, node, term, sink)
	})
}

// writeHere runs a write in this node's lane of the term it is meant for.
func (e *Engine) writeHere(ctx context.Context, r *run, id fsm.RequestID, term uint64, sink Sink) (Summary, error) {
	if r.request.isStep() {
		return e.writeStep(ctx, r, id, term, sink)
	}
	if r.query.InTransactions() {
		return e.writeInBatches(ctx, r, term, sink)
	}
	job := &lane.Job{
		Query: r.query, Options: r.options, Request: id, Idempotency: r.idempotency(), Forwarded: r.request.forwarded, Encode: r.request.Format.AppendRow,
		Wrote: r.running.Wrote, Waiter: r.running,
	}
	result, err := e.runInLane(ctx, r, term, job)
	if err != nil {
		return Summary{}, err
	}
	return e.deliver(r, result, sink)
}

// deliver hands a finished write's rows to the sink. Where they are lost, that is said: no rows would mean that nothing
// matched.
func (e *Engine) deliver(r *run, result lane.Result, sink Sink) (Summary, error) {
	columns := result.Columns
	if columns == nil {
		columns = r.query.Columns()
	}
	position := e.sealer.Seal(r.request.Principal.Tenant(), bookmark.Position{Epoch: e.machine.Epoch(), Index: result.Index})
	if result.RowsLost && len(columns) > 0 {
		if !result.Replayed {
			return Summary{}, r.answerLost(&refusal.Applied{Stats: result.Summary.Stats, Bookmark: position})
		}
		result.Summary.Notifications = append(result.Summary.Notifications, rowsNotKept)
	}
	err := sink.Columns(columns)
	for i := 0; i < len(result.Rows) && err == nil; i++ {
		err = sink.Row(result.Rows[i])
	}
	if errors.Is(err, running.ErrMemory) { // as it is, that error would invite the client to repeat the write
		lost := r.answerLost(&refusal.Applied{Stats: result.Summary.Stats, Bookmark: position})
		lost.Detail = "The write was applied, once. This node has no memory for its rows now"
		return Summary{}, lost
	}
	if err != nil {
		return Summary{}, err
	}
	return Summary{
		Stats: result.Summary.Stats, Notifications: result.Summary.Notifications, Plan: result.Summary.Plan,
		Bookmark:    position,
		Node:        e.node.Self().Name,
		Leader:      e.leader.Name(),
		Consistency: Strong,
		Replayed:    result.Replayed,
		Rows:        uint64(len(result.Rows)),
		Compute:     result.Compute,
	}, nil
}

// answerLost says that a write happened whose rows nobody can tell any more; applied is nil where not even its stats are known.
func (r *run) answerLost(applied *refusal.Applied) *refusal.Error {
	lost := &refusal.Error{
		Code: refusal.AnswerLost, Applied: applied,
		Detail: "The write was applied, once. Its rows are lost with the node that computed them",
		Hint:   "Read what it wrote. Sent again it would be done twice",
	}
	if r.request.IdempotencyKey != "" {
		lost.Hint = "Send it again under the same Idempotency-Key: it is not done twice"
	}
	return lost
}

// rowsNotKept goes with the replay of an answer that was too large to be remembered.
var rowsNotKept = cypher.Notification{
	Code: "ROWS_NOT_KEPT", Severity: "WARNING", Title: "The rows of this answer are not kept",
	Description: "The write was applied, once, under this Idempotency-Key. It returned more than is remembered of an answer: " +
		"that there are no rows here does not say that there were none. Read what it wrote",
}

func (r *run) place() fsm.Place {
	return fsm.Place{Tenant: r.request.Principal.Tenant(), Database: r.database.Number}
}

// kept is what is remembered of the request under the client's own key, nil without one.
func (r *run) idempotency() *fsm.IdempotencyKey {
	if r.request.IdempotencyKey == "" {
		return nil
	}
	if r.request.isStep() {
		return r.stepKey()
	}
	return &fsm.IdempotencyKey{Key: r.request.IdempotencyKey, Hash: r.hash(), ArrivedMs: r.request.ArrivedMs, Last: true}
}

// hash is over route, database, query and canonical parameters, each with its length (R10).
func (r *run) hash() [32]byte {
	h := sha256.New()
	for _, part := range [][]byte{
		[]byte(r.request.Route), []byte(r.database.Name), []byte(r.request.Query), encodeParameters(r.request.Parameters),
	} {
		var length [8]byte
		binary.BigEndian.PutUint64(length[:], uint64(len(part)))
		h.Write(length[:])
		h.Write(part)
	}
	return [32]byte(h.Sum(nil))
}

func encodeParameters(m *value.Map) []byte {
	if m == nil {
		m = value.NewMap(nil, nil)
	}
	return value.AppendEncoded(make([]byte, 0, value.EncodedLen(value.MapOf(m))), value.MapOf(m))
}
