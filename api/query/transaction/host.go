package transaction

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/views"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// host runs the steps of the transactions that live on this node.
type host struct {
	machine     *fsm.StateMachine
	views       *views.Cache
	node        *raft.Node
	leader      *leader.Leader
	group       *members.Group
	writeQueues *writequeue.Set
	ids         *tx.Sealer
	preparer    *statement.Preparer
	consistency *statement.ConsistencyResolver
	activity    *activity.Monitor
	outcomes    *resolver
	orphans     *orphans

	txs        *tx.Table     // transactions of the term that this node leads
	reads      *tx.Table     // held transactions that have only read
	lastReadID atomic.Uint64 // numbers the transactions in reads
	conflicts  atomic.Uint64
}

// begin starts a transaction on this node, which leads term. Its snapshot is the version that a strong read sees now.
func (h *host) begin(ctx context.Context, term uint64, p tenancy.Principal, start txStart) (*tx.Transaction, error) {
	if h.group.Draining() { // leadership is about to move: the next leader begins it
		return nil, leader.ErrNotTaken
	}
	index, err := h.confirm(ctx, term)
	if err != nil {
		return nil, err
	}
	database, err := admission.FindDatabaseFor(h.machine.Registry(), p, start.Database)
	if err != nil {
		return nil, err
	}
	id, err := h.ids.SealFor(p, tx.ID{Node: h.node.Self().ID, Term: term, BegunMs: h.machine.Time().ElapsedMs, Held: start.held})
	if err != nil {
		return nil, err
	}
	pinned, err := h.views.PinIndexed(ctx, p, database, graph.NeedConstraints)
	if err != nil {
		return nil, err
	}
	place := fsm.Place{Tenant: p.Tenant(), Database: database.Number}
	spec := tx.Spec{
		ID: id, Place: place, Database: database.Name, ReadOnly: start.ReadOnly, Idle: start.Idle,
		Base: pinned.Graph, Index: max(index, pinned.Index), Release: pinned.Release, Now: start.at,
		Reserve: func(ctx context.Context, kind graph.EntityKind, count uint64) (graph.Block, error) {
			return h.writeQueues.Reserve(ctx, term, place, kind, count)
		},
		GiveBack: func(unused [2]graph.Block) { h.writeQueues.ReleaseIDs(term, place, unused) },
	}
	spec.Newest = func(ctx context.Context) (*graph.Graph, uint64, error) {
		newest, err := h.views.PinIndexed(ctx, p, database, graph.NeedConstraints)
		defer newest.Release() // the transaction's own pin keeps the tenant in memory
		return newest.Graph, newest.Index, err
	}
	h.isolate(&spec, term, start)
	h.restrict(&spec, p)
	begun := tx.New(spec)
	err = h.txs.Begin(begun)
	if err != nil {
		pinned.Release()
	}
	if errors.Is(err, tx.ErrGone) {
		return nil, leader.ErrNotTaken
	}
	return begun, err
}

// confirm waits until this node, which must lead term, has applied all that was committed, and returns the log index of that.
func (h *host) confirm(ctx context.Context, term uint64) (uint64, error) {
	index, err := h.leader.Confirm(ctx, term)
	if err != nil {
		return 0, err
	}
	return index, h.node.WaitApplied(ctx, index)
}

// isolate chooses how a new transaction meets other writers.
func (h *host) isolate(spec *tx.Spec, term uint64, start txStart) {
	place := spec.Place
	spec.ReadCommitted = start.readCommitted || !start.held && h.machine.Registry().ReadCommitted(place.Tenant)
	switch {
	case spec.ReadCommitted:
		spec.Locks = h.writeQueues.StrictLocks(term, place)
	case start.Locks || start.held:
		spec.Locks = h.writeQueues.Locks(term, place)
	}
	if spec.ReadCommitted || start.Current || start.held {
		spec.Confirm = func(ctx context.Context) error {
			_, err := h.confirm(ctx, term)
			return err
		}
	}
}

// execute runs a statement in a transaction that should live on this node. A conflict, a deadlock, a termination or the end of
// the term ends the transaction.
func (h *host) execute(ctx context.Context, id tx.ID, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	transaction, err := h.txs.Take(ctx, id)
	if errors.Is(err, tx.ErrGone) {
		return statement.Summary{}, h.outcomes.closedError(ctx, request.Principal, id)
	}
	if err != nil {
		return statement.Summary{}, err
	}
	summary, err := h.runStatement(ctx, transaction, request, sink)
	switch {
	case errors.Is(err, leader.ErrNotTaken): // the term ended during a wait for ids or locks; nothing was committed
		err = tx.ErrLost
		h.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
	case h.countConflict(err), lostToLocks(err):
		h.txs.End(transaction, tx.End{Kind: tx.Lost, Err: err})
	case errors.Is(err, running.ErrTerminated):
		h.txs.End(transaction, tx.End{Kind: tx.RolledBack})
	default:
		h.txs.Release(transaction)
	}
	return summary, err
}

