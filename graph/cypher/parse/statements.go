package parse

import "strings"

// Statements splits text that arrives line by line into statements. A semicolon ends a statement, unless it is in a
// string, a comment or a name in backticks. Invalid tokens stay in their statement, for [Parse] to report. The zero
// value is ready for use. It reads each line once, however many lines a statement has.
type Statements struct {
	// Proceed, unless it is nil, is called regularly within a long line. Once it has returned false, the results are incomplete.
	Proceed func() bool

	text   strings.Builder // the open statement so far
	begun  bool            // a statement is open: it has a token
	within byte            // see Within
	open   []interpolation // the interpolated strings that have not ended
}

// tokensPerStep is how many tokens are read between two calls of Proceed.
const tokensPerStep = 1024

// Add takes one or more lines, each with its line end but for the last one of the text, and returns the statements that
// they end, each from its first token up to its semicolon.
func (s *Statements) Add(lines string) (ended []string) {
	l := lexer{text: lines, skims: true}
	tokens := 0
	from := 0 // where the open statement starts or continues in lines
	s.skipWithin(&l)
	for s.skipText(&l); l.skipSpace(); s.skipText(&l) {
		tokens++
		if tokens%tokensPerStep == 0 && s.Proceed != nil && !s.Proceed() {
			return nil
		}
		start := l.offset
		last := s.next(&l)
		switch {
		case last.kind != ';' && !s.begun:
			s.begun, from = true, start
		case last.kind == ';' && s.begun && len(s.open) == 0:
			s.text.WriteString(lines[from:start])
			ended = append(ended, s.text.String())
			s.text.Reset()
			s.begun = false
		}
		if l.err != nil {
			s.skipBad(&l, int(last.start))
		}
	}
	if l.err != nil {
		s.within = '*'
	}
	if s.begun {
		s.text.WriteString(lines[from:])
	}
	return ended
}

// next reads a token. Of an interpolated string it reads only the beginning, and counts the braces of its expressions.
func (s *Statements) next(l *lexer) token {
	if l.atInterpolation() {
		s.open = append(s.open, interpolation{quote: l.text[l.offset+1]})
		l.offset += len("s'")
		return token{kind: kindInterpolated}
	}
	l.next()
	last := l.tokens[len(l.tokens)-1]
	l.tokens = l.tokens[:0]
	if len(s.open) > 0 && last.kind == '{' {
		s.open[len(s.open)-1].braces++
	} else if len(s.open) > 0 && last.kind == '}' {
		s.open[len(s.open)-1].braces--
	}
	return last
}

// skipText moves past the text of an interpolated string, to its next expression or its end, or to the end of the lines.
func (s *Statements) skipText(l *lexer) {
	for ; len(s.open) > 0 && s.open[len(s.open)-1].braces == 0 && l.offset < len(l.text); l.offset++ {
		switch inner := &s.open[len(s.open)-1]; l.text[l.offset] {
		case inner.quote:
			s.open = s.open[:len(s.open)-1]
		case '{':
			inner.braces++
		case '\\':
			l.offset++
		}
	}
	l.offset = min(l.offset, len(l.text))
}

// Open returns the statement that has not ended: empty if only space and comments followed the last semicolon.
func (s *Statements) Open() string {
	if !s.begun && s.within != 0 {
		return "/*" // an unterminated comment before any statement
	}
	return s.text.String()
}

// Within returns what the last line ended inside of: the quote of a string, a backtick, or '*' for a comment; otherwise
// 0.
func (s *Statements) Within() byte {
	if s.within == 0 && len(s.open) > 0 {
		return s.open[len(s.open)-1].quote
	}
	return s.within
}

// skipBad continues after the invalid token at start. A token that opens with a quote ends at its closing quote,
// whatever is wrong inside.
func (s *Statements) skipBad(l *lexer, start int) {
	l.err = nil
	if quote := l.text[start]; quote == '\'' || quote == '"' || quote == '`' {
		s.within = quote
		l.offset = start + 1
		s.skipWithin(l)
	}
}

// skipWithin moves past the end of the string, name or comment that the lexer is in, or to the end of the text.
func (s *Statements) skipWithin(l *lexer) {
	for ; s.within != 0 && l.offset < len(l.text); l.offset++ {
		switch c := l.text[l.offset]; {
		case s.within == '*' && c == '*' && l.follows('/'), s.within == '`' && c == '`' && l.follows('`'):
			l.offset++
			if s.within == '*' {
				s.within = 0
			}
		case s.within == '*':
		case c == s.within:
			s.within = 0
		case c == '\\' && s.within != '`':
			l.offset++
		}
	}
	l.offset = min(l.offset, len(l.text))
}
