package query

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"hash"

	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Bounds of what is kept of the reads of a held transaction, so that the leader can repeat them. A transaction that reaches
// one goes on at the leader.
const (
	maxReads      = 32
	maxReadsBytes = 256 << 10
)

// reading is a held transaction on this node.
type reading struct {
	id    tx.ID // in Engine.reads
	reads []Read
	bytes int
}

// Read is a statement that has read on this node, with what its client saw.
type Read struct {
	Query      string
	Parameters []byte // canonical
	Format     answer.Format
	AtNs       int64 // the statement's time
	// Rows is how many rows the client saw, and Hash that of their bytes. Cut means that there may be more.
	Rows uint64
	Hash []byte
	Cut  bool
	// Basis is what its plan was made from. Another plan might give other rows, or another order. It travels in TxHopMore.Bases.
	Basis *cypher.PlanBasis `msgpack:"-"`
}

// writtenOrder plans as the releases before command.LevelAnalyzers do, which send and take no basis.
var writtenOrder = &cypher.PlanBasis{Rules: plan.WrittenOrderRules}

// errElsewhere means that this node cannot serve a read now, and has not begun to.
var errElsewhere = errors.New("this node cannot serve the read")

// hasRoom reports whether another read can be kept.
func (h *reading) hasRoom(request Request) bool {
	reads, bytes := 0, readBytes(request)
	if h != nil {
		reads, bytes = len(h.reads), bytes+h.bytes
	}
	return reads < maxReads && bytes <= maxReadsBytes
}

func readBytes(request Request) int {
	return len(request.Query) + int(value.MapOf(request.Parameters).Spread())
}

// read runs a statement on this node, on the version that the transaction's first one has pinned.
func (t *HeldTx) read(ctx context.Context, request Request, sink Sink) (Summary, error) {
	e := t.engine
	if !t.spec.ReadOnly && e.machine.FeatureLevel() < command.LevelAnalyzers {
		request.basis = writtenOrder
	}
	ctx, r, err := e.prepare(ctx, request)
	if err != nil {
		return Summary{}, err
	}
	defer r.end()
	transaction, err := t.take(ctx, r)
	if err != nil {
		return Summary{}, r.endCause(ctx, err)
	}
	defer e.reads.Release(transaction)
	rows := newRowSink(sink, request.Format)
	if !t.spec.ReadOnly {
		rows.seen = newSeenRows()
		r.options.Planned = func(basis *cypher.PlanBasis) { rows.seen.basis = basis }
	}
	summary, err := e.runPrepared(ctx, r, transaction, rows)
	if err != nil {
		return Summary{}, err
	}
	if rows.seen != nil {
		t.reading.keep(r, rows.seen)
	}
	summary.Consistency = Strong
	return summary, nil
}

// keep records a read that has succeeded.
func (h *reading) keep(r *run, seen *seenRows) {
	h.bytes += readBytes(r.request)
	h.reads = append(h.reads, Read{
		Query: r.request.Query, Parameters: encodeParameters(r.request.Parameters), Format: r.request.Format,
		AtNs: r.options.Now.UnixNano(), Rows: seen.rows, Hash: seen.hash.Sum(nil), Cut: seen.cut, Basis: cmp.Or(seen.basis, writtenOrder),
	})
}

// take begins a step of the transaction on this node, and with the first one the transaction.
func (t *HeldTx) take(ctx context.Context, r *run) (*tx.Transaction, error) {
	e := t.engine
	if t.reading == nil {
		begun, err := e.beginReading(ctx, r, t)
		if err != nil {
			return nil, err
		}
		t.reading = &reading{id: begun.ID()}
		t.bookmark = e.bookmarkOf(t.principal, begun.Index())
	}
	transaction, err := e.reads.Take(ctx, t.reading.id)
	if errors.Is(err, tx.ErrGone) {
		if end, expired := e.reads.Ended(t.reading.id); expired {
			return nil, end.Err
		}
		return nil, leader.ErrNotTaken // the node is stopping
	}
	return transaction, err
}

// beginReading pins the version that a strong read sees now.
func (e *Engine) beginReading(ctx context.Context, r *run, t *HeldTx) (*tx.Transaction, error) {
	index, here, err := e.strongIndex(ctx)
	if err != nil {
		return nil, err
	}
	if !here {
		return nil, errElsewhere
	}
	if err := e.checkStillAllowed(e.machine.Registry(), r.spec()); err != nil {
		return nil, err
	}
	place := fsm.Place{Tenant: t.principal.Tenant(), Database: r.database.Number}
	pinned, err := e.machine.Pin(ctx, place.Tenant, place.Database)
	if servedElsewhere(err) && e.leader.Term() == 0 {
		return nil, errElsewhere
	}
	if err != nil {
		return nil, err
	}
	begun := tx.New(tx.Spec{
		ID: tx.Here(e.held.Add(1)), Place: place, Database: r.database.Name, ReadOnly: true, Idle: t.spec.Idle,
		Base: pinned.Graph, Index: max(index, pinned.Index), Release: pinned.Release, Now: t.began,
	})
	if err := e.reads.Begin(begun); err != nil {
		pinned.Release()
		return nil, err
	}
	return begun, nil
}

// endReading releases what the transaction holds on this node.
func (t *HeldTx) endReading() {
	if t.reading == nil {
		return
	}
	if transaction, err := t.engine.reads.Take(context.Background(), t.reading.id); err == nil { // else it has expired
		t.engine.reads.End(transaction, tx.End{Kind: tx.Committed})
	}
	t.reading = nil
}

// seenRows is what a client has seen of an answer.
type seenRows struct {
	rows uint64
	hash hash.Hash
	cut  bool // by the client
	// basis is that of the plan that gave the rows; nil for a statement without one.
	basis *cypher.PlanBasis
}

func newSeenRows() *seenRows { return &seenRows{hash: sha256.New()} }

func (s *seenRows) add(row []byte) {
	s.rows++
	s.hash.Write(row)
}
