package parse

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// atom reads an operand without its operators.
func (p *parser) atom() ast.Expr {
	switch t := p.peek(); t.kind {
	case kindName, kindQuoted:
		return p.named(t)
	case kindInteger:
		return p.integer(int(t.start), false)
	case kindFloat:
		return p.float(int(t.start), false)
	case kindString:
		return p.stringLiteral()
	case kindInterpolated:
		return p.interpolated()
	case kindParameter:
		return p.parameter()
	case '(':
		return p.parenthesis()
	case '[':
		return p.bracket()
	case '{':
		return p.mapLiteral()
	}
	p.unexpected("an expression")
	return p.missing()
}

// parenthesis reads an expression in parentheses, or a pattern.
func (p *parser) parenthesis() ast.Expr {
	if p.patternFollows(0) {
		path := p.element()
		return p.bare(&ast.PatternExpr{Span: path.Span, Pattern: path})
	}
	p.step()
	e := p.expr()
	if !p.accept(')') {
		p.unexpected(`an operator or ")"`, clauseWords...)
	}
	return e
}

// bare remembers a pattern until a predicate claims it.
func (p *parser) bare(e *ast.PatternExpr) ast.Expr {
	p.barePatterns = append(p.barePatterns, e)
	return e
}

// named reads an atom that starts with a name: a keyword's own syntax, a function call, a map projection or a variable.
func (p *parser) named(t token) ast.Expr {
	if t.keyword == keywordNot && !p.wordIsVariable() {
		p.fail(detailSyntax, "NOT needs parentheses here", "write (NOT …)")
		return p.missing()
	}
	if t.keyword != notKeyword {
		if e := p.keywordAtom(t); e != nil {
			return e
		}
		if reserved[t.keyword] && !p.wordIsVariable() {
			p.unexpected("an expression")
			return p.missing()
		}
	}
	if p.isText("PROPERTY_EXISTS") && p.peekAt(1).kind == '(' {
		return p.propertyExists()
	}
	if p.callFollows() {
		return p.function()
	}
	v := p.variable()
	if p.is('{') {
		return p.mapProjection(v)
	}
	return v
}

// keywordAtom reads the atom that a keyword starts, or returns nil if the keyword is a plain name here.
func (p *parser) keywordAtom(t token) ast.Expr {
	span := p.spanOf(t)
	next := p.peekAt(1).kind
	switch t.keyword {
	case keywordTrue, keywordFalse:
		return p.word(&ast.BooleanLiteral{Span: span, Value: t.keyword == keywordTrue})
	case keywordNull:
		return p.word(&ast.NullLiteral{Span: span})
	case keywordCase:
		if p.wordIsVariable() {
			return nil
		}
		return p.caseExpr()
	case keywordExists, keywordCount, keywordCollect:
		if next == '{' && !p.projectionFollows() {
			return p.subquery(t.keyword)
		}
	}
	if next != '(' {
		return nil
	}
	switch t.keyword {
	case keywordExists:
		if p.patternFollows(2) {
			return p.existsPattern()
		}
	case keywordCount:
		if p.peekAt(2).kind == '*' {
			return p.countStar()
		}
	case keywordShortestPath, keywordAllShortestPaths:
		path := p.shortest()
		return &ast.PatternExpr{Span: path.Span, Pattern: path}
	case keywordAny, keywordAll, keywordNone, keywordSingle:
		if p.declares(2, isIn) && isIn(p.peekAt(3)) {
			return p.quantifier(quantifierKind(t.keyword))
		}
	case keywordReduce, keywordAllReduce:
		if p.declares(2, isEqualSign) && isEqualSign(p.peekAt(3)) {
			return p.reduce(t.keyword == keywordAllReduce)
		}
	}
	return nil
}

func (p *parser) countStar() ast.Expr {
	start := p.start()
	p.at += 3
	p.expect(')')
	return &ast.CountStar{Span: p.span(start)}
}

// propertyExists reads property_exists(n, key), which is `n.key IS NOT NULL`, but null if n is.
func (p *parser) propertyExists() ast.Expr {
	start := p.start()
	p.at += 2
	of := p.variable()
	p.expect(',')
	key := p.name("a property key without quotes")
	p.expect(')')
	span := p.span(start)
	has := &ast.IsNull{Span: span, Operand: &ast.Property{Span: span, Target: of, Key: key}, Negated: true}
	return &ast.Case{Span: span, Alternatives: []ast.CaseAlternative{{When: &ast.IsNull{Span: span, Operand: new(*of), Negated: true}, Then: has}}}
}

// existsPattern reads exists(pattern).
func (p *parser) existsPattern() ast.Expr {
	start := p.start()
	p.at += 2
	path := p.element()
	p.expect(')')
	return &ast.PatternExpr{Span: p.span(start), Pattern: path}
}

// callFollows reports whether names joined by dots and an opening parenthesis come next.
func (p *parser) callFollows() bool {
	n := 0
	for p.peekAt(n+1).kind == '.' && isName(p.peekAt(n+2)) {
		n += 2
	}
	return p.peekAt(n+1).kind == '('
}

// function reads `namespace.name(DISTINCT args)`.
func (p *parser) function() ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	f := &ast.FunctionCall{}
	f.Namespace, f.Name = p.qualifiedName("a function name")
	p.expect('(')
	f.Distinct = p.distinct()
	if f.Namespace == nil && strings.EqualFold(f.Name.Text, "trim") && !p.is(')') {
		p.trimArguments(f)
	} else {
		f.Args = p.arguments(')')
	}
	f.Span = p.span(start)
	readKeywordArgument(f)
	return f
}

// trimmers are the functions that trim() stands for, by the ends that it names.
var trimmers = map[string]string{"BOTH": "btrim", "LEADING": "ltrim", "TRAILING": "rtrim"}

