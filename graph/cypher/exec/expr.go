package exec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/value"
)

// eval evaluates an expression on the current row.
type eval func(r *run) (value.Value, error)

func constant(v value.Value) eval { return func(*run) (value.Value, error) { return v, nil } }

func slotEval(slot int) eval { return func(r *run) (value.Value, error) { return r.row[slot], nil } }

func (c *compiler) exprs(list []ast.Expr) []eval {
	out := make([]eval, len(list))
	for i, e := range list {
		out[i] = c.expr(e)
	}
	return out
}

// optionalExpr compiles an expression that may be nil.
func (c *compiler) optionalExpr(e ast.Expr) eval {
	if e == nil {
		return nil
	}
	return c.expr(e)
}

func evaluate(r *run, list []eval) ([]value.Value, error) {
	values := make([]value.Value, len(list))
	for i, e := range list {
		v, err := e(r)
		if err != nil {
			return nil, err
		}
		values[i] = v
	}
	return values, nil
}

func (c *compiler) parameter(name string) int {
	i, _ := slices.BinarySearch(c.program.params, name)
	return i
}

func (c *compiler) expr(e ast.Expr) eval {
	c.work.Step()
	compiled := c.stepped(e, c.exprOf(e))
	lookup, _ := e.(*ast.Index)
	if item := c.query.Repeated[e]; item != nil && !c.query.Overlaid[lookup] {
		compiled = orItem(compiled, item.Slot)
	}
	if !c.nests(e) {
		return compiled
	}
	return func(r *run) (value.Value, error) {
		v, err := compiled(r)
		if err != nil {
			return value.Null, err
		}
		if beyond := value.CheckShape(v); beyond != nil {
			return value.Null, convertError(e, beyond)
		}
		return v, nil
	}
}

// uncounted is how many computations of a query count as no step. Each can take milliseconds for large operands, so that thousands in
// one row need checkpoints between them, while the few of a usual query do not.
const uncounted = 32

// stepped makes an expression count as a step, unless it is a plain value or among the first of its query.
func (c *compiler) stepped(e ast.Expr, compiled eval) eval {
	switch e.(type) {
	case *ast.IntegerLiteral, *ast.FloatLiteral, *ast.StringLiteral, *ast.BooleanLiteral, *ast.NullLiteral, *ast.Parameter, *ast.Variable:
		return compiled
	}
	c.computations++
	if c.computations <= uncounted {
		return compiled
	}
	return func(r *run) (value.Value, error) {
		if err := r.step(); err != nil {
			return value.Null, err
		}
		return compiled(r)
	}
}

// nests reports whether the result of an expression may be nested deeper than its operands. Operators check this
// themselves.
func (c *compiler) nests(e ast.Expr) bool {
	switch x := e.(type) {
	case *ast.ListLiteral, *ast.MapLiteral, *ast.MapProjection, *ast.ListComprehension, *ast.PatternComprehension, *ast.Subquery:
		return true
	case *ast.FunctionCall:
		f, ok := library.Lookup(x.FullName())
		return ok && f.Result&(fn.List|fn.Map) != 0
	}
	return false
}

