package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// iterate binds a list and declares the variable for its elements in a new scope.
func (b *binder) iterate(list ast.Expr, v *ast.Variable, s *scope) (*scope, error) {
	t, err := b.expr(list, s)
	if err != nil {
		return nil, err
	}
	if err := b.requireType(list, t, fn.List, "the expression after IN"); err != nil {
		return nil, err
	}
	inner := s.inner()
	b.declare(inner, v, t.element())
	return inner, nil
}

func (b *binder) comprehension(x *ast.ListComprehension, s *scope) (Type, error) {
	inner, err := b.iterate(x.List, x.Variable, s)
	if err != nil {
		return AnyType, err
	}
	defer b.forbidAggregates()()
	if err := b.predicate(x.Where, inner); err != nil {
		return AnyType, err
	}
	if x.Projection == nil {
		return listOf(b.query.Refs[x.Variable].Type), nil
	}
	t, err := b.expr(x.Projection, inner)
	return listOf(t), err
}

func (b *binder) quantifier(x *ast.Quantifier, s *scope) (Type, error) {
	inner, err := b.iterate(x.List, x.Variable, s)
	if err != nil {
		return AnyType, err
	}
	defer b.forbidAggregates()()
	return kinds(fn.Boolean), b.predicate(x.Where, inner)
}

func (b *binder) reduce(x *ast.Reduce, s *scope) (Type, error) {
	if err := b.exprs(s, x.Initial); err != nil {
		return AnyType, err
	}
	inner, err := b.iterate(x.List, x.Variable, s)
	if err != nil {
		return AnyType, err
	}
	b.declare(inner, x.Accumulator, AnyType)
	defer b.forbidAggregates()()
	if err := b.exprs(inner, x.Step); err != nil || x.Predicate == nil {
		return AnyType, err
	}
	return kinds(fn.Boolean), b.predicate(x.Predicate, inner)
}
