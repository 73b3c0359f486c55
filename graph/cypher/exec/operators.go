package exec

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

func (c *compiler) unary(x *ast.Unary) eval {
	operand := c.expr(x.Operand)
	switch x.Operator {
	case ast.OpNot:
		return func(r *run) (value.Value, error) {
			t, err := truth(r, operand, x.Operand)
			return t.Not().Value(), err
		}
	case ast.OpMinus:
		return func(r *run) (value.Value, error) {
			v, err := operand(r)
			if err != nil {
				return value.Null, err
			}
			v, err = value.Neg(v)
			return v, convertError(x, err)
		}
	}
	return func(r *run) (value.Value, error) {
		v, err := operand(r)
		if err != nil || v.IsNull() || v.Kind() == value.KindInt || v.Kind() == value.KindFloat {
			return v, err
		}
		return value.Null, fail(x, ast.TypeError, "InvalidArgumentType", "the operand of + must be a number, found %s", v.Kind())
	}
}

// truth evaluates a condition to true, false or unknown.
func truth(r *run, e eval, at ast.Node) (value.Ternary, error) {
	v, err := e(r)
	if err != nil || v.IsNull() {
		return value.Unknown, err
	}
	if v.Kind() != value.KindBool {
		holds, err := coerced(at, v)
		return value.TernaryOf(holds), err
	}
	return value.TernaryOf(v.Bool()), nil
}

// coerced returns the truth of a value that is neither a boolean nor null: a list is true if it has items.
func coerced(at ast.Node, v value.Value) (bool, error) {
	switch v.Kind() {
	case value.KindList:
		return v.Len() > 0, nil
	case value.KindBytes:
		return len(v.Bytes()) > 0, nil
	case value.KindMap:
		return true, nil
	}
	return false, fail(at, ast.TypeError, "InvalidArgumentType", "a condition must be BOOLEAN, found %s", v.Kind())
}

func (c *compiler) binary(x *ast.Binary) eval {
	switch x.Operator {
	case ast.OpAnd, ast.OpOr, ast.OpXor:
		return c.logic(x)
	case ast.OpMatches:
		return c.matches(x)
	case ast.OpNormalized, ast.OpNotNormalized:
		return c.normalized(x)
	case ast.OpIn:
		if c.plan.Rules&plan.RuleHashLookups != 0 {
			return c.hashedIn(x)
		}
	}
	left := c.expr(x.Left)
	right := c.expr(x.Right)
	compute := operation(x)
	joins := x.Operator == ast.OpAdd || x.Operator == ast.OpConcat
	return func(r *run) (value.Value, error) {
		before := r.built
		a, err := left(r)
		if err != nil {
			return value.Null, err
		}
		b, err := right(r)
		if err != nil {
			return value.Null, err
		}
		if joins && (a.Kind() == value.KindString || a.Kind() == value.KindList || b.Kind() == value.KindList) {
			if err := r.Charge(weight(a) + weight(b)); err != nil {
				return value.Null, err
			}
		}
		v, err := compute(a, b)
		if err != nil {
			return value.Null, convertError(x, err)
		}
		r.retain(before, v)
		return v, nil
	}
}

func (c *compiler) logic(x *ast.Binary) eval {
	left := c.expr(x.Left)
	right := c.expr(x.Right)
	decided, join := value.False, value.Ternary.And
	switch x.Operator {
	case ast.OpOr:
		decided, join = value.True, value.Ternary.Or
	case ast.OpXor:
		decided, join = value.Unknown, value.Ternary.Xor
	}
	return func(r *run) (value.Value, error) {
		before := r.charges()
		a, err := truth(r, left, x.Left)
		if err != nil { // the other operand may still decide, but never lets a row pass a guard
			if _, limited := errors.AsType[*LimitError](err); limited || decided == value.Unknown || decided == value.True && isRejection(err) || !r.recovers(err, before) {
				return value.Null, err
			}
			if b, other := truth(r, right, x.Right); other == nil && b == decided {
				return b.Value(), nil
			}
			return value.Null, err
		}
		if a == decided && decided != value.Unknown {
			return a.Value(), nil
		}
		b, err := truth(r, right, x.Right)
		return join(a, b).Value(), err
	}
}

// isRejection reports whether an error is that of apoc.util.validatePredicate.
func isRejection(err error) bool {
	e, ok := errors.AsType[*ast.Error](err)
	return ok && e.Detail == "ValidationFailed"
}

// operation returns the function of a binary operator.
func operation(x *ast.Binary) func(a, b value.Value) (value.Value, error) {
	switch x.Operator {
	case ast.OpAdd:
		return addWithShortFractions
	case ast.OpConcat:
		return func(a, b value.Value) (value.Value, error) { return concat(x, a, b) }
	case ast.OpSubtract:
		return value.Sub
	case ast.OpMultiply:
		return value.Mul
	case ast.OpDivide:
		if !isArithmeticOfLiterals(x) { // Neo4j computes that beforehand, by other rules
			return divideStrictly
		}
		return value.Div
	case ast.OpModulo:
		return value.Mod
	case ast.OpPower:
		return value.Pow
	case ast.OpIn:
		return func(a, b value.Value) (value.Value, error) { return in(a, b), nil }
	case ast.OpStartsWith:
		return texts(strings.HasPrefix)
	case ast.OpEndsWith:
		return texts(strings.HasSuffix)
	case ast.OpContains:
		return texts(strings.Contains)
	}
	operator := x.Operator
	return func(a, b value.Value) (value.Value, error) { return compare(operator, a, b).Value(), nil }
}

