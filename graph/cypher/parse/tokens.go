package parse

import "iter"

// Tokens returns the tokens of a query as they are written, without white space and comments. From one that is invalid on, the rest
// of the text is one token.
func Tokens(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		l, end := lexer{text: text}, 0
		for l.err == nil && l.skipSpace() {
			l.next()
			if l.err != nil {
				break
			}
			for _, t := range l.tokens {
				end = int(t.end)
				if !yield(text[t.start:t.end]) {
					return
				}
			}
			l.tokens = l.tokens[:0]
		}
		if l.err != nil {
			yield(text[end:])
		}
	}
}
