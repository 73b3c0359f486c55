package fulltext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2/analysis"
)

// fifthAnalyzers takes precedence over the earlier ones in version 5. Each analyser begins with the filter for lower case.
var fifthAnalyzers = []analyzerEntry{
	revised("russian", func(a *analyzer) { // writers mostly leave the dots of ё out
		plain := rewritten(strings.NewReplacer("ё", "е").Replace)
		a.insert(1, plain)
		a.forms = append(a.forms, plain)
	}),
	revised("brazilian", func(a *analyzer) {
		plain := rewritten(withoutPortugueseAccents.Replace)
		lower := a.words.TokenFilters[0]
		stem := a.words.TokenFilters[2]
		a.info.StopWords = strings.Fields(brazilianStopWords)
		a.words.TokenFilters = []analysis.TokenFilter{lower, withoutWords(a.info.StopWords), plain, rewritten(accentSuffix), stem, plain}
		a.forms = append(a.forms, plain)
	}),
	revised("irish", func(a *analyzer) {
		plain := rewritten(func(word string) string { return irishPrefix.ReplaceAllString(word, "$1$2") })
		a.insert(0, withoutWords([]string{"h", "n", "t"}), plain)
		a.forms = slices.Insert(a.forms, 0, analysis.TokenFilter(plain))
	}),
	revised(FoldingAnalyzer, func(a *analyzer) { // its words must be those of Split, which divides Thai by itself
		a.words.Tokenizer = a.words.Tokenizer.(*withUnspacedScripts).rest
	}),
}

func (a *analyzer) insert(at int, filters ...analysis.TokenFilter) {
	a.words.TokenFilters = slices.Insert(a.words.TokenFilters, at, filters...)
}

// rewritten is a filter that replaces each word.
type rewritten func(string) string

func (rewrite rewritten) Filter(tokens analysis.TokenStream) analysis.TokenStream {
	for _, token := range tokens {
		token.Term = []byte(rewrite(string(token.Term)))
	}
	return tokens
}

// irishPrefix matches an elided word, as in d'fhéach, and the n or t that a capital vowel takes without a hyphen, as in nAthair.
var irishPrefix = regexp.MustCompile(`^(?:[dmbDMB]['’](.)|[nt]([AEIOUÁÉÍÓÚ]))`)

// brazilianStopWords are articles, prepositions and conjunctions. The library's list also has verbs, of which some are names, as in São Paulo.
const brazilianStopWords = "a ao aos as com como da das de do dos e em na nas nos o os ou pelas pelo pelos por que se um uma"

var withoutPortugueseAccents = strings.NewReplacer(
	"á", "a", "à", "a", "â", "a", "ã", "a", "é", "e", "ê", "e", "í", "i", "ó", "o", "ô", "o", "õ", "o", "ú", "u", "ü", "u", "ç", "c", "ñ", "n")

// accentedSuffixes are those that the Portuguese stemmer knows only with their accents, the longer ones first.
var accentedSuffixes = strings.Fields(`aríamos eríamos iríamos ássemos êssemos íssemos ências áramos éramos íramos ávamos ância ência
	ações uções íamos ação ução ável ível arão erão irão`)

// accentSuffix gives a word without accents those of its suffix, so that it gets one stem however it was written.
func accentSuffix(word string) string {
	for i, plain := range plainSuffixes {
		if stem, found := strings.CutSuffix(word, plain); found {
			return stem + accentedSuffixes[i]
		}
	}
	return word
}

var plainSuffixes = strings.Fields(withoutPortugueseAccents.Replace(strings.Join(accentedSuffixes, " ")))
