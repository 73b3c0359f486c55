package fulltext

import "strings"

// tokenKind is a kind of token in Lucene's classic query syntax.
type tokenKind int

const (
	tokenEnd tokenKind = iota
	tokenAnd
	tokenOr
	tokenNot
	tokenPlus
	tokenMinus
	tokenOpen
	tokenClose
	tokenColon
	tokenStar
	tokenCaret // with the number after it
	tokenQuoted
	tokenTerm
	tokenTilde // with what follows it
	tokenPrefix
	tokenWildcard
	tokenRegexp
	tokenRange
)

type token struct {
	kind tokenKind
	text string // as written, without delimiters
	at   int    // the position of its first character, from 0
	span span   // of a range
}

// span has the bounds of a range as written. An open bound is "*".
type span struct {
	from, to             string
	withFrom, withTo     bool
	fromQuoted, toQuoted bool
}

// lexer splits a query into tokens.
type lexer struct {
	text   []rune
	at     int
	tokens []token
}

func spaceRune(r rune) bool { return strings.ContainsRune(" \t\n\r\u3000", r) }

// startsWord reports whether a word can begin with r, and continuesWord whether it can contain it.
func startsWord(r rune) bool {
	return !spaceRune(r) && !strings.ContainsRune(`+-!():^[]"{}~*?\/`, r)
}

func continuesWord(r rune) bool { return startsWord(r) || r == '+' || r == '-' }

// lex returns the tokens of a query, the last of them tokenEnd.
func lex(text string) ([]token, error) {
	l := lexer{text: []rune(text)}
	for {
		for l.at < len(l.text) && spaceRune(l.text[l.at]) {
			l.at++
		}
		if l.at == len(l.text) {
			l.add(tokenEnd, l.at, "")
			return l.tokens, nil
		}
		if err := l.token(); err != nil {
			return nil, err
		}
	}
}

func (l *lexer) add(kind tokenKind, from int, text string) {
	l.tokens = append(l.tokens, token{kind: kind, text: text, at: from})
}

func (l *lexer) fail(at int, message string) error { return &QueryError{at + 1, message} }

// peek returns the character n places on, or 0.
func (l *lexer) peek(n int) rune {
	if l.at+n < len(l.text) {
		return l.text[l.at+n]
	}
	return 0
}

var signs = map[rune]tokenKind{'+': tokenPlus, '-': tokenMinus, '!': tokenNot, '(': tokenOpen, ')': tokenClose, ':': tokenColon}

func (l *lexer) token() error {
	from := l.at
	r := l.text[from]
	if kind, ok := signs[r]; ok {
		l.at++
		if next := l.peek(0); kind != tokenOpen && kind != tokenClose && kind != tokenColon && next != 0 && spaceRune(next) {
			kind = tokenTerm // a sign on its own, as in "a - b"
		}
		l.add(kind, from, string(r))
		return nil
	}
	switch r {
	case '^':
		return l.boost()
	case '"':
		text, err := l.until('"', "the quotation mark is not closed")
		l.add(tokenQuoted, from, text)
		return err
	case '/':
		text, err := l.until('/', `the regular expression is not closed; write \/ for a slash`)
		l.add(tokenRegexp, from, text)
		return err
	case '~':
		l.at++
		text, err := l.run(continuesWord)
		l.add(tokenTilde, from, text)
		return err
	case '[', '{':
		return l.span()
	case ']', '}':
		return l.fail(from, "there is no range to close")
	}
	return l.word()
}

// boost reads ^ and its number.
func (l *lexer) boost() error {
	from := l.at
	l.at++
	text, _ := l.run(func(r rune) bool { return r >= '0' && r <= '9' || r == '.' })
	if text == "" || text[0] == '.' || text[len(text)-1] == '.' || strings.Count(text, ".") > 1 {
		return l.fail(from, "^ needs a number after it")
	}
	l.add(tokenCaret, from, text)
	return nil
}

