package fulltext

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

const (
	// maxParts is how many words, phrases and patterns a query can have, counted once for each field that they search.
	maxParts = 4096
	// maxDepth is how deep groups can be nested.
	maxDepth = 100
	// maxQueryBytes bounds a query, whose analysis cannot be interrupted.
	maxQueryBytes = 256 << 10
	// queryByteBytes is the memory of tokens, words and nodes for each byte of a query.
	queryByteBytes = 128
)

// parser builds a query from tokens. Its grammar is that of Lucene's classic parser, with OR between clauses.
type parser struct {
	index    *Index
	analyzer *analyzer
	charge   func(bytes int) error
	tokens   []token
	parts    int
	depth    int
}

// scope is what a part of a query searches.
type scope struct {
	fields []int
	// any is set for the field *, which only the pattern * finds.
	any bool
}

// ParseQuery is ParseQueryWithin without a budget.
func (x *Index) ParseQuery(text, analyzer string) (*Query, error) {
	return x.ParseQueryWithin(text, analyzer, nil)
}

// ParseQueryWithin parses a query in Lucene's classic syntax. Its words are analysed as the index does, or by the named
// analyser. charge is as for Search. An error in the text is a *QueryError.
func (x *Index) ParseQueryWithin(text, analyzer string, charge func(bytes int) error) (*Query, error) {
	if charge == nil {
		charge = func(int) error { return nil }
	}
	if len(text) > maxQueryBytes {
		return nil, &QueryError{1, fmt.Sprintf("the query is longer than %d KiB", maxQueryBytes>>10)}
	}
	if err := charge(queryByteBytes * len(text)); err != nil {
		return nil, err
	}
	p := parser{index: x, analyzer: x.analyzer, charge: charge}
	if analyzer != "" {
		other, err := findAnalyzer(analyzer, x.table)
		if err != nil {
			return nil, err
		}
		p.analyzer = other
	}
	tokens, err := lex(text)
	if err != nil {
		return nil, err
	}
	p.tokens = tokens
	all := scope{fields: make([]int, len(x.names))}
	for i := range all.fields {
		all.fields[i] = i
	}
	root, err := p.query(all)
	if err == nil && p.peek().kind != tokenEnd {
		err = p.unexpected()
	}
	if err != nil {
		return nil, err
	}
	if root == nil {
		root = boolNode{}
	}
	return &Query{root}, nil
}

func (p *parser) peek() token { return p.tokens[0] }

func (p *parser) next() token {
	t := p.tokens[0]
	if t.kind != tokenEnd {
		p.tokens = p.tokens[1:]
	}
	return t
}

// take returns the next token if it is of a kind.
func (p *parser) take(kind tokenKind) (token, bool) {
	if p.peek().kind != kind {
		return token{}, false
	}
	return p.next(), true
}

func fail(t token, format string, args ...any) error {
	return &QueryError{t.at + 1, fmt.Sprintf(format, args...)}
}

func (p *parser) unexpected() error {
	switch t := p.peek(); t.kind {
	case tokenEnd:
		return fail(t, "the query ends where a word or a group is expected")
	case tokenClose:
		return fail(t, "there is no group to close")
	case tokenCaret:
		return fail(t, "^ is not after a word, a phrase or a group")
	case tokenTilde:
		return fail(t, "~ is not after a word or a phrase")
	default:
		return fail(t, "unexpected %s", t.text)
	}
}

