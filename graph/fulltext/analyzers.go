package fulltext

import (
	"regexp"
	"strings"
	"sync"
	"unicode"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/char/asciifolding"
	"github.com/blevesearch/bleve/v2/analysis/lang/cjk"
	"github.com/blevesearch/bleve/v2/analysis/lang/en"
	"github.com/blevesearch/bleve/v2/analysis/token/lowercase"
	"github.com/blevesearch/bleve/v2/analysis/token/porter"
	"github.com/blevesearch/bleve/v2/analysis/token/stop"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/character"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/exception"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/single"
)

// analyzerEntry is an analyser in the table of all. It is made at its first use, as many have long lists of words.
type analyzerEntry struct {
	name string
	load func() *analyzer
}

// analyzers has Neo4j's analysers under their names, and FoldingAnalyzer.
var analyzers = append([]analyzerEntry{
	general("standard-no-stop-words", "words as Unicode separates them, in lower case", recipe{lower: true}),
	general("standard", "words as Unicode separates them, in lower case, without English stop words",
		recipe{lower: true, stops: englishStopWords}),
	general("standard-folding", "like standard, with all letters without their accents",
		recipe{fold: true, lower: true, stops: englishStopWords}),
	general("simple", "runs of letters, in lower case", recipe{split: letters, lower: true}),
	general("stop", "runs of letters, in lower case, without English stop words",
		recipe{split: letters, lower: true, stops: englishStopWords}),
	general("whitespace", "what is between spaces, unchanged; no-break spaces do not separate", recipe{split: spaced}),
	general("unicode_whitespace", "what is between spaces of all kinds, unchanged", recipe{split: spacedAnyhow}),
	general("keyword", "the whole text as one word, unchanged", recipe{split: whole}),
	general("classic", "like standard, with e-mail addresses, host names and product numbers as one word, and without 's and emoji",
		recipe{
			split: keeping(&unicodeWords{}, emailPattern, hostPattern, productPattern), first: en.NewPossessiveFilter(),
			lower: true, stops: englishStopWords,
		}),
	general("email", "the same as url_or_email", urlOrEmail),
	general("url", "the same as url_or_email", urlOrEmail),
	general("url_or_email", "like standard, with URLs and e-mail addresses as one word", urlOrEmail),
	general("cjk", "pairs of neighbouring Chinese, Japanese and Korean characters; other words as by standard",
		recipe{width: true, lower: true, stops: cjkStopWords, last: cjk.NewCJKBigramFilter(false)}),
	general("english", "stems of English words, without stop words",
		recipe{first: en.NewPossessiveFilter(), lower: true, stops: englishStopWords, last: porter.NewPorterStemmer()}),
	{FoldingAnalyzer, sync.OnceValue(foldingAnalyzer)},
}, languages(&wordsAndEmoji{})...)

var urlOrEmail = recipe{split: keeping(&wordsAndEmoji{}, urlPattern, emailPattern), lower: true, stops: englishStopWords}

// legacyAnalyzers takes precedence over analyzers for Config.Legacy. Its rows must not change: existing indexes keep their
// answers, and nodes of different releases agree on them.
var legacyAnalyzers = append([]analyzerEntry{
	general("standard-no-stop-words", "", recipe{noEmoji: true, lower: true}),
	general("standard", "", recipe{noEmoji: true, lower: true, stops: englishStopWords}),
	general("standard-folding", "", recipe{noEmoji: true, fold: true, lower: true}),
	general("email", "", recipe{split: keeping(&unicodeWords{}, emailPattern), lower: true}),
	general("url", "", recipe{split: keeping(&unicodeWords{}, urlPattern), lower: true}),
	general("url_or_email", "", recipe{split: keeping(&unicodeWords{}, urlPattern, emailPattern), lower: true}),
	general("cjk", "", recipe{noEmoji: true, width: true, lower: true, stops: englishStopWords, last: cjk.NewCJKBigramFilter(false)}),
	general("english", "",
		recipe{noEmoji: true, first: en.NewPossessiveFilter(), lower: true, stops: englishStopWords, last: porter.NewPorterStemmer()}),
}, languages(nil)...)

