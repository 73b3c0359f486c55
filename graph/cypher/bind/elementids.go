package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A stored element id may have the form of the other dialect, so what is compared with a result of elementId() is converted first.

// noteElementIDs notes the other operand of a comparison, if this one is an element id or a list of them.
func (q *Query) noteElementIDs(operator ast.Operator, operand ast.Expr, t Type, other ast.Expr) {
	if !t.ElementID && !t.element().ElementID {
		return
	}
	var forms ast.Expr
	if operator == ast.OpEqual && t.ElementID || operator == ast.OpIn && !t.ElementID {
		forms = q.bothForms(operand, t.ElementID)
	}
	if q.ElementIDs == nil {
		q.ElementIDs = map[ast.Expr]ast.Expr{}
	}
	q.ElementIDs[other] = forms
}

// bothForms returns an expression for the list of both forms of an element id, or of those in a list.
func (q *Query) bothForms(ids ast.Expr, single bool) ast.Expr {
	forms := &ast.FunctionCall{Span: ids.Pos(), Name: ast.Name{Span: ids.Pos(), Text: "coalesce"}, Args: []ast.Expr{ids}}
	if q.BothForms == nil {
		q.BothForms = map[ast.Expr]bool{}
	}
	q.BothForms[forms] = single
	return forms
}

// isElementID reports whether an expression, which need not be bound yet, is a call of elementId() or reads its result from a variable.
func isElementID(e ast.Expr, s *scope) bool {
	switch x := e.(type) {
	case *ast.FunctionCall:
		return strings.EqualFold(x.FullName(), "elementId")
	case *ast.Variable:
		symbol := s.lookup(x.Name)
		return symbol != nil && symbol.Type.ElementID
	case *ast.Index:
		if list, ok := x.Target.(*ast.Variable); ok {
			symbol := s.lookup(list.Name)
			return symbol != nil && symbol.Type.element().ElementID
		}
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
		q.noteElementIDs(ast.OpEqual, test.Value, Type{ElementID: true}, stored)
		condition = both(condition, &ast.Binary{Span: span, Operator: ast.OpEqual, Left: stored, Right: test.Value})
	}
	return rest, condition
}

// noteMergedIDs notes the element ids in the property maps of MERGE, and reports whether there are any.
func (q *Query) noteMergedIDs(p *Pattern, s *scope) (found bool) {
	var all []PropertyTest
	for _, node := range p.Nodes {
		all = append(all, node.Properties...)
	}
	for _, relationship := range p.Relationships {
		all = append(all, relationship.Properties...)
	}
	for _, test := range all {
		if isElementID(test.Value, s) {
			if q.MergedIDs == nil {
				q.MergedIDs = map[ast.Expr]bool{}
			}
			q.MergedIDs[test.Value], found = true, true
		}
	}
	return found
}

// noteCaseIDs converts the subject of CASE and all that it is compared with, if one of them is an element id.
func (q *Query) noteCaseIDs(x *ast.Case, s *scope) {
	compared := []ast.Expr{x.Subject}
	for _, alternative := range x.Alternatives {
		if alternative.When != nil {
			compared = append(compared, alternative.When)
		}
		for _, test := range alternative.Tests {
			if b, ok := test.(*ast.Binary); ok && (b.Operator == ast.OpEqual || b.Operator == ast.OpNotEqual) {
				compared = append(compared, b.Right)
			}
		}
	}
	if x.Subject != nil && slices.ContainsFunc(compared, func(e ast.Expr) bool { return isElementID(e, s) }) {
		for _, e := range compared {
			q.noteElementIDs(ast.OpNotEqual, nil, Type{ElementID: true}, e)
		}
	}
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
