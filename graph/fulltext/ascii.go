package fulltext

import (
	"slices"

	"github.com/blevesearch/bleve/v2/analysis"
	words "github.com/blevesearch/bleve/v2/analysis/tokenizer/unicode"
)

// unicodeWords separates words as Unicode does (UAX 29). ASCII texts take a short way to the same words; all others are left
// to the library.
type unicodeWords struct{ library words.UnicodeTokenizer }

// letterKind is what a character of an ASCII text is in UAX 29.
type letterKind uint8

const (
	between      letterKind = iota
	letter                  // ALetter
	digit                   // Numeric
	joint                   // ExtendNumLet
	amongLetters            // MidLetter
	amongDigits             // MidNum
	amongEither             // MidNumLet and Single_Quote
)

var letterKinds = func() (kinds [256]letterKind) {
	for r := range 26 {
		kinds['a'+r], kinds['A'+r] = letter, letter
	}
	for r := range 10 {
		kinds['0'+r] = digit
	}
	kinds['_'] = joint
	kinds[':'] = amongLetters
	kinds[','] = amongDigits
	kinds[';'] = amongDigits
	kinds['.'], kinds['\''] = amongEither, amongEither
	return kinds
}()

// Tokenize implements analysis.Tokenizer.
func (t *unicodeWords) Tokenize(text []byte) analysis.TokenStream {
	if !isASCII(text) {
		return t.library.Tokenize(text)
	}
	all := make([]analysis.Token, 0, usualWords(text))
	for from, to := nextWord(text, 0); from < to; from, to = nextWord(text, to) {
		all = append(all, analysis.Token{Term: text[from:to], Start: from, End: to, Position: len(all) + 1})
	}
	stream := make(analysis.TokenStream, len(all))
	for i := range all {
		stream[i] = &all[i]
	}
	return stream
}

// appendLowerWords puts an ASCII text in lower case and appends its words, which follow a position.
func appendLowerWords(dst []occurrence, text []byte, position int) []occurrence {
	for i, b := range text {
		if b-'A' < 26 {
			text[i] += 'a' - 'A'
		}
	}
	dst = slices.Grow(dst, usualWords(text))
	for from, to := nextWord(text, 0); from < to; from, to = nextWord(text, to) {
		position++
		dst = append(dst, occurrence{text[from:to], position})
	}
	return dst
}

func isASCII(text []byte) bool {
	return !slices.ContainsFunc(text, func(b byte) bool { return b >= 0x80 })
}

// usualWords guesses the number of words in a text.
func usualWords(text []byte) int { return len(text)/6 + 4 }

// nextWord returns the first word from an offset on. It is empty if there is none.
func nextWord(text []byte, at int) (from, to int) {
	for at < len(text) && (letterKinds[text[at]] == between || letterKinds[text[at]] > joint) {
		at++
	}
	return at, wordEnd(text, at)
}

// wordEnd returns the end of the word that has the character at an offset.
func wordEnd(text []byte, at int) int {
	for ; at < len(text); at++ {
		kind := letterKinds[text[at]]
		if kind == between {
			return at
		}
		if kind <= joint {
			continue
		}
		if at+1 == len(text) {
			return at
		}
		before := letterKinds[text[at-1]]
		after := letterKinds[text[at+1]]
		if before != after || !(before == letter && kind != amongDigits || before == digit && kind != amongLetters) {
			return at
		}
	}
	return at
}
