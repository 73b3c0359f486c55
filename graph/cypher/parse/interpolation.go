package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// An interpolated string, s'{n.name} is {n.age + 1}', has expressions in braces. Its tokens are the texts, the braces, and the tokens of the
// expressions. The tree has a concatenation with toString() in its place.

// interpolation is such a string that has not ended.
type interpolation struct {
	quote  byte
	braces int // that are open in it
}

func (l *lexer) atInterpolation() bool {
	return l.text[l.offset]|0x20 == 's' && (l.follows('\'') || l.follows('"'))
}

func (l *lexer) beginInterpolation() {
	l.open = append(l.open, interpolation{quote: l.text[l.offset+1]})
	l.interpolatedText(kindInterpolated, l.offset+2)
}

// interpolatedText reads the token at the offset, whose text begins at from, up to a brace or with the closing quote.
func (l *lexer) interpolatedText(k kind, from int) {
	start := l.offset
	quote := l.open[len(l.open)-1].quote
	l.resumes = false
	for i := from; i < len(l.text); i++ {
		switch l.text[i] {
		case quote:
			l.open = l.open[:len(l.open)-1]
			l.add(k, start, i+1)
			return
		case '{':
			l.add(k, start, i)
			return
		case '}':
			l.badAt(i, start, i+1, detailSyntax, `unexpected "}" in an interpolated string`, `write \} for a brace`)
			return
		case '\\':
			size := l.escape(start, i)
			if size == 0 {
				return
			}
			i += size - 1
		}
	}
	l.bad(start, len(l.text), detailSyntax, "unterminated string", "close it with "+string(quote))
}

func (l *lexer) countBrace(c byte) {
	if len(l.open) == 0 {
		return
	}
	if s := &l.open[len(l.open)-1]; c == '{' {
		s.braces++
	} else {
		s.braces--
		l.resumes = s.braces == 0
	}
}

var unescapeBraces = strings.NewReplacer(`\\`, `\\`, `\{`, "{", `\}`, "}")

// interpolated reads an interpolated string.
func (p *parser) interpolated() ast.Expr {
	start := p.start()
	var joined ast.Expr
	join := func(e ast.Expr) {
		if joined != nil {
			p.link()
			e = &ast.Binary{Span: p.span(start), Operator: ast.OpConcat, Left: joined, Right: e}
		}
		joined = e
	}
	for prefix := len("s'"); ; prefix = 0 {
		t := p.step()
		text := p.text[int(t.start)+prefix : t.end]
		last := endsWithQuote(text, p.text[start+1])
		if last {
			text = text[:len(text)-1]
		}
		if text != "" || last && joined == nil {
			join(&ast.StringLiteral{Span: p.spanOf(t), Value: unescape("'" + unescapeBraces.Replace(text) + "'")})
		}
		if last {
			return joined
		}
		from := p.start()
		p.step()
		e := p.expr()
		p.expect('}')
		join(&ast.FunctionCall{Span: p.span(from), Name: ast.Name{Span: p.span(from), Text: "toString"}, Args: []ast.Expr{e}})
		if !p.is(kindResumed) {
			p.unexpected("the rest of the string")
			return joined
		}
	}
}

// endsWithQuote reports whether a text ends with a quote that is not escaped.
func endsWithQuote(text string, quote byte) bool {
	before, ends := strings.CutSuffix(text, string(quote))
	return ends && (len(before)-len(strings.TrimRight(before, `\`)))%2 == 0
}