// query parses clauses up to the end of the group. It returns nil if the analyser leaves nothing of them.
func (p *parser) query(in scope) (node, error) {
	var all boolNode
	for first := true; first || p.peek().kind != tokenEnd && p.peek().kind != tokenClose; first = false {
		if p.startsRun() {
			words, err := p.run(in)
			if err != nil {
				return nil, err
			}
			all = append(all, words...)
			continue
		}
		joined, how := false, optional
		if !first {
			if _, joined = p.take(tokenAnd); !joined {
				p.take(tokenOr)
			}
		}
		switch p.peek().kind {
		case tokenPlus:
			how = required
			p.next()
		case tokenMinus, tokenNot:
			how = forbidden
			p.next()
		}
		if joined && how == optional {
			how = required
		}
		if last := len(all) - 1; joined && last >= 0 && all[last].occur == optional {
			all[last].occur = required
		}
		n, err := p.clause(in)
		if err != nil {
			return nil, err
		}
		if n != nil {
			all = append(all, part{n, how})
		}
	}
	switch {
	case len(all) == 0:
		return nil, nil
	case len(all) == 1 && all[0].occur != forbidden:
		return all[0].node, nil
	}
	return all, nil
}

// startsRun reports whether the next two tokens are words that belong together: they are analysed as one text.
func (p *parser) startsRun() bool {
	return p.peek().kind == tokenTerm && p.continuesRun(1)
}

// continuesRun reports whether token i is a word that nothing after it refers to.
func (p *parser) continuesRun(i int) bool {
	if i+1 >= len(p.tokens) || p.tokens[i].kind != tokenTerm {
		return false
	}
	switch p.tokens[i+1].kind {
	case tokenColon, tokenStar, tokenTilde, tokenCaret, tokenAnd, tokenOr:
		return false
	}
	return true
}

// run parses neighbouring words.
func (p *parser) run(in scope) ([]part, error) {
	start := p.next()
	texts := []string{unescape(start.text)}
	for p.continuesRun(0) {
		texts = append(texts, unescape(p.next().text))
	}
	words, err := p.words(start, in, strings.Join(texts, " "))
	all := make([]part, len(words))
	for i, w := range words {
		all[i] = part{w, optional}
	}
	return all, err
}

// clause parses a word, a phrase, a pattern, a range or a group, with the name of a field before it.
func (p *parser) clause(in scope) (node, error) {
	if len(p.tokens) > 1 && p.tokens[1].kind == tokenColon && p.peek().kind == tokenTerm {
		in = p.scope(unescape(p.next().text))
		p.next()
	} else if len(p.tokens) > 1 && p.tokens[1].kind == tokenColon && p.peek().kind == tokenStar {
		in = scope{any: true}
		p.next()
		p.next()
	}
	open, ok := p.take(tokenOpen)
	if !ok {
		return p.term(in)
	}
	p.depth++
	if p.depth > maxDepth {
		return nil, fail(open, "groups are nested deeper than %d", maxDepth)
	}
	n, err := p.query(in)
	if err != nil {
		return nil, err
	}
	p.depth--
	if _, ok := p.take(tokenClose); !ok {
		return nil, fail(open, "the group is not closed")
	}
	boost, boosted := p.take(tokenCaret)
	return multiply(n, boost, boosted)
}

// scope returns the scope of a field. One that the index does not have has no words.
func (p *parser) scope(name string) scope {
	if i := slices.Index(p.index.names, name); i >= 0 {
		return scope{fields: []int{i}}
	}
	return scope{}
}

// multiply returns a part with the boost after it, if there is one.
func multiply(n node, boost token, boosted bool) (node, error) {
	if !boosted || n == nil {
		return n, nil
	}
	by, err := strconv.ParseFloat(boost.text, 32)
	if err != nil {
		return nil, fail(boost, "^%s is out of range", boost.text)
	}
	return boostNode{n, by}, nil
}

// term parses a part that is not a group.
func (p *parser) term(in scope) (node, error) {
	t := p.peek()
	switch t.kind {
	case tokenTerm, tokenStar, tokenPrefix, tokenWildcard, tokenRegexp, tokenQuoted, tokenRange:
		p.next()
	default:
		return nil, p.unexpected()
	}
	boost, boosted := p.take(tokenCaret)
	tilde, fuzzy := token{}, false
	if t.kind != tokenRange {
		tilde, fuzzy = p.take(tokenTilde)
	}
	if !boosted {
		boost, boosted = p.take(tokenCaret)
	}
	n, err := p.leaf(t, in, tilde, fuzzy)
	if err != nil {
		return nil, err
	}
	return multiply(n, boost, boosted)
}