func (c *compiler) exprOf(e ast.Expr) eval {
	if slot, ok := c.query.Slots[e]; ok {
		return slotEval(slot)
	}
	switch x := e.(type) {
	case *ast.IntegerLiteral:
		return constant(value.Int(x.Value))
	case *ast.FloatLiteral:
		return constant(value.Float(x.Value))
	case *ast.StringLiteral:
		return constant(value.String(x.Value))
	case *ast.BooleanLiteral:
		return constant(value.Bool(x.Value))
	case *ast.NullLiteral:
		return constant(value.Null)
	case *ast.Parameter:
		i := c.parameter(x.Name)
		return func(r *run) (value.Value, error) { return r.params[i], nil }
	case *ast.Variable:
		if f, ok := bind.NamedFloat(x.Name); ok && c.query.Refs[x] == nil {
			return constant(value.Float(f))
		}
		return slotEval(c.slot(x))
	case *ast.ListLiteral:
		return c.list(x)
	case *ast.MapLiteral:
		return c.mapLiteral(x)
	case *ast.Property:
		return c.countHit(c.property(x))
	case *ast.Index:
		return c.index(x)
	case *ast.Slice:
		return c.slice(x)
	case *ast.LabelTest:
		return c.countHit(c.hasLabels(x))
	case *ast.Unary:
		return c.unary(x)
	case *ast.Binary:
		return c.binary(x)
	case *ast.Chain:
		return c.chain(x)
	case *ast.IsNull:
		return c.isNull(x)
	case *ast.TypeTest:
		return c.typed(x)
	default:
		return c.compound(e)
	}
}

func (c *compiler) compound(e ast.Expr) eval {
	switch x := e.(type) {
	case *ast.FunctionCall:
		return c.function(x)
	case *ast.Case:
		return c.caseOf(x)
	case *ast.MapProjection:
		return c.mapProjection(x)
	case *ast.ListComprehension:
		return c.comprehension(x)
	case *ast.Quantifier:
		return c.quantifier(x)
	case *ast.Reduce:
		return c.reduce(x)
	case *ast.PatternExpr:
		return c.patternExpr(x)
	case *ast.PatternComprehension:
		return c.patternComprehension(x)
	case *ast.Subquery:
		return c.subquery(x)
	}
	panic(fmt.Sprintf("exec: no closure for %T", e))
}

func (c *compiler) slot(v *ast.Variable) int {
	symbol := c.query.Refs[v]
	if symbol == nil {
		panic("exec: the variable " + v.Name + " was never bound")
	}
	return symbol.Slot
}

func (c *compiler) list(x *ast.ListLiteral) eval {
	items := c.exprs(x.Items)
	if constants, ok := literals(x.Items); ok {
		return constant(value.List(constants))
	}
	return func(r *run) (value.Value, error) {
		values, err := evaluate(r, items)
		return value.List(values), err
	}
}

// literals returns the values of expressions that are all literals.
func literals(list []ast.Expr) ([]value.Value, bool) {
	values := make([]value.Value, len(list))
	for i, e := range list {
		switch x := e.(type) {
		case *ast.IntegerLiteral:
			values[i] = value.Int(x.Value)
		case *ast.FloatLiteral:
			values[i] = value.Float(x.Value)
		case *ast.StringLiteral:
			values[i] = value.String(x.Value)
		case *ast.BooleanLiteral:
			values[i] = value.Bool(x.Value)
		case *ast.NullLiteral:
		default:
			return nil, false
		}
	}
	return values, true
}

// mapLiteral evaluates the entries as they are written, each into its place among the sorted keys, which all its maps share.
func (c *compiler) mapLiteral(x *ast.MapLiteral) eval {
	keys := make([]string, len(x.Entries))
	items := make([]eval, len(x.Entries))
	for i, entry := range x.Entries {
		keys[i], items[i] = entry.Key.Text, c.expr(entry.Value)
	}
	return mapWith(keys, items)
}

// mapWith computes entries in their order. Of equal keys the last one wins. All its maps share their keys.
func mapWith(written []string, items []eval) eval {
	keys := slices.Compact(slices.Sorted(slices.Values(written)))
	places := make([]int, len(written))
	for i, key := range written {
		places[i], _ = slices.BinarySearch(keys, key)
	}
	return func(r *run) (v value.Value, err error) {
		values := make([]value.Value, len(keys))
		for i, item := range items {
			if values[places[i]], err = item(r); err != nil {
				return value.Null, err
			}
		}
		return value.MapOf(value.SortedMap(keys, values)), nil
	}
}

