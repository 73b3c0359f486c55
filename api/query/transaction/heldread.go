package transaction

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// Limits on the reads that a held transaction records for replay. A transaction that reaches one moves to the leader.
const (
	maxReads      = 32
	maxReadsBytes = 256 << 10
)

// readPhase is the state of a held transaction while it lives on this node.
type readPhase struct {
	id    tx.ID // in host.reads
	reads []Read
	bytes int
}

// Read records a statement that a held transaction ran before it moved to the leader, and the result that its client saw.
type Read struct {
	Query      string
	Parameters []byte // canonical
	Format     answer.Format
	AtNs       int64 // the statement's time
	// Rows is how many rows the client saw, and Hash that of their bytes. Cut means that the client stopped early.
	Rows uint64
	Hash []byte
	Cut  bool
	// Basis has the rules and statistics behind the plan, since another plan might return other rows or another order. It is sent
	// in TxHopMore.Bases.
	Basis *cypher.PlanBasis `msgpack:"-"`
}

// allRules is the basis of a read that has no plan yet, or needs none.
var allRules = &cypher.PlanBasis{Rules: plan.AllRules}

// errMoveToLeader means that this node cannot serve a read now, and has sent nothing to the client.
var errMoveToLeader = errors.New("this node cannot serve the read")

// hasRoom reports whether another read can be recorded. h may be nil.
func (h *readPhase) hasRoom(request statement.Input) bool {
	reads := 0
	bytes := readBytes(request)
	if h != nil {
		reads = len(h.reads)
		bytes += h.bytes
	}
	return reads < maxReads && bytes <= maxReadsBytes
}

func readBytes(request statement.Input) int {
	return len(request.Query) + int(value.MapOf(request.Parameters).Spread())
}

// read runs a statement on this node, on the version that the transaction's first statement pinned. At read committed each
// statement is a first one, and none is recorded.
func (t *HeldTx) read(ctx context.Context, request statement.Input, sink statement.Sink) (statement.Summary, error) {
	h := t.coordinator.host
	if t.readCommitted {
		defer t.endReading()
	}
	recorded := !t.spec.ReadOnly && !t.readCommitted && t.outdated == nil
	if recorded {
		request.Basis = allRules
	}
	ctx, r, err := h.preparer.Prepare(ctx, request)
	if err != nil {
		return statement.Summary{}, err
	}
	defer r.End()
	transaction, err := t.take(ctx, r)
	if err != nil {
		if err != errMoveToLeader {
			r.Count(&statement.Summary{}, err)
		}
		return statement.Summary{}, r.EndCause(ctx, err)
	}
	defer h.reads.Release(transaction)
	rows := statement.NewRowSink(sink, r)
	var result *readResult
	if recorded {
		seen := &readResult{RowDigest: *statement.NewRowDigest()}
		r.Options.Planned = func(basis *cypher.PlanBasis) { seen.basis = basis }
		result = seen
		rows.Digest = &seen.RowDigest
	}
	summary, err := h.runPrepared(ctx, r, transaction, rows)
	if err != nil {
		return statement.Summary{}, err
	}
	if result != nil {
		t.reading.record(r, result)
	}
	if t.readCommitted && !t.spec.ReadOnly && t.readFrom == nil {
		t.readFrom = new(transaction.Place().Database)
	}
	if metadata, replaced := r.Metadata(); replaced {
		t.metadata = value.MapOf(metadata)
	}
	summary.Consistency = statement.Strong
	return summary, nil
}

// readResult collects what the leader needs to verify a read.
type readResult struct {
	statement.RowDigest
	basis *cypher.PlanBasis // nil for a statement without a plan
}

// record appends a read that has succeeded.
func (h *readPhase) record(r *statement.Run, result *readResult) {
	h.bytes += readBytes(r.Input)
	h.reads = append(h.reads, Read{
		Query: r.Input.Query, Parameters: forward.EncodeParameters(r.Input.Parameters), Format: r.Input.Format,
		AtNs: r.Options.Now.UnixNano(), Rows: result.Rows, Hash: result.Sum(), Cut: result.Truncated, Basis: cmp.Or(result.basis, allRules),
	})
}

// take acquires the local transaction for one statement. The first call begins it.
func (t *HeldTx) take(ctx context.Context, r *statement.Run) (*tx.Transaction, error) {
	h := t.coordinator.host
	if t.reading == nil {
		begun, err := h.beginReading(ctx, r, t.spec.Idle, t.began)
		if err != nil {
			return nil, err
		}
		t.reading = &readPhase{id: begun.ID()}
		t.bookmark = h.consistency.Bookmark(t.principal.Tenant(), begun.Index())
	}
	transaction, err := h.reads.Take(ctx, t.reading.id)
	if errors.Is(err, tx.ErrGone) {
		if end, expired := h.reads.Ended(t.reading.id); expired {
			return nil, end.Err
		}
		return nil, leader.ErrNotTaken // the node is stopping
	}
	return transaction, err
}

// beginReading begins a read-only transaction on this node, on the version that a strong read sees now.
func (h *host) beginReading(ctx context.Context, r *statement.Run, idle time.Duration, began time.Time) (*tx.Transaction, error) {
	index, local, err := h.consistency.StrongIndex(ctx)
	if err != nil {
		return nil, err
	}
	if !local {
		return nil, errMoveToLeader
	}
	if err := h.activity.Recheck(r.Spec()); err != nil {
		return nil, err
	}
	if err := r.ResolveAgain(); err != nil {
		return nil, err
	}
	place := r.Place()
	pinned, err := h.views.Pin(ctx, r.Input.Principal, r.Database)
	if statement.IsLocalFailure(err) && h.leader.Term() == 0 {
		return nil, errMoveToLeader
	}
	if err != nil {
		return nil, err
	}
	spec := tx.Spec{
		ID: tx.Here(h.lastReadID.Add(1)), Place: place, Database: r.Database.Name, ReadOnly: true, Idle: idle,
		Base: pinned.Graph, Index: max(index, pinned.Index), Release: pinned.Release, Now: began,
	}
	h.restrict(&spec, r.Input.Principal)
	begun := tx.New(spec)
	if err := h.reads.Begin(begun); err != nil {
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
	if transaction, err := t.coordinator.host.reads.Take(context.Background(), t.reading.id); err == nil { // else it has expired
		t.coordinator.host.reads.End(transaction, tx.End{Kind: tx.Committed})
	}
	t.reading = nil
}
