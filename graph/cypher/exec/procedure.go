package exec

import (
	"cmp"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// arguments is the compiled form of what a CALL passes to a procedure.
type arguments struct {
	*bind.Arguments
	values []eval
}

func (c *compiler) arguments(a *bind.Arguments) arguments { return arguments{a, c.exprs(a.Exprs)} }

// evaluate returns the procedure and a value for each of its parameters.
func (a *arguments) evaluate(r *run) (*fn.Procedure, []value.Value, error) {
	p, ok := r.inputs.Procedures[a.Name]
	if !ok {
		return nil, nil, fail(a.At, ast.ProcedureError, "ProcedureNotFound", "unknown procedure %s", a.Name)
	}
	args, err := evaluate(r, a.values)
	if err != nil {
		return nil, nil, err
	}
	given := len(args)
	if call, ok := a.At.(*ast.Call); ok && call.Implicit { // a query parameter that is missing reads as null
		for given > len(p.Params)-p.Optional && args[given-1].IsNull() {
			given--
		}
	}
	for len(args) < len(p.Params) && len(args) >= len(p.Params)-p.Optional {
		args = append(args, value.Null)
	}
	if len(args) != len(p.Params) {
		return nil, nil, fail(a.At, ast.SyntaxError, "InvalidNumberOfArguments", "wrong number of arguments for %s: got %d, expected %d", p.Signature(), len(args), len(p.Params))
	}
	for i, arg := range args {
		if args[i], err = r.fn.Convert(arg, p.Params[i].Types); err != nil {
			return nil, nil, convertError(a.At, err)
		}
		if !p.Accepts(i, args[i].Kind()) {
			return nil, nil, fail(a.At, ast.TypeError, "InvalidArgumentType", "the argument %s of %s cannot be %s", p.Params[i].Name, p.Name, arg.Kind())
		}
	}
	if p.Check != nil {
		err = convertError(a.At, p.Check(&r.fn, args[:given]))
	}
	return p, args, err
}

// procedureCall is CALL of a procedure.
type procedureCall struct {
	through
	arguments
	clause             *bind.Call
	conditions, floors []condition // of a ranked procedure
	prefilter          *prefilter
}

type condition = func(r *run) (bool, error)

func (c *compiler) call(o *plan.Call) stage {
	if o.Clause.Commits {
		return c.committingCall(o)
	}
	args := c.arguments(&o.Clause.Arguments)
	conditions := c.conditions(o.Conditions)
	floors := c.conditions(o.Floors)
	prefilter := c.prefilter(o.Prefilter, conditions)
	return func(next operator, _ *pipe) operator {
		return &procedureCall{through{next}, args, o.Clause, conditions, floors, prefilter}
	}
}

func (c *compiler) conditions(list []ast.Expr) []condition {
	var all []condition
	for _, e := range list {
		all = append(all, c.condition(e))
	}
	return all
}

// verdict returns what a ranked procedure learns of the current row.
func (o *procedureCall) verdict(r *run) error {
	for _, holds := range o.floors {
		if ok, err := holds(r); err != nil || !ok {
			return cmp.Or(err, fn.ErrEnough)
		}
	}
	for _, holds := range o.conditions {
		if ok, err := holds(r); err != nil || !ok {
			return cmp.Or(err, fn.ErrLeftOut)
		}
	}
	return nil
}

func (o *procedureCall) push(r *run) error {
	procedure, args, err := o.evaluate(r)
	if err != nil {
		return err
	}
	// This call may be in the condition of a search that has not yielded its first row.
	defer func(outer *prefilter, yielded []int, skip int, inSearch bool) {
		r.prefilter = outer
		r.fn.Yielded = yielded
		r.fn.Skip = skip
		r.inSearch = inSearch
	}(r.prefilter, r.fn.Yielded, r.fn.Skip, r.inSearch)
	r.fn.Yielded = o.clause.Fields
	r.fn.Skip = 0
	r.prefilter = o.prefilter
	r.inSearch = o.clause.IsSearch()
	if len(procedure.Columns) == 0 {
		if err := r.procedure(procedure, args, func([]value.Value) error { return nil }); err != nil {
			return convertError(o.At, err)
		}
		return o.next.push(r)
	}
	skip := -1 // until the first row, before which the procedure sets it
	err = r.procedure(procedure, args, func(row []value.Value) error {
		if skip < 0 {
			skip = r.fn.Skip
			if err := r.checkMemory(0); err != nil { // of the lists that it keeps (fn/catalog.go)
				return err
			}
		}
		if err := r.step(); err != nil {
			return err
		}
		for i, field := range o.clause.Fields {
			r.row[o.clause.Out[i].Slot] = row[field]
		}
		if err := o.verdict(r); err != nil {
			return err
		}
		if skip > 0 {
			skip--
			return nil
		}
		return r.pass(o.next)
	})
	return convertError(o.At, err)
}

// InSearch reports whether the current CALL stands for SEARCH, until its procedure yields the first row.
func (r *run) InSearch() bool { return r.inSearch }

// procedure calls a procedure. Only while its own code runs may queries inside this one write, if the procedure may.
func (r *run) procedure(p *fn.Procedure, args []value.Value, yield func(row []value.Value) error) error {
	granted, commits := r.granted, r.commits
	defer func() { r.granted, r.commits = granted, commits }()
	r.granted = p.Writes
	r.commits = p.Commits
	return p.Call(&r.fn, args, func(row []value.Value) error {
		r.granted = granted
		r.commits = commits
		if p.Apart {
			r.nodes = graph.NewNodeReader(r.fn.Graph)
		}
		err := yield(row)
		r.granted = p.Writes
		r.commits = p.Commits
		return err
	})
}

// given assigns the arguments of a procedure to the variables of its query.
type given struct {
	through
	arguments
	slots []int
}

func (c *compiler) given(o *plan.Given) stage {
	args := c.arguments(&o.Clause.Arguments)
	out := slots(o.Clause.Out)
	return func(next operator, _ *pipe) operator { return &given{through{next}, args, out} }
}

func (o *given) push(r *run) error {
	_, args, err := o.evaluate(r)
	if err != nil {
		return err
	}
	for i, slot := range o.slots {
		r.row[slot] = args[i]
	}
	return o.next.push(r)
}