// lostToLocks reports whether an error of a wait for locks ends its transaction.
func lostToLocks(err error) bool {
	return errors.Is(err, lock.ErrDeadlock) || errors.Is(err, lock.ErrStarved) || errors.Is(err, tx.ErrLockedAtCommit)
}

// countConflict reports whether err is a conflict, and counts it if so.
func (h *host) countConflict(err error) bool {
	conflict := errors.Is(err, writequeue.ErrConflict)
	if conflict {
		h.conflicts.Add(1)
	}
	return conflict
}

// runStatement prepares and runs a statement in a transaction that the caller has taken.
func (h *host) runStatement(ctx context.Context, transaction *tx.Transaction, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	if err := checkDatabase(request.Database, transaction.Database()); err != nil {
		return statement.Summary{}, err
	}
	request.Database = transaction.Database()
	ctx, r, err := h.preparer.Prepare(ctx, request)
	if err != nil {
		return statement.Summary{}, err
	}
	defer r.End()
	if err := checkDatabase(r.Input.Database, transaction.Database()); err != nil { // a USE clause may have changed it
		return statement.Summary{}, err
	}
	return h.runPrepared(ctx, r, transaction, statement.NewRowSink(sink, r))
}

// stayOnSnapshot handles a statement whose database is no longer the one on which its transaction began. After a restore, a
// transaction that only reads continues on its snapshot. One that writes gets a conflict, so that its client begins again. So does one
// with a data role: nobody can change the roles of a replaced database.
func (h *host) stayOnSnapshot(r *statement.Run, transaction *tx.Transaction) error {
	registry := h.machine.Registry()
	place := transaction.Place()
	old, exists := registry.DatabaseAt(place)
	switch {
	case !exists && !registry.Restored(place.Tenant, transaction.Database()):
		return apierror.New(apierror.NotFound, "The transaction's database was deleted; %q is now a different database", transaction.Database())
	case !exists || transaction.Changed() || r.Query.Writes() || r.Input.Principal.Restricted():
		return writequeue.ErrReplaced
	}
	r.UseDatabase(old)
	return nil
}

// runPrepared runs a prepared statement in a transaction that the caller has taken.
func (h *host) runPrepared(ctx context.Context, r *statement.Run, transaction *tx.Transaction, rows *statement.RowSink) (summary statement.Summary, err error) {
	defer func() { r.Count(&summary, err) }()
	if transaction.ReadOnly() && r.Query.Writes() {
		return statement.Summary{}, errReadOnlyTx
	}
	if r.Database.Number != transaction.Place().Database {
		if err := h.stayOnSnapshot(r, transaction); err != nil {
			return statement.Summary{}, err
		}
	}
	if !transaction.Changed() && !r.Query.Writes() { // else the rows come from a draft, which is not safe to share
		rows.ChargeVersionTo(r)
	}
	if metadata, replaced := transaction.Metadata(); replaced {
		r.ReplaceMetadata(metadata)
	}
	metadata, _ := r.Metadata()
	transaction.SetClient(r.Input.Principal.KeyID(), metadata, r.Running)
	if err := r.StageFiles(ctx, true); err != nil {
		return statement.Summary{}, err
	}
	done, err := transaction.Run(ctx, r.Query, r.Options, rows)
	if err == nil && r.Query.Writes() {
		p := r.Input.Principal
		transaction.AddWriter(tx.Writer{KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Permission: statement.Permission(r.Query.Kind())})
	}
	if enough := (*statement.EnoughError)(nil); errors.As(err, &enough) && !r.Query.Writes() {
		done.Rows = enough.Rows
	} else if err != nil {
		return statement.Summary{}, r.EndCause(ctx, err)
	}
	if metadata, replaced := r.Metadata(); replaced {
		transaction.SetMetadata(metadata)
	}
	if transaction.Changed() { // capture may begin before the commit
		transaction.SetOrigin(r.Origin())
	}
	return statement.Summary{
		Rows: done.Rows, Compute: r.Running.TakeTime(),
		Stats: done.Stats, Notifications: append(done.Notifications, r.Notifications...), Plan: done.Plan,
		Node: h.node.Self().Name, Leader: h.leader.Name(),
	}, nil
}
