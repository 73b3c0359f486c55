package transfer

import (
	"cmp"

	"github.com/hivellm/nexus/api/transfer/record"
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
	files   []string // that the records name
	ends    []node
	faults  []*record.Fault // of the lines that were skipped meanwhile
	last    bool
	// hasRole says that it or an earlier one has a statement by which an export carries a role. The spool keeps that of the last.
	hasRole bool
}

// place is what must be remembered of a record until its step is written.
type place struct {
	line int
	id   record.ID
	file int32
	kind record.Kind
	// merges is set for a statement that merges a node or a relationship.
	merges bool
	// whole is set for a statement in a transaction that is one step.
	whole bool
}

// joined reports whether a statement is written only together with the one before.
func (e entry) joined() bool { return e.Whole && !e.BeginsStep }

// takes reports whether a record belongs into the batch. Statements do not mix with entities, and the schema changes alone.
func (b *batch) takes(e entry, size int) bool {
	kind := e.Kind
	if len(b.records) == 0 || e.joined() {
		return true
	}
	switch first := b.records[0].kind; {
	case e.BeginsStep, b.builder.Len() >= stepBytes, first == record.Schema, kind == record.Schema, (first == record.Statement) != (kind == record.Statement):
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

// add adds a record. If it does not belong into the batch, the result is the next one, which has it.
func (b *batch) add(e entry, size int) *batch {
	if !b.takes(e, size) {
		next := &batch{records: make([]place, 0, len(b.records)), ends: make([]node, 0, len(b.ends)), hasRole: b.hasRole}
		next.builder.Grow(b.builder.Len() * 9 / 8)
		b = next
	}
	if len(b.files) == 0 || b.files[len(b.files)-1] != e.file {
		b.files = append(b.files, e.file)
	}
	b.builder.Add(e.Record)
	b.hasRole = b.hasRole || e.Kind == record.Schema && record.IsOnRole(e.Names[0])
	b.records = append(b.records, place{e.Line, e.ID, int32(len(b.files) - 1), e.Kind, e.merges != nil, e.Whole})
	if e.Kind == record.Relationship {
		b.ends = append(b.ends, e.ends[:]...)
	}
	return b
}

// isTransaction reports whether the batch is a transaction of a script, of which no statement may be left out.
func (b *batch) isTransaction() bool { return b.records[0].whole }

func (b *batch) fault(at place, message string) *record.Fault {
	return &record.Fault{File: b.files[at.file], Line: at.line, Message: message}
}
