package query

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// txStart describes a transaction that begins on this node.
type txStart struct {
	TxSpec
	at   time.Time // for Cypher's transaction clock
	held bool      // by a client's connection
}

// beginHere begins a transaction on this node, which leads term, on the version that a strong read sees now.
func (e *Engine) beginHere(ctx context.Context, term uint64, p tenancy.Principal, start txStart) (*tx.Transaction, error) {
	if e.group.Draining() { // leadership is about to move: the next leader begins it
		return nil, leader.ErrNotTaken
	}
	index, err := e.leader.Confirm(ctx, term)
	if err != nil {
		return nil, err
	}
	if err := e.node.WaitApplied(ctx, index); err != nil {
		return nil, err
	}
	database, err := admission.FindDatabase(e.machine.Registry(), p.Tenant(), start.Database)
	if err != nil {
		return nil, err
	}
	id, err := e.txIDs.Seal(p.Tenant(), tx.ID{Node: e.node.Self().ID, Term: term, BegunMs: e.machine.LogTimeMs(), Held: start.held})
	if err != nil {
		return nil, err
	}
	pinned, err := e.machine.Writable(ctx, p.Tenant(), database.Number, graph.NeedConstraints)
	if err != nil {
		return nil, err
	}
	place := fsm.Place{Tenant: p.Tenant(), Database: database.Number}
	spec := tx.Spec{
		ID: id, Place: place, Database: database.Name, ReadOnly: start.ReadOnly, Idle: start.Idle,
		Base: pinned.Graph, Index: max(index, pinned.Index), Release: pinned.Release, Now: start.at,
		InParts: e.machine.Can(&fsm.GraphWrite{Part: &fsm.WritePart{}}), NoSearch: e.machine.CheckSearch(), NoTypedSchema: e.machine.CheckTypedSchema(),
		NoNewAnalyzers: e.machine.CheckAnalyzers(),
		Reserve: func(ctx context.Context, kind graph.EntityKind, count uint64) (graph.Block, error) {
			return e.lanes.Reserve(ctx, term, place, kind, count)
		},
		GiveBack: func(unused [2]graph.Block) { e.lanes.GiveBack(term, place, unused) },
	}
	if start.Locks || start.held {
		spec.Locks = e.lanes.Locks(term, place)
		spec.Newest = func(ctx context.Context) (*graph.Graph, uint64, error) {
			newest, err := e.machine.Writable(ctx, place.Tenant, place.Database, graph.NeedConstraints)
			defer newest.Release() // the transaction's own pin keeps the tenant in memory
			return newest.Graph, newest.Index, err
		}
	}
	begun := tx.New(spec)
	err = e.txs.Begin(begun)
	if err != nil {
		pinned.Release()
	}
	if errors.Is(err, tx.ErrGone) {
		return nil, leader.ErrNotTaken
	}
	return begun, err
}

// statementHere runs a statement of a transaction that this node should hold.
func (e *Engine) statementHere(ctx context.Context, id tx.ID, request Request, sink Sink) (Summary, error) {
	transaction, err := e.txs.Take(ctx, id)
	if errors.Is(err, tx.ErrGone) {
		return Summary{}, e.closedTxError(ctx, request.Principal, id)
	}
	if err != nil {
		return Summary{}, err
	}
	summary, err := e.runStatement(ctx, transaction, request, sink)
	switch {
	case errors.Is(err, leader.ErrNotTaken): // it waited for ids or locks: the term is over, and nothing was committed
		err = tx.ErrLost
		e.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
	case e.countConflict(err), errors.Is(err, lock.ErrDeadlock):
		e.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
	case errors.Is(err, running.ErrTerminated):
		e.txs.End(transaction, tx.End{Kind: tx.RolledBack})
	default:
		e.txs.Release(transaction)
	}
	return summary, err
}

// countConflict counts an error that is a conflict, and reports whether it is.
func (e *Engine) countConflict(err error) bool {
	conflict := errors.Is(err, lane.ErrConflict)
	if conflict {
		e.conflicts.Add(1)
	}
	return conflict
}

