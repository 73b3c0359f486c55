package bind

import (
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// procedureBinder binds the call of a procedure, with its arguments and YIELD.
type procedureBinder struct{ *binder }

func (b *binder) calls() procedureBinder { return procedureBinder{b} }

func (b procedureBinder) call(c *ast.Call, s *scope) (Clause, error) {
	name := c.FullName()
	p, ok := b.procedures[name]
	if !ok {
		err := b.fail(c, ast.ProcedureError, "ProcedureNotFound", "unknown procedure %s", name)
		if instead, refused := insteadOf(name); refused {
			err = b.unsupported(c, name, instead)
		}
		return nil, ast.WithCondition(err, apierror.NewCondition(apierror.ConditionUnknownProcedure, name))
	}
	b.query.noteCall(name)
	if p.DeprecatedBy != "" {
		b.query.Warnings.Add(Warning{"FEATURE_DEPRECATION_WARNING", "The procedure is deprecated", name + " is deprecated. It is replaced by " + p.DeprecatedBy})
	}
	b.query.WritesByProcedure = b.query.WritesByProcedure || p.Writes
	args, err := b.arguments(c, p, s)
	switch {
	case err != nil:
		return nil, err
	case p.Query != "":
		return b.callQuery(c, p, args, s)
	}
	b.query.Volatile = b.query.Volatile || p.Server || p.Volatile
	b.query.Projections = b.query.Projections || p.Projections
	b.query.Unbilled = p.Unbilled && c.Standalone
	b.query.ReadsGraph = b.query.ReadsGraph || !p.Server && !p.Apart && !p.Defines
	if p.Apart {
		b.apart = c
	}
	if p.Defines {
		b.defining = c
	}
	call := &Call{Arguments: args, Where: c.Where, Commits: p.Commits, Ranked: p.Ranked}
	call.Fields, call.Out, err = b.yield(c, p, s, func(_ int, name string) *Symbol { return b.symbol(name, AnyType) })
	if err != nil {
		return nil, err
	}
	if p.Commits {
		call.Live = s.all()
		b.query.Deletes = true
	}
	if err := b.predicate(c.Where, s); err != nil || !p.Writes || p.Commits {
		return call, err
	}
	return b.isolate(call, s), nil
}

// checkDefining checks a query that calls a procedure which changes the schema. It needs only the permission for that, so it
// can do nothing else but compute with the procedure's rows.
func (b procedureBinder) checkDefining(root *ast.RegularQuery) error {
	clauses := root.Parts[0].Clauses
	alone := len(root.Parts) == 1 && clauses[0] == ast.Clause(b.defining) && !b.query.ReadsGraph
	for _, clause := range clauses[1:] {
		switch clause.(type) {
		case *ast.With, *ast.Return, *ast.Unwind, *ast.Finish:
		default:
			alone = false
		}
	}
	ast.Walk(root, func(n ast.Node) bool {
		_, subquery := n.(*ast.Subquery)
		alone = alone && !subquery
		return alone
	})
	if !alone {
		return b.unsupported(b.defining, b.defining.FullName()+" as a part of a larger query", "call it first, and follow it only by WITH, UNWIND and RETURN")
	}
	b.query.Defines = true
	b.query.ReadsGraph = true
	return nil
}

// optionalCall puts the call of a procedure, with its condition, into a subquery that has at least one row.
func (b procedureBinder) optionalCall(call Clause, s *scope) Clause {
	part := &Part{Clauses: []Clause{call}, Writes: writes(call)}
	b.columns(part, call)
	if len(part.Out) == 0 || commits(call) != nil {
		return call
	}
	return &CallSubquery{
		Query: &Union{Parts: []*Part{part}, Out: part.Out, Optional: true}, Returns: true, Writes: part.Writes, Live: s.all(), Yields: part.Out,
	}
}

// isolate puts the call of a procedure that writes into a subquery, so that it sees what was written for earlier rows,
// and the condition after it sees what it wrote.
func (b procedureBinder) isolate(call *Call, s *scope) *CallSubquery {
	b.query.Deletes = true
	where := call.Where
	call.Where = nil
	part := &Part{Clauses: []Clause{call}, Out: call.Out, Writes: true}
	return &CallSubquery{
		Query: &Union{Parts: []*Part{part}, Out: call.Out}, Returns: len(call.Out) > 0, Writes: true, Live: s.all(), Yields: call.Out, Where: where,
	}
}

func (b procedureBinder) arguments(c *ast.Call, p *fn.Procedure, s *scope) (Arguments, error) {
	args := Arguments{Name: p.Name, Exprs: c.Args, At: c}
	if c.Implicit {
		if !c.Standalone {
			return args, b.fail(c, ast.SyntaxError, "InvalidArgumentPassingMode", "a procedure called inside a query needs its arguments in parentheses")
		}
		args.Exprs = b.implicit(c, p)
		return args, nil
	}
	if n := len(c.Args); n > len(p.Params) || n < len(p.Params)-p.Optional {
		return args, b.fail(c, ast.SyntaxError, "InvalidNumberOfArguments", "wrong number of arguments for %s: got %d, expected %d", p.Signature(), n, len(p.Params))
	}
	for i, arg := range c.Args {
		t, err := b.expr(arg, s)
		if err != nil {
			return args, err
		}
		if err := b.requireArgument(arg, t, p.Params[i].Types, "the argument "+p.Params[i].Name); err != nil {
			return args, err
		}
	}
	return args, nil
}

// requireArgument is requireType for an argument, which fn.Context.Convert may convert. As in Neo4j, a float is no integer and a path
// no list if the query itself shows their types.
func (b *binder) requireArgument(e ast.Expr, t Type, want fn.Types, what string) error {
	if want.Has(value.KindFloat) && t.can(fn.Integer) || want.Has(value.KindMap) && t.can(fn.Entity) {
		return nil
	}
	return b.requireType(e, t, want, what)
}

// implicit returns the arguments of a call without parentheses: the query parameters with the names of the procedure's.
func (b procedureBinder) implicit(c *ast.Call, p *fn.Procedure) []ast.Expr {
	args := make([]ast.Expr, len(p.Params))
	for i, param := range p.Params {
		parameter := &ast.Parameter{Span: c.Span, Name: param.Name}
		b.parameter(parameter)
		args[i] = parameter
		if i >= len(p.Params)-p.Optional {
			b.query.Omissible = append(b.query.Omissible, param.Name)
		}
	}
	slices.Sort(b.parameters)
	b.parameters = slices.Compact(b.parameters)
	return args
}

// yield declares the columns that a call adds, with the symbols that declared returns. It also returns their indexes.
func (b procedureBinder) yield(
	c *ast.Call, p *fn.Procedure, s *scope, declared func(column int, name string) *Symbol,
) (fields []int, out []*Symbol, err error) {
	if !c.HasYield && !c.Standalone && len(p.Columns) > 0 {
		return nil, nil, b.fail(c, ast.SyntaxError, "UndefinedVariable", "a call of %s inside a query must name its columns with YIELD", p.Name)
	}
	if !c.HasYield || c.YieldStar {
		for i, column := range p.Columns {
			fields = append(fields, i)
			out = append(out, declared(i, column))
			s.add(out[i])
		}
		return fields, out, nil
	}
	for _, item := range c.Yield {
		at := slices.Index(p.Columns, item.Field.Text)
		if at < 0 {
			return nil, nil, b.fail(item.Variable, ast.SyntaxError, "UndefinedVariable", "procedure %s has no column `%s`", p.Name, item.Field.Text)
		}
		if s.lookup(item.Variable.Name) != nil {
			return nil, nil, b.alreadyBound(item.Variable)
		}
		symbol := declared(at, item.Variable.Name)
		b.query.Refs[item.Variable] = symbol
		s.add(symbol)
		fields = append(fields, at)
		out = append(out, symbol)
	}
	return fields, out, nil
}
