package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// forbidAggregates makes aggregates an error until the returned function is called.
func (b *binder) forbidAggregates() func() {
	collect := b.collect
	b.collect = nil
	return func() { b.collect = collect }
}

// aggregate binds a call of an aggregate function, or fails where none is allowed.
func (b *binder) aggregate(call ast.Expr, f *fn.Aggregate, distinct bool, args []ast.Expr, s *scope) (Type, error) {
	if b.inAggregate {
		return AnyType, b.fail(call, ast.SyntaxError, "NestedAggregation", "aggregate functions cannot be nested")
	}
	if b.collect == nil {
		return AnyType, b.fail(call, ast.SyntaxError, "InvalidAggregation", "%s() cannot be used here: aggregate functions are only allowed in WITH and RETURN", f.Name)
	}
	if g := b.grouping; g != nil && g.collect == b.collect {
		s, b.grouping = g.rows, g.parent // the arguments are computed for each row
		defer func() { b.grouping = g }()
	}
	b.inAggregate = true
	defer func() { b.inAggregate = false }()
	element := AnyType
	for i, arg := range args {
		t, err := b.expr(arg, s)
		if err != nil {
			return AnyType, err
		}
		if i == 0 {
			element = t
		}
		if err := b.requireType(arg, t, f.Params[i].Types, "the argument of "+f.Name+"()"); err != nil {
			return AnyType, err
		}
	}
	symbol := b.symbol("", kinds(f.Result))
	b.query.Slots[call] = symbol.Slot
	*b.collect = append(*b.collect, Aggregate{Function: f, Distinct: distinct, Args: args, Slot: symbol.Slot, Call: call})
	switch f.Name {
	case "collect":
		return listOf(element), nil
	case "min", "max":
		return element, nil
	}
	return symbol.Type, nil
}

// aggregates reports whether an expression contains an aggregate.
func aggregates(e ast.Expr) bool {
	found := false
	ast.WalkExpr(e, func(x ast.Expr) bool {
		found = found || isAggregate(x)
		return !found
	})
	return found
}

func isAggregate(e ast.Expr) bool {
	switch call := e.(type) {
	case *ast.CountStar:
		return true
	case *ast.FunctionCall:
		_, ok := library.LookupAggregate(call.FullName())
		return ok
	}
	return false
}
