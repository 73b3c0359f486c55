package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
)

// A step is full with this many bytes, or statements.
const (
	stepBytes      = 384 << 10
	stepStatements = 256
	stepMerges     = 1024
)

// batch is a step that lacks the ids of the nodes in earlier ones.
type batch struct {
	builder step.Builder
	records []place
	ends    []node
	faults  []*record.Fault // of the lines that were skipped meanwhile
	last    bool
}

// place is what must be remembered of a record until its step is written.
type place struct {
	file string
	line int
	kind record.Kind
	id   record.ID
	// merges is set for a statement that merges a node or a relationship.
	merges bool
}

// takes reports whether a record belongs into the batch. Statements do not mix with entities, and the schema changes alone.
func (b *batch) takes(e entry, size int) bool {
	kind := e.Kind
	if len(b.records) == 0 {
		return true
	}
	switch first := b.records[0].kind; {
	case b.builder.Len() >= stepBytes, first == record.Schema, kind == record.Schema, (first == record.Statement) != (kind == record.Statement):
		return false
	case b.records[0].merges != (e.merges != nil):
		return false
	case e.merges != nil:
		return len(b.records) < cmp.Or(size, stepMerges)
	case kind == record.Statement:
		return len(b.records) < cmp.Or(size, stepStatements)
	}
	return len(b.records) < cmp.Or(size, step.MaxRecords)
}

// Write writes the import. With an error the report says what has been written.
func (im *Import) Write(ctx context.Context) (Report, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	batches := make(chan *batch)
	var readErr, writeErr error
	go func() {
		defer close(batches)
		defer func() {
			if thrown := recover(); thrown != nil { // on a node it would end more than this request
				readErr = refusal.New(refusal.Internal, "%s", refusal.InternalDetail).Because(fmt.Errorf("read an import: panic: %v", thrown))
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
	w.report.Mapping, w.report.Notes = im.plan.Mapping, im.plan.Notes
	return w.report, cmp.Or(writeErr, readErr)
}

// fill reads the files into batches.
func (im *Import) fill(ctx context.Context, batches chan<- *batch) error {
	b := &batch{}
	send := func(full *batch) {
		im.config.Rest()
		batches <- full
	}
	err := im.read(ctx, source.Part.Read, func(e entry) error {
		if !b.takes(e, im.config.StepSize) {
			next := &batch{records: make([]place, 0, len(b.records)), ends: make([]node, 0, len(b.ends))}
			next.builder.Grow(b.builder.Len() * 9 / 8)
			send(b)
			b = next
		}
		b.builder.Add(e.Record)
		if b.records = append(b.records, place{e.file, e.Line, e.Kind, e.ID, e.merges != nil}); e.Kind == record.Relationship {
			b.ends = append(b.ends, e.ends[:]...)
		}
		return nil
	}, func(f *record.Fault) error {
		if !im.config.Skip {
			return f
		}
		if b.faults = append(b.faults, f); len(b.faults) == MaxFaults {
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
	config Config
	report Report
	nodes  node // in the steps so far
	ids    runs // of those that were written
}

func (w *writer) write(ctx context.Context, b *batch) error {
	for _, f := range b.faults {
		w.skipped(f)
	}
	if len(b.records) == 0 {
		return nil
	}
	ends := make([]step.End, len(b.ends))
	for i, n := range b.ends {
		ends[i] = w.end(n)
	}
	receipt, err := w.config.Target.Write(ctx, step.Step{Number: uint32(w.report.Steps), Last: b.last, Skip: w.config.Skip, Data: b.builder.Data(ends)})
	if err != nil {
		return b.locate(err)
	}
	w.learn(b, receipt)
	r := &w.report
	if b.records[0].merges {
		r.Merged += receipt.Statements - min(receipt.Statements, receipt.Nodes+receipt.Relationships)
		receipt.Statements = 0
	}
	r.Nodes, r.Relationships, r.Statements = r.Nodes+receipt.Nodes, r.Relationships+receipt.Relationships, r.Statements+receipt.Statements
	r.Steps, r.Records, r.Bookmark = r.Steps+1, r.Records+uint64(len(b.records)), receipt.Bookmark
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
			w.skipped(&record.Fault{File: r.file, Line: r.line, Message: reason})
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
	if w.report.add(f); w.config.Skipped != nil {
		w.config.Skipped(f)
	}
}

// locate names the line of the record that failed a step, or else where the step begins.
func (b *batch) locate(err error) error {
	var refused *refusal.Error
	if !errors.As(err, &refused) {
		return err
	}
	located, r, what := *refused, b.records[0], "in the step from "
	if at := refused.Position; at != nil && at.Line >= 1 && at.Line <= len(b.records) {
		r, what = b.records[at.Line-1], ""
		located.Position = &refusal.Position{Line: r.line}
	}
	located.Detail = what + (&record.Fault{File: r.file, Line: r.line, Message: refused.Detail}).Error()
	return &located
}
