package query

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// firstStep begins a held transaction on the leader: it repeats what was read elsewhere, and runs a statement.
type firstStep struct {
	start   txStart
	reads   []Read
	request Request
}

// move begins the transaction on the leader, with a statement. If that fails, the transaction stays what it was.
func (t *HeldTx) move(ctx context.Context, request Request, sink Sink) (Summary, error) {
	first := firstStep{start: txStart{TxSpec: t.spec, at: t.began, held: true}, request: request}
	if t.reading != nil {
		first.reads = t.reading.reads
	}
	e := t.engine
	begun, err := leader.Do(ctx, e.leader, func(term uint64) (txAnswer, error) {
		return e.firstHere(ctx, term, first, sink)
	}, func(node string, term uint64) (txAnswer, error) {
		return e.forwardFirst(ctx, node, term, first, sink)
	})
	if err != nil {
		return Summary{}, err
	}
	if t.leading, err = e.txIDs.Open(t.principal.Tenant(), begun.Info.ID); err != nil {
		return Summary{}, err
	}
	t.endReading()
	t.bookmark = begun.Summary.Bookmark
	return begun.Summary, nil
}

// firstHere runs the first step on this node, which leads term.
func (e *Engine) firstHere(ctx context.Context, term uint64, first firstStep, sink Sink) (answer txAnswer, err error) {
	if first.request.Since.IsZero() {
		first.request.Since = time.Now()
	}
	loaded, err := e.pinIfCold(ctx, first.request)
	if err != nil {
		return answer, err
	}
	begun, err := e.beginHere(ctx, term, first.request.Principal, first.start)
	loaded.Release()
	if err != nil {
		return answer, err
	}
	transaction, err := e.txs.Take(ctx, begun.ID())
	if errors.Is(err, tx.ErrGone) {
		return answer, leader.ErrNotTaken
	}
	if err != nil {
		return answer, err
	}
	if err = e.repeat(ctx, transaction, first); err == nil {
		answer.Summary, err = e.runStatement(ctx, transaction, first.request, sink)
	}
	if err != nil {
		e.txs.End(transaction, tx.End{Kind: tx.RolledBack})
		e.countConflict(err)
		return txAnswer{}, err
	}
	e.txs.Release(transaction)
	answer.Info.ID, answer.Summary.Bookmark = begun.ID().Text, e.bookmarkOf(first.request.Principal, begun.Index())
	return answer, nil
}

// repeat runs the reads that another node has answered, so that the transaction knows what it has read. If their clients
// would see other rows now, the error is lane.ErrConflict.
func (e *Engine) repeat(ctx context.Context, transaction *tx.Transaction, first firstStep) error {
	for _, read := range first.reads {
		parameters, err := decodeParameters(read.Parameters, first.request.Load)
		if err != nil {
			return err
		}
		again := &repeatedRows{read: read, seen: newSeenRows()}
		_, err = e.runStatement(ctx, transaction, Request{
			Principal: first.request.Principal, Query: read.Query, Parameters: parameters, Format: read.Format,
			Load: first.request.Load, forwarded: first.request.forwarded, now: time.Unix(0, read.AtNs), basis: cmp.Or(read.Basis, writtenOrder),
		}, again)
		if errors.As(err, new(*cypher.Error)) || err == nil && !again.same() {
			err = errReadChanged
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// errReadChanged is returned when a repeated read has other rows.
var errReadChanged = &lane.ConflictError{About: "the rows of an earlier statement"}

// repeatedRows compares the rows of a repeated read with those that the client saw.
type repeatedRows struct {
	read Read
	seen *seenRows
}

// Columns implements Sink.
func (*repeatedRows) Columns([]string) error { return nil }

// Row implements Sink.
func (s *repeatedRows) Row(encoded []byte) error {
	switch {
	case s.seen.rows < s.read.Rows:
		s.seen.add(encoded)
		return nil
	case s.read.Cut:
		return &EnoughError{Rows: s.seen.rows}
	}
	return errReadChanged // there were fewer
}

func (s *repeatedRows) same() bool {
	return s.seen.rows == s.read.Rows && bytes.Equal(s.seen.hash.Sum(nil), s.read.Hash)
}

// forwardFirst sends the first step to the leader. If the answer is lost before the client saw any of it, the step may be sent
// again: nothing was applied, and a transaction that the leader has begun expires by itself.
func (e *Engine) forwardFirst(ctx context.Context, node string, term uint64, first firstStep, sink Sink) (txAnswer, error) {
	step, err := statementStep(first.request)
	if err != nil {
		return txAnswer{}, err
	}
	step.Step, step.Term, step.Spec = StepFirst, term, first.start.TxSpec
	step.More.BeganNs, step.More.Reads = first.start.at.UnixNano(), first.reads
	for _, read := range first.reads {
		step.More.Bases = append(step.More.Bases, read.Basis)
	}
	patient := &patientSink{Sink: sink}
	answered := &startSink{Sink: patient}
	answer, err := e.forwardTx(ctx, node, step, first.request.Principal, answered)
	var refused *refusal.Error
	switch {
	case err == nil && patient.enough != nil:
		answer.Summary.Rows = patient.enough.Rows
		return answer, nil
	case err == nil, errors.As(err, &refused), ctx.Err() != nil:
		return answer, err
	case answered.hasStarted():
		return txAnswer{}, refusal.New(refusal.NoLeader, "The leader's answer broke off, and nothing was applied: begin again").Because(err)
	}
	return txAnswer{}, leader.ErrNotTaken
}

// patientSink receives an answer to its end, which names the transaction, although its client needs no more rows.
type patientSink struct {
	Sink
	enough *EnoughError
}

// Row implements Sink.
func (s *patientSink) Row(encoded []byte) error {
	if s.enough != nil {
		return nil
	}
	if err := s.Sink.Row(encoded); !errors.As(err, &s.enough) {
		return err
	}
	return nil
}

// runFirst runs a first step for another node.
func (e *Engine) runFirst(ctx context.Context, p tenancy.Principal, step TxHop, sink Sink) (txAnswer, error) {
	load := e.Load(ctx, p)
	defer load.Release()
	request, err := e.remoteRequest(p, step, load)
	defer request.files.close()
	if err != nil {
		return txAnswer{}, err
	}
	if err := e.checkSpec(p, &step.Spec); err != nil {
		return txAnswer{}, err
	}
	if e.leader.Term() != step.Term {
		return txAnswer{}, leader.ErrNotTaken
	}
	for i := range min(len(step.More.Reads), len(step.More.Bases)) {
		step.More.Reads[i].Basis = step.More.Bases[i]
	}
	start := txStart{TxSpec: step.Spec, at: time.Unix(0, step.More.BeganNs), held: true}
	return e.firstHere(ctx, step.Term, firstStep{start: start, reads: step.More.Reads, request: request}, sink)
}
