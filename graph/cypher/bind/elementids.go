package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A stored element id may have the form of the other dialect, so what is compared with a result of elementId() is converted first.

// noteElementIDs notes the other operand of a comparison, if this one is an element id or a list of them.
func (b *binder) noteElementIDs(operator ast.Operator, operand ast.Expr, t Type, other ast.Expr) {
	if !t.ElementID && !t.element().ElementID {
		return
	}
	var forms ast.Expr
	if operator == ast.OpEqual && t.ElementID || operator == ast.OpIn && !t.ElementID {
		forms = b.query.bothForms(operand)
	}
	if b.query.ElementIDs == nil {
		b.query.ElementIDs = map[ast.Expr]ast.Expr{}
	}
	b.query.ElementIDs[other] = forms
}

// bothForms returns an expression for the list of both forms of an element id, or of those in a list.
func (q *Query) bothForms(ids ast.Expr) ast.Expr {
	forms := &ast.FunctionCall{Span: ids.Pos(), Name: ast.Name{Span: ids.Pos(), Text: "coalesce"}, Args: []ast.Expr{ids}}
	if q.BothForms == nil {
		q.BothForms = map[ast.Expr]bool{}
	}
	q.BothForms[forms] = true
	return forms
}

// isElementID reports whether an expression, which need not be bound yet, is a call of elementId() or a variable with its result.
func isElementID(e ast.Expr, s *scope) bool {
	switch x := e.(type) {
	case *ast.FunctionCall:
		return strings.EqualFold(x.FullName(), "elementId")
	case *ast.Variable:
		symbol := s.lookup(x.Name)
		return symbol != nil && symbol.Type.ElementID
	}
	return false
}

// withoutElementIDs takes the entries such as `target: elementId(n)` out of the property map of an element, and returns a condition
// for them that accepts both forms; nil if there are none.
func (q *Query) withoutElementIDs(tests []PropertyTest, element *Symbol, s *scope) (rest []PropertyTest, condition ast.Expr) {
	for _, test := range tests {
		if !isElementID(test.Value, s) {
			rest = append(rest, test)
			continue
		}
		span := test.Value.Pos()
		target := &ast.Variable{Span: span, Name: element.Name}
		q.Refs[target] = element
		stored := &ast.Property{Span: span, Target: target, Key: ast.Name{Span: span, Text: test.Key}}
		condition = both(condition, &ast.Binary{Span: span, Operator: ast.OpIn, Left: stored, Right: q.bothForms(test.Value)})
	}
	return rest, condition
}

// both joins two conditions, either of which may be nil.
func both(left, right ast.Expr) ast.Expr {
	switch {
	case left == nil:
		return right
	case right == nil:
		return left
	}
	return &ast.Binary{Span: right.Pos(), Operator: ast.OpAnd, Left: left, Right: right}
}