// Conflicts returns how many transactions have ended on this node because what they had read was changed.
func (e *Engine) Conflicts() uint64 { return e.conflicts.Load() }

func (e *Engine) runStatement(ctx context.Context, transaction *tx.Transaction, request Request, sink Sink) (Summary, error) {
	if err := checkDatabase(request.Database, transaction.Database()); err != nil {
		return Summary{}, err
	}
	request.Database = transaction.Database()
	ctx, r, err := e.prepare(ctx, request)
	if err != nil {
		return Summary{}, err
	}
	defer r.end()
	if err := checkDatabase(r.request.Database, transaction.Database()); err != nil { // that of USE
		return Summary{}, err
	}
	return e.runPrepared(ctx, r, transaction, newRowSink(sink, request.Format))
}

// checkDatabase checks the database that a statement names, if any.
func checkDatabase(named, own string) error {
	if named != "" && tenancy.CanonicalDatabase(named) != own {
		return refusal.New(refusal.BadRequest, "The transaction belongs to the database %q", own)
	}
	return nil
}

// errReadOnlyTx refuses a statement that writes.
var errReadOnlyTx = refusal.ReadOnly("The transaction began with access_mode read and accepts no statement that writes")

func (e *Engine) runPrepared(ctx context.Context, r *run, transaction *tx.Transaction, rows *rowSink) (Summary, error) {
	if r.database.Number != transaction.Place().Database {
		return Summary{}, refusal.New(refusal.NotFound, "The transaction's database was deleted, and %q is a new one", transaction.Database())
	}
	if transaction.ReadOnly() && r.query.Writes() {
		return Summary{}, errReadOnlyTx
	}
	if !transaction.Changed() && !r.query.Writes() { // else the rows come from a draft, which is not safe to share
		rows.keeps = e.keeper(r)
	}
	transaction.SetClient(r.request.Principal.KeyID(), r.request.Metadata, r.running)
	if err := r.stageFiles(ctx, true); err != nil {
		return Summary{}, err
	}
	began, waited := time.Now(), transaction.Waited()
	done, err := transaction.Run(ctx, r.query, r.options, rows)
	if enough := (*EnoughError)(nil); errors.As(err, &enough) && !r.query.Writes() {
		done.Rows = enough.Rows
	} else if err != nil {
		return Summary{}, r.endCause(ctx, err)
	}
	return Summary{
		Rows: done.Rows, Compute: time.Since(began) - (transaction.Waited() - waited),
		Stats: done.Stats, Notifications: append(done.Notifications, r.notes...), Plan: done.Plan,
		Node: e.node.Self().Name, Leader: e.leader.Name(),
	}, nil
}

// commitHere commits a transaction that this node should hold.
func (e *Engine) commitHere(ctx context.Context, p tenancy.Principal, id tx.ID, arrivedMs int64) (TxCommit, error) {
	transaction, err := e.txs.Take(ctx, id)
	switch {
	case errors.Is(err, tx.ErrGone) && id.Held:
		return TxCommit{}, e.closedTxError(ctx, p, id)
	case errors.Is(err, tx.ErrGone):
		return e.committedTx(ctx, p, id)
	case err != nil:
		return TxCommit{}, err
	case !transaction.Changed(): // everything that it saw is one version, which was the newest when it began
		e.txs.End(transaction, tx.End{Kind: tx.Committed, Index: transaction.Index()})
		return e.commitOf(p, lane.Result{Index: transaction.Index()}), nil
	case id.Held:
		return e.commitOnce(ctx, p, transaction)
	}
	return e.commitAgain(ctx, p, transaction, arrivedMs)
}

