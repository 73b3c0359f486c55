package query

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/forward"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// MethodTx sends a step of a transaction to the node that holds it.
const MethodTx = "api.tx"

// Step is the kind of a forwarded step.
type Step uint8

const (
	StepBegin Step = iota + 1
	StepStatement
	StepCommit
	StepRollback
	// StepFirst begins a held transaction and runs its first statement on the leader. Nodes below command.LevelBoltRows do not
	// know it.
	StepFirst
)

// TxHop is a forwarded step of a transaction.
type TxHop struct {
	Step Step
	// Term is the term that StepBegin and StepFirst are meant for. In other steps the id contains the term.
	Term        uint64
	KeyID       string
	AuthVersion uint64
	ID          string
	Spec        TxSpec
	ArrivedMs   int64

	Query      string
	Parameters []byte // canonical
	Database   string
	TimeoutMs  int64

	More TxHopMore `msgpack:"-"`
}

// TxHopMore holds the fields that the previous release does not know.
type TxHopMore struct {
	Format answer.Format
	// BeganNs is when the transaction began, in Unix nanoseconds, and Reads what it has read on another node: of StepFirst.
	BeganNs int64
	Reads   []Read
	// Bases has Read.Basis for each of Reads, or is empty.
	Bases    []*cypher.PlanBasis `msgpack:",omitempty"`
	Metadata []byte              // canonical
	// Locks is Spec.Locks.
	Locks bool
	Files FileOrigin
}

// Extension implements wire.Extended.
func (s *TxHop) Extension() any { return &s.More }

// txAnswer is the answer to a step.
type txAnswer struct {
	Info    TxInfo
	Summary Summary
	Commit  TxCommit

	More struct{ Locks bool } `msgpack:"-"` // Info.Locks
}

// Extension implements wire.Extended.
func (a *txAnswer) Extension() any { return &a.More }

// forwardTx sends a step to a node. ErrNotTaken means that the step certainly did not begin there, and a *refusal.Error is
// that node's answer. Any other error leaves the outcome open.
func (e *Engine) forwardTx(ctx context.Context, node string, step TxHop, p tenancy.Principal, sink Sink) (txAnswer, error) {
	step.KeyID, step.AuthVersion = p.KeyID(), p.AuthVersion()
	request, err := wire.Marshal(&step)
	if err != nil {
		return txAnswer{}, fmt.Errorf("encode a transaction step: %w", err)
	}
	end, err := forward.Do(ctx, e.node, node, MethodTx, request, sink)
	var failure *forward.Failure
	switch {
	case errors.As(err, &failure):
		return txAnswer{}, remoteFailure(err)
	case errors.Is(err, peer.ErrNotTaken):
		return txAnswer{}, leader.ErrNotTaken
	case err != nil:
		return txAnswer{}, err
	}
	var answer txAnswer
	if err := wire.Unmarshal(end, &answer); err != nil {
		return txAnswer{}, fmt.Errorf("decode the answer to a transaction step: %w", err)
	}
	return answer, nil
}

// forwardBegin begins a transaction on the leader. If the answer is lost, a transaction that was begun expires by itself.
func (e *Engine) forwardBegin(ctx context.Context, node string, term uint64, p tenancy.Principal, spec TxSpec) (TxInfo, error) {
	answer, err := e.forwardTx(ctx, node, TxHop{Step: StepBegin, Term: term, Spec: spec, More: TxHopMore{Locks: spec.Locks}}, p, discard{})
	answer.Info.Locks = answer.More.Locks
	var refused *refusal.Error
	if err == nil || errors.As(err, &refused) || errors.Is(err, leader.ErrNotTaken) || ctx.Err() != nil {
		return answer.Info, err
	}
	return TxInfo{}, refusal.New(refusal.NoLeader, "The leader's answer was lost: begin again. A transaction that it may have begun expires by itself").Because(err)
}

// forwardStatement runs a statement on the node that holds its transaction. If the answer is lost, the statement may be part
// of the transaction, so it is not sent again.
func (e *Engine) forwardStatement(ctx context.Context, id tx.ID, request Request, writes bool, sink Sink) (Summary, error) {
	step, err := statementStep(request)
	if err != nil {
		return Summary{}, err
	}
	step.ID = id.Text
	answer, err := e.forwardTx(ctx, id.Node, step, request.Principal, sink)
	var refused *refusal.Error
	switch {
	case err == nil, errors.As(err, &refused), errors.As(err, new(*EnoughError)):
		return answer.Summary, err
	case e.machine.AppliedTerm() > id.Term, errors.Is(err, leader.ErrNotTaken):
		return Summary{}, e.endedTermError(ctx, request.Principal, id)
	case writes:
		return Summary{}, refusal.New(refusal.UnknownOutcome, "The statement's answer was lost, and the statement may or may not be part of the transaction: roll back and begin again")
	}
	return Summary{}, leader.ErrNotTaken
}

// statementStep encodes a statement for the node that holds its transaction.
func statementStep(request Request) (TxHop, error) {
	parameters, err := encodeForHop(request)
	return TxHop{
		Step: StepStatement, Query: request.Query, Parameters: parameters, Database: request.Database,
		TimeoutMs: request.Timeout.Milliseconds(), ArrivedMs: request.ArrivedMs, More: TxHopMore{Format: request.Format, Metadata: encodeMetadata(request.Metadata), Files: request.fileOrigin()},
	}, err
}

// forwardRollback rolls a transaction back on the node that holds it. Doing so twice does no harm.
func (e *Engine) forwardRollback(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	_, err := e.forwardTx(ctx, id.Node, TxHop{Step: StepRollback, ID: id.Text}, p, discard{})
	var refused *refusal.Error
	if err == nil || errors.As(err, &refused) {
		return err
	}
	return unlessEnded(e.endedTermError(ctx, p, id))
}

