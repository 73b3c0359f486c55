package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// match reads MATCH or OPTIONAL MATCH.
func (p *parser) match() ast.Clause {
	start := p.start()
	c := &ast.Match{Optional: p.acceptKeyword(keywordOptional)}
	p.expectKeyword(keywordMatch)
	c.Repeatable = p.matchMode()
	c.Paths = p.paths()
	for p.isText("USING") {
		p.checkInRow(len(c.Hints), "hints")
		c.Hints = append(c.Hints, p.using())
	}
	c.Search = p.search()
	c.Where = p.optionalWhere()
	if c.Search == nil {
		c.Search = p.search()
	}
	c.Span = p.span(start)
	return c
}

// search reads SEARCH, or returns nil.
func (p *parser) search() *ast.Search {
	start := p.start()
	if !p.acceptWord("SEARCH") {
		return nil
	}
	x := &ast.Search{Variable: p.variable(), Kind: ast.IndexVector}
	p.expectKeyword(keywordIn)
	p.expect('(')
	if p.acceptKeyword(keywordFullText) {
		x.Kind = ast.IndexFulltext
	} else {
		p.expectKeyword(keywordVector)
	}
	p.expectKeyword(keywordIndex)
	name := p.schemaName("an index name")
	x.Index = &ast.StringLiteral{Span: name.Span, Value: name.Text}
	if name.Parameter != nil {
		x.Index = name.Parameter
	}
	p.expectKeyword(keywordFor)
	x.For = p.expr()
	x.Where = p.optionalWhere()
	p.expectKeyword(keywordLimit)
	x.Limit = p.expr()
	p.expect(')')
	if p.acceptWord("SCORE") {
		p.expectKeyword(keywordAs)
		x.Score = p.variable()
	}
	x.Span = p.span(start)
	return x
}

// using reads a hint for the planner.
func (p *parser) using() *ast.Hint {
	start := p.start()
	p.step()
	h := &ast.Hint{}
	switch {
	case p.acceptWord("JOIN"):
		h.Kind = ast.HintJoin
		p.expectKeyword(keywordOn)
		for more := true; more; more = p.accept(',') {
			h.Variables = append(h.Variables, p.variable())
		}
	case p.acceptWord("SCAN"):
		h.Kind = ast.HintScan
		p.hinted(h)
	default:
		p.usingIndex(h)
	}
	h.Span = p.span(start)
	return h
}

func (p *parser) usingIndex(h *ast.Hint) {
	if kind, named := indexKinds[p.peek().keyword]; named {
		p.step()
		h.Index = &kind
	}
	p.expectKeyword(keywordIndex)
	if p.peekAt(1).kind != ':' && p.acceptWord("SEEK") {
		h.Kind = ast.HintSeek
	}
	p.hinted(h)
	p.expect('(')
	for more := true; more; more = p.accept(',') {
		h.Properties = append(h.Properties, p.name("a property key"))
	}
	p.expect(')')
}

// hinted reads `variable:Label`.
func (p *parser) hinted(h *ast.Hint) {
	h.Variables = append(h.Variables, p.variable())
	p.expect(':')
	h.Over = p.name("a label or relationship type")
}

// paths reads path patterns separated by commas.
func (p *parser) paths() []*ast.PathPattern {
	paths := []*ast.PathPattern{p.path()}
	for p.accept(',') {
		paths = append(paths, p.path())
	}
	return paths
}

// optionalWhere reads WHERE and its predicate, or returns nil.
func (p *parser) optionalWhere() ast.Expr {
	if !p.acceptKeyword(keywordWhere) {
		return nil
	}
	return p.predicate()
}
