package transaction

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// firstStep begins a held transaction on the leader: it replays the reads made on another node, and then runs a statement.
type firstStep struct {
	start txStart
	from  origin
	reads []Read
	// readFrom is HeldTx.readFrom.
	readFrom *tenancy.DatabaseID
	request  statement.Input
	// stoppable means that the statement only reads, and that its client may want only the first rows (announce.go).
	stoppable bool
}

// move begins the transaction on the leader and runs a statement there. If that fails, the transaction is unchanged.
func (t *HeldTx) move(ctx context.Context, query *cypher.Query, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	first := firstStep{start: txStart{TxSpec: t.spec, at: t.began, held: true, readCommitted: t.readCommitted}, request: request, readFrom: t.readFrom}
	if t.reading != nil {
		first.reads = t.reading.reads
	}
	c := t.coordinator
	// Each try has a claim of its own: the leader may have begun a transaction whose response was lost.
	claiming := func(run func(firstStep) (stepResponse, error)) (response stepResponse, err error) {
		c.claims.release(t.claim)
		if t.claim, err = c.claims.take(); err != nil {
			return response, err
		}
		first.from = origin{node: c.node.Self().ID, claim: t.claim}
		return run(first)
	}
	begun, err := leader.Do(ctx, c.leader, func(term uint64) (stepResponse, error) {
		return claiming(func(local firstStep) (stepResponse, error) { return c.host.runFirst(ctx, term, local, sink) })
	}, func(node string, term uint64) (stepResponse, error) {
		return claiming(func(remote firstStep) (stepResponse, error) {
			remote.stoppable = !query.Writes()
			return c.client.runFirst(ctx, node, term, remote, sink)
		})
	})
	if err == nil {
		t.leaderID, err = c.ids.OpenFor(t.principal, begun.Info.ID)
	}
	if err != nil {
		c.claims.release(t.claim)
		return statement.Summary{}, err
	}
	t.endReading()
	t.bookmark = begun.Summary.Bookmark
	return begun.Summary, nil
}

// runFirst runs the first step on this node, which leads term.
func (h *host) runFirst(ctx context.Context, term uint64, first firstStep, sink statement.Sink) (response stepResponse, err error) {
	if first.request.Since.IsZero() {
		first.request.Since = time.Now()
	}
	loaded, err := h.pinIfCold(ctx, first.request)
	if err != nil {
		return response, err
	}
	begun, err := h.begin(ctx, term, first.request.Principal, first.start)
	loaded.Release()
	if err != nil {
		return response, err
	}
	h.orphans.addTransaction(begun.ID(), first.from)
	transaction, err := h.txs.Take(ctx, begun.ID())
	if errors.Is(err, tx.ErrGone) {
		return response, leader.ErrNotTaken
	}
	if err != nil {
		return response, err
	}
	bookmark := func() string { return h.consistency.Bookmark(first.request.Principal.Tenant(), begun.Index()) }
	var announcing *announcingSink
	if first.stoppable {
		announcing = &announcingSink{Sink: sink, id: begun.ID().Text, bookmark: bookmark}
		sink = announcing
	}
	if err = h.replayReads(ctx, transaction, first); err == nil {
		response.Summary, err = h.runStatement(ctx, transaction, first.request, sink)
	} else {
		h.preparer.CountFailure(first.request.Request, transaction.Place(), err)
	}
	if err != nil && announcing.stopped(ctx) {
		h.txs.Release(transaction)
		return stepResponse{}, err
	}
	if err != nil {
		h.txs.End(transaction, tx.End{Kind: tx.RolledBack})
		h.countConflict(err)
		return stepResponse{}, err
	}
	response.Info.ID, response.Summary.Bookmark = begun.ID().Text, bookmark()
	h.txs.Release(transaction)
	return response, nil
}

// pinIfCold loads the database of a first statement into memory, before its transaction begins. The wait counts as part of the
// statement: it is listed among the running queries, and ends at the time limit or by a kill. The caller must release the
// result, which is zero if there was nothing to load.
func (h *host) pinIfCold(ctx context.Context, request statement.Input) (fsm.Pinned, error) {
	tenant := request.Principal.Tenant()
	database, err := admission.FindDatabaseFor(h.machine.Registry(), request.Principal, request.Database)
	if err != nil || h.machine.Residency().Resident(tenant, database.Number) {
		return fsm.Pinned{}, nil // beginning the transaction reports an unknown database
	}
	ctx, r, err := h.preparer.Prepare(ctx, request)
	if err != nil {
		return fsm.Pinned{}, err
	}
	defer r.End()
	pinned, err := h.views.PinIndexed(ctx, request.Principal, r.Database, graph.NeedConstraints)
	if err != nil {
		return fsm.Pinned{}, r.EndCause(ctx, err)
	}
	return pinned, nil
}

// replayReads runs the reads that another node has served, so that they enter the transaction's read set. If a read now returns
// different rows than its client saw, or was served at read committed by a database that has been replaced, the error is writequeue.ErrConflict.
func (h *host) replayReads(ctx context.Context, transaction *tx.Transaction, first firstStep) error {
	if first.readFrom != nil && *first.readFrom != transaction.Place().Database {
		return writequeue.ErrReplaced
	}
	for _, read := range first.reads {
		parameters, err := forward.DecodeParameters(read.Parameters, first.request.Load)
		if err != nil {
			return err
		}
		replayed := &replaySink{read: read, seen: statement.NewRowDigest()}
		_, err = h.runStatement(ctx, transaction, statement.Input{
			Request: statement.Request{
				Principal: first.request.Principal, Query: read.Query, Parameters: parameters, Format: read.Format,
				Load: first.request.Load, RequestID: first.request.RequestID, TraceID: first.request.TraceID,
			},
			Forwarded: first.request.Forwarded, Repeated: true, Now: time.Unix(0, read.AtNs), Basis: cmp.Or(read.Basis, allRules),
		}, replayed)
		if errors.As(err, new(*cypher.Error)) || err == nil && !replayed.same() {
			err = errReadChanged
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// errReadChanged is returned when a replayed read returns different rows.
var errReadChanged = &writequeue.ConflictError{About: "the rows of an earlier statement"}

// replaySink compares the rows of a replayed read with those that the client saw.
type replaySink struct {
	read Read
	seen *statement.RowDigest
}

// Columns implements Sink.
func (*replaySink) Columns([]string) error { return nil }

// Row implements Sink.
func (s *replaySink) Row(encoded []byte) error {
	switch {
	case s.seen.Rows < s.read.Rows:
		s.seen.Add(encoded)
		return nil
	case s.read.Cut:
		return &statement.EnoughError{Rows: s.seen.Rows}
	}
	return errReadChanged // the client saw fewer rows
}

func (s *replaySink) same() bool {
	return s.seen.Rows == s.read.Rows && bytes.Equal(s.seen.Sum(), s.read.Hash)
}
