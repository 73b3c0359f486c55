package transaction

import (
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/hivellm/nexus/api/frontend/lifecycle"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// server runs the steps that other nodes forward to this one. It trusts none of their checks.
type server struct {
	leader    *leader.Leader
	gate      *admission.Gate
	group     *members.Group
	ids       *tx.Sealer
	running   *running.Table
	files     *loadcsv.Store
	explainer *apierror.Explainer
	validator *validator
	host      *host
	tracer    trace.Tracer
}

// serve handles MethodTx.
func (s *server) serve(ctx context.Context, from string, stream *peer.ServerStream) error {
	defer s.group.Begin()()
	return forward.Serve(stream, func(encoded []byte, sink forward.Sink) (end, failure []byte, err error) {
		var step TxHop
		if err := peer.Unmarshal(encoded, &step); err != nil {
			return nil, nil, peer.Refuse(peer.CodeRefused, "malformed transaction step: %v", err)
		}
		ctx, endSpan := lifecycle.ResumeTrace(ctx, s.tracer, step.More.Span)
		defer endSpan()
		client := origin{node: from, claim: claim(step.More.Claim)}
		response, err := s.dispatch(ctx, client, step, sink)
		switch {
		case (step.Step == StepBegin || step.Step == StepFirst) && errors.Is(err, leader.ErrNotTaken):
			return nil, nil, leader.NotHere("this node does not lead term %d", step.Term)
		case err != nil:
			failure, err := peer.Marshal(s.explainer.Explain(err))
			return nil, failure, err
		}
		end, err = peer.Marshal(&response)
		return end, nil, err
	})
}

// dispatch authorizes the API key of a step again, and runs the step.
func (s *server) dispatch(ctx context.Context, from origin, step TxHop, sink statement.Sink) (response stepResponse, err error) {
	p, err := s.gate.Forwarded(ctx, step.KeyID, step.AuthVersion)
	if err != nil {
		return response, err
	}
	switch step.Step {
	case StepBegin:
		step.Spec.Locks = step.More.Locks
		step.Spec.Current = step.More.Current
		response.Info, err = s.begin(ctx, p, step)
		response.More.Locks = response.Info.Locks
		return response, err
	case StepFirst:
		return s.runFirst(ctx, p, from, step, sink)
	case StepStatement:
		response.Summary, err = s.execute(ctx, p, step, sink, &response.More.Database)
		return response, err
	}
	id, err := s.validator.openID(p, step.ID)
	switch {
	case err != nil:
	case step.Step == StepCommit:
		response.Commit, err = s.host.commit(ctx, p, id, step.ArrivedMs)
	case step.Step == StepRollback:
		err = s.host.rollback(ctx, p, id)
	default:
		err = apierror.New(apierror.BadRequest, "Unknown transaction step %d", step.Step)
	}
	return response, err
}

func (s *server) begin(ctx context.Context, p tenancy.Principal, step TxHop) (TxInfo, error) {
	if err := s.validator.checkBegin(p, &step.Spec); err != nil {
		return TxInfo{}, err
	}
	if s.leader.Term() != step.Term {
		return TxInfo{}, leader.ErrNotTaken
	}
	begun, err := s.host.begin(ctx, step.Term, p, txStart{TxSpec: step.Spec, at: time.Now()})
	return infoOf(begun), err
}

func (s *server) execute(ctx context.Context, p tenancy.Principal, step TxHop, sink statement.Sink, database *string) (statement.Summary, error) {
	load := s.running.Load(ctx, running.RequestOf(p))
	defer load.Release()
	forward.MarkSends(sink, load.AwaitClient)
	request, err := s.decodeStatement(p, step, load)
	if err != nil {
		return statement.Summary{}, err
	}
	defer request.Files.Close()
	id, err := s.ids.OpenFor(p, step.ID)
	if err != nil {
		return statement.Summary{}, err
	}
	request.Target = database
	return s.host.execute(ctx, id, request, sink)
}

// runFirst begins a held transaction that moves here from another node.
func (s *server) runFirst(ctx context.Context, p tenancy.Principal, from origin, step TxHop, sink statement.Sink) (stepResponse, error) {
	load := s.running.Load(ctx, running.RequestOf(p))
	defer load.Release()
	forward.MarkSends(sink, load.AwaitClient)
	request, err := s.decodeStatement(p, step, load)
	if err != nil {
		return stepResponse{}, err
	}
	defer request.Files.Close()
	if err := s.validator.checkSpec(p, &step.Spec); err != nil {
		return stepResponse{}, err
	}
	if s.leader.Term() != step.Term {
		return stepResponse{}, leader.ErrNotTaken
	}
	for i := range min(len(step.More.Reads), len(step.More.Bases)) {
		step.More.Reads[i].Basis = step.More.Bases[i]
	}
	start := txStart{TxSpec: step.Spec, at: time.Unix(0, step.More.BeganNs), held: true, readCommitted: step.More.ReadCommitted}
	first := firstStep{start: start, from: from, reads: step.More.Reads, readFrom: step.More.ReadFrom, request: request, stoppable: step.More.Stoppable}
	return s.host.runFirst(ctx, step.Term, first, sink)
}

// decodeStatement decodes and authorizes the statement of a step. Unless it fails, the caller must close its files.
func (s *server) decodeStatement(p tenancy.Principal, step TxHop, load *running.Load) (statement.Input, error) {
	since := time.Now()
	parameters, err := forward.DecodeParameters(step.Parameters, load)
	if err != nil {
		return statement.Input{}, err
	}
	request := statement.Input{Forwarded: true, Files: s.files.Remote(p, step.More.Files), Request: statement.Request{
		Principal: p, Query: step.Query, Parameters: parameters, Database: step.Database,
		Timeout: time.Duration(step.TimeoutMs) * time.Millisecond, ArrivedMs: step.ArrivedMs, Format: step.More.Format,
		Metadata: forward.DecodeMetadata(step.More.Metadata),
		Since:    since, Load: load, RequestID: step.More.RequestID, TraceID: step.More.TraceID,
	}}
	if _, err := s.validator.checkStatement(request.Request); err != nil {
		request.Files.Close()
		return statement.Input{}, err
	}
	return request, nil
}
