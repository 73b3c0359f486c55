package exec

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// maxDepth is how deep queries can run inside each other.
const maxDepth = 10

// Run implements fn.Queries: it runs a query inside this one, with its limits, clock and draft.
func (r *run) Run(text string, parameters *value.Map, row func(columns []string, row []value.Value) error) error {
	return r.RunWith(text, parameters, parameters, row)
}

// RunWith is Run in which only some of the parameters are also variables.
func (r *run) RunWith(text string, parameters, variables *value.Map, row func(columns []string, row []value.Value) error) error {
	if r.depth >= maxDepth {
		return refused("LimitExceeded", "queries run inside each other more than %d levels deep", maxDepth)
	}
	before := r.built
	defer func() { r.built = before }()
	prepared, err := r.prepareInner(text, variables)
	if err != nil {
		return err
	}
	r.addInner(prepared.Query.Warnings)
	return r.runInner(prepared, parameters, row)
}

// Columns implements fn.ColumnLister.
func (r *run) Columns(text string, parameters *value.Map) ([]string, error) {
	before := r.built
	defer func() { r.built = before }()
	prepared, err := r.prepareInner(text, parameters)
	if err != nil {
		return nil, err
	}
	return prepared.Query.Columns, nil
}

// prepareInner charges for a query and prepares it.
func (r *run) prepareInner(text string, parameters *value.Map) (*Prepared, error) {
	if err := r.Charge(int64(len(text)) * perTextByte); err != nil {
		return nil, err
	}
	given := make([]string, parameters.Len())
	for i := range given {
		given[i], _ = parameters.At(i)
	}
	var charged int64
	prepared, err := r.inputs.Prepare(text, given, func(bytes int64) error {
		more := bytes - charged
		charged = bytes
		return cmp.Or(r.Charge(more), r.checkpoint())
	})
	if err != nil {
		return nil, innerError(text, err)
	}
	return prepared, r.allows(prepared.Query)
}

// perTextByte is the estimated size of a prepared query for each byte of its text.
const perTextByte = 128

// allows checks that an inner query does no more than the outer one may.
func (r *run) allows(q *bind.Query) error {
	switch {
	case q.Schema != nil || q.ReadsSchema || q.Defines:
		return refused("UnsupportedFeature", "a schema command cannot run inside another query")
	case q.Apart: // the outer query would take its nodes for those with the same ids in the database
		return refused("UnsupportedFeature", "a picture of the schema cannot be made inside another query")
	case q.Use != nil:
		return refused("UnsupportedFeature", "USE cannot be used inside another query")
	case q.InTransactions:
		return refused("UnsupportedFeature", "CALL { … } IN TRANSACTIONS cannot run inside another query")
	case q.Mode != ast.ModeRun:
		return refused("UnsupportedFeature", "EXPLAIN and PROFILE cannot run inside another query")
	case q.Writes && (!r.granted || r.draft == nil):
		return refused("InvalidClauseComposition", "the inner query writes, but was called by a function or procedure that only reads")
	}
	return fn.CheckCalls(r.inputs.Server, q.Calls)
}

func refused(detail, format string, args ...any) error {
	return &fn.Error{Type: ast.SemanticError, Detail: detail, Message: fmt.Sprintf(format, args...)}
}

func (r *run) runInner(prepared *Prepared, parameters *value.Map, row func([]string, []value.Value) error) error {
	s := statements.Get().(*statement)
	s.inputs = *r.inputs
	if s.inputs.Transactions == nil { // as in RunWith
		defer s.release()
	}
	q := prepared.Query
	in := &s.inputs
	inner := &s.run
	in.Parameters = parameters
	in.paged = r.fn.Paged
	compiled, g, err := r.planInner(prepared, in)
	if err != nil {
		return err
	}
	if err := inner.begin(r.ctx, compiled, g, r.draft, in); err != nil {
		return innerError(q.Text, err)
	}
	for _, symbol := range q.Given {
		inner.row[symbol.Slot], _ = parameters.Lookup(symbol.Name)
	}
	inner.fn.Random = r.fn.Random
	inner.fn.Before = r.fn.Before
	inner.depth = r.depth + 1
	inner.rows = r.rows
	inner.memory = r.memory + r.inRow + r.built
	inner.outer = r
	inner.takeOver(r)
	inner.endsInPlace = r.callsInPlace && onlyMerges(compiled)
	tail := &passOut{outer: r, row: make([]value.Value, len(inner.program.out)), yield: row, held: inner.memory}
	err = inner.program.root.run(inner, tail)
	if err == nil {
		inner.auditEnd(tail.held)
	}
	r.takeOver(inner)
	if q.Writes {
		r.seeWrites(!inner.endsInPlace) // the procedure sees what it has written
	}
	if tail.err != nil {
		return tail.err
	}
	return innerError(q.Text, err)
}

