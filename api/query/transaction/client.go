package transaction

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// client sends the steps of a transaction to the node where it lives, and decides what a lost response means for each kind.
type client struct {
	machine  *fsm.StateMachine
	node     *raft.Node
	outcomes *resolver
}

// send forwards a step to a node. leader.ErrNotTaken means that the step certainly did not start there, and an *apierror.Error is
// that node's response. After any other error the outcome is unknown. load accounts for the rows, and may be nil.
func (c *client) send(ctx context.Context, node string, step TxHop, p tenancy.Principal, sink statement.Sink, load *running.Load) (stepResponse, error) {
	ctx, onLeader := phase.Enter(ctx, phase.Leader)
	defer onLeader.End()
	step.KeyID = p.KeyID()
	step.AuthVersion = p.AuthVersion()
	step.More.Span = lifecycle.TraceParentOf(ctx)
	request, err := peer.Marshal(&step)
	if err != nil {
		return stepResponse{}, fmt.Errorf("encode a transaction step: %w", err)
	}
	end, err := forward.Do(ctx, c.node, node, MethodTx, request, sink, load.Grow)
	var failure *forward.Failure
	switch {
	case errors.As(err, &failure):
		return stepResponse{}, forward.RemoteError(err)
	case errors.Is(err, peer.ErrNotTaken):
		return stepResponse{}, leader.ErrNotTaken
	case err != nil:
		return stepResponse{}, err
	}
	var response stepResponse
	if err := peer.Unmarshal(end, &response); err != nil {
		return stepResponse{}, fmt.Errorf("decode the response to a transaction step: %w", err)
	}
	return response, nil
}

// sendInTerm is send for a step of a transaction that ends with a term. Its response is of no use after that.
func (c *client) sendInTerm(ctx context.Context, node string, term uint64, step TxHop, p tenancy.Principal, sink statement.Sink, load *running.Load) (stepResponse, error) {
	sending, release := forward.WhileTermLasts(ctx, c.machine, term, func() bool { return true })
	defer release()
	response, err := c.send(sending, node, step, p, sink, load)
	if err != nil && sending.Err() != nil && ctx.Err() == nil {
		err = leader.ErrNotTaken // whatever it has done has ended with the term
	}
	return response, err
}

// begin starts a transaction on the leader. If the response is lost, a transaction that did start is left to expire.
func (c *client) begin(ctx context.Context, node string, term uint64, p tenancy.Principal, spec TxSpec) (TxInfo, error) {
	response, err := c.sendInTerm(ctx, node, term, TxHop{Step: StepBegin, Term: term, Spec: spec, More: TxHopMore{Locks: spec.Locks, Current: spec.Current}}, p, noRows{}, nil)
	response.Info.Locks = response.More.Locks
	var refused *apierror.Error
	if err == nil || errors.As(err, &refused) || errors.Is(err, leader.ErrNotTaken) || ctx.Err() != nil {
		return response.Info, err
	}
	return TxInfo{}, apierror.New(apierror.NoLeader, "The leader's response was lost: begin again. If the leader did begin a transaction, it will expire").Because(err)
}

// errStatementLost ends a held transaction. Only its connection could commit it, so it is certain that nothing is applied.
var errStatementLost = apierror.New(apierror.Conflict, "The leader's response to a statement was lost, and the transaction was rolled back. Nothing was applied: begin again")

// execute runs a statement on the node where its transaction lives. If the response is lost, the statement may have become part
// of the transaction, so it is not sent again.
func (c *client) execute(ctx context.Context, id tx.ID, request statement.Input, writes bool, sink statement.Sink) (statement.Summary, error) {
	step, err := statementStep(request)
	if err != nil {
		return statement.Summary{}, err
	}
	step.ID = id.Text
	response, err := c.sendInTerm(ctx, id.Node, id.Term, step, request.Principal, sink, request.Load)
	if response.More.Database != "" {
		statement.NoteDatabase(&request.Request, response.More.Database)
	}
	var refused *apierror.Error
	switch {
	case err == nil, errors.As(err, &refused), errors.As(err, new(*statement.EnoughError)):
		return response.Summary, err
	case !writes && errors.Is(err, running.ErrMemory):
		return statement.Summary{}, err
	case c.machine.AppliedTerm() > id.Term, errors.Is(err, leader.ErrNotTaken):
		return statement.Summary{}, c.outcomes.endedTermError(ctx, request.Principal, id)
	case writes && id.Held:
		return statement.Summary{}, errStatementLost
	case writes:
		return statement.Summary{}, apierror.New(apierror.UnknownOutcome, "The statement's response was lost, and the statement may or may not be part of the transaction: roll back and begin again")
	}
	return statement.Summary{}, leader.ErrNotTaken
}