// recipe lists the steps of an analyser, in their order.
type recipe struct {
	fold    bool                      // accents are dropped
	split   func() analysis.Tokenizer // nil: words as Unicode separates them, and emoji
	noEmoji bool                      // without split: emoji are no words
	first   analysis.TokenFilter      // may be nil
	width   bool                      // full-width and half-width characters become the usual ones
	lower   bool                      // lower case
	stops   string                    // the words that are left out, sorted and between spaces
	last    analysis.TokenFilter      // may be nil
}

func general(name, description string, r recipe) analyzerEntry {
	return analyzerEntry{name, sync.OnceValue(func() *analyzer {
		a := &analyzer{info: AnalyzerInfo{Name: name, Description: description}}
		a.plain = r.lower && r.split == nil && r.first == nil && r.last == nil && !r.fold && !r.width && r.stops == ""
		if r.fold {
			a.words.CharFilters = []analysis.CharFilter{asciifolding.New()}
		}
		switch {
		case r.split != nil:
			a.words.Tokenizer = r.split()
		case r.noEmoji:
			a.words.Tokenizer = &unicodeWords{}
		default:
			a.words.Tokenizer = &wordsAndEmoji{}
		}
		if r.width {
			a.forms = append(a.forms, cjk.NewCJKWidthFilter())
		}
		if r.lower {
			a.forms = append(a.forms, lowercase.NewLowerCaseFilter())
		}
		if r.first != nil {
			a.words.TokenFilters = append(a.words.TokenFilters, r.first)
		}
		a.words.TokenFilters = append(a.words.TokenFilters, a.forms...)
		if r.stops != "" {
			a.info.StopWords = strings.Fields(r.stops)
			a.words.TokenFilters = append(a.words.TokenFilters, withoutWords(a.info.StopWords))
		}
		if r.last != nil {
			a.words.TokenFilters = append(a.words.TokenFilters, r.last)
		}
		return a
	})}
}

// englishStopWords are those of Lucene's EnglishAnalyzer.
const englishStopWords = `a an and are as at be but by for if in into is it no not of on or such that the their then there
	these they this to was will with`

// cjkStopWords are those of Lucene's CJKAnalyzer.
const cjkStopWords = `a and are as at be but by for if in into is it no not of on or s such t that the their then there
	these they this to was will with www`

func withoutWords(stopWords []string) analysis.TokenFilter {
	known := analysis.NewTokenMap()
	for _, word := range stopWords {
		known.AddToken(word)
	}
	return stop.NewStopTokensFilter(known)
}

func letters() analysis.Tokenizer { return character.NewCharacterTokenizer(unicode.IsLetter) }

func whole() analysis.Tokenizer { return single.NewSingleTokenTokenizer() }

func spacedAnyhow() analysis.Tokenizer {
	return character.NewCharacterTokenizer(func(r rune) bool { return !unicode.IsSpace(r) })
}

func spaced() analysis.Tokenizer {
	return character.NewCharacterTokenizer(func(r rune) bool {
		return !unicode.IsSpace(r) || r == '\u00a0' || r == '\u2007' || r == '\u202f'
	})
}

const (
	emailPattern   = `[\pL\pN._%+'-]+@(?:[\pL\pN](?:[\pL\pN-]*[\pL\pN])?\.)+\pL{2,}`
	urlPattern     = `(?i:(?:https?|ftp|file)://[^\s<>"]*[^\s<>"'.,;:!?()\[\]{}]|www\.[^\s<>"]*[^\s<>"'.,;:!?()\[\]{}])`
	hostPattern    = `(?:[\pL\pN](?:[\pL\pN-]*[\pL\pN])?\.)+\pL{2,}`
	productPattern = `[\pL\pN]*\pN[\pL\pN]*(?:-[\pL\pN]+)+|[\pL\pN]+(?:-[\pL\pN]+)*-[\pL\pN]*\pN[\pL\pN]*`
)

// keeping returns a tokeniser that leaves what matches one of the patterns in one piece. rest separates the rest.
func keeping(rest analysis.Tokenizer, patterns ...string) func() analysis.Tokenizer {
	return func() analysis.Tokenizer {
		return exception.NewExceptionsTokenizer(regexp.MustCompile(strings.Join(patterns, "|")), rest)
	}
}
