package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A stored element id may have the form of the other dialect, so what is compared with elementId() is converted first.

func isElementID(e ast.Expr) bool {
	f, ok := e.(*ast.FunctionCall)
	return ok && strings.EqualFold(f.FullName(), "elementId")
}

// noteElementIDs notes the other operand of a comparison with elementId().
func (b *binder) noteElementIDs(call, other ast.Expr) {
	if !isElementID(call) {
		return
	}
	if b.query.ElementIDs == nil {
		b.query.ElementIDs = map[ast.Expr]bool{}
	}
	b.query.ElementIDs[other] = true
}

// withoutElementIDs takes the entries such as `target: elementId(n)` out of the property map of an element, and returns them as such
// comparisons.
func (m *matcher) withoutElementIDs(at ast.Expr, tests []PropertyTest, element *Symbol) (rest []PropertyTest, conditions []ast.Expr) {
	for _, test := range tests {
		if !isElementID(test.Value) {
			rest = append(rest, test)
			continue
		}
		span := at.Pos()
		target := &ast.Variable{Span: span, Name: element.Name}
		stored := &ast.Property{Span: span, Target: target, Key: ast.Name{Span: span, Text: test.Key}}
		m.query.Refs[target] = element
		m.noteElementIDs(test.Value, stored)
		conditions = append(conditions, &ast.Binary{Span: span, Operator: ast.OpEqual, Left: stored, Right: test.Value})
	}
	return rest, conditions
}
