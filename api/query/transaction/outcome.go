package transaction

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// idempotencyWindowMs is how long after the start of a transaction a missing idempotency record proves that it was not committed
// (R14). Records are retained for longer than that.
const idempotencyWindowMs = int64(tx.MaxAge / time.Millisecond)

// resolver determines the outcome of a transaction that is not open on this node. It relies on the idempotency record of the
// commit, on watches of the state machine, and on the table's record of recently ended transactions.
type resolver struct {
	machine     *fsm.StateMachine
	leader      *leader.Leader
	txs         *tx.Table
	consistency *statement.ConsistencyResolver
}

// lookUpCommit returns the outcome of a commit whose transaction is not open on this node (R14).
func (o *resolver) lookUpCommit(ctx context.Context, p tenancy.Principal, id tx.ID) (TxCommit, error) {
	if o.txs.Term() != id.Term {
		return o.awaitCommit(ctx, p, id, o.machine.Watches().AddForwarded(id.Request(), id.Term))
	}
	if commit, found, err := o.recordedCommit(ctx, p, id); found {
		return commit, err
	}
	end, known := o.txs.Ended(id)
	if !known {
		return TxCommit{}, o.notCommittedError(id)
	}
	switch end.Kind {
	case tx.Committed:
		return o.commitResult(p, writequeue.Result{Index: end.Index, Replayed: true}), nil
	case tx.RolledBack:
		return TxCommit{}, tx.ErrEnded
	case tx.Uncertain:
		return TxCommit{}, leader.ErrUnknownOutcome
	}
	return TxCommit{}, end.Err
}

// awaitCommit waits for the outcome of a commit whose term is over or ending: either the state machine applies the commit, or a
// later term begins without it. It cancels watch, and starts a new one if a snapshot is installed meanwhile.
func (o *resolver) awaitCommit(ctx context.Context, p tenancy.Principal, id tx.ID, watch *fsm.Watch) (TxCommit, error) {
	if id.Held {
		return o.awaitHeld(ctx, p, id, watch)
	}
	for {
		commit, again, err := o.awaitOnce(ctx, p, id, watch)
		watch.Cancel()
		if !again {
			return commit, err
		}
		watch = o.machine.Watches().AddForwarded(id.Request(), id.Term)
	}
}

// awaitHeld waits for the outcome of a held transaction's commit. Such a commit leaves no idempotency record, so watch must have
// been started before the commit was sent.
func (o *resolver) awaitHeld(ctx context.Context, p tenancy.Principal, id tx.ID, watch *fsm.Watch) (TxCommit, error) {
	outcome, err := leader.Await(ctx, watch)
	switch {
	case err != nil:
		return TxCommit{}, err
	case outcome.Kind == fsm.OutcomeApplied:
		return o.appliedCommit(p, id, outcome.Result)
	case outcome.Kind == fsm.OutcomeLaterTerm:
		return TxCommit{}, tx.ErrLost
	}
	return TxCommit{}, leader.ErrUnknownOutcome
}

// awaitOnce waits on one watch. again is set if a snapshot ended the watch, so that the caller must start another.
func (o *resolver) awaitOnce(ctx context.Context, p tenancy.Principal, id tx.ID, watch *fsm.Watch) (commit TxCommit, again bool, err error) {
	over := o.machine.AppliedTerm() > id.Term
	if commit, found, err := o.recordedCommit(ctx, p, id); found || over {
		if !found {
			err = o.notCommittedError(id)
		}
		return commit, false, err
	}
	select {
	case <-watch.Done():
	case <-ctx.Done():
		return TxCommit{}, false, leader.ErrUnknownOutcome
	}
	switch outcome := watch.Outcome(); outcome.Kind {
	case fsm.OutcomeApplied:
		commit, err := o.appliedCommit(p, id, outcome.Result)
		return commit, false, err
	case fsm.OutcomeLaterTerm:
		commit, found, err := o.recordedCommit(ctx, p, id)
		if !found {
			err = o.notCommittedError(id)
		}
		return commit, false, err
	case fsm.OutcomeSnapshot:
		return TxCommit{}, true, nil
	}
	return TxCommit{}, false, leader.ErrUnknownOutcome
}

