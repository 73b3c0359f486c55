package bulk

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// StepParameters encodes a step as the parameters of a request. since is the log index at which the import began, or 0 if
// only the idempotency record of its first step tells.
func StepParameters(s step.Step, t Transfer) *value.Map {
	return value.NewMap([]string{"data", "import", "last", "more", "number", "since", "skip"}, []value.Value{
		value.Bytes(s.Data), value.Int(int64(t.number)), value.Bool(s.Last), value.Bool(s.More), value.Int(int64(s.Number)), value.Int(int64(t.since)), value.Bool(s.Skip),
	})
}

// stepOf reverses StepParameters. Malformed parameters yield a step without data, which step.Apply rejects.
func stepOf(r *statement.Run) step.Step {
	all := value.MapOf(r.Input.Parameters)
	data := record.Field(all, "data")
	last := record.Field(all, "last")
	number := record.Field(all, "number")
	skip := record.Field(all, "skip")
	if data.Kind() != value.KindBytes || last.Kind() != value.KindBool || number.Kind() != value.KindInt || skip.Kind() != value.KindBool {
		return step.Step{}
	}
	more := record.Field(all, "more") // an earlier release sends none
	return step.Step{Data: data.Bytes(), Last: last.Bool(), More: more.Kind() == value.KindBool && more.Bool(), Number: uint32(number.Int()), Skip: skip.Bool()}
}

// IdempotencyKey returns the key under which a step is recorded, or nil if the client sent none. The hash excludes Step.Skip, so
// that an import which stopped at a bad line can be resumed with that option changed. origin is that of the database, which
// a move keeps.
func IdempotencyKey(r *statement.Run, origin uint32) *command.IdempotencyKey {
	if r.Input.IdempotencyKey == "" {
		return nil
	}
	s, h := stepOf(r), sha256.New()
	fmt.Fprintf(h, "step %d of database %d:", s.Number, origin)
	h.Write(s.Data)
	return &command.IdempotencyKey{Key: r.Input.IdempotencyKey, Hash: [32]byte(h.Sum(nil)), ArrivedMs: r.Input.ArrivedMs, Part: s.Number, Last: s.Last}
}

// StepWriter applies import steps on the leader. It is safe for concurrent use.
type StepWriter struct {
	machine     *fsm.StateMachine
	writeQueues *writequeue.Set
	preparer    *statement.Preparer
}

// NewStepWriter returns a writer that applies steps in the given write queues.
func NewStepWriter(machine *fsm.StateMachine, writeQueues *writequeue.Set, preparer *statement.Preparer) *StepWriter {
	return &StepWriter{machine: machine, writeQueues: writeQueues, preparer: preparer}
}

// Write applies the step that r carries, in this node's write queue for term. At read committed it waits for locks as waiter. The
// result's only notification is the stepRecord.
func (w *StepWriter) Write(ctx context.Context, r *statement.Run, id command.RequestID, term uint64, waiter lock.Waiter) (writequeue.Result, error) {
	s, sent := stepOf(r), 0
	in := step.WriteQueue{Pace: func() error { return r.Running.Pace(0, 0) }, PartsSent: func() int { return sent }}
	var ids footprinter
	in.Created = ids.create
	in.Run = func(text string, parameters *value.Map) (cypher.Stats, error) {
		stats, err := w.runStatement(ctx, r, in.Draft, text, parameters, &mergedRow{ids: &ids})
		ids.relabels = ids.relabels || stats.LabelsRemoved > 0
		return stats, err
	}
	key := IdempotencyKey(r, w.machine.Registry().Origin(r.Place()))
	job := &writequeue.Job{Options: r.Options, Request: id, Idempotency: key, NewIDs: true, FreeIDs: &in.Free, Patience: forward.OutcomeWait, Origin: r.Origin}
	job.IDForms = job.IDForms.With(r.Options.IDForm)
	if w.machine.Registry().ReadCommitted(r.Place().Tenant) {
		job.Waiter = waiter
	}
	job.Wrote = func(operations int) {
		sent++
		r.Running.Wrote(operations)
	}
	job.Draft = func(before *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		defer r.Running.Over()
		if begun, ended := importProgress(w.machine, r.Input.Principal, r.Input.IdempotencyKey); ended || begun && s.Number == 0 {
			return cypher.Summary{}, fsm.ErrIdempotencyMismatch // an identical step would have been replayed instead
		}
		if w.restoredMeanwhile(r) {
			return cypher.Summary{}, errImportRestored
		}
		in.Draft = draft
		ids = footprinter{} // the write queue may run a job again
		receipt, err := step.Apply(s, in)
		if err != nil {
			return cypher.Summary{}, err
		}
		if err := holdExpiry(before, draft, importNumber(r), s.More, w.latestMs()); err != nil {
			return cypher.Summary{}, err
		}
		after := &counter{graph: draft.Graph(), pace: in.Pace}
		receipt.PausedExpiry = after.graph.Meta().Expiry.Pause != graph.ExpiryRuns
		written := stepRecord{receipt, ids.finish(before, after)}
		if after.err != nil {
			return cypher.Summary{}, after.err
		}
		text, err := json.Marshal(written)
		return cypher.Summary{Notifications: []cypher.Notification{{Code: "RECEIPT", Description: string(text)}}}, err
	}
	result, err := w.writeQueues.Run(ctx, term, r.Place(), job)
	if errors.Is(err, writequeue.ErrReplaced) {
		err = errImportRestored
	}
	if err != nil {
		return writequeue.Result{}, err
	}
	return result, nil
}

