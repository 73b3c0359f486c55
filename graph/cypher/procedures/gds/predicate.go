package gds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// maxPredicate bounds the bytes of a filter, and predicateBytes is the memory for each of them.
const maxPredicate, predicateBytes = 16 << 10, 256

// element is a node by its number, or a relationship by the position of its type and its position in that.
type element struct{ part, at uint32 }

type (
	predicate func(element) bool
	operand   func(element) value.Value
)

// predicates compiles a filter of gds.graph.filter. A comparison with a missing property is false.
type predicates struct {
	what, variable string
	parameters     *value.Map
	// label finds a label or a type.
	label    func(name string) (predicate, error)
	property func(name string) (operand, error)
}

func (c *predicates) compile(r *runner, text value.Value) (predicate, error) {
	if text.IsNull() || len(text.Str()) > maxPredicate {
		return nil, invalid("%s must be '*' or a condition of at most %d bytes", c.what, maxPredicate)
	}
	if strings.TrimSpace(text.Str()) == everything {
		return func(element) bool { return true }, nil
	}
	if err := r.Reserve(int64(len(text.Str())) * predicateBytes); err != nil {
		return nil, err
	}
	query, err := parse.ParsePart("WITH * WHERE "+text.Str()+"\nFINISH", ast.Span{})
	if err != nil || len(query.Parts) != 1 || len(query.Parts[0].Clauses) != 2 {
		return nil, c.refuse(text.Str())
	}
	with, ok := query.Parts[0].Clauses[0].(*ast.With)
	if !ok {
		return nil, c.refuse(text.Str())
	}
	return c.condition(with.Where)
}

func (c *predicates) refuse(text string) error {
	return invalid("%s does not support %.80q: it can have %s:Name, comparisons of %[3]s.property, numbers and parameters, and AND, OR, XOR and NOT", c.what, text, c.variable)
}

func (c *predicates) isVariable(e ast.Expr) bool {
	v, ok := e.(*ast.Variable)
	return ok && v.Name == c.variable
}

func (c *predicates) condition(n ast.Node) (predicate, error) {
	switch x := n.(type) {
	case *ast.BooleanLiteral:
		return func(element) bool { return x.Value }, nil
	case *ast.LabelName:
		return c.label(x.Text)
	case *ast.LabelAnd:
		return combine(c, ast.OpAnd, x.Terms...)
	case *ast.LabelOr:
		return combine(c, ast.OpOr, x.Terms...)
	case *ast.LabelTest:
		if c.isVariable(x.Target) {
			return c.condition(x.Labels)
		}
	case *ast.Unary:
		if x.Operator == ast.OpNot {
			holds, err := c.condition(x.Operand)
			return func(e element) bool { return !holds(e) }, err
		}
	case *ast.Chain:
		var comparisons []ast.Expr
		for i, operator := range x.Operators {
			comparisons = append(comparisons, &ast.Binary{Operator: operator, Left: x.Operands[i], Right: x.Operands[i+1]})
		}
		return combine(c, ast.OpAnd, comparisons...)
	case *ast.Binary:
		if x.Operator.Compares() {
			return c.comparison(x)
		}
		if slices.Contains([]ast.Operator{ast.OpAnd, ast.OpOr, ast.OpXor}, x.Operator) {
			return combine(c, x.Operator, x.Left, x.Right)
		}
	}
	return nil, c.refuse(ast.String(n))
}

func combine[T ast.Node](c *predicates, operator ast.Operator, terms ...T) (_ predicate, err error) {
	all := make([]predicate, len(terms))
	for i := 0; i < len(terms) && err == nil; i++ {
		all[i], err = c.condition(terms[i])
	}
	return func(e element) bool {
		count := 0
		for _, holds := range all {
			if holds(e) {
				count++
			}
		}
		return operator == ast.OpAnd && count == len(all) || operator == ast.OpOr && count > 0 || operator == ast.OpXor && count%2 == 1
	}, err
}

// outcomes has the result of each comparison for a left operand that is less, equal and greater.
var outcomes = map[ast.Operator][3]bool{
	ast.OpEqual: {false, true, false}, ast.OpNotEqual: {true, false, true}, ast.OpLess: {true, false, false},
	ast.OpLessEqual: {true, true, false}, ast.OpGreater: {false, false, true}, ast.OpGreaterEqual: {false, true, true},
}

func (c *predicates) comparison(x *ast.Binary) (predicate, error) {
	left, leftErr := c.operand(x.Left)
	right, rightErr := c.operand(x.Right)
	results := outcomes[x.Operator]
	return func(e element) bool {
		order, known := value.Less(left(e), right(e))
		return known == value.True && order != value.Incomparable && results[1+cmp.Compare(order, 0)]
	}, cmp.Or(leftErr, rightErr)
}

func (c *predicates) operand(e ast.Expr) (operand, error) {
	var v value.Value
	switch x := e.(type) {
	case *ast.IntegerLiteral:
		v = value.Int(x.Value)
	case *ast.FloatLiteral:
		v = value.Float(x.Value)
	case *ast.Parameter:
		v, _ = c.parameters.Lookup(x.Name)
		if _, ok := v.Number(); !ok {
			return nil, invalid("%s needs the number %.80q in the option parameters", c.what, x.Name)
		}
	case *ast.Property:
		if c.isVariable(x.Target) {
			return c.property(x.Key.Text)
		}
	}
	if v.IsNull() {
		return nil, c.refuse(ast.String(e))
	}
	return func(element) value.Value { return v }, nil
}