func addWithShortFractions(a, b value.Value) (value.Value, error) {
	switch {
	case a.Kind() == value.KindString && fn.Temporal.Has(b.Kind()):
		b = value.String(fn.ShortTemporal(b))
	case b.Kind() == value.KindString && fn.Temporal.Has(a.Kind()):
		a = value.String(fn.ShortTemporal(a))
	}
	return value.Add(a, b)
}

func isArithmeticOfLiterals(e ast.Expr) bool {
	switch x := e.(type) {
	case *ast.IntegerLiteral, *ast.FloatLiteral:
		return true
	case *ast.Unary:
		return isArithmeticOfLiterals(x.Operand)
	case *ast.Binary:
		return isArithmeticOfLiterals(x.Right) && isArithmeticOfLiterals(x.Left)
	}
	return false
}

func divideStrictly(a, b value.Value) (value.Value, error) {
	if a.Kind() == value.KindFloat && b.Kind() == value.KindInt && b.Int() == 0 {
		return value.Null, value.ErrDivisionByZero
	}
	return value.Div(a, b)
}

func texts(test func(s, t string) bool) func(a, b value.Value) (value.Value, error) {
	return func(a, b value.Value) (value.Value, error) {
		if a.Kind() != value.KindString || b.Kind() != value.KindString {
			return value.Null, nil
		}
		return value.Bool(test(a.Str(), b.Str())), nil
	}
}

// compare evaluates = <> < <= > >=.
func compare(operator ast.Operator, a, b value.Value) value.Ternary {
	switch operator {
	case ast.OpEqual:
		return value.Equal(a, b)
	case ast.OpNotEqual:
		return value.Equal(a, b).Not()
	}
	c, known := value.Less(a, b)
	if known != value.True {
		c, known = fn.LessWithMaps(a, b)
	}
	switch {
	case known != value.True && (operator == ast.OpLessEqual || operator == ast.OpGreaterEqual) && value.Equal(a, b) == value.True:
		return value.True
	case known != value.True:
		return value.Unknown
	case c == value.Incomparable:
		return value.False
	case operator == ast.OpLess:
		return value.TernaryOf(c < 0)
	case operator == ast.OpLessEqual:
		return value.TernaryOf(c <= 0)
	case operator == ast.OpGreater:
		return value.TernaryOf(c > 0)
	}
	return value.TernaryOf(c >= 0)
}

// in reports, in three-valued logic, whether a list contains a value. A single value counts as a list of one.
func in(a, list value.Value) value.Value {
	if list.Kind() == value.KindBytes {
		list = fn.AsList(list)
	}
	if list.Kind() != value.KindList {
		return value.Equal(a, list).Value()
	}
	found := value.False
	for _, item := range list.List() {
		found = found.Or(value.Equal(a, item))
		if found == value.True {
			break
		}
	}
	return found.Value()
}

func (c *compiler) chain(x *ast.Chain) eval {
	operands := c.exprs(x.Operands)
	return func(r *run) (value.Value, error) {
		all := value.True
		left, err := operands[0](r)
		if err != nil {
			return value.Null, err
		}
		for i, operator := range x.Operators {
			right, err := operands[i+1](r)
			if err != nil {
				return value.Null, err
			}
			all = all.And(compare(operator, left, right))
			left = right
		}
		return all.Value(), nil
	}
}

// concat is ||, which unlike + converts nothing.
func concat(x *ast.Binary, a, b value.Value) (value.Value, error) {
	switch {
	case a.IsNull() || b.IsNull():
		return value.Null, nil
	case a.Kind() != b.Kind() || a.Kind() != value.KindString && a.Kind() != value.KindList:
		return value.Null, fail(x, ast.TypeError, "InvalidArgumentType", "|| joins two strings or two lists, found %s and %s", a.Kind(), b.Kind())
	}
	return value.Add(a, b)
}

// normalized compiles IS NORMALIZED, which is null for anything but a text.
func (c *compiler) normalized(x *ast.Binary) eval {
	operand := c.expr(x.Left)
	form := x.Right.(*ast.StringLiteral).Value
	return func(r *run) (value.Value, error) {
		before := r.built
		v, err := operand(r)
		if err != nil || v.Kind() != value.KindString {
			return value.Null, err
		}
		text, err := fn.Normalized(&r.fn, v.Str(), form)
		r.built = before
		return value.Bool((text == v.Str()) == (x.Operator == ast.OpNormalized)), convertError(x, err)
	}
}