// commitOnce commits a held transaction and ends it, since its client cannot send the commit again.
func (e *Engine) commitOnce(ctx context.Context, p tenancy.Principal, transaction *tx.Transaction) (TxCommit, error) {
	var result lane.Result
	job, err := e.txs.Commit(transaction, 0)
	if err == nil {
		result, err = e.lanes.Run(ctx, transaction.ID().Term, transaction.Place(), job)
	}
	e.txs.End(transaction, tx.End{Kind: tx.Committed})
	e.countConflict(err)
	switch {
	case errors.Is(err, tx.ErrGone): // it reached its maximum age while this call waited for its turn
		return TxCommit{}, e.closedTxError(ctx, p, transaction.ID())
	case errors.Is(err, leader.ErrNotTaken):
		return TxCommit{}, tx.ErrLost
	case err != nil:
		return TxCommit{}, err
	}
	return e.commitOf(p, result), nil
}

// commitAgain commits a transaction whose client may have sent the commit before, and may send it again.
func (e *Engine) commitAgain(ctx context.Context, p tenancy.Principal, transaction *tx.Transaction, arrivedMs int64) (TxCommit, error) {
	id, again := transaction.ID(), transaction.Committing()
	job, err := e.txs.Commit(transaction, arrivedMs)
	if err != nil { // it expired while this call waited for its turn
		e.txs.Release(transaction)
		return e.committedTx(ctx, p, id)
	}
	result, err := e.lanes.Run(ctx, id.Term, transaction.Place(), job)
	switch {
	case err == nil:
		e.txs.End(transaction, tx.End{Kind: tx.Committed})
		return e.commitOf(p, result), nil
	case errors.Is(err, leader.ErrNotTaken) && !again:
		err = tx.ErrLost
		fallthrough
	case e.countConflict(err):
		e.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
		return TxCommit{}, err
	case notBegun(err):
		if !again {
			e.txs.Reopen(transaction)
		}
		e.txs.Release(transaction)
		if again { // an earlier attempt may have begun
			err = leader.ErrUnknownOutcome
		}
		return TxCommit{}, err
	case errors.Is(err, leader.ErrUnknownOutcome) && ctx.Err() != nil:
		e.txs.Release(transaction)
		return TxCommit{}, err
	case errors.Is(err, leader.ErrNotTaken), errors.Is(err, leader.ErrUnknownOutcome):
		e.txs.Release(transaction) // Table.Close ends it
		return e.awaitCommit(ctx, p, id, e.machine.WatchThrough(id.Request(), id.Term))
	}
	e.txs.End(transaction, tx.End{Kind: tx.Refused, Err: err})
	return TxCommit{}, err
}

// notBegun reports whether a commit was refused before it ran, so that the transaction is unchanged.
func notBegun(err error) bool {
	return errors.Is(err, lane.ErrQueueFull) || errors.Is(err, lane.ErrExpired) || errors.Is(err, fsm.ErrIdempotencyFull)
}

func (e *Engine) bookmarkOf(p tenancy.Principal, index uint64) string {
	return e.sealer.Seal(p.Tenant(), bookmark.Position{Epoch: e.machine.Epoch(), Index: index})
}

func (e *Engine) commitOf(p tenancy.Principal, result lane.Result) TxCommit {
	return TxCommit{
		Bookmark: e.bookmarkOf(p, result.Index),
		Stats:    result.Summary.Stats,
		Replayed: result.Replayed,
	}
}

// rollbackHere rolls back a transaction that this node should hold. One that has ended needs no rollback.
func (e *Engine) rollbackHere(ctx context.Context, p tenancy.Principal, id tx.ID) error {
	transaction, err := e.txs.Take(ctx, id)
	switch {
	case errors.Is(err, tx.ErrGone):
		return unlessEnded(e.closedTxError(ctx, p, id))
	case err != nil:
		return err
	case transaction.Committing(): // too late: the commit decides the outcome
		e.txs.Release(transaction)
		return tx.ErrEnding
	}
	e.txs.End(transaction, tx.End{Kind: tx.RolledBack})
	return nil
}

// unlessEnded returns nil for the error of a transaction that has certainly ended.
func unlessEnded(err error) error {
	if errors.Is(err, leader.ErrNotTaken) || errors.Is(err, leader.ErrUnknownOutcome) {
		return err
	}
	return nil
}
