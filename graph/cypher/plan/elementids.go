package plan

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
	"github.com/hivellm/nexus/graph/value"
)

// storedElementIDs returns a condition that follows from `l.target = elementId(n)`, and that an index can answer: the property is one
// of the two forms of the id. It returns nil for any other condition.
func (p *planner) storedElementIDs(e ast.Expr) ast.Expr {
	equal, ok := e.(*ast.Binary)
	if !ok || equal.Operator != ast.OpEqual {
		return nil
	}
	for _, sides := range [...][2]ast.Expr{{equal.Left, equal.Right}, {equal.Right, equal.Left}} {
		stored, ok := sides[0].(*ast.Property)
		args := argumentsOf(sides[1], "elementid")
		if !ok || len(args) != 1 || !p.query.ElementIDs[stored] || !p.isReadable(stored.Target, fn.Entity) {
			continue
		}
		kind := value.KindNode
		if p.isReadable(args[0], fn.Relationship) {
			kind = value.KindRelationship
		} else if !p.isReadable(args[0], fn.Node) {
			continue
		}
		forms := &ast.ListLiteral{Span: equal.Span}
		for _, d := range [...]dialect.Dialect{dialect.Nexus, dialect.Neo4j} {
			zero := fn.AppendElementID(nil, d, kind, 0)
			prefix := &ast.StringLiteral{Span: equal.Span, Value: string(zero[:len(zero)-1])}
			forms.Items = append(forms.Items, binary(equal, ast.OpAdd, prefix, &ast.FunctionCall{Span: equal.Span, Name: ast.Name{Text: "id"}, Args: args}))
		}
		return binary(equal, ast.OpIn, new(*stored), forms)
	}
	return nil
}
