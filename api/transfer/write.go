package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
)

// Write writes the import. With an error the report says what has been written. Its notes begin with the plan's notes.
func (im *Import) Write(ctx context.Context) (Report, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	batches := make(chan *batch)
	var readErr, writeErr error
	go func() {
		defer close(batches)
		defer func() {
			if thrown := recover(); thrown != nil { // on a node it would end more than this request
				readErr = apierror.New(apierror.Internal, "%s", apierror.InternalDetail).Because(fmt.Errorf("read an import: panic: %v", thrown))
			}
		}()
		readErr = im.fill(ctx, batches)
	}()
	w := &writer{config: im.config}
	for b := range batches {
		if writeErr != nil {
			continue
		}
		if writeErr = w.write(ctx, b); writeErr != nil {
			stop()
		}
	}
	w.report.Mapping = im.plan.Mapping
	w.report.Notes = slices.Clip(im.plan.Notes)
	if w.pausedExpiry {
		w.report.Notes = append(w.report.Notes, NotePausedExpiry)
	}
	if w.broughtRoles {
		w.report.Notes = append(w.report.Notes, notePausedRoles)
	}
	return w.report, cmp.Or(writeErr, readErr)
}

// NotePausedExpiry is among the notes of a report if nothing expires in the database after the import.
const NotePausedExpiry = "expiry is paused in the database: CALL db.expiry.status() shows what is overdue, and CALL db.expiry.resume() lets it go"

// notePausedRoles is among the notes of a report if an export has brought data roles.
const notePausedRoles = "the data roles that an export has added are paused: SHOW ROLES lists them, and CALL db.roles.resume(role) lets their keys read"

// fill reads the files into batches, unless Check has kept those.
func (im *Import) fill(ctx context.Context, batches chan<- *batch) error {
	b := &batch{}
	send := func(full *batch) {
		im.config.Rest()
		batches <- full
	}
	if kept := im.kept; kept != nil {
		im.kept = nil
		return kept.replay(ctx, send)
	}
	err := im.read(ctx, source.Part.Read, nil, func(e entry) error {
		if next := b.add(e, im.config.StepSize); next != b {
			send(b)
			b = next
		}
		return nil
	}, func(f *record.Fault) error {
		if !im.config.Skip {
			return f
		}
		b.faults = append(b.faults, f)
		if len(b.faults) == MaxFaults {
			send(&batch{faults: b.faults})
			b.faults = nil
		}
		return ctx.Err()
	})
	if err == nil {
		b.last = true
		send(b)
	}
	return err
}

// writer writes batch after batch.
type writer struct {
	pausedExpiry bool // after the latest step
	broughtRoles bool

	config Config
	report Report
	nodes  node       // in the steps so far
	ids    runs       // of those that were written
	ends   []step.End // scratch
}

func (w *writer) write(ctx context.Context, b *batch) error {
	for _, f := range b.faults {
		w.skipped(f)
	}
	if len(b.records) == 0 {
		return nil
	}
	w.ends = w.ends[:0]
	for _, n := range b.ends {
		w.ends = append(w.ends, w.end(n))
	}
	receipt, err := w.config.Target.Write(ctx, step.Step{Number: uint32(w.report.Steps), Last: b.last, More: !b.last, Skip: w.config.Skip && !b.isTransaction(), Data: b.builder.Data(w.ends)})
	if err != nil {
		return b.locate(err)
	}
	w.learn(b, receipt)
	w.pausedExpiry = receipt.PausedExpiry
	w.broughtRoles = b.hasRole
	r := &w.report
	if b.records[0].merges {
		r.Merged += receipt.Statements - min(receipt.Statements, receipt.Nodes+receipt.Relationships)
		receipt.Statements = 0
	}
	r.Nodes += receipt.Nodes
	r.Relationships += receipt.Relationships
	r.Statements += receipt.Statements
	r.Steps++
	r.Records += uint64(len(b.records))
	r.Bookmark = receipt.Bookmark
	if receipt.Replayed {
		r.Replayed++
	}
	if w.config.Written != nil {
		w.config.Written(*r)
	}
	return nil
}

func (w *writer) end(n node) step.End {
	switch {
	case n&stored != 0:
		return step.Stored(uint64(n &^ stored))
	case n >= w.nodes:
		return step.Local(uint64(n - w.nodes))
	}
	if id, found := w.ids.find(uint64(n)); found {
		return step.Stored(id)
	}
	return step.Missing
}

// learn takes from a receipt the ids of the nodes, and the lines that the database refused.
func (w *writer) learn(b *batch, receipt step.Receipt) {
	free := receipt.FreeNode
	for i, r := range b.records {
		at, skipped := slices.BinarySearch(receipt.Skipped, i)
		if skipped {
			reason := "refused by the database, which gives reasons only for the first lines of a step"
			if at < len(receipt.Reasons) {
				reason = receipt.Reasons[at]
			}
			w.skipped(b.fault(r, reason))
		}
		if r.kind == record.Node {
			id := r.id.Or(free)
			if !skipped {
				w.ids.add(uint64(w.nodes), id)
			}
			w.nodes, free = w.nodes+1, id+1
		}
	}
}

func (w *writer) skipped(f *record.Fault) {
	w.report.add(f)
	if w.config.Skipped != nil {
		w.config.Skipped(f)
	}
}

// locate names the line of the record that failed a step, or else where the step begins.
func (b *batch) locate(err error) error {
	var refused *apierror.Error
	if !errors.As(err, &refused) {
		return err
	}
	located := *refused
	r := b.records[0]
	what := "in the step from "
	if at := refused.Position; at != nil && at.Line >= 1 && at.Line <= len(b.records) {
		r = b.records[at.Line-1]
		what = ""
		located.Position = &apierror.Position{Line: r.line}
	}
	located.Detail = what + b.fault(r, refused.Detail).Error()
	return &located
}
