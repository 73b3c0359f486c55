package query

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// A step of an import takes the path of every write: admitted, listed, forwarded, watched and replayed alike. It is a request
// for data.import without a text, whose parameters hold the step. Its receipt is a notification, since those are always kept.

// anyWrite gives a step the plan of a write without rows. It never runs.
const anyWrite = "CREATE ()"

var errImportNotReady = refusal.New(refusal.NotReady, "The cluster imports once an operator has finished its upgrade with nexus upgrade finalize")

func (r *Request) isStep() bool { return r.Function == tenancy.FunctionDataImport && r.Query == "" }

func stepParameters(s step.Step) *value.Map {
	return value.NewMap([]string{"data", "last", "number", "skip"}, []value.Value{value.Bytes(s.Data), value.Bool(s.Last), value.Int(int64(s.Number)), value.Bool(s.Skip)})
}

// step reverses stepParameters. Other parameters give a step without data, which is refused.
func (r *run) step() step.Step {
	all := value.MapOf(r.request.Parameters)
	data, last, number, skip := record.Field(all, "data"), record.Field(all, "last"), record.Field(all, "number"), record.Field(all, "skip")
	if data.Kind() != value.KindBytes || last.Kind() != value.KindBool || number.Kind() != value.KindInt || skip.Kind() != value.KindBool {
		return step.Step{}
	}
	return step.Step{Data: data.Bytes(), Last: last.Bool(), Number: uint32(number.Int()), Skip: skip.Bool()}
}

// stepKey leaves Skip out of the hash: an import that a bad line has stopped may go on without it.
func (r *run) stepKey() *fsm.IdempotencyKey {
	s, h := r.step(), sha256.New()
	fmt.Fprintf(h, "step %d of database %d:", s.Number, r.database.Number)
	h.Write(s.Data)
	return &fsm.IdempotencyKey{Key: r.request.IdempotencyKey, Hash: [32]byte(h.Sum(nil)), ArrivedMs: r.request.ArrivedMs, Part: s.Number, Last: s.Last}
}

// ImportStep writes a step that the client has made, and charges it as a write. Errors are *refusal.Error.
func (e *Engine) ImportStep(ctx context.Context, t Transfer, s step.Step) (step.Receipt, error) {
	if err := e.gate.Allow(t.Principal, tenancy.FunctionDataImport); err != nil {
		return step.Receipt{}, err
	}
	if err := e.gate.Charge(ctx, t.Principal, true, t.Charge); err != nil {
		return step.Receipt{}, err
	}
	receipt, err := e.sendStep(ctx, t, s)
	if err == nil && receipt.Replayed && receipt.Nodes > 0 && receipt.Statements == 0 {
		err = e.checkNotEmptied(ctx, t)
	}
	if err != nil {
		return receipt, e.Explain(err)
	}
	return receipt, nil
}

// checkNotEmptied keeps an import from being resumed after somebody has cleared away its beginning.
func (e *Engine) checkNotEmptied(ctx context.Context, t Transfer) error {
	_, database, err := e.find(ctx, t, tenancy.FunctionDataImport)
	if err != nil {
		return err
	}
	meta, err := e.machine.Meta(t.Principal.Tenant(), database.Number)
	if err == nil && meta.Nodes == 0 {
		return &refusal.Error{Code: refusal.BadRequest, Detail: "The database was emptied after this step had been written", Hint: "use --restart"}
	}
	return err
}

func (e *Engine) sendStep(ctx context.Context, t Transfer, s step.Step) (receipt step.Receipt, err error) {
	if e.machine.FeatureLevel() < command.LevelOperations {
		return receipt, errImportNotReady
	}
	ctx, r, err := e.prepare(ctx, Request{
		Principal: t.Principal, Function: tenancy.FunctionDataImport, Parameters: stepParameters(s), Database: t.Database,
		IdempotencyKey: t.IdempotencyKey, ArrivedMs: leader.NowMs(),
	})
	if err != nil {
		return receipt, err
	}
	defer r.end()
	if r.system {
		return receipt, errSystemWrite
	}
	summary, err := e.write(ctx, r, new(lastRow))
	e.gate.CountRun(t.Principal, 0, summary.Compute, r.started, err)
	if err != nil {
		return receipt, r.endCause(ctx, err)
	}
	if len(summary.Notifications) != 1 || json.Unmarshal([]byte(summary.Notifications[0].Description), &receipt) != nil {
		return receipt, errors.Join(leader.ErrUnknownOutcome, errors.New("a step has no receipt"))
	}
	receipt.Replayed, receipt.Bookmark = summary.Replayed, summary.Bookmark
	return receipt, nil
}

