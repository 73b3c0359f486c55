package dataflow

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// Liveness knows where each slot of a plan is read for the last time. It is immutable.
type Liveness struct {
	lastRead []int // by slot, as the number of reads up to it
	spans    map[plan.Op]span
}

// span has the numbers of reads before and after an operator.
type span struct{ begin, end int }

// Analyze returns the liveness of a plan's slots.
func Analyze(p *plan.Plan) Liveness { return walk(p, false).Liveness }

// After returns the slots of those symbols that are read after an operator, each once.
func (l Liveness) After(op plan.Op, symbols []*bind.Symbol) []int {
	return l.readAfter(l.spans[op].end, symbols)
}

// Before is After, with the slots that the operator itself reads.
func (l Liveness) Before(op plan.Op, symbols []*bind.Symbol) []int {
	return l.readAfter(l.spans[op].begin, symbols)
}

func (l Liveness) readAfter(reads int, symbols []*bind.Symbol) (slots []int) {
	for _, symbol := range symbols {
		if l.lastRead[symbol.Slot] > reads {
			slots = append(slots, symbol.Slot)
		}
	}
	slices.Sort(slots)
	return slices.Compact(slots)
}

// Verify returns an error if an operator may read a slot that has no value, or one left over from another row, or if it
// lacks an operator that it relies on.
func Verify(p *plan.Plan) error { return walk(p, true).err }

type walker struct {
	Liveness
	plan  *plan.Plan
	reads int
	// valid tells the slots that have a value for the current row. written lists them, those of the current pipeline from base on.
	valid   []bool
	written []int
	base    int

	verifying bool
	current   plan.Op
	err       error
}

func walk(p *plan.Plan, verifying bool) *walker {
	w := &walker{plan: p, verifying: verifying, valid: make([]bool, p.Query.Width)}
	w.lastRead = make([]int, p.Query.Width)
	w.spans = map[plan.Op]span{}
	for _, probe := range p.Probes {
		w.inner(append(plan.Pipeline{probe.Start}, probe.Checks...))
		if probe.Page != nil && probe.Page.Rival != nil {
			w.inner(plan.Pipeline{probe.Page.Rival})
		}
	}
	for _, s := range p.Switches {
		w.expr(s.Expr)
	}
	w.write(p.Query.Given...)
	w.union(p.Root)
	return w
}

func (w *walker) read(symbols ...*bind.Symbol) {
	for _, symbol := range symbols {
		if symbol != nil {
			w.readSlot(symbol.Slot, symbol.Name)
		}
	}
}

func (w *walker) readSlot(slot int, name string) {
	w.reads++
	w.lastRead[slot] = w.reads
	if w.verifying && !w.valid[slot] && w.err == nil {
		w.err = fmt.Errorf("%T reads slot %d (%q) before it is written, in the plan\n%s", w.current, slot, name, w.plan)
	}
}

func (w *walker) write(symbols ...*bind.Symbol) {
	for _, symbol := range symbols {
		if symbol != nil {
			w.writeSlot(symbol.Slot)
		}
	}
}

func (w *walker) writeSlot(slot int) {
	if !w.valid[slot] {
		w.valid[slot] = true
		w.written = append(w.written, slot)
	}
}

// readOrWrite is for a symbol that an operator compares if it is known, and otherwise finds.
func (w *walker) readOrWrite(known bool, symbol *bind.Symbol) {
	if known {
		w.read(symbol)
	} else {
		w.write(symbol)
	}
}

// nested visits a part of the plan whose writes are not valid after it.
func (w *walker) nested(visit func()) {
	outer := w.base
	w.base = len(w.written)
	visit()
	w.invalidate()
	w.base = outer
}

// invalidate forgets what the current pipeline has written.
func (w *walker) invalidate() {
	for _, slot := range w.written[w.base:] {
		w.valid[slot] = false
	}
	w.written = w.written[:w.base]
}

// maxHeld bounds the work for a script of thousands of CREATE clauses, each of which holds the variables of all before it.
const maxHeld = 256

// hold is for an operator that holds rows back, and restores only some symbols.
func (w *walker) hold(symbols []*bind.Symbol) {
	if w.verifying && len(symbols) <= maxHeld {
		kept := slices.DeleteFunc(slices.Clone(symbols), func(s *bind.Symbol) bool { return !w.valid[s.Slot] })
		w.invalidate()
		w.write(kept...)
	}
}

func (w *walker) union(u *plan.Union) {
	w.exprs(u.Bound.When...)
	for i, part := range u.Parts {
		w.inner(part, u.Bound.Parts[i].Out...)
	}
	w.write(u.Bound.Out...)
}

// inner visits a pipeline inside an operator, which reads some of its results.
func (w *walker) inner(ops plan.Pipeline, results ...*bind.Symbol) {
	w.nested(func() {
		w.pipeline(ops)
		w.read(results...)
	})
}

func (w *walker) pipeline(ops plan.Pipeline) {
	outer := w.current
	for i, op := range ops {
		if w.verifying && w.err == nil {
			if err := checkNeighbours(ops, i); err != nil {
				w.err = fmt.Errorf("%w, in the plan\n%s", err, w.plan)
			}
		}
		begin := w.reads
		w.current = op
		w.operator(op)
		if _, seen := w.spans[op]; !seen { // a subquery in the value of a seek is also in its filter
			w.spans[op] = span{begin, w.reads}
		}
	}
	w.current = outer
}

func (w *walker) exprs(list ...ast.Expr) {
	for _, e := range list {
		if e != nil {
			w.expr(e)
		}
	}
}

func (w *walker) expr(e ast.Expr) {
	q := w.plan.Query
	if slot, computed := q.Slots[e]; computed {
		w.readSlot(slot, "")
		return
	}
	w.read(q.Repeated[e])
	declaring := func(variables ...*ast.Variable) {
		w.nested(func() {
			for _, v := range variables {
				w.write(q.Refs[v])
			}
			ast.ExprChildren(e, w.expr)
		})
	}
	switch x := e.(type) {
	case *ast.Variable:
		w.read(q.Refs[x])
	case *ast.Subquery:
		w.nested(func() { w.union(w.plan.Subqueries[x]) })
	case *ast.PatternExpr:
		w.inner(w.plan.Patterns[x], q.Patterns[x].Path)
	case *ast.PatternComprehension:
		w.nested(func() {
			w.pipeline(w.plan.Patterns[x])
			w.expr(x.Projection)
		})
	case *ast.ListComprehension:
		declaring(x.Variable)
	case *ast.Quantifier:
		declaring(x.Variable)
	case *ast.Reduce:
		declaring(x.Variable, x.Accumulator)
	case *ast.Case:
		if slot, tested := q.Slots[x.Operand]; tested {
			w.writeSlot(slot)
		}
		ast.ExprChildren(e, w.expr)
	default:
		ast.ExprChildren(e, w.expr)
	}
}
