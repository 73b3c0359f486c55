package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// bracket reads a list, a list comprehension or a pattern comprehension.
func (p *parser) bracket() ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	p.step()
	switch {
	case p.declares(0, isIn) && isIn(p.peekAt(1)) && !p.itemEnds():
		return p.listComprehension(start)
	case p.patternFollows(0), p.namedPatternFollows():
		return p.patternComprehension(start)
	}
	list := &ast.ListLiteral{Items: p.arguments(']')}
	list.Span = p.span(start)
	return list
}

// itemEnds reports whether `x IN …` is the first of several items of a list, and no comprehension.
func (p *parser) itemEnds() bool {
	for at := p.at + 2; ; at++ {
		switch t := p.tokenAt(at); {
		case t.kind == ',':
			return true
		case t.kind == '(' || t.kind == '[' || t.kind == '{':
			at = p.skipBrackets(at) - 1
		case t.kind == kindEnd || t.kind == ']' || t.kind == '|' || t.keyword == keywordWhere || t.keyword == keywordWhen:
			return false
		}
	}
}

func (p *parser) namedPatternFollows() bool {
	if !p.declares(0, isEqualSign) || !isEqualSign(p.peekAt(1)) {
		return false
	}
	t := p.peekAt(2)
	shortest := t.keyword == keywordShortestPath || t.keyword == keywordAllShortestPaths
	return shortest && p.peekAt(3).kind == '(' || p.patternFollows(2)
}

// filter reads `variable IN list WHERE where`.
func (p *parser) filter() (v *ast.Variable, list, where ast.Expr) {
	v = p.variable()
	p.expectKeyword(keywordIn)
	list = p.exprBeforePipe()
	return v, list, p.whereBeforePipe()
}

func (p *parser) whereBeforePipe() ast.Expr {
	if !p.acceptKeyword(keywordWhere) {
		return nil
	}
	e := p.exprBeforePipe()
	p.claim(e)
	return e
}

func (p *parser) listComprehension(start int) ast.Expr {
	c := &ast.ListComprehension{}
	c.Variable, c.List, c.Where = p.filter()
	if p.accept('|') {
		c.Projection = p.expr()
	}
	if !p.accept(']') {
		p.unexpected(`WHERE, | or "]"`, keywordWhere)
	}
	c.Span = p.span(start)
	return c
}

func (p *parser) patternComprehension(start int) ast.Expr {
	c := &ast.PatternComprehension{Pattern: p.path()}
	c.Where = p.whereBeforePipe()
	p.expect('|')
	c.Projection = p.expr()
	p.expect(']')
	c.Span = p.span(start)
	return c
}

func quantifierKind(k keyword) ast.QuantifierKind {
	switch k {
	case keywordAny:
		return ast.QuantifierAny
	case keywordAll:
		return ast.QuantifierAll
	case keywordNone:
		return ast.QuantifierNone
	default:
		return ast.QuantifierSingle
	}
}

// quantifier reads `any(variable IN list WHERE where)`, or the same with all, none or single.
func (p *parser) quantifier(kind ast.QuantifierKind) ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	p.at += 2
	q := &ast.Quantifier{Kind: kind}
	q.Variable = p.variable()
	p.expectKeyword(keywordIn)
	q.List = p.expr()
	if p.acceptKeyword(keywordWhere) {
		q.Where = p.predicate()
	}
	if !p.accept(')') {
		p.unexpected(`WHERE or ")"`, keywordWhere)
	}
	q.Span = p.span(start)
	return q
}

// reduce reads `reduce(accumulator = initial, variable IN list | step)`, or allReduce with a predicate after the step.
func (p *parser) reduce(all bool) ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	p.at += 2
	r := &ast.Reduce{Accumulator: p.variable()}
	p.expect('=')
	r.Initial = p.expr()
	p.expect(',')
	r.Variable = p.variable()
	p.expectKeyword(keywordIn)
	r.List = p.exprBeforePipe()
	p.expect('|')
	r.Step = p.expr()
	if all {
		p.expect(',')
		r.Predicate = p.predicate()
	}
	p.expect(')')
	r.Span = p.span(start)
	return r
}