// latestMs returns the latest of the times by which data may soon expire. After an outage, settled time is behind for an hour.
func (w *StepWriter) latestMs() int64 {
	return max(w.machine.Time().SettledMs, w.machine.LogTimeMs(), leader.NowMs())
}

var errImportRestored = &apierror.Error{
	Code: apierror.BadRequest, Detail: "The database was replaced or restored since this import began",
	Hint: "check what the database holds, then import again with --restart or under a new Idempotency-Key",
}

// restoredMeanwhile reports whether a swap has replaced the database since the import of a step began. The step may then
// refer to nodes of earlier steps that are gone.
func (w *StepWriter) restoredMeanwhile(r *statement.Run) bool {
	swapped := w.machine.Registry().SwappedAt(r.Place())
	if swapped == 0 {
		return false
	}
	if since := record.Field(value.MapOf(r.Input.Parameters), "since"); since.Kind() == value.KindInt && since.Int() > 0 && uint64(since.Int()) < swapped {
		return true
	}
	first, _ := w.machine.PartRecord(r.Input.Principal.Tenant(), &command.IdempotencyKey{Key: r.Input.IdempotencyKey})
	return first != nil && first.Index < swapped
}

// runStatement runs a statement of an imported script. A statement can do more than add data, so it also needs the permission
// of its plan.
func (w *StepWriter) runStatement(ctx context.Context, r *statement.Run, draft *graph.Draft, text string, parameters *value.Map, rows cypher.Sink) (cypher.Stats, error) {
	if err := r.Running.Pace(0, 0); err != nil {
		return cypher.Stats{}, err
	}
	query, err := w.preparer.PrepareImported(r, text, parameters)
	if err != nil {
		return cypher.Stats{}, err
	}
	r.Options.Seed++ // or every statement would draw the same random numbers
	options := r.Options
	// a resumed import would lack the projections of its earlier steps
	options.Parameters = parameters
	options.Projections = nil
	summary, err := cypher.Write(ctx, query, draft, options, rows)
	return summary.Stats, err
}

// mergedRow drops the rows of a statement, but notes a node or relationship with which they begin: the statements of an import
// that merges return what they have found.
type mergedRow struct {
	ids  *footprinter
	seen bool
}

// Columns implements cypher.Sink.
func (*mergedRow) Columns([]string) error { return nil }

// Row implements cypher.Sink.
func (m *mergedRow) Row(_ *graph.Graph, row []value.Value) error {
	switch {
	case m.seen || len(row) == 0:
	case row[0].Kind() == value.KindNode:
		m.ids.merge(graph.NodeEntity, uint64(row[0].NodeID()))
	case row[0].Kind() == value.KindRelationship:
		m.ids.merge(graph.RelationshipEntity, uint64(row[0].RelationshipID()))
	}
	m.seen = true
	return nil
}
