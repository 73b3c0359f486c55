package parse

import "bytes"

// Mask returns a valid query without its values: ? stands for each literal, and one space for each run of white space and
// comments. Equal neighbours in a list are written once if they have a literal, so that lists of any length give one text.
func Mask(text string) []byte {
	l := lexer{text: text}
	m := masker{out: make([]byte, 0, min(len(text), 1<<10))}
	for l.err == nil && l.skipSpace() {
		l.next()
		m.add(l.tokens[0], text)
		l.tokens = l.tokens[:0]
	}
	return m.out
}

type masker struct {
	out []byte
	// previous is the last token, and earlier the one before it.
	previous, earlier token
	open              []bracket
}

// bracket is an open one of any kind. For a list, the offsets are those in the output of its last two items.
type bracket struct {
	list              bool
	previous, current int
}

func (m *masker) add(t token, text string) {
	if last := len(m.open) - 1; last >= 0 && m.open[last].list && (t.kind == ',' || t.kind == ']') {
		m.endItem(&m.open[last])
	}
	number := t.kind == kindInteger || t.kind == kindFloat
	switch {
	case number && m.previous.kind == '-' && !endsOperand(m.earlier):
		m.out = m.out[:len(m.out)-1]
	case t.start > m.previous.end && len(m.out) > 0 && t.kind != ',':
		m.out = append(m.out, ' ')
	}
	if number || t.kind == kindString || t.kind == kindInterpolated || t.kind == kindResumed || t.kind == kindBad || m.isConstant(t) {
		m.out = append(m.out, '?')
	} else {
		m.out = append(m.out, text[t.start:t.end]...)
	}
	switch t.kind {
	case '(', '[', '{':
		m.open = append(m.open, bracket{t.kind == '[', len(m.out), len(m.out)})
	case ')', ']', '}':
		m.open = m.open[:max(0, len(m.open)-1)]
	}
	m.earlier = m.previous
	m.previous = t
}

// endItem removes the item at the end of the output if it repeats the one before it.
func (m *masker) endItem(b *bracket) {
	item := bytes.TrimSpace(m.out[b.current:])
	if b.previous < b.current && bytes.IndexByte(item, '?') >= 0 && bytes.Equal(item, bytes.TrimSpace(m.out[b.previous:b.current-1])) {
		m.out = m.out[:b.current-1]
	} else {
		b.previous = b.current
	}
	b.current = len(m.out) + 1 // after the comma, which has no space before it
}

// isConstant reports whether a token is true, false or null, and neither a property's name nor a part of IS NULL.
func (m *masker) isConstant(t token) bool {
	switch t.keyword {
	case keywordTrue, keywordFalse:
		return m.previous.kind != '.'
	case keywordNull:
		return m.previous.kind != '.' && m.previous.keyword != keywordIs && m.previous.keyword != keywordNot
	}
	return false
}

// endsOperand reports whether a minus after a token may be a subtraction.
func endsOperand(t token) bool {
	return t.kind >= kindName && t.kind <= kindParameter || t.kind == ')' || t.kind == ']' || t.kind == '}'
}