// forwardCommit commits on the node that holds the transaction. If that node does not answer, it finds out the outcome on
// this node.
func (e *Engine) forwardCommit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	watch := e.machine.WatchThrough(id.Request(), id.Term)
	defer watch.Cancel() // cancelling twice is harmless
	for again := leader.NewAttempts(ctx); ; {
		answer, err := e.askCommit(ctx, p, id, arrivedMs, watch)
		var refused *refusal.Error
		switch {
		case err == nil, errors.As(err, &refused) && !(id.Held && isUnknown(err)):
			return answer.Commit, err
		case !errors.Is(err, leader.ErrNotTaken) || e.machine.AppliedTerm() > id.Term:
			return e.awaitCommit(ctx, p, id, watch)
		case !again.Pause():
			return TxCommit{}, leader.ErrNone
		}
	}
}

// askCommit sends a commit. Once this node's machine knows the outcome, the other node has answerGrace left to answer.
func (e *Engine) askCommit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64, watch *fsm.Watch) (txAnswer, error) {
	ctx, giveUp := context.WithCancel(ctx)
	var patience sync.WaitGroup
	defer patience.Wait()
	defer giveUp()
	patience.Go(func() { afterOutcome(ctx, watch, giveUp) })
	return e.forwardTx(ctx, id.Node, TxHop{Step: StepCommit, ID: id.Text, ArrivedMs: arrivedMs}, p, discard{})
}

// afterOutcome calls giveUp answerGrace after the watch knows the outcome, unless ctx ends first.
func afterOutcome(ctx context.Context, watch *fsm.Watch, giveUp func()) {
	select {
	case <-watch.Done():
	case <-ctx.Done():
		return
	}
	grace := time.NewTimer(answerGrace)
	defer grace.Stop()
	select {
	case <-grace.C:
		giveUp()
	case <-ctx.Done():
	}
}

// serveTx runs a step for another node, after authorizing its key again.
func (e *Engine) serveTx(ctx context.Context, _ string, stream *peer.ServerStream) error {
	defer e.group.Begin()()
	return forward.Serve(stream, func(encoded []byte, sink forward.Sink) (end, failure []byte, err error) {
		var step TxHop
		if err := wire.Unmarshal(encoded, &step); err != nil {
			return nil, nil, peer.Refuse(peer.CodeRefused, "malformed transaction step: %v", err)
		}
		answer, err := e.runTx(ctx, step, sink)
		switch {
		case (step.Step == StepBegin || step.Step == StepFirst) && errors.Is(err, leader.ErrNotTaken):
			return nil, nil, leader.NotHere("this node does not lead term %d", step.Term)
		case err != nil:
			failure, err := wire.Marshal(e.Explain(err))
			return nil, failure, err
		}
		end, err = wire.Marshal(&answer)
		return end, nil, err
	})
}

func (e *Engine) runTx(ctx context.Context, step TxHop, sink Sink) (answer txAnswer, err error) {
	p, err := e.gate.Forwarded(ctx, step.KeyID, step.AuthVersion)
	if err != nil {
		return answer, err
	}
	switch step.Step {
	case StepBegin:
		step.Spec.Locks = step.More.Locks
		answer.Info, err = e.runBegin(ctx, p, step)
		answer.More.Locks = answer.Info.Locks
		return answer, err
	case StepFirst:
		return e.runFirst(ctx, p, step, sink)
	case StepStatement:
		answer.Summary, err = e.runRemoteStatement(ctx, p, step, sink)
		return answer, err
	}
	id, err := e.openTx(p, step.ID)
	switch {
	case err != nil:
	case step.Step == StepCommit:
		answer.Commit, err = e.commitHere(ctx, p, id, step.ArrivedMs)
	case step.Step == StepRollback:
		err = e.rollbackHere(ctx, p, id)
	default:
		err = refusal.New(refusal.BadRequest, "Unknown transaction step %d", step.Step)
	}
	return answer, err
}

func (e *Engine) runBegin(ctx context.Context, p tenancy.Principal, step TxHop) (TxInfo, error) {
	if err := e.checkBegin(p, &step.Spec); err != nil {
		return TxInfo{}, err
	}
	if e.leader.Term() != step.Term {
		return TxInfo{}, leader.ErrNotTaken
	}
	begun, err := e.beginHere(ctx, step.Term, p, txStart{TxSpec: step.Spec, at: time.Now()})
	return infoOf(begun), err
}

func (e *Engine) runRemoteStatement(ctx context.Context, p tenancy.Principal, step TxHop, sink Sink) (Summary, error) {
	load := e.Load(ctx, p)
	defer load.Release()
	request, err := e.remoteRequest(p, step, load)
	defer request.files.close()
	if err != nil {
		return Summary{}, err
	}
	id, err := e.txIDs.Open(p.Tenant(), step.ID)
	if err != nil {
		return Summary{}, err
	}
	return e.statementHere(ctx, id, request, sink)
}

// remoteRequest returns another node's statement, after authorizing it again. The caller must close its files.
func (e *Engine) remoteRequest(p tenancy.Principal, step TxHop, load *running.Load) (Request, error) {
	since := time.Now()
	parameters, err := decodeParameters(step.Parameters, load)
	if err != nil {
		return Request{}, err
	}
	request := Request{
		Principal: p, Query: step.Query, Parameters: parameters, Database: step.Database,
		Timeout: time.Duration(step.TimeoutMs) * time.Millisecond, ArrivedMs: step.ArrivedMs, Format: step.More.Format, Metadata: decodeMetadata(step.More.Metadata),
		Since: since, Load: load, forwarded: true, files: e.remoteFiles(p, step.More.Files),
	}
	_, err = e.checkStatement(request)
	return request, err
}
