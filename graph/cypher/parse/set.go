package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// set reads SET.
func (p *parser) set() ast.Clause {
	start := p.start()
	p.step()
	c := &ast.Set{Items: p.setItems()}
	c.Span = p.span(start)
	return c
}

func (p *parser) setItems() []ast.SetItem {
	items := []ast.SetItem{p.setItem()}
	for p.accept(',') {
		items = append(items, p.setItem())
	}
	return items
}

// setItem reads one of `target.key = value`, `target[key] = value`, `variable = value`, `variable += value`, `variable:Label`.
func (p *parser) setItem() ast.SetItem {
	start := p.start()
	target := p.target()
	switch t := target.(type) {
	case *ast.Property, *ast.Index:
		p.expect('=')
		item := &ast.SetProperty{Property: t, Value: p.expr()}
		item.Span = p.span(start)
		return item
	case *ast.Variable:
		return p.setVariable(t, start)
	}
	p.failAt(target.Pos().Start, detailSyntax, "SET expects a variable or a property", "")
	return &ast.SetMap{Span: p.span(start), Variable: &ast.Variable{Span: target.Pos()}, Value: target}
}

func (p *parser) setVariable(v *ast.Variable, start int) ast.SetItem {
	if p.is(':') || p.isKeyword(keywordIs) {
		item := &ast.SetLabels{Variable: v, Labels: p.labelNames()}
		item.Span = p.span(start)
		return item
	}
	add := p.accept(kindPlusEqual)
	if !add && !p.accept('=') {
		p.unexpected("a property (.key), a label (:Label), = or +=")
	}
	item := &ast.SetMap{Variable: v, Add: add, Value: p.expr()}
	item.Span = p.span(start)
	return item
}

// target reads the target of SET or REMOVE: a variable or a property of an expression.
func (p *parser) target() ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	return p.postfixes(start, p.atom())
}

// labelNames reads `:A:$(b)`.
func (p *parser) labelNames() []ast.LabelExpr {
	var labels []ast.LabelExpr
	for p.accept(':') || labels == nil && p.acceptKeyword(keywordIs) {
		if dynamic := p.dynamicLabel(); dynamic != nil {
			labels = append(labels, dynamic)
			continue
		}
		labels = append(labels, &ast.LabelName{Name: p.name("a label")})
	}
	return labels
}