// until reads up to a delimiter, which the text can have after a backslash.
func (l *lexer) until(delimiter rune, message string) (string, error) {
	from := l.at
	for l.at++; l.at < len(l.text) && l.text[l.at] != delimiter; l.at++ {
		if l.text[l.at] == '\\' {
			l.at++
		}
	}
	if l.at >= len(l.text) {
		return "", l.fail(from, message)
	}
	l.at++
	return string(l.text[from+1 : l.at-1]), nil
}

// run reads characters of a kind, and escaped ones.
func (l *lexer) run(belongs func(rune) bool) (string, error) {
	from := l.at
	for ; l.at < len(l.text); l.at++ {
		if l.text[l.at] == '\\' {
			l.at++
			if l.at == len(l.text) {
				return "", l.fail(l.at-1, "there is nothing after the backslash")
			}
		} else if !belongs(l.text[l.at]) {
			break
		}
	}
	return string(l.text[from:l.at]), nil
}

// word reads a term, an operator or a pattern.
func (l *lexer) word() error {
	from := l.at
	text, err := l.run(func(r rune) bool { return continuesWord(r) || r == '*' || r == '?' })
	if err != nil {
		return err
	}
	kind := tokenTerm
	switch wildcard := firstWildcard(text); {
	case text == "AND" || text == "&&":
		kind = tokenAnd
	case text == "OR" || text == "||":
		kind = tokenOr
	case text == "NOT":
		kind = tokenNot
	case text == "*":
		kind = tokenStar
	case wildcard == len(text)-1 && text[wildcard] == '*':
		kind = tokenPrefix
	case wildcard >= 0:
		kind = tokenWildcard
	}
	l.add(kind, from, text)
	return nil
}

// firstWildcard returns the offset of the first * or ? without a backslash, or -1.
func firstWildcard(text string) int {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '*', '?':
			return i
		}
	}
	return -1
}

// span reads a range.
func (l *lexer) span() error {
	from := l.at
	s := span{withFrom: l.text[from] == '['}
	l.at++
	var err error
	if s.from, s.fromQuoted, err = l.limit(); err != nil {
		return err
	}
	to, quoted, err := l.limit()
	if err != nil {
		return err
	}
	if to != "TO" || quoted {
		return l.fail(from, "a range is written [first TO last]")
	}
	if s.to, s.toQuoted, err = l.limit(); err != nil {
		return err
	}
	l.spaces()
	closing := l.peek(0)
	if closing != ']' && closing != '}' {
		return l.fail(from, "the range is not closed")
	}
	s.withTo = closing == ']'
	l.at++
	l.tokens = append(l.tokens, token{kind: tokenRange, at: from, span: s})
	return nil
}

func (l *lexer) spaces() {
	for l.at < len(l.text) && spaceRune(l.text[l.at]) {
		l.at++
	}
}

// limit reads a bound of a range, or the TO between them.
func (l *lexer) limit() (text string, quoted bool, err error) {
	l.spaces()
	if l.peek(0) == '"' {
		text, err = l.until('"', "the quotation mark is not closed")
		return text, true, err
	}
	text, err = l.run(func(r rune) bool { return !spaceRune(r) && r != ']' && r != '}' })
	if err == nil && text == "" {
		err = l.fail(l.at, "a range is written [first TO last]")
	}
	return text, false, err
}

// unescape removes the backslashes before escaped characters.
func unescape(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	var plain strings.Builder
	escaped := false
	for _, r := range text {
		escaped = r == '\\' && !escaped
		if !escaped {
			plain.WriteRune(r)
		}
	}
	return plain.String()
}

// Literal returns the query that searches for the words of a text, in which no sign or word is an operator.
func Literal(text string) string {
	var query strings.Builder
	for word := range strings.FieldsFuncSeq(text, spaceRune) {
		if word == "AND" || word == "OR" || word == "NOT" {
			query.WriteByte('\\')
		}
		for _, r := range word {
			if !startsWord(r) || r == '&' || r == '|' {
				query.WriteByte('\\')
			}
			query.WriteRune(r)
		}
		query.WriteByte(' ')
	}
	return query.String()
}