// planInner returns the program of an inner query, and the version on which it starts. Planning needs a frozen version, so a MERGE
// that needs none is planned again only when the number of its runs has doubled.
func (r *run) planInner(p *Prepared, in *Inputs) (*program, *graph.Graph, error) {
	g := r.graph()
	last := r.merges[p]
	if last != nil && r.callsInPlace {
		last.runs++
		if last.runs&(last.runs-1) != 0 {
			return last.program, r.draft.Peek(), nil
		}
	}
	if r.draft != nil && (p.Query.Writes || g == r.draft.Peek()) {
		g = r.draft.Graph()
	}
	basis := *r.program.plan.Basis()
	basis.Facts = nil
	compiled, err := p.Plans.program(r.ctx, p.Query, g, basis, in, nil, r.memory+r.inRow+r.built)
	switch {
	case err != nil || !r.callsInPlace || !onlyMerges(compiled) || len(compiled.switches) > 0:
	case last != nil:
		last.program = compiled
	case len(r.merges) < maxInnerMerges && len(p.Query.Text) <= maxInnerMergeText:
		if r.merges == nil {
			r.merges = map[*Prepared]*innerMerge{}
		}
		r.merges[p] = &innerMerge{compiled, 1}
	}
	return compiled, g, err
}

// innerMerge is the last program of such a MERGE.
type innerMerge struct {
	program *program
	runs    int
}

// A run keeps up to maxInnerMerges of them, for texts of up to maxInnerMergeText bytes.
const maxInnerMerges, maxInnerMergeText = 32, 512

// takeOver makes a run continue where another one stopped.
func (r *run) takeOver(from *run) {
	r.stride = from.stride
	r.throttle = from.throttle
	r.stats = from.stats
	r.pending = from.pending
	r.warningCauses = from.warningCauses
	r.made = from.made
	r.slept = from.slept
	r.fn.Absorbed = from.fn.Absorbed
}

// passOut passes the rows of an inner query to the outer one.
type passOut struct {
	outer *run
	row   []value.Value
	yield func(columns []string, row []value.Value) error
	// held is what the outer run held when it last had its turn.
	held int64
	// err is the error of the outer query. It ends the inner one, but is not its own.
	err error
}

func (o *passOut) push(r *run) error {
	for i, slot := range r.program.out {
		o.row[i] = r.row[slot]
	}
	own := r.memory + r.inRow + r.built - o.held
	o.outer.memory += own
	before := o.outer.memory
	o.outer.takeOver(r)
	o.err = o.yield(r.program.columns, o.row)
	r.takeOver(o.outer)
	kept := o.outer.memory - before
	o.outer.memory -= own
	r.memory += kept
	o.held += kept
	return o.err
}

func (o *passOut) finish(*run) error { return nil }

// innerError is an error of an inner query, as a function's error in the outer one. Since that has no position of its
// own, the message tells where in the inner text a mistake is.
func innerError(text string, err error) error {
	var inner *ast.Error
	if !errors.As(err, &inner) {
		return err
	}
	message := inner.Message
	if inner.Hint != "" {
		message += " (" + inner.Hint + ")"
	}
	if inner.Phase == ast.PhaseCompile {
		line, column := ast.Position(text, inner.Offset)
		message = fmt.Sprintf("line %d, column %d of the inner query: %s", line, column, message)
	}
	return &innerFailure{&fn.Error{Type: inner.Type, Detail: inner.Detail, Message: message}, inner.Condition}
}

// innerFailure is the error of an inner query, which keeps its condition in the outer one.
type innerFailure struct {
	error
	condition *apierror.Condition
}

func (e *innerFailure) Unwrap() error { return e.error }
