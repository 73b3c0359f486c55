package parse

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// atParenthesizedPath reports whether the next parenthesis opens a path rather than a node.
func (p *parser) atParenthesizedPath() bool {
	return p.is('(') && (p.peekAt(1).kind == '(' || isName(p.peekAt(1)) && isEqualSign(p.peekAt(2)))
}

// parenthesizedPath reads `(variable = element WHERE where)`.
func (p *parser) parenthesizedPath() *ast.PathPattern {
	start := p.start()
	p.step()
	path := p.path()
	if path.Selector != nil || path.Mode != "" || path.Shortest != ast.ShortestNone {
		p.failAt(path.Start, detailSyntax, "a path selector, a path mode or shortestPath cannot be in parentheses", "")
	}
	if where := p.optionalWhere(); path.Where == nil {
		path.Where = where
	} else if where != nil {
		path.Where = &ast.Binary{Span: p.span(start), Operator: ast.OpAnd, Left: path.Where, Right: where}
	}
	p.expect(')')
	path.Span = p.span(start)
	return path
}

// appendQuantified reads the quantifier after inner and the node after that, which may be left out.
func (p *parser) appendQuantified(path, inner *ast.PathPattern) {
	path.Relationships = append(path.Relationships, p.quantified(inner))
	after := &ast.NodePattern{Span: inner.Span}
	if p.atRelationship() || p.is('(') && !p.atParenthesizedPath() {
		after = p.nodePattern()
	}
	path.Nodes = append(path.Nodes, after)
}

// quantifiedRelationship reads the quantifier after a relationship, if there is one: `-->+` is `(()-->())+`.
func (p *parser) quantifiedRelationship(r *ast.RelationshipPattern) *ast.RelationshipPattern {
	if !p.atQuantifier() {
		return r
	}
	return p.quantified(&ast.PathPattern{
		Span: r.Span, Nodes: []*ast.NodePattern{{Span: r.Span}, {Span: r.Span}}, Relationships: []*ast.RelationshipPattern{r},
	})
}

func (p *parser) quantified(inner *ast.PathPattern) *ast.RelationshipPattern {
	length := p.pathQuantifier()
	switch {
	case len(inner.Relationships) == 0:
		p.failAt(inner.Start, detailSyntax, "a quantified path needs at least one relationship", "")
	case inner.Variable != nil:
		p.failAt(inner.Start, detailSyntax, "a quantified path cannot have a name of its own", "name the whole path")
	case slices.ContainsFunc(inner.Relationships, func(r *ast.RelationshipPattern) bool { return r.Length != nil }):
		p.failAt(inner.Start, detailSyntax, "a quantified path cannot contain another quantifier or a variable-length relationship", "")
	case length.Max != nil && *length.Max < max(1, *length.Min):
		p.failAt(length.Start, detailSyntax, "the upper bound of a quantifier must be at least 1, and not less than the lower one", "")
	}
	return &ast.RelationshipPattern{Span: p.span(inner.Start), Repeated: inner, Length: length}
}

func (p *parser) atQuantifier() bool { return p.is('+') || p.is('*') || p.is('{') }

// pathQuantifier reads `+`, `*`, `{2}`, `{1,3}`, `{1,}` or `{,3}`. The result always has a minimum.
func (p *parser) pathQuantifier() *ast.Length {
	start := p.start()
	l := &ast.Length{Min: new(int64)}
	switch {
	case p.accept('+'):
		*l.Min = 1
	case p.accept('{'):
		if l.Max = p.bound(); l.Max != nil {
			l.Min = l.Max
		}
		if p.accept(',') {
			l.Max = p.bound()
		} else if l.Max == nil {
			p.unexpected("a number of repetitions")
		}
		p.expect('}')
	case !p.accept('*'):
		p.unexpected("a quantifier such as + or {1,3}")
	}
	l.Span = p.span(start)
	return l
}

func (p *parser) atSelector() bool {
	return p.is(kindName) && (p.isKeyword(keywordAny) || p.isKeyword(keywordAll) || p.isText("SHORTEST"))
}

// selector reads a path selector and a path mode. The selector is nil if there is none, and for ALL.
func (p *parser) selector() (*ast.Selector, ast.PathMode) {
	if !p.atSelector() {
		mode := p.pathMode()
		if mode != "" {
			p.acceptAny("PATH", "PATHS")
		}
		return nil, mode
	}
	first := p.step()
	s := &ast.Selector{Count: &ast.IntegerLiteral{Span: p.spanOf(first), Value: 1}, Groups: first.keyword == keywordAll}
	counted := false
	switch {
	case first.keyword != notKeyword && p.acceptWord("SHORTEST"):
	case first.keyword == keywordAll:
		s = nil
	case p.is(kindInteger) || p.is(kindParameter):
		s.Count = p.atom()
		counted = true
	}
	mode := p.pathMode()
	p.acceptAny("PATH", "PATHS")
	if first.keyword == notKeyword {
		if s.Groups = p.acceptAny("GROUP", "GROUPS"); !s.Groups && !counted {
			p.unexpected("the number of paths, as in SHORTEST 1")
		}
	}
	return s, mode
}

func (p *parser) atPathMode() bool {
	return p.is(kindName) && slices.ContainsFunc([]string{"WALK", "TRAIL", "ACYCLIC", "SIMPLE"}, p.isText)
}

func (p *parser) pathMode() ast.PathMode {
	if !p.atPathMode() {
		return ""
	}
	if p.isText("SIMPLE") {
		p.unsupported("the path mode SIMPLE", "use ACYCLIC, or test the nodes with WHERE")
	}
	return ast.PathMode(p.textOf(p.step()))
}

// matchMode reads DIFFERENT RELATIONSHIPS or REPEATABLE ELEMENTS, and reports whether it was the latter.
func (p *parser) matchMode() (repeatable bool) {
	if !p.is(kindName) || p.peekAt(1).kind != kindName {
		return false
	}
	noun := "RELATIONSHIP"
	if repeatable = p.acceptWord("REPEATABLE"); repeatable {
		noun = "ELEMENT"
	} else if !p.acceptWord("DIFFERENT") {
		return false
	}
	if p.acceptWord(noun) {
		p.acceptWord("BINDINGS")
	} else {
		p.expectWord(noun + "S")
	}
	return repeatable
}
