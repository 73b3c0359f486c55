package fulltext

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/single"
)

// An analyser cannot be interrupted, and may take a third of a second for a megabyte. A long text is therefore analysed in pieces. Each
// piece begins with the last word that the one before has found, so words, pairs of characters and positions are those of the whole text.
// Only a stretch of pieceBytes in which no word begins is simply cut.
const (
	pieceBytes = 64 << 10
	// lookAheadBytes follow a piece, so that its last words end as they do in the whole text.
	lookAheadBytes = 4 << 10
	// bytesPerStep is how much text is analysed in the time of a Pacer's step.
	bytesPerStep = 8
)

// appendWords appends the words of a text that follows a position. They may point into the text, which is overwritten.
func (a *analyzer) appendWords(dst []occurrence, text []byte, after int, pacer *Pacer) ([]occurrence, error) {
	if a.plain && isASCII(text) {
		return appendLowerWords(dst, text, after), nil
	}
	if _, isOneWord := a.words.Tokenizer.(*single.SingleTokenTokenizer); isOneWord || len(text) <= pieceBytes+lookAheadBytes {
		return appendTokens(dst, a.analyze(text), after), pacer.Step(len(text) / bytesPerStep)
	}
	for _, filter := range a.words.CharFilters { // first, because they move the words
		text = filter.Filter(text)
	}
	words := analysis.DefaultAnalyzer{Tokenizer: a.words.Tokenizer, TokenFilters: a.words.TokenFilters}
	for len(text) > pieceBytes+lookAheadBytes {
		tokens, length, positions := firstPiece(words, text)
		dst = appendTokens(dst, tokens, after)
		text = text[length:]
		after += positions
		if err := pacer.Step(pieceBytes / bytesPerStep); err != nil {
			return dst, err
		}
	}
	return appendTokens(dst, words.Analyze(text), after), nil
}

// firstPiece analyses the beginning of a long text. It returns the words, and how many bytes and positions the piece takes.
func firstPiece(words analysis.DefaultAnalyzer, text []byte) (tokens analysis.TokenStream, length, positions int) {
	tokens = words.Analyze(bytes.Clone(text[:characterStart(text, pieceBytes+lookAheadBytes)]))
	for i, token := range slices.Backward(tokens) {
		if token.Start > 0 && token.Start <= pieceBytes && utf8.RuneStart(text[token.Start]) {
			return tokens[:i], token.Start, token.Position - 1
		}
	}
	length = bytes.LastIndexAny(text[:pieceBytes], " \n") + 1
	if length < pieceBytes/2 {
		length = characterStart(text, pieceBytes)
	}
	tokens = words.Analyze(bytes.Clone(text[:length]))
	if len(tokens) > 0 {
		positions = tokens[len(tokens)-1].Position
	}
	return tokens, length, positions
}

// characterStart returns the offset of the character that has the byte at an offset.
func characterStart(text []byte, at int) int {
	for back := 1; back < utf8.UTFMax && !utf8.RuneStart(text[at]); back++ {
		at--
	}
	return at
}

func appendTokens(dst []occurrence, tokens analysis.TokenStream, after int) []occurrence {
	dst = slices.Grow(dst, len(tokens))
	for _, token := range tokens {
		dst = append(dst, occurrence{token.Term, after + token.Position})
	}
	return dst
}
