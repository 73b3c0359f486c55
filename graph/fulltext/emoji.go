package fulltext

import (
	"slices"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
)

// wordsAndEmoji is unicodeWords with each emoji sequence (UTS 51) as a word of its own, as in Lucene's StandardTokenizer.
type wordsAndEmoji struct{ words unicodeWords }

// Tokenize implements analysis.Tokenizer.
func (t *wordsAndEmoji) Tokenize(text []byte) analysis.TokenStream {
	from, to := nextEmoji(text, 0)
	if from == to {
		return t.words.Tokenize(text)
	}
	var stream analysis.TokenStream
	for at := 0; at < len(text); from, to = nextEmoji(text, at) {
		if at < from {
			for _, token := range t.words.Tokenize(text[at:from]) {
				token.Start = at + token.Start
				token.End = at + token.End
				token.Position = len(stream) + 1
				stream = append(stream, token)
			}
		}
		if from < to {
			stream = append(stream, &analysis.Token{Term: text[from:to], Start: from, End: to, Position: len(stream) + 1})
		}
		at = to
	}
	return stream
}

// nextEmoji returns the first emoji sequence from an offset on. If there is none, both results are the length of the text.
func nextEmoji(text []byte, at int) (from, to int) {
	for ; at < len(text); at++ {
		if b := text[at]; b < 0xc0 && b != '#' && b != '*' { // ASCII, or inside a character
			continue
		}
		if end := emojiEnd(text, at); end > at {
			return at, end
		}
	}
	return at, at
}

// The characters that sequences are joined with.
const (
	zeroWidthJoiner   = 0x200d
	emojiPresentation = 0xfe0f
	keycap            = 0x20e3
)

// emojiEnd returns the end of the sequence that starts at an offset, or that offset. Keycaps of digits are words already.
func emojiEnd(text []byte, start int) int {
	at := start
	accept := func(first, last rune) bool {
		r, size := utf8.DecodeRune(text[at:])
		if r < first || r > last {
			return false
		}
		at += size
		return true
	}
	regional := func() bool { return accept(0x1f1e6, 0x1f1ff) }
	skinTone := func() bool { return accept(0x1f3fb, 0x1f3ff) }
	switch {
	case accept('#', '#') || accept('*', '*'):
		accept(emojiPresentation, emojiPresentation)
		if !accept(keycap, keycap) {
			return start
		}
		return at
	case regional(): // a flag is two of them
		if !regional() {
			return start
		}
		return at
	}
	for end := start; ; {
		if r, size := utf8.DecodeRune(text[at:]); isPictograph(r) {
			at += size
			accept(emojiPresentation, emojiPresentation)
			skinTone()
		} else if !skinTone() {
			return end
		}
		for accept(0xe0020, 0xe007f) { // tags, as in the flag of Wales
		}
		end = at
		if !accept(zeroWidthJoiner, zeroWidthJoiner) {
			return end
		}
	}
}

func isPictograph(r rune) bool {
	_, found := slices.BinarySearchFunc(pictographs[:], r, func(span [2]rune, r rune) int {
		return int(min(max(r, span[0]), span[1]) - r)
	})
	return found
}

// pictographs has the ranges of Unicode 15's property Extended_Pictographic, except for the letters among them.
var pictographs = [...][2]rune{
	{0xa9, 0xa9}, {0xae, 0xae}, {0x203c, 0x203c}, {0x2049, 0x2049}, {0x2122, 0x2122}, {0x2194, 0x2199}, {0x21a9, 0x21aa},
	{0x231a, 0x231b}, {0x2328, 0x2328}, {0x2388, 0x2388}, {0x23cf, 0x23cf}, {0x23e9, 0x23f3}, {0x23f8, 0x23fa}, {0x25aa, 0x25ab},
	{0x25b6, 0x25b6}, {0x25c0, 0x25c0}, {0x25fb, 0x25fe}, {0x2600, 0x2605}, {0x2607, 0x2612}, {0x2614, 0x2685}, {0x2690, 0x2705},
	{0x2708, 0x2712}, {0x2714, 0x2714}, {0x2716, 0x2716}, {0x271d, 0x271d}, {0x2721, 0x2721}, {0x2728, 0x2728}, {0x2733, 0x2734},
	{0x2744, 0x2744}, {0x2747, 0x2747}, {0x274c, 0x274c}, {0x274e, 0x274e}, {0x2753, 0x2755}, {0x2757, 0x2757}, {0x2763, 0x2767},
	{0x2795, 0x2797}, {0x27a1, 0x27a1}, {0x27b0, 0x27b0}, {0x27bf, 0x27bf}, {0x2934, 0x2935}, {0x2b05, 0x2b07}, {0x2b1b, 0x2b1c},
	{0x2b50, 0x2b50}, {0x2b55, 0x2b55}, {0x3030, 0x3030}, {0x303d, 0x303d}, {0x3297, 0x3297}, {0x3299, 0x3299}, {0x1f000, 0x1f0ff},
	{0x1f10d, 0x1f10f}, {0x1f12f, 0x1f12f}, {0x1f16c, 0x1f16f}, {0x1f18e, 0x1f18e}, {0x1f191, 0x1f19a}, {0x1f1ad, 0x1f1e5}, {0x1f201, 0x1f20f},
	{0x1f21a, 0x1f21a}, {0x1f22f, 0x1f22f}, {0x1f232, 0x1f23a}, {0x1f23c, 0x1f23f}, {0x1f249, 0x1f3fa}, {0x1f400, 0x1f53d}, {0x1f546, 0x1f64f},
	{0x1f680, 0x1f6ff}, {0x1f774, 0x1f77f}, {0x1f7d5, 0x1f7ff}, {0x1f80c, 0x1f80f}, {0x1f848, 0x1f84f}, {0x1f85a, 0x1f85f}, {0x1f888, 0x1f88f},
	{0x1f8ae, 0x1f8ff}, {0x1f90c, 0x1f93a}, {0x1f93c, 0x1f945}, {0x1f947, 0x1faff}, {0x1fc00, 0x1fffd},
}
