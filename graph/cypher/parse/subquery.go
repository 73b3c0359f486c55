package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// subquery reads EXISTS { }, COUNT { } or COLLECT { }.
func (p *parser) subquery(k keyword) ast.Expr {
	outer := p.enter()
	readOnly := p.readOnly
	defer p.leave(outer)
	start := p.start()
	p.at += 2
	p.readOnly = true
	s := &ast.Subquery{Kind: subqueryKind(k)}
	switch {
	case s.Kind == ast.SubqueryCollect:
		s.Query = p.regularQuery(endReturning)
	case p.pathFollows():
		s.Query = p.patternQuery()
	default:
		s.Query = p.regularQuery(endAny)
	}
	p.checkInQueryCalls(s.Query)
	p.readOnly = readOnly
	p.expect('}')
	s.Span = p.span(start)
	return s
}

func subqueryKind(k keyword) ast.SubqueryKind {
	switch k {
	case keywordExists:
		return ast.SubqueryExists
	case keywordCount:
		return ast.SubqueryCount
	default:
		return ast.SubqueryCollect
	}
}

// pathFollows reports whether a path pattern comes next, rather than a clause.
func (p *parser) pathFollows() bool {
	return p.is('(') || p.atSelector() || p.atPathMode() || p.atShortest() || p.declares(0, isEqualSign) && isEqualSign(p.peekAt(1))
}

// patternQuery reads `pattern, pattern WHERE where` as a query with a single Match.
func (p *parser) patternQuery() *ast.RegularQuery {
	start := p.start()
	match := &ast.Match{Paths: p.paths()}
	match.Where = p.optionalWhere()
	match.Span = p.span(start)
	single := &ast.SingleQuery{Span: match.Span, Clauses: []ast.Clause{match}}
	return &ast.RegularQuery{Span: match.Span, Parts: []*ast.SingleQuery{single}}
}
