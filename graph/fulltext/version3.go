package fulltext

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/ga"
	"github.com/blevesearch/bleve/v2/analysis/lang/pt"
	"github.com/blevesearch/bleve/v2/analysis/token/lowercase"
	"github.com/blevesearch/bleve/v2/analysis/token/stop"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/character"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/single"
	"github.com/blevesearch/bleve/v2/registry"
	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/irish"
	"github.com/blevesearch/snowballstem/portuguese"
)

// thirdAnalyzers is version 3: version 2 with corrections, and more languages.
var thirdAnalyzers = func() (all []analyzerEntry) {
	for _, entry := range slices.Concat(analyzers, newLanguages) {
		all = append(all, analyzerEntry{entry.name, sync.OnceValue(func() *analyzer { return corrected(entry.load()) })})
	}
	return all
}()

var newLanguages = []analyzerEntry{
	stemmed("brazilian", "Portuguese", pt.StopName, stemmer(portuguese.Stem)),
	stemmed("irish", "Irish", ga.StopName, stemmer(irish.Stem)),
}

// stemmed returns the analyser of a language for which the library has stop words and a stemmer.
func stemmed(name, title, stopWords string, stem analysis.TokenFilter) analyzerEntry {
	return analyzerEntry{name, sync.OnceValue(func() *analyzer {
		known, err := registry.NewCache().TokenMapNamed(stopWords)
		if err != nil {
			panic("fulltext: the library's stop words " + stopWords + ": " + err.Error())
		}
		stops := slices.Sorted(maps.Keys(known))
		return general(name, "stems of "+title+" words, without stop words", recipe{lower: true, stops: strings.Join(stops, " "), last: stem}).load()
	})}
}

// stemmer is a filter for one of Snowball's stemmers.
type stemmer func(*snowballstem.Env) bool

func (stem stemmer) Filter(tokens analysis.TokenStream) analysis.TokenStream {
	for _, token := range tokens {
		env := snowballstem.NewEnv(string(token.Term))
		stem(env)
		token.Term = []byte(env.Current())
	}
	return tokens
}

// frenchNouns are stop words of the library, as forms of avoir and être, that are also nouns.
var frenchNouns = []string{"as", "aura", "auras", "avions", "est", "fût", "sommes", "son", "été", "étés"}

// corrected returns a copy of an analyser that keeps the scripts of Southeast Asia, and maps each letter to lower case by itself.
func corrected(old *analyzer) *analyzer {
	a := *old
	switch a.words.Tokenizer.(type) {
	case *character.CharacterTokenizer, *single.SingleTokenTokenizer:
	default:
		a.words.Tokenizer = &withUnspacedScripts{rest: a.words.Tokenizer, pairsHangul: a.info.Name == "cjk"}
	}
	if a.info.Name == "french" {
		a.info.StopWords = slices.DeleteFunc(slices.Clone(a.info.StopWords), func(word string) bool { return slices.Contains(frenchNouns, word) })
	}
	a.words.TokenFilters, a.forms = slices.Clone(a.words.TokenFilters), slices.Clone(a.forms)
	for _, filters := range [][]analysis.TokenFilter{a.words.TokenFilters, a.forms} {
		for i, filter := range filters {
			switch filter.(type) {
			case *lowercase.LowerCaseFilter:
				filters[i] = lowerCase{turkish: a.info.Name == "turkish"}
			case *stop.StopTokensFilter:
				filters[i] = withoutWords(a.info.StopWords)
			}
		}
	}
	return &a
}

// lowerCase replaces the library's filter, which garbles a word if a letter such as İ gets shorter.
type lowerCase struct{ turkish bool }

func (f lowerCase) Filter(tokens analysis.TokenStream) analysis.TokenStream {
	for _, token := range tokens {
		if f.turkish {
			token.Term = bytes.ToLowerSpecial(unicode.TurkishCase, token.Term)
		} else {
			token.Term = bytes.ToLower(token.Term)
		}
	}
	return tokens
}

// withUnspacedScripts makes a word of each run of Thai, Lao, Khmer or Burmese. Unicode's rules find no words in these scripts.
type withUnspacedScripts struct {
	rest analysis.Tokenizer
	// pairsHangul marks Korean words for the filter that makes pairs of characters.
	pairsHangul bool
}

func isUnspaced(r rune) bool {
	return r >= 0xe00 && unicode.In(r, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar) && unicode.In(r, unicode.L, unicode.M)
}

// Tokenize implements analysis.Tokenizer.
func (t *withUnspacedScripts) Tokenize(text []byte) (stream analysis.TokenStream) {
	for at := 0; at < len(text); {
		from := at + prefixLength(text[at:], func(r rune) bool { return !isUnspaced(r) })
		to := from + prefixLength(text[from:], isUnspaced)
		for _, token := range t.rest.Tokenize(text[at:from:from]) {
			token.Start = at + token.Start
			token.End = at + token.End
			token.Position = len(stream) + 1
			if first, _ := utf8.DecodeRune(token.Term); t.pairsHangul && unicode.Is(unicode.Hangul, first) {
				token.Type = analysis.Ideographic
			}
			stream = append(stream, token)
		}
		if from < to {
			stream = append(stream, &analysis.Token{Term: text[from:to:to], Start: from, End: to, Position: len(stream) + 1})
		}
		at = to
	}
	return stream
}

// prefixLength returns how many bytes at the start of a text are characters that pass a test.
func prefixLength(text []byte, passes func(rune) bool) int {
	return len(text) - len(bytes.TrimLeftFunc(text, passes))
}
