package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// inTransactions reads `IN 2 CONCURRENT TRANSACTIONS OF 100 ROWS ON ERROR CONTINUE REPORT STATUS AS s`, if it comes next.
func (p *parser) inTransactions() *ast.InTransactions {
	start := p.start()
	if !p.acceptKeyword(keywordIn) {
		return nil
	}
	t := &ast.InTransactions{}
	if !p.isKeyword(keywordTransactions) {
		if t.Concurrent = p.acceptWord("CONCURRENT"); !t.Concurrent {
			t.Workers = p.atom()
			if t.Concurrent = p.acceptWord("CONCURRENT"); !t.Concurrent {
				p.unexpected("CONCURRENT")
			}
		}
	}
	p.expectKeyword(keywordTransactions)
	for p.transactionsOption(t) {
	}
	t.Span = p.span(start)
	return t
}

// transactionsOption reads one of the parts after TRANSACTIONS, which can come in any order. It returns false if none comes
// next.
func (p *parser) transactionsOption(t *ast.InTransactions) bool {
	switch {
	case t.Rows == nil && p.acceptWord("OF"):
		t.Rows = p.expr()
		if !p.acceptWord("ROWS") && !p.acceptWord("ROW") {
			p.unexpected("ROWS")
		}
	case p.acceptKeyword(keywordOn):
		if !p.acceptWord("ERROR") {
			p.unexpected("ERROR")
		}
		t.OnError = p.retry(t)
	case !t.Disjoint && p.acceptWord("DISJOINT"):
		p.disjointBy(t)
	case t.Status == nil && p.acceptWord("REPORT"):
		if !p.acceptWord("STATUS") {
			p.unexpected("STATUS")
		}
		p.expectKeyword(keywordAs)
		t.Status = p.variable()
	default:
		return false
	}
	return true
}

// disjointBy reads `BY (expression, …)`, `BY AUTO` or `BY NONE`.
func (p *parser) disjointBy(t *ast.InTransactions) {
	t.Disjoint = true
	if !t.Concurrent {
		p.fail(detailComposition, "DISJOINT BY needs IN CONCURRENT TRANSACTIONS", "")
	}
	p.expectKeyword(keywordBy)
	if !p.acceptAny("AUTO", "NONE") {
		start := p.start()
		p.expect('(')
		keys := p.arguments(')')
		t.DisjointBy = &ast.ListLiteral{Span: p.span(start), Items: keys}
	}
}

// retry reads what follows ON ERROR, which may begin with `RETRY FOR 3 SECONDS THEN`.
func (p *parser) retry(t *ast.InTransactions) ast.OnError {
	if !p.acceptWord("RETRY") {
		return p.onError()
	}
	next := p.peek().kind
	isClause := p.isKeyword(keywordFor) && isIn(p.peekAt(2))
	if !isClause && p.acceptKeyword(keywordFor) || next == kindInteger || next == kindFloat || next == kindParameter || next == '-' || next == '(' || next == kindName && p.peekAt(1).kind == '(' && !startsClause(p.peek().keyword) {
		t.RetryFor = p.expr()
		if !p.acceptAny("SEC", "SECOND", "SECONDS") {
			p.unexpected("SECONDS")
		}
	}
	if p.acceptKeyword(keywordThen) {
		return p.onError()
	}
	return ast.OnErrorFail
}

func (p *parser) onError() ast.OnError {
	switch {
	case p.acceptWord("CONTINUE"):
		return ast.OnErrorContinue
	case p.acceptWord("BREAK"):
		return ast.OnErrorBreak
	case !p.acceptWord("FAIL"):
		p.unexpected("CONTINUE, BREAK or FAIL")
	}
	return ast.OnErrorFail
}
