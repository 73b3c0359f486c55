package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
)

// collects puts collect() around the arguments of a function that aggregates values of each row.
func collects(call *ast.FunctionCall) {
	count := apoc.Collects(call.FullName())
	if count == 0 || len(call.Args) < count {
		return
	}
	args := slices.Clone(call.Args)
	if count > 1 { // the first one holds both
		args[0], args[1] = &ast.ListLiteral{Span: call.Span, Items: call.Args[:count]}, &ast.NullLiteral{Span: call.Span}
	}
	args[0] = &ast.FunctionCall{Span: call.Span, Name: ast.Name{Span: call.Span, Text: "collect"}, Distinct: call.Distinct, Args: []ast.Expr{args[0]}}
	call.Args = args
	call.Distinct = false
}
