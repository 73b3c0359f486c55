package parse

import (
	"strconv"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// Limits of a query.
const (
	// MaxTextBytes is the maximum length of a query.
	MaxTextBytes = 2 << 20
	// MaxNesting is how deep expressions, subqueries, lists and the like can be nested.
	MaxNesting = 200
	// MaxHeight is the maximum height of the tree of one expression; n operators in a row are n high.
	MaxHeight = 4096
	// MaxKeys bounds the keys of one ORDER BY, and the properties and the labels of one index or constraint.
	MaxKeys = 256
	// maxAlternatives bounds the `|` between labels or types in a query, since sets of them are compared in pairs.
	maxAlternatives = 8192
)

// Error is the type of the parser's errors.
type Error = ast.Error

// Parse returns the syntax tree of a query, or an error of type *Error. It is safe for concurrent use, its memory use
// is a small multiple of the length of the text, and it never panics.
func Parse(text string) (*ast.Query, error) {
	p := parser{text: text}
	p.begin()
	query := p.query()
	p.finish()
	if p.err != nil {
		return nil, p.err
	}
	query.Cypher25 = p.cypher25
	return query, nil
}

// ParsePart parses a query that becomes a part of another one. All nodes get the position at, which is where errors are
// reported.
func ParsePart(text string, at ast.Span) (*ast.RegularQuery, error) {
	p := parser{text: text, placed: &at}
	p.begin()
	query := p.regularQuery(endReturning)
	p.finish()
	if p.err != nil {
		return nil, p.err
	}
	return query, nil
}

// begin checks the text and splits it into tokens. After an error the only token is the end.
func (p *parser) begin() {
	switch {
	case len(p.text) > MaxTextBytes:
		p.err = ast.NewError("", 0, detailLimit, "the query has "+strconv.Itoa(len(p.text))+
			" bytes, more than the limit of "+strconv.Itoa(MaxTextBytes))
	case !utf8.ValidString(p.text):
		p.err = ast.NewError(p.text, invalidOffset(p.text), detailMalformedEncoding, "the query is not valid UTF-8")
	}
	if p.err != nil {
		p.tokens = []token{{}}
		return
	}
	p.tokens, p.lexError = lex(p.text)
	p.noteDeclaredWords()
}

func invalidOffset(text string) int {
	for offset := 0; offset < len(text); {
		r, size := utf8.DecodeRuneInString(text[offset:])
		if r == utf8.RuneError && size == 1 {
			return offset
		}
		offset += size
	}
	return len(text)
}

// checkKeys fails once a list has more than MaxKeys items. Each key of a sort is compared with all columns, and each property of an
// index is looked at by every write, on every node.
func (p *parser) checkKeys(count int, what string) {
	if count > MaxKeys {
		p.fail(detailLimit, "there are more than "+strconv.Itoa(MaxKeys)+" "+what, "")
	}
}
