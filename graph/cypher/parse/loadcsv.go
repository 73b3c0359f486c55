package parse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// loadCSV reads LOAD CSV [WITH HEADERS] FROM url AS variable [FIELDTERMINATOR 'c'].
func (p *parser) loadCSV() ast.Clause {
	start := p.start()
	p.step()
	p.expectWord("CSV")
	c := &ast.LoadCSV{Headers: p.acceptKeyword(keywordWith)}
	if c.Headers {
		p.expectWord("HEADERS")
	}
	p.expectWord("FROM")
	c.URL = p.expr()
	p.expectKeyword(keywordAs)
	c.Variable = p.variable()
	if p.acceptWord("FIELDTERMINATOR") {
		c.Terminator = p.fieldTerminator()
	}
	c.Span = p.span(start)
	return c
}

func (p *parser) fieldTerminator() string {
	at := p.start()
	if !p.is(kindString) {
		p.unexpected("a string with one character")
		return ""
	}
	literal, ok := p.atom().(*ast.StringLiteral)
	if !ok || utf8.RuneCountInString(literal.Value) != 1 || strings.ContainsAny(literal.Value, "\"\r\n") {
		p.failAt(at, detailSyntax, "the field terminator must be one character, and neither a double quote nor a line end", `a tab is '\t'`)
		return ""
	}
	return literal.Value
}

// periodicCommit reads USING PERIODIC COMMIT [rows] of Neo4j 4 and earlier, if it comes next.
func (p *parser) periodicCommit() *ast.InTransactions {
	start := p.start()
	second := p.peekAt(1)
	if !p.isText("USING") || !strings.EqualFold(p.text[second.start:second.end], "PERIODIC") {
		return nil
	}
	p.step()
	p.step()
	p.expectWord("COMMIT")
	t := &ast.InTransactions{}
	if p.is(kindInteger) {
		t.Rows = p.atom()
	}
	t.Span = p.span(start)
	if !p.isKeyword(keywordLoad) {
		p.unexpected("LOAD CSV")
	}
	return t
}

// inBatches puts the clauses from the first write on into CALL (*) { … } IN TRANSACTIONS. It leaves the query as it is, and
// returns false, if they need more than their own row: then batches would change the result.
func inBatches(statement ast.Statement, t *ast.InTransactions) bool {
	query, ok := statement.(*ast.RegularQuery)
	if !ok || len(query.Parts) != 1 {
		return false
	}
	part := query.Parts[0]
	first := slices.IndexFunc(part.Clauses, isUpdate)
	if first < 0 {
		return false
	}
	inner := slices.Clone(part.Clauses[first:])
	if !isUpdate(inner[len(inner)-1]) || slices.ContainsFunc(inner, needsOtherRows) || slices.ContainsFunc(part.Clauses[:first], isCall) {
		return false
	}
	span := ast.Span{Start: inner[0].Pos().Start, End: part.End}
	part.Clauses = append(part.Clauses[:first], &ast.CallSubquery{
		Span: span, Scoped: true, ImportAll: true, Transactions: t,
		Query: &ast.RegularQuery{Span: span, Parts: []*ast.SingleQuery{{Span: span, Clauses: inner}}},
	})
	return true
}

func isUpdate(clause ast.Clause) bool {
	switch clause.(type) {
	case *ast.Create, *ast.Merge, *ast.Set, *ast.Remove, *ast.Delete, *ast.Foreach:
		return true
	}
	return false
}

func isCall(clause ast.Clause) bool {
	switch clause.(type) {
	case *ast.Call, *ast.CallSubquery:
		return true
	}
	return false
}

// needsOtherRows reports whether a clause after a write may depend on other rows, or on what was written for them. The
// parser knows no functions, so any call in a WITH counts as an aggregate.
func needsOtherRows(clause ast.Clause) (found bool) {
	switch c := clause.(type) {
	case *ast.Unwind:
		return false
	case *ast.With:
		for _, item := range c.Items {
			ast.Walk(item, func(n ast.Node) bool {
				switch n.(type) {
				case *ast.FunctionCall, *ast.CountStar, *ast.PathPattern:
					found = true
				}
				return !found
			})
		}
		return found || c.Distinct || len(c.OrderBy) > 0 || c.Skip != nil || c.Limit != nil
	}
	return !isUpdate(clause)
}
