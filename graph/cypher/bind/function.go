package bind

import (
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/value"
)

func (b *binder) function(x *ast.FunctionCall, s *scope) (Type, error) {
	name := x.FullName()
	if f, ok := library.LookupAggregate(name); ok {
		if len(x.Args) > len(f.Params) || len(x.Args) < len(f.Params)-f.Optional {
			return AnyType, b.wrongArguments(x, f.Name)
		}
		if f.Projections && x.Distinct {
			return AnyType, b.unsupported(x, "DISTINCT in "+f.Name+"()", "use WITH DISTINCT before it")
		}
		if f.Projections {
			b.query.noteCall(f.Name)
		}
		b.query.Volatile = b.query.Volatile || f.Projections
		b.query.Projections = b.query.Projections || f.Projections
		return b.aggregate(x, f, x.Distinct, x.Args, s)
	}
	if strings.EqualFold(name, "exists") && len(x.Args) == 1 {
		_, err := b.expr(x.Args[0], s)
		return kinds(fn.Boolean), err
	}
	f, ok := library.Lookup(name)
	if !ok {
		if instead, refused := insteadOf(name); refused {
			return AnyType, b.unsupported(x, name+"()", instead)
		}
		err := ast.NewError(b.text, x.Pos().Start, "UnknownFunction", "unknown function "+name+"()")
		err.Type, err.Hint = ast.SyntaxError, nearestFunction(name)
		return AnyType, ast.WithCondition(err, apierror.NewCondition(apierror.ConditionUnknownFunction, name))
	}
	if !f.Accepts(len(x.Args)) {
		return AnyType, b.wrongArguments(x, f.Name)
	}
	if x.Distinct {
		return AnyType, b.fail(x, ast.SyntaxError, "UnexpectedSyntax", "DISTINCT can only be used in aggregate functions, and %s() is not one", f.Name)
	}
	if _, own := fn.Lookup(name); own && f.Volatile && b.inAggregate { // a rule of openCypher for its own functions
		return AnyType, b.fail(x, ast.SyntaxError, "NonConstantExpression", "%s() cannot be used in an aggregate function", f.Name)
	}
	b.bindPosition(x)
	if f.Projections {
		b.query.noteCall(f.Name)
	}
	b.query.Volatile = b.query.Volatile || f.Volatile
	b.query.Projections = b.query.Projections || f.Projections
	b.query.ReadsGraph = b.query.ReadsGraph || strings.HasPrefix(f.Name, "gds.util.asNode") // other functions get their nodes from a pattern
	for i, arg := range x.Args {
		t, err := b.expr(arg, s)
		if err != nil {
			return AnyType, err
		}
		if f.TypesAtRuntime {
			continue
		}
		p := f.Param(i)
		if err := b.requireArgument(arg, t, p.Types, "the argument "+p.Name+" of "+f.Name+"()"); err != nil {
			return AnyType, err
		}
	}
	return resultOf(f), nil
}

// resultOf returns what is known about the type of a function's result and, for a list, of its elements.
func resultOf(f *fn.Function) Type {
	t := kinds(f.Result)
	element := Type{}
	switch f.Name {
	case "nodes":
		element = kinds(fn.Node)
	case "relationships":
		element = kinds(fn.Relationship)
	case "range":
		element = kinds(fn.Integer)
	case "labels", "keys", "split":
		element = kinds(fn.Text)
	default:
		return t
	}
	t.Element = &element
	return t
}

func (b *binder) wrongArguments(x *ast.FunctionCall, name string) error {
	return b.fail(x, ast.SyntaxError, "InvalidNumberOfArguments", "wrong number of arguments for %s(): got %d", name, len(x.Args))
}

// HasGuard reports whether an expression calls the function with which programs check permissions. It may be nil.
func HasGuard(e ast.Expr) (found bool) {
	if e == nil {
		return false
	}
	ast.WalkExpr(e, func(x ast.Expr) bool {
		call, ok := x.(*ast.FunctionCall)
		found = found || ok && strings.EqualFold(call.Name.Text, "validatePredicate")
		return !found && !searches(x)
	})
	return found
}

// nearestFunction returns a hint at the function that an unknown name is a typing error of, or "".
func nearestFunction(name string) (hint string) {
	wanted := []byte(strings.ToLower(name))
	within := min(len(name)/4, 2)
	consider := func(known string) {
		if within > 0 && len(known) >= len(wanted)-within {
			if d, _ := value.EditDistance(wanted, []byte(strings.ToLower(known)), within); d <= within {
				hint = "did you mean " + known + "()?"
				within = d - 1
			}
		}
	}
	for _, f := range library.Aggregates() {
		consider(f.Name)
	}
	for _, f := range library.Functions() {
		consider(f.Name)
	}
	return hint
}
