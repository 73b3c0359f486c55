package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A stored element id may have the form of the other dialect, so what is compared with a result of elementId() is converted first.

// noteElementIDs notes the other operand of a comparison, if this one is an element id or a list of them.
func (q *Query) noteElementIDs(operator ast.Operator, operand ast.Expr, t Type, other ast.Expr) {
	if _, shared := other.(*ast.CaseOperand); shared || !t.ElementID && !t.element().ElementID {
		return
	}
	if q.ElementIDs == nil {
		q.ElementIDs, q.FormsOf = map[ast.Expr]bool{}, map[ast.Expr]ast.Expr{}
	}
	if q.ElementIDs[other] = true; operator == ast.OpEqual && t.ElementID || operator == ast.OpIn && !t.ElementID {
		q.FormsOf[other] = q.bothForms(operand, t.ElementID)
	}
	if list, ok := other.(*ast.ListLiteral); ok { // the planner may take a list apart
		for _, item := range list.Items {
			q.ElementIDs[item] = true
		}
	}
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

// maxMixedForms bounds the ids of one MERGE whose forms are tried in all combinations. Further ones share the form of an earlier one.
const maxMixedForms = 4

// noteMergedIDs notes the element ids in the property maps of MERGE, and returns how many bits of a mask choose their forms.
func (q *Query) noteMergedIDs(p *Pattern, s *scope) (bits int) {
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
				q.MergedIDs = map[ast.Expr]uint{}
			}
			q.MergedIDs[test.Value] = 1 << (bits % maxMixedForms)
			bits++
		}
	}
	return min(bits, maxMixedForms)
}

// noteCaseIDs notes the values and tests of CASE that compare its subject with an element id, or the other way round. The subject
// itself stays as it is, since other branches read it too.
func (q *Query) noteCaseIDs(x *ast.Case, s *scope) {
	note := func(branch, compared ast.Expr) {
		if x.Subject != nil && (isElementID(x.Subject, s) || isElementID(compared, s)) {
			if q.CaseIDs == nil {
				q.CaseIDs = map[ast.Expr]bool{}
			}
			q.CaseIDs[branch] = true
		}
	}
	for _, alternative := range x.Alternatives {
		if alternative.When != nil {
			note(alternative.When, alternative.When)
		}
		for _, test := range alternative.Tests {
			if b, ok := test.(*ast.Binary); ok && (b.Operator == ast.OpEqual || b.Operator == ast.OpNotEqual) {
				note(b, b.Right)
			}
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
