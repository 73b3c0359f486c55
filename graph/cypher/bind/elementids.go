package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// A stored element id may have the form of the other dialect, so what is compared with a result of elementId() is converted first.

// noteElementIDs notes both operands of a comparison, if this one may be an element id or a list with one.
func (q *Query) noteElementIDs(operator ast.Operator, operand ast.Expr, t Type, other ast.Expr) {
	if _, shared := other.(*ast.CaseOperand); shared || !t.hasElementID() {
		return
	}
	if q.ElementIDs == nil {
		q.ElementIDs, q.FormsOf = map[ast.Expr]bool{}, map[ast.Expr]ast.Expr{}
	}
	if operator == ast.OpEqual && t.Kinds != fn.List || operator == ast.OpIn && !t.ElementID {
		q.FormsOf[other] = q.bothForms(operand, operator == ast.OpEqual)
	}
	q.convert(other)
	if !t.ElementID && !t.element().ElementID { // its other values may be stored ids too
		q.convert(operand)
	}
}

func (q *Query) convert(e ast.Expr) {
	q.ElementIDs[e] = true
	if list, ok := e.(*ast.ListLiteral); ok { // the planner may take a list apart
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

// passesOn reports whether a function returns its arguments, or their items, as they are.
func passesOn(function string) bool {
	switch function = strings.ToLower(function); function {
	case "coalesce", "nullif", "head", "last", "tail", "reverse", "collect", "min", "max", "tostring", "tostringornull", "tostringlist":
		return true
	}
	return strings.HasPrefix(function, "coll.") || strings.HasPrefix(function, "apoc.coll.")
}

func callsElementID(e ast.Expr) bool {
	call, ok := e.(*ast.FunctionCall)
	return ok && strings.EqualFold(call.FullName(), "elementId")
}

// joinsTexts reports whether a sum has only string literals and calls of elementId().
func joinsTexts(sum *ast.Binary) bool {
	isText := func(e ast.Expr) bool {
		_, literal := e.(*ast.StringLiteral)
		inner, nested := e.(*ast.Binary)
		return literal || callsElementID(e) || nested && joinsTexts(inner)
	}
	return isText(sum.Right) && isText(sum.Left)
}

// hasElementID reports whether an expression, which need not be bound yet, may give a result of elementId(), or a list with one.
func hasElementID(e ast.Expr, s *scope) bool {
	among := func(list ...ast.Expr) bool {
		return slices.ContainsFunc(list, func(e ast.Expr) bool { return hasElementID(e, s) })
	}
	switch x := e.(type) {
	case *ast.FunctionCall:
		return callsElementID(x) || passesOn(x.FullName()) && among(x.Args...)
	case *ast.Variable:
		symbol := s.lookup(x.Name)
		return symbol != nil && symbol.Type.hasElementID()
	case *ast.Index:
		return among(x.Target)
	case *ast.Slice:
		return among(x.Target)
	case *ast.ListLiteral:
		return among(x.Items...)
	case *ast.ListComprehension:
		return among(x.List, x.Projection)
	case *ast.PatternComprehension:
		return among(x.Projection)
	case *ast.Subquery: // its variables may not be declared yet
		found := false
		ast.Walk(x, func(n ast.Node) bool {
			e, isExpr := n.(ast.Expr)
			variable, isVariable := n.(*ast.Variable)
			found = found || isExpr && callsElementID(e) || isVariable && among(variable)
			return !found && x.Kind == ast.SubqueryCollect
		})
		return found
	case *ast.Reduce:
		return among(x.Initial, x.List, x.Step)
	case *ast.Binary: // it may join lists
		return (x.Operator == ast.OpAdd || x.Operator == ast.OpConcat) && !joinsTexts(x) && among(x.Left, x.Right)
	case *ast.Case:
		return among(x.Else) || slices.ContainsFunc(x.Alternatives, func(a ast.CaseAlternative) bool { return among(a.Then) })
	}
	return false
}

// withoutElementIDs takes the entries such as `target: elementId(n)` out of the property map of an element, and returns a condition
// for them that accepts both forms; nil if there are none.
func (q *Query) withoutElementIDs(tests []PropertyTest, element *Symbol, s *scope) (rest []PropertyTest, condition ast.Expr) {
	for _, test := range tests {
		if !hasElementID(test.Value, s) {
			rest = append(rest, test)
			continue
		}
		span := test.Value.Pos()
		target := &ast.Variable{Span: span, Name: element.Name}
		q.Refs[target] = element
		stored := &ast.Property{Span: span, Target: target, Key: ast.Name{Span: span, Text: test.Key}}
		q.noteElementIDs(ast.OpEqual, test.Value, Type{ElementID: callsElementID(test.Value), someID: true}, stored)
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
		if hasElementID(test.Value, s) {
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
		if x.Subject != nil && (hasElementID(x.Subject, s) || hasElementID(compared, s)) {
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
			if b, ok := test.(*ast.Binary); ok && (b.Operator == ast.OpEqual || b.Operator == ast.OpNotEqual || b.Operator == ast.OpIn) {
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

// followIDs completes the type of an expression that may pass on the element ids of its operands.
func (q *Query) followIDs(e ast.Expr, s *scope) func(Type, error) (Type, error) {
	return func(t Type, err error) (Type, error) {
		if q.readsElementIDs = q.readsElementIDs || t.ElementID; q.readsElementIDs {
			t.someID = hasElementID(e, s)
		}
		return t, err
	}
}
