package exec

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// program is a compiled plan. It is immutable.
type program struct {
	text     string
	width    int
	root     *union
	columns  []string
	out      []int
	writes   bool
	deletes  bool
	params   []string
	paramAt  []int
	keys     []string
	labels   []string
	types    []string
	plan     *plan.Plan
	probes   []probe
	switches []eval
	tallies  int // number of pipelines in expressions that count rows
	caches   int
	// profile maps operators to the indexes of their counters; nil without PROFILE.
	profile map[plan.Op]int
	// regexBytes is the memory of the regular expressions that it holds.
	regexBytes int
}

// basis returns the given basis, or one with only the rules.
func (in *Inputs) basis(rules plan.Rules) plan.Basis {
	if in.Basis != nil {
		return *in.Basis
	}
	return plan.Basis{Rules: rules}
}

// Run runs a query, and plans it first if necessary. The draft may be nil if the query does not write. Errors are
// *ast.Error, *LimitError, *graph.LimitError, or come from the sink.
func Run(
	ctx context.Context, q *bind.Query, plans *Plans, g *graph.Graph, d *graph.Draft, in Inputs, sink Sink,
) (Result, error) {
	return RunWith(ctx, q, plans, g, d, in, sink, plan.AllRules)
}

// statement is the state of an outermost run. It is reused, since it is the largest allocation of a point read.
type statement struct {
	inputs Inputs
	run    run
	out    produce
}

var statements = sync.Pool{New: func() any { return new(statement) }}

// release forgets everything, since another tenant may be next.
func (s *statement) release() {
	*s = statement{}
	statements.Put(s)
}

// RunWith is Run with a choice of planner rules, for tests.
func RunWith(
	ctx context.Context, q *bind.Query, plans *Plans, g *graph.Graph, d *graph.Draft, in Inputs, sink Sink, rules plan.Rules,
) (Result, error) {
	if in.Pacer != nil {
		defer in.Pacer.Over()
	}
	s := statements.Get().(*statement)
	if in.Transactions == nil { // a batch of transactions runs in a write queue, which may still look at it after a cancellation
		defer s.release()
	}
	s.inputs = in
	s.inputs.writes = q.Writes
	s.inputs.auditLimits()
	if q.Schema != nil {
		return runSchema(ctx, q, d, &s.inputs, sink)
	}
	if q.InTransactions && in.Transactions == nil {
		return Result{}, withPosition(q.Text, fail(nil, ast.SemanticError, "InvalidClauseComposition", "CALL { … } IN TRANSACTIONS cannot run in a transaction"))
	}
	r, out := &s.run, &s.out
	var used *plan.Basis
	if in.Planned != nil {
		used = new(plan.Basis)
	}
	planning := phase.Begin(ctx, phase.Plan)
	compiled, err := plans.program(ctx, q, g, in.basis(rules), &s.inputs, used, 0)
	planning.End()
	if err != nil {
		return Result{}, err
	}
	if in.Planned != nil {
		in.Planned(used)
	}
	if q.Mode == ast.ModeExplain {
		return explainPlan(ctx, compiled.plan, g, &s.inputs, sink)
	}
	if d != nil && d.Introduce(compiled.labels, compiled.types, compiled.keys) {
		g = d.View()
	}
	if err := r.begin(ctx, compiled, g, d, &s.inputs); err != nil {
		return Result{}, withPosition(q.Text, err)
	}
	if d != nil {
		defer d.SetReserver(d.SetReserver(r))
		outer := d.OnLongWork(r.checkpoint)
		defer func() { d.OnLongWork(outer) }()
	}
	if err := r.checkpoint(); err != nil {
		return Result{}, err
	}
	if err := sink.Columns(r.program.columns); err != nil {
		return Result{}, err
	}
	*out = produce{sink: sink, slots: r.program.out, row: make([]value.Value, len(r.program.out)), hold: r.program.holds()}
	if err := r.program.root.run(r, out); err != nil {
		return Result{}, withPosition(q.Text, err)
	}
	if d != nil {
		if err := r.finishDeletes(); err != nil {
			return Result{}, withPosition(q.Text, err)
		}
		if err := convertError(nil, d.Check()); err != nil {
			return Result{}, withPosition(q.Text, err)
		}
	}
	r.auditEnd(0)
	result := Result{Stats: r.stats, Rows: out.count, Warnings: r.warner().warnings(), MissingIndexes: compiled.plan.MissingIndexes}
	if r.program.profile != nil {
		if result.Profile, result.Plan, err = r.profiled(); err != nil {
			return Result{}, err
		}
	}
	return result, nil
}

// holds reports whether rows wait for the last part of a UNION. A row of an earlier part stands for its duplicates in the later ones, so
// it must show what those have written.
func (p *program) holds() bool { return p.writes && p.root.distinct && len(p.root.parts) > 1 }

// produce passes rows to the sink.
type produce struct {
	sink  Sink
	slots []int
	row   []value.Value
	count uint64
	hold  bool
	kept  buffer
}

func (o *produce) push(r *run) error {
	if len(o.slots) == 0 {
		return nil
	}
	if o.hold {
		o.kept.slots = o.slots
		return o.kept.add(r)
	}
	return o.emit(r)
}

func (o *produce) emit(r *run) error {
	o.count++
	r.rows = o.count
	if most := r.inputs.MaxRows; most > 0 && o.count > most {
		return &LimitError{Limit: "rows", Value: most}
	}
	for i, slot := range o.slots {
		o.row[i] = r.row[slot]
	}
	if err := r.step(); err != nil {
		return err
	}
	return o.sink.Row(r.fn.Graph, o.row)
}

func (o *produce) finish(r *run) error {
	if !o.hold {
		return nil
	}
	o.hold = false
	defer r.release(o.kept.held)
	for i := range o.kept.count {
		o.kept.restore(r, i)
		if err := o.emit(r); err != nil {
			return err
		}
	}
	return nil
}
