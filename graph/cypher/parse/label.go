package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// labelExpr reads the label expression after a colon. From lowest to highest precedence: `|` (with an optional colon
// before the next term, as in older queries), `&` and `:`, `!`.
func (p *parser) labelExpr(what string) ast.LabelExpr {
	start := p.start()
	first := p.labelAnd(what)
	if !p.alternativeFollows() {
		return first
	}
	or := &ast.LabelOr{Terms: []ast.LabelExpr{first}}
	for p.alternativeFollows() {
		p.alternatives++
		if p.alternatives > maxAlternatives {
			p.fail(detailLimit, "the query has more than "+strconv.Itoa(maxAlternatives)+" alternatives of labels and types", "compare type(r) with a list")
			break
		}
		p.step()
		p.accept(':')
		or.Terms = append(or.Terms, p.labelAnd(what))
	}
	or.Span = p.span(start)
	return or
}

// alternativeFollows reports whether the next token is a `|` between two labels. In the condition of a comprehension it is one if
// another `|` follows to begin the projection. If a label test lies between both, that one may be in the projection, as in
// `WHERE n:A | n:B|C`: then the first is between labels only if no space surrounds it.
func (p *parser) alternativeFollows() bool {
	if !p.is('|') || !p.pipeEnds {
		return p.is('|')
	}
	bar := p.peek()
	tight := p.tokenAt(p.at-1).end == bar.start && p.peekAt(1).start == bar.end && p.peekAt(2).kind != ':'
	for at := p.at + 1; at < len(p.tokens)-1; {
		switch t := p.tokens[at]; {
		case t.kind == '|':
			return true
		case t.kind == ')' || t.kind == ']' || t.kind == '}' || !tight && (t.kind == ':' || t.keyword == keywordIs):
			return false
		case t.kind == '(' || t.kind == '[' || t.kind == '{':
			at = p.skipBrackets(at)
		default:
			at++
		}
	}
	return false
}

func (p *parser) labelAnd(what string) ast.LabelExpr {
	start := p.start()
	first := p.labelTerm(what)
	if !p.is('&') && !p.is(':') {
		return first
	}
	and := &ast.LabelAnd{Terms: []ast.LabelExpr{first}}
	for p.accept('&') || p.accept(':') {
		and.Terms = append(and.Terms, p.labelTerm(what))
	}
	and.Span = p.span(start)
	return and
}

func (p *parser) labelTerm(what string) ast.LabelExpr {
	start := p.start()
	switch {
	case p.accept('!'):
		outer := p.enter()
		defer p.leave(outer)
		term := p.labelTerm(what)
		return &ast.LabelNot{Span: p.span(start), Term: term}
	case p.accept('%'):
		return &ast.LabelAny{Span: p.span(start)}
	case p.accept('('):
		outer := p.enter()
		defer p.leave(outer)
		pipeEnds := p.pipeEnds
		p.pipeEnds = false
		e := p.labelExpr(what)
		p.pipeEnds = pipeEnds
		p.expect(')')
		return e
	}
	if dynamic := p.dynamicLabel(); dynamic != nil {
		return dynamic
	}
	return &ast.LabelName{Name: p.name(what)}
}

// dynamicLabel reads `$(value)`, `$all(value)` or `$any(value)`, or returns nil if something else comes next.
func (p *parser) dynamicLabel() *ast.LabelDynamic {
	start := p.start()
	any := p.isText("$any")
	if !p.is('$') && (!any && !p.isText("$all") || p.peekAt(1).kind != '(') {
		return nil
	}
	p.step()
	p.expect('(')
	label := &ast.LabelDynamic{Any: any, Value: p.expr()}
	p.expect(')')
	label.Span = p.span(start)
	return label
}

// labelFollowsIs reports whether labels follow the IS after an operand. After a property, a word such as NUL or TRUE is more likely a
// mistake, which only Cypher 25 takes for a label; so is a reserved word, unless the expression ends after it.
func (p *parser) labelFollowsIs(operand ast.Expr) bool {
	if _, variable := operand.(*ast.Variable); p.is(kindEnd) || !variable && !p.cypher25 {
		return false
	}
	word, after := p.peek().keyword, p.peekAt(1)
	ends := afterOperand[after.keyword] || slices.Contains([]kind{kindEnd, ';', ',', ')', ']', '}', '|', '&', '=', kindNotEqual}, after.kind)
	return !reserved[word] || ends && word != keywordTrue && word != keywordFalse
}

// acceptLabeled reads LABELED if labels follow. Otherwise it is a label itself, as in `n IS LABELED AND n.x > 1`.
func (p *parser) acceptLabeled() bool {
	continues := func(t token) bool {
		return afterOperand[t.keyword] || startsClause(t.keyword) || t.keyword == keywordWhen
	}
	label := p.peekAt(1)
	after := p.peekAt(2)
	switch label.kind {
	case kindName:
		if continues(label) && (!continues(after) || !startsClause(label.keyword)) && !slices.Contains([]kind{kindEnd, ';', ',', ')', ']', '}', '|', '&'}, after.kind) {
			return false
		}
	case kindQuoted, kindParameter, '$', '(', '!', '%':
	default:
		return false
	}
	return p.acceptWord("LABELED")
}

// isText reports whether the next token has this text, in any case.
func (p *parser) isText(text string) bool {
	t := p.peek()
	return strings.EqualFold(p.text[t.start:t.end], text)
}
