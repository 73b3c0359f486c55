package fulltext

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/english"
	"golang.org/x/text/unicode/norm"
)

// FoldingAnalyzer is the analyser whose words are Stem of each of Split of Fold of a text. The steps are exported for
// callers that compare words as its index does.
const FoldingAnalyzer = "english-folding"

// plainLetters replaces what Unicode does not decompose.
var plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i", "ς", "σ", "’", "'")

// Fold returns a text in lower case and without accents. Marks that make other letters, as in Indian scripts, stay.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	return plainLetters.Replace(norm.NFC.String(strings.Map(func(r rune) rune {
		if r >= 0x300 && r <= 0x36f {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text))))
}

// Split returns the runs of letters and digits in a text. In scripts without spaces, each character is a word.
func Split(text string) iter.Seq[string] {
	inWord := func(r rune) bool {
		return unicode.IsLetter(r) || unicode.IsDigit(r) || r >= utf8.RuneSelf && unicode.IsMark(r)
	}
	return func(yield func(string) bool) {
		start := 0
		for at, r := range text {
			alone := r >= 0xe00 && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
			if !alone && inWord(r) {
				continue
			}
			_, size := utf8.DecodeRuneInString(text[at:])
			if start < at && !yield(text[start:at]) || alone && !yield(text[at:at+size]) {
				return
			}
			start = at + size
		}
		if start < len(text) {
			yield(text[start:])
		}
	}
}

// Stem returns the stem of an English word in lower case.
func Stem(word string) string {
	env := snowballstem.NewEnv(word)
	english.Stem(env)
	return env.Current()
}

// foldedStems is the tokeniser of FoldingAnalyzer, and the filter for parts of its words.
type foldedStems struct{}

// Tokenize implements analysis.Tokenizer.
func (foldedStems) Tokenize(text []byte) (tokens analysis.TokenStream) {
	for word := range Split(Fold(string(text))) {
		tokens = append(tokens, &analysis.Token{Term: []byte(Stem(word)), Position: len(tokens) + 1})
	}
	return tokens
}

// Filter implements analysis.TokenFilter.
func (foldedStems) Filter(tokens analysis.TokenStream) analysis.TokenStream {
	for _, token := range tokens {
		token.Term = []byte(Fold(string(token.Term)))
	}
	return tokens
}

func foldingAnalyzer() *analyzer {
	return &analyzer{
		info:  AnalyzerInfo{Name: FoldingAnalyzer, Description: "stems of English words without accents, separated by all but letters and digits"},
		words: analysis.DefaultAnalyzer{Tokenizer: foldedStems{}},
		forms: []analysis.TokenFilter{foldedStems{}},
	}
}