func (c *compiler) isNull(x *ast.IsNull) eval {
	operand := c.expr(x.Operand)
	return func(r *run) (value.Value, error) {
		v, err := operand(r)
		return value.Bool(v.IsNull() != x.Negated), err
	}
}

func (c *compiler) caseOf(x *ast.Case) eval {
	subject := c.optionalExpr(x.Subject)
	otherwise := c.optionalExpr(x.Else)
	type branch struct {
		when, then eval
		test       bool // when is a condition, and not a value for the subject
	}
	var branches []branch
	for _, alternative := range x.Alternatives {
		then := c.expr(alternative.Then)
		if alternative.When != nil {
			branches = append(branches, branch{when: c.expr(alternative.When), then: then, test: subject == nil})
		}
		for _, test := range alternative.Tests {
			branches = append(branches, branch{when: c.expr(test), then: then, test: true})
		}
	}
	operand, tested := c.query.Slots[x.Operand]
	return func(r *run) (of value.Value, err error) {
		if subject != nil {
			if of, err = subject(r); err != nil {
				return value.Null, err
			}
		}
		if tested {
			r.row[operand] = of
		}
		for _, b := range branches {
			v, err := b.when(r)
			if err != nil {
				return value.Null, err
			}
			var holds bool
			switch {
			case !b.test:
				holds = value.Equal(of, v) == value.True
			case v.Kind() == value.KindBool:
				holds = v.Bool()
			case !v.IsNull():
				if holds, err = coerced(x, v); err != nil {
					return value.Null, err
				}
			}
			if holds {
				return b.then(r)
			}
		}
		if otherwise == nil {
			return value.Null, nil
		}
		return otherwise(r)
	}
}

// function compiles a function call.
func (c *compiler) function(x *ast.FunctionCall) eval {
	if strings.EqualFold(x.FullName(), "exists") && len(x.Args) == 1 {
		return c.exists(x.Args[0])
	}
	f, ok := library.Lookup(x.FullName())
	if !ok {
		panic("exec: the function " + x.FullName() + " was never bound")
	}
	var args []eval
	switch f.Name {
	case "coalesce":
		return coalesce(c.exprs(x.Args))
	case "range":
		args = c.rangeBounds(x.Args)
	default:
		args = c.exprs(x.Args)
	}
	return func(r *run) (value.Value, error) {
		before := r.built
		var buf [3]value.Value
		values := buf[:0]
		for _, arg := range args {
			v, err := arg(r)
			if err != nil {
				return value.Null, err
			}
			values = append(values, v)
		}
		v, err := f.Eval(&r.fn, values)
		if err == nil && len(values) > 0 && values[0].Kind() == value.KindString && len(values[0].Str()) >= longString {
			v, err = r.detachParts(v, values[0].Str())
		}
		if err != nil {
			return value.Null, convertError(x, err)
		}
		r.retain(before, v)
		return v, nil
	}
}

// coalesce does not evaluate the arguments after the first one that is not null.
func coalesce(args []eval) eval {
	return func(r *run) (value.Value, error) {
		for _, arg := range args {
			if v, err := arg(r); err != nil || !v.IsNull() {
				return v, err
			}
		}
		return value.Null, nil
	}
}

// exists compiles exists() of a pattern or a property.
func (c *compiler) exists(arg ast.Expr) eval {
	e := c.expr(arg)
	if _, pattern := arg.(*ast.PatternExpr); pattern {
		return e
	}
	return func(r *run) (value.Value, error) {
		v, err := e(r)
		return value.Bool(!v.IsNull()), err
	}
}

// condition compiles a predicate in which null counts as false.
func (c *compiler) condition(e ast.Expr) func(r *run) (bool, error) {
	compiled := c.expr(e)
	return func(r *run) (bool, error) {
		before := r.built
		v, err := compiled(r)
		r.built = before
		if err != nil || v.IsNull() {
			return false, err
		}
		if v.Kind() != value.KindBool {
			return coerced(e, v)
		}
		return v.Bool(), nil
	}
}
