package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/frontend/lifecycle"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// serveCypher handles MethodCypher. A write is accepted only in the term for which it was sent.
func (e *Engine) serveCypher(ctx context.Context, from string, stream *peer.ServerStream) error {
	defer e.group.Begin()()
	leave, held := e.stopping.Hold()
	defer leave()
	return forward.Serve(stream, func(encoded []byte, sink forward.Sink) (end, failure []byte, err error) {
		var request Hop
		if err := peer.Unmarshal(encoded, &request); err != nil {
			return nil, nil, peer.Refuse(peer.CodeRefused, "malformed request: %v", err)
		}
		if term := e.leader.Term(); term == 0 || term != request.Term && !request.ID.IsZero() { // any leader may serve a read
			return nil, nil, leader.NotHere("this node leads term %d, but the request is for term %d", term, request.Term)
		}
		ctx, endSpan := lifecycle.ResumeTrace(ctx, e.tracer, request.More.Span)
		defer endSpan()
		summary, err := e.runRemote(ctx, from, request, held, sink)
		if errors.Is(err, leader.ErrNotTaken) {
			return nil, nil, leader.NotHere("leadership of term %d ended", request.Term)
		}
		if err != nil {
			failure, err := peer.Marshal(e.Explain(err))
			return nil, failure, err
		}
		end, err = peer.Marshal(&summary)
		return end, nil, err
	})
}

// runRemote authorizes, prepares and runs a forwarded query. held says that a stop of this node waits for it.
func (e *Engine) runRemote(ctx context.Context, from string, remote Hop, held bool, sink statement.Sink) (statement.Summary, error) {
	principal, err := e.gate.Forwarded(ctx, remote.KeyID, remote.AuthVersion)
	if err != nil {
		return statement.Summary{}, err
	}
	load := e.running.Load(ctx, running.RequestOf(principal))
	since := time.Now()
	defer load.Release()
	forward.MarkSends(sink, load.AwaitClient)
	parameters, err := forward.DecodeParameters(remote.Parameters, load)
	if err != nil {
		return statement.Summary{}, err
	}
	permission, err := remote.permission()
	if err != nil {
		return statement.Summary{}, err
	}
	if remote.More.Migration != nil {
		if err := e.gate.Check(principal, tenancy.PermissionSchemaWrite); err != nil {
			return statement.Summary{}, err
		}
	}
	files := e.files.Remote(principal, remote.More.Files)
	defer files.Close()
	if !remote.ID.IsZero() { // the load is not cancelled with it, since the rows of an applied write must be sent
		ctx = e.remoteWrites.add(ctx, remote.ID)
		defer e.remoteWrites.remove(remote.ID, nil)
	}
	ctx, r, err := e.preparer.Prepare(ctx, statement.Input{Forwarded: true, From: from, Files: files, Migration: remote.More.Migration, Request: statement.Request{
		Principal: principal, Permission: permission, ReadOnly: remote.ReadOnly, Query: remote.Query, Parameters: parameters, Database: remote.Database,
		Consistency: remote.Consistency, Timeout: time.Duration(remote.TimeoutMs) * time.Millisecond,
		IdempotencyKey: remote.IdempotencyKey, Route: remote.Route, ArrivedMs: remote.ArrivedMs, Format: remote.More.Format,
		Metadata: forward.DecodeMetadata(remote.More.Metadata), DatabaseID: remote.More.DatabaseID,
		Since: since, Load: load, RequestID: remote.More.RequestID, TraceID: remote.More.TraceID,
	}})
	if err != nil {
		return statement.Summary{}, err
	}
	defer r.End()
	if !held && r.Query.InTransactions() { // the change of leader would leave it half done
		return statement.Summary{}, leader.ErrNotTaken
	}
	r.Notifications = nil // the forwarding node adds these notifications
	if err := r.StageFiles(ctx, false); err != nil {
		return statement.Summary{}, err
	}
	summary, err := e.runForwarded(ctx, r, remote, sink)
	if err != nil {
		return statement.Summary{}, r.EndCause(ctx, err)
	}
	summary.Notifications = append(summary.Notifications, r.Notifications...)
	return summary, nil
}

// runForwarded runs a write in the write queue of the term for which it was sent, or a strong read.
func (e *Engine) runForwarded(ctx context.Context, r *statement.Run, remote Hop, sink statement.Sink) (statement.Summary, error) {
	if r.Query.Writes() {
		term := remote.Term
		return e.writeHere(ctx, r, remote.ID, term, sink)
	}
	return e.readHere(ctx, r, sink)
}