// appliedCommit returns the result of a commit that a watch saw applied.
func (o *resolver) appliedCommit(p tenancy.Principal, id tx.ID, r fsm.Result) (TxCommit, error) {
	result, err := writequeue.ResultFromApply(o.machine, fsm.Place{Tenant: p.Tenant()}, id.IdempotencyKey(0), r)
	if err != nil {
		return TxCommit{}, err
	}
	result.Replayed = !id.Held
	return o.commitResult(p, result), nil
}

// recordedCommit looks up the idempotency record of a commit. If there is one, it first catches up as a strong read does.
func (o *resolver) recordedCommit(ctx context.Context, p tenancy.Principal, id tx.ID) (commit TxCommit, found bool, err error) {
	result, found, err := writequeue.Replay(o.machine, fsm.Place{Tenant: p.Tenant()}, id.IdempotencyKey(0))
	if !found || err != nil {
		return TxCommit{}, found, err
	}
	if err := o.leader.CatchUp(ctx); err != nil {
		return TxCommit{}, true, errors.Join(leader.ErrUnknownOutcome, err)
	}
	return o.commitResult(p, result), true, nil
}

// commitResult converts the write queue's result of a commit for the client.
func (o *resolver) commitResult(p tenancy.Principal, result writequeue.Result) TxCommit {
	return TxCommit{
		Bookmark: o.consistency.Bookmark(p.Tenant(), result.Index),
		Stats:    result.Summary.Stats,
		Replayed: result.Replayed,
	}
}

// notCommittedError returns the error for a commit that has no record and can no longer enter the log. That proves that it was
// not applied, unless its record may have expired or this node's data is incomplete.
func (o *resolver) notCommittedError(id tx.ID) error {
	if o.recordExpired(id) || o.machine.Lost() {
		return leader.ErrUnknownOutcome
	}
	return tx.ErrLost
}

func (o *resolver) recordExpired(id tx.ID) bool {
	return o.machine.Time().ElapsedMs-id.BegunMs >= idempotencyWindowMs
}

// closedError explains why a transaction accepts no more statements: its client ended it, or it was lost.
func (o *resolver) closedError(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	if o.txs.Term() != id.Term {
		return o.endedTermError(ctx, p, id)
	}
	end, known := o.txs.Ended(id)
	switch {
	case !known:
		return o.endedOrLost(p, id)
	case end.Kind == tx.Lost:
		return end.Err
	case end.Kind == tx.Uncertain:
		return leader.ErrUnknownOutcome
	}
	return tx.ErrEnded
}

// endedTermError is closedError for a transaction whose term is over, or whose node cannot be reached.
func (o *resolver) endedTermError(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	ctx, cancel := context.WithTimeout(ctx, leader.Patience)
	defer cancel()
	if _, err := o.machine.WaitTerm(ctx, id.Term); err != nil {
		return leader.ErrNotTaken
	}
	return o.endedOrLost(p, id)
}

// endedOrLost returns tx.ErrEnded if the transaction has a commit record, and tx.ErrLost otherwise.
func (o *resolver) endedOrLost(p tenancy.Principal, id tx.ID) error {
	if id.Held { // only the calling connection could have committed it
		return tx.ErrLost
	}
	if _, found, _ := writequeue.Replay(o.machine, fsm.Place{Tenant: p.Tenant()}, id.IdempotencyKey(0)); found {
		return tx.ErrEnded
	}
	return tx.ErrLost
}

// fromAnotherCell reports whether an id that this cluster cannot read may be that of a transaction from before its tenant's move.
// The record of its commit, if there is one, has moved too. A caller with a data role has committed no changes, and must not read those of another.
func (o *resolver) fromAnotherCell(p tenancy.Principal, text string) bool {
	residence, _ := o.machine.Registry().Residence(p.Tenant())
	return !p.Restricted() && tx.IsID(text) && residence.ArrivedMs != 0 && o.machine.Time().ElapsedMs-residence.ArrivedMs < idempotencyWindowMs
}
