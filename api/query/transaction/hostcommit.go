package transaction

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// commit commits a transaction that should live on this node. If it is no longer open, the result is its earlier outcome.
func (h *host) commit(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	transaction, err := h.txs.Take(ctx, id)
	switch {
	case errors.Is(err, tx.ErrGone) && id.Held:
		return TxCommit{}, h.outcomes.closedError(ctx, p, id)
	case errors.Is(err, tx.ErrGone):
		return h.outcomes.lookUpCommit(ctx, p, id)
	case err != nil:
		return TxCommit{}, err
	case !transaction.Changed(): // it read one version, which was the newest when it began
		h.txs.End(transaction, tx.End{Kind: tx.Committed, Index: transaction.Index()})
		return h.outcomes.commitResult(p, writequeue.Result{Index: transaction.Index()}), nil
	}
	recheck := func() error { return h.checkCommitter(p, transaction) }
	if !transaction.Committing() { // an earlier attempt may have succeeded
		if err := recheck(); err != nil {
			h.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
			return TxCommit{}, err
		}
	}
	transaction.SetCommitter(recheck)
	if id.Held {
		return h.commitHeld(ctx, p, transaction)
	}
	return h.commitRetryable(ctx, p, transaction, arrivedMs)
}

// checkCommitter returns an error unless the committer's key still works, and each key that has written still may.
func (h *host) checkCommitter(p tenancy.Principal, transaction *tx.Transaction) error {
	place := transaction.Place()
	check := func(w tx.Writer) error {
		return h.activity.Recheck(running.Spec{
			Tenant: place.Tenant, Database: place.Database, DatabaseName: transaction.Database(),
			KeyID: w.KeyID, AuthVersion: w.AuthVersion, Permission: w.Permission,
		})
	}
	for _, writer := range transaction.Writers() {
		if err := check(writer); err != nil {
			return err
		}
	}
	return check(tx.Writer{KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Permission: tenancy.PermissionAnyKey})
}

// commitHeld commits a held transaction and ends it whatever the result, because its client cannot repeat the commit.
func (h *host) commitHeld(ctx context.Context, p tenancy.Principal, transaction *tx.Transaction) (TxCommit, error) {
	var result writequeue.Result
	job, err := h.txs.Commit(transaction, 0)
	if err == nil {
		result, err = h.runCommit(ctx, transaction, job)
	}
	h.txs.End(transaction, tx.End{Kind: tx.Committed})
	h.countConflict(err)
	switch {
	case errors.Is(err, tx.ErrGone): // it reached its maximum age while this call waited for the previous step
		return TxCommit{}, h.outcomes.closedError(ctx, p, transaction.ID())
	case errors.Is(err, leader.ErrNotTaken):
		return TxCommit{}, tx.ErrLost
	case err != nil:
		return TxCommit{}, err
	}
	return h.outcomes.commitResult(p, result), nil
}

func (h *host) runCommit(ctx context.Context, transaction *tx.Transaction, job *writequeue.Job) (writequeue.Result, error) {
	result, err := h.writeQueues.Run(ctx, transaction.ID().Term, transaction.Place(), job)
	return result, writequeue.ExplainGone(h.machine, transaction.Place(), transaction.Database(), err)
}

// commitRetryable commits a transaction whose client may have sent the commit before, and may send it again.
func (h *host) commitRetryable(ctx context.Context, p tenancy.Principal, transaction *tx.Transaction, arrivedMs int64) (TxCommit, error) {
	id := transaction.ID()
	retry := transaction.Committing()
	job, err := h.txs.Commit(transaction, arrivedMs)
	if err != nil { // it expired while this call waited for the previous step
		h.txs.Release(transaction)
		return h.outcomes.lookUpCommit(ctx, p, id)
	}
	result, err := h.runCommit(ctx, transaction, job)
	switch {
	case err == nil:
		h.txs.End(transaction, tx.End{Kind: tx.Committed})
		return h.outcomes.commitResult(p, result), nil
	case errors.Is(err, leader.ErrNotTaken) && !retry:
		err = tx.ErrLost
		fallthrough
	case h.countConflict(err), lostToLocks(err):
		h.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
		return TxCommit{}, err
	case notBegun(err):
		if !retry {
			h.txs.Reopen(transaction)
		}
		h.txs.Release(transaction)
		if retry { // an earlier attempt may have begun
			err = leader.ErrUnknownOutcome
		} else if context.Cause(ctx) == running.ErrStopping {
			err = running.ErrStopping
		}
		return TxCommit{}, err
	case errors.Is(err, leader.ErrUnknownOutcome) && ctx.Err() != nil:
		h.txs.Release(transaction)
		return TxCommit{}, err
	case errors.Is(err, leader.ErrNotTaken), errors.Is(err, leader.ErrUnknownOutcome):
		h.txs.Release(transaction) // Table.Close ends it
		return h.outcomes.awaitCommit(ctx, p, id, h.machine.Watches().AddForwarded(id.Request(), id.Term))
	}
	h.txs.End(transaction, tx.End{Kind: tx.Refused, Err: err})
	return TxCommit{}, err
}

// notBegun reports whether a commit was rejected before it ran, so that the transaction is unchanged.
func notBegun(err error) bool {
	return errors.Is(err, writequeue.ErrQueueFull) || errors.Is(err, writequeue.ErrExpired) || errors.Is(err, fsm.ErrIdempotencyFull)
}

// rollback rolls back a transaction that should live on this node. It succeeds if the transaction has already ended.
func (h *host) rollback(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	h.txs.AbortWaitingCommit(id, tx.ErrEnded)
	transaction, err := h.txs.Take(ctx, id)
	switch {
	case errors.Is(err, tx.ErrGone):
		return unlessEnded(h.outcomes.closedError(ctx, p, id))
	case err != nil:
		return err
	case transaction.Committing(): // too late: the commit decides the outcome
		h.txs.Release(transaction)
		return tx.ErrEnding
	}
	h.txs.End(transaction, tx.End{Kind: tx.RolledBack})
	return nil
}

// unlessEnded returns nil if err shows that the transaction has certainly ended, and err otherwise.
func unlessEnded(err error) error {
	if errors.Is(err, leader.ErrNotTaken) || errors.Is(err, leader.ErrUnknownOutcome) {
		return err
	}
	return nil
}