// rollback rolls a transaction back on the node where it lives. It is idempotent.
func (c *client) rollback(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	_, err := c.sendInTerm(ctx, id.Node, id.Term, TxHop{Step: StepRollback, ID: id.Text}, p, noRows{}, nil)
	var refused *apierror.Error
	if err == nil || errors.As(err, &refused) {
		return err
	}
	return unlessEnded(c.outcomes.endedTermError(ctx, p, id))
}

// commit commits a transaction on the node where it lives. If that node does not respond, the outcome is taken from this node's
// state machine.
func (c *client) commit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	watch := c.machine.Watches().AddForwarded(id.Request(), id.Term)
	defer watch.Cancel() // cancelling twice is harmless
	for again := leader.NewAttempts(ctx); ; {
		response, err := c.sendCommit(ctx, p, id, arrivedMs, watch)
		var refused *apierror.Error
		switch {
		case err == nil, errors.As(err, &refused) && !(id.Held && forward.IsUnknownOutcome(err)):
			return response.Commit, err
		case !errors.Is(err, leader.ErrNotTaken) || c.machine.AppliedTerm() > id.Term:
			return c.outcomes.awaitCommit(ctx, p, id, watch)
		case !again.Pause():
			return TxCommit{}, leader.ErrNone
		}
	}
}

// sendCommit sends one attempt of a commit. It gives up forward.ResponseGrace after watch has learned the outcome.
func (c *client) sendCommit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64, watch *fsm.Watch) (stepResponse, error) {
	ctx, giveUp := context.WithCancel(ctx)
	var timer sync.WaitGroup
	defer timer.Wait()
	defer giveUp()
	timer.Go(func() { forward.AfterOutcome(ctx, watch, giveUp) })
	return c.send(ctx, id.Node, TxHop{Step: StepCommit, ID: id.Text, ArrivedMs: arrivedMs}, p, noRows{}, nil)
}

// runFirst sends the first step of a held transaction to the leader. If the response is lost before the client has seen any of
// it, the step may be sent again: nothing was applied, and a transaction that the leader did begin ends with its claim.
func (c *client) runFirst(ctx context.Context, node string, term uint64, first firstStep, sink statement.Sink) (stepResponse, error) {
	step, err := statementStep(first.request)
	if err != nil {
		return stepResponse{}, err
	}
	step.Step = StepFirst
	step.Term = term
	step.Spec = first.start.TxSpec
	step.More.BeganNs = first.start.at.UnixNano()
	step.More.Reads = first.reads
	step.More.ReadCommitted = first.start.readCommitted
	for _, read := range first.reads {
		step.More.Bases = append(step.More.Bases, read.Basis)
	}
	step.More.Stoppable = first.stoppable
	step.More.Claim = uint64(first.from.claim)
	step.More.ReadFrom = first.readFrom
	draining := &drainingSink{Sink: sink, stoppable: first.stoppable}
	guarded := &forward.GuardedSink{Sink: draining}
	response, err := c.sendInTerm(ctx, node, term, step, first.request.Principal, guarded, first.request.Load)
	var refused *apierror.Error
	if err != nil && draining.id != "" && !errors.As(err, &refused) {
		if draining.enough != nil {
			return stepResponse{Info: TxInfo{ID: draining.id}, Summary: statement.Summary{Rows: draining.enough.Rows, Bookmark: draining.bookmark}}, nil
		}
		c.rollBackAnnounced(ctx, node, first.request.Principal, draining.id)
	}
	switch {
	case err == nil && draining.enough != nil:
		response.Summary.Rows = draining.enough.Rows
		return response, nil
	case err == nil, errors.As(err, &refused), ctx.Err() != nil, errors.Is(err, running.ErrMemory):
		return response, err
	case guarded.Started():
		return stepResponse{}, apierror.New(apierror.NoLeader, "The leader's response was interrupted, and nothing was applied: begin again").Because(err)
	}
	return stepResponse{}, leader.ErrNotTaken
}

// noRows is the sink for a step that returns no rows.
type noRows struct{}

func (noRows) Columns([]string) error { return nil }

func (noRows) Row([]byte) error { return errors.New("unexpected row") }