// leaf returns the node of a token. It is nil if the analyser leaves nothing of it.
func (p *parser) leaf(t token, in scope, tilde token, fuzzy bool) (node, error) {
	if in.any {
		if t.kind == tokenStar {
			return everythingNode{}, nil
		}
		return boolNode{}, nil
	}
	switch t.kind {
	case tokenQuoted:
		return p.phrase(t, in, tilde, fuzzy)
	case tokenTerm:
		if fuzzy {
			return p.fuzzy(t, in, tilde)
		}
		words, err := p.words(t, in, unescape(t.text))
		if len(words) == 0 || err != nil {
			return nil, err
		}
		return anyNode(words), nil
	}
	match, err := p.pattern(t)
	if err != nil {
		return nil, err
	}
	return p.each(t, in, func(field int) node { return patternNode{field, match} })
}

// each returns a node that matches what one of the fields matches.
func (p *parser) each(t token, in scope, one func(field int) node) (node, error) {
	p.parts += max(len(in.fields), 1)
	if p.parts > maxParts {
		return nil, fail(t, "the query has more than %d parts", maxParts)
	}
	nodes := make([]node, len(in.fields))
	for i, field := range in.fields {
		nodes[i] = one(field)
	}
	return anyNode(nodes), nil
}

// words returns a node for each word of a text.
func (p *parser) words(t token, in scope, text string) ([]node, error) {
	var nodes []node
	for _, w := range p.analyzer.analyze([]byte(text)) {
		word := string(w.Term)
		n, err := p.each(t, in, func(field int) node { return wordNode{field, word} })
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

func (p *parser) phrase(t token, in scope, tilde token, sloppy bool) (node, error) {
	slop := 0.0
	if sloppy && tilde.text != "" {
		var err error
		if slop, err = strconv.ParseFloat(tilde.text, 64); err != nil || !(slop >= 0) {
			return nil, fail(tilde, "~%s after a phrase is not a distance", tilde.text)
		}
	}
	words := p.analyzer.analyze([]byte(unescape(t.text)))
	if len(words) == 0 {
		return nil, nil
	}
	p.parts += len(words) * max(len(in.fields), 1)
	if p.parts > maxParts {
		return nil, fail(t, "the query has more than %d parts", maxParts)
	}
	if len(words) == 1 {
		word := string(words[0].Term)
		return p.each(t, in, func(field int) node { return wordNode{field, word} })
	}
	phrase := phraseNode{slop: int(min(slop, math.MaxInt32))}
	for _, w := range words {
		phrase.words = append(phrase.words, phraseWord{string(w.Term), w.Position - words[0].Position})
	}
	return p.each(t, in, func(field int) node {
		phrase.field = field
		return phrase
	})
}

// fuzzy returns a node for words like the one of t. The number after ~ is a distance of 1 or 2, or a similarity below 1.
func (p *parser) fuzzy(t token, in scope, tilde token) (node, error) {
	distance := float64(maxEdits)
	if tilde.text != "" {
		var err error
		if distance, err = strconv.ParseFloat(tilde.text, 64); err != nil || !(distance >= 0) {
			return nil, fail(tilde, "~%s is not a distance between words: it can be 0, 1 or 2", tilde.text)
		}
	}
	if distance > 1 && distance != math.Trunc(distance) {
		return nil, fail(tilde, "~%s is not a distance between words: it can be 0, 1 or 2", tilde.text)
	}
	word := []rune(p.analyzer.form(unescape(t.text)))
	if distance > 0 && distance < 1 {
		distance = (1 - distance) * float64(len(word))
	}
	edits := int(min(distance, maxEdits))
	return p.each(t, in, func(field int) node { return fuzzyNode{field, word, edits} })
}