// trimArguments reads `BOTH characters FROM text)`, of which the first two parts are optional, or plain arguments.
func (p *parser) trimArguments(f *ast.FunctionCall) {
	if name, ok := trimmers[p.textOf(p.peek())]; ok && p.operandFollows() {
		f.Name.Text = name
		p.step()
	}
	if !p.isText("FROM") || !p.operandFollows() {
		f.Args = append(f.Args, p.expr())
	}
	if p.acceptWord("FROM") {
		f.Args = slices.Insert(f.Args, 0, p.expr())
	}
	for p.accept(',') {
		f.Args = append(f.Args, p.expr())
	}
	p.expectOneOf(')', ',')
}

// operandFollows reports whether the token after the next one begins an operand, so that the next one is no variable.
func (p *parser) operandFollows() bool {
	t := p.peekAt(1)
	return isName(t) || t.kind == kindString || t.kind == kindInterpolated || t.kind == kindParameter || t.kind == '('
}

// keywordArguments holds the functions with an argument that is a keyword, and its position.
var keywordArguments = map[string]int{"vector": 2, "vector_distance": 2, "vector_norm": 1, "normalize": 1}

// readKeywordArgument turns an argument such as FLOAT32, which was read as a variable, into a text.
func readKeywordArgument(f *ast.FunctionCall) {
	if at, has := keywordArguments[strings.ToLower(f.FullName())]; has && at < len(f.Args) {
		if word, isWord := f.Args[at].(*ast.Variable); isWord {
			f.Args[at] = &ast.StringLiteral{Span: word.Span, Value: word.Name}
		}
	}
}

// arguments reads expressions separated by commas up to the closing bracket.
func (p *parser) arguments(closing kind) []ast.Expr {
	if p.accept(closing) {
		return nil
	}
	list := []ast.Expr{p.expr()}
	for p.accept(',') {
		list = append(list, p.expr())
	}
	p.expectOneOf(closing, ',')
	return list
}

// caseExpr reads both forms of CASE.
func (p *parser) caseExpr() ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	p.step()
	p.cases++
	defer func() { p.cases-- }()
	c := &ast.Case{}
	if !p.isKeyword(keywordWhen) || p.peekAt(1).kind == '.' {
		c.Subject = p.expr()
	}
	for p.acceptKeyword(keywordWhen) {
		c.Alternatives = append(c.Alternatives, p.alternative(c))
	}
	if len(c.Alternatives) == 0 {
		p.unexpected("WHEN", keywordWhen)
	}
	if p.acceptKeyword(keywordElse) {
		c.Else = p.expr()
	}
	if !p.acceptKeyword(keywordEnd) {
		p.unexpected("WHEN, ELSE or END", keywordWhen, keywordElse, keywordEnd)
	}
	c.Span = p.span(start)
	return c
}

func (p *parser) alternative(c *ast.Case) (a ast.CaseAlternative) {
	switch {
	case c.Subject == nil:
		a.When = p.predicate()
	case !p.atCaseTest():
		a.When = p.expr()
	}
	if c.Subject != nil && (a.When == nil || p.is(',')) {
		if c.Operand == nil {
			c.Operand = &ast.CaseOperand{Span: c.Subject.Pos()}
		}
		a.When, a.Tests = nil, []ast.Expr{p.caseTest(c.Operand, a.When)}
		for p.accept(',') {
			a.Tests = append(a.Tests, p.caseTest(c.Operand, nil))
		}
	}
	p.expectKeyword(keywordThen)
	a.Then = p.expr()
	return a
}

// atCaseTest reports whether a comparison without its left side comes next.
func (p *parser) atCaseTest() bool {
	_, binds := infix(p.peek())
	next := p.peekAt(1)
	return binds == levelCompare || binds == levelPredicate && next.keyword != keywordThen && next.kind != '.'
}

// caseTest reads such a comparison, or a value that the operand must equal, unless that was read already.
func (p *parser) caseTest(operand, value ast.Expr) ast.Expr {
	start := p.start()
	operator := ast.OpEqual
	if value == nil && p.atCaseTest() {
		if _, binds := infix(p.peek()); binds == levelPredicate {
			return p.infixPredicate(start, operand)
		}
		operator = comparisonOperator(p.step().kind)
	}
	if value == nil {
		value = p.expr()
	}
	return &ast.Binary{Span: value.Pos(), Operator: operator, Left: operand, Right: value}
}

// mapProjection reads the items after the variable.
func (p *parser) mapProjection(subject *ast.Variable) ast.Expr {
	outer := p.enter()
	defer p.leave(outer)
	m := &ast.MapProjection{Subject: subject}
	p.step()
	if !p.accept('}') {
		m.Items = append(m.Items, p.mapProjectionItem(subject))
		for p.accept(',') {
			m.Items = append(m.Items, p.mapProjectionItem(subject))
		}
		p.expectOneOf('}', ',')
	}
	m.Span = p.span(subject.Start)
	return m
}

func (p *parser) mapProjectionItem(subject *ast.Variable) ast.MapProjectionItem {
	start := p.start()
	var item ast.MapProjectionItem
	switch {
	case p.accept('.'):
		if item.All = p.accept('*'); item.All {
			break
		}
		item.Key = p.name("a property key or *")
		item.Value = &ast.Property{Span: p.span(start), Target: subject, Key: item.Key}
	case p.peekAt(1).kind == ':':
		item.Key = p.name("a property key")
		p.step()
		item.Value = p.expr()
	default:
		v := p.variable()
		item.Key = ast.Name{Span: v.Span, Text: v.Name}
		item.Value = v
	}
	item.Span = p.span(start)
	return item
}