// writeStep writes a step in this node's lane of the term that it is meant for.
func (e *Engine) writeStep(ctx context.Context, r *run, id fsm.RequestID, term uint64, sink Sink) (Summary, error) {
	s, sent, compute := r.step(), 0, time.Duration(0)
	in := step.Lane{Pace: func() error { return r.running.Pace(0, 0) }, PartsSent: func() int { return sent }}
	in.Run = func(text string, parameters *value.Map) (cypher.Stats, error) {
		return e.runImported(ctx, r, in.Draft, text, parameters)
	}
	job := &lane.Job{Options: r.options, Request: id, Idempotency: r.idempotency(), NewIDs: true, FreeIDs: &in.Free, Patience: batchPatience}
	job.Wrote = func(operations int) {
		sent++
		r.running.Wrote(operations)
	}
	job.Draft = func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		defer r.running.Over()
		if begun, ended := e.importUnder(r.request.Principal, r.request.IdempotencyKey); ended || begun && s.Number == 0 {
			return cypher.Summary{}, fsm.ErrIdempotencyMismatch // the same request would have been replayed
		}
		in.Draft = draft
		began := time.Now()
		receipt, err := step.Apply(s, in)
		if compute = time.Since(began); err != nil {
			return cypher.Summary{}, err
		}
		text, err := json.Marshal(receipt)
		return cypher.Summary{Notifications: []cypher.Notification{{Code: "RECEIPT", Description: string(text)}}}, err
	}
	result, err := e.lanes.Run(ctx, term, r.place(), job)
	if err != nil {
		return Summary{}, err
	}
	result.Compute = compute
	return e.deliver(r, result, sink)
}

// importUnder tells whether a key has a first step of several, and a last one.
func (e *Engine) importUnder(p tenancy.Principal, key string) (begun, ended bool) {
	_, begun = e.machine.PartRecord(p.Tenant(), &fsm.IdempotencyKey{Key: key})
	_, ended = e.machine.IdempotencyRecord(p.Tenant(), key)
	return begun, ended
}

// runImported runs a statement of a script. It needs the permission of its plan too, for it can do more than add data.
func (e *Engine) runImported(ctx context.Context, r *run, draft *graph.Draft, text string, parameters *value.Map) (cypher.Stats, error) {
	if err := r.running.Pace(0, 0); err != nil {
		return cypher.Stats{}, err
	}
	query, err := cypher.Prepare(text) // not in the cache, from which a dump would push all others
	if err != nil {
		return cypher.Stats{}, err
	}
	if err := e.checkPlan(Request{Principal: r.request.Principal}, query); err != nil {
		return cypher.Stats{}, err
	}
	if query.InTransactions() {
		return cypher.Stats{}, refusal.New(refusal.BadRequest, "A statement that commits by itself cannot be imported")
	}
	r.options.Seed++ // or every statement would draw the same random numbers
	options := r.options
	options.Parameters = parameters
	summary, err := cypher.Write(ctx, query, draft, options, unreadRows{})
	return summary.Stats, err
}

// unreadRows drops what the statements of a script return.
type unreadRows struct{}

// Columns implements cypher.Sink.
func (unreadRows) Columns([]string) error { return nil }

// Row implements cypher.Sink.
func (unreadRows) Row(*graph.Graph, []value.Value) error { return nil }

// lastRow keeps the last row of an answer.
type lastRow []byte

// Columns implements Sink.
func (*lastRow) Columns([]string) error { return nil }

// Row implements Sink.
func (l *lastRow) Row(encoded []byte) error {
	*l = append((*l)[:0], encoded...)
	return nil
}
