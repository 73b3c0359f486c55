package fulltext

import (
	"slices"
	"sync"

	"github.com/blevesearch/bleve/v2/analysis"
)

// fourthAnalyzers takes precedence over thirdAnalyzers in version 4.
var fourthAnalyzers = []analyzerEntry{{"dutch", sync.OnceValue(func() *analyzer {
	at := slices.IndexFunc(thirdAnalyzers, func(e analyzerEntry) bool { return e.name == "dutch" })
	a := *thirdAnalyzers[at].load()
	a.words.TokenFilters = slices.Clone(a.words.TokenFilters)
	last := &a.words.TokenFilters[len(a.words.TokenFilters)-1]
	*last = withExceptions{stem: *last, stems: dutchStems}
	return &a
})}}

// ChangesInVersion4 reports whether version 4 of an analyser differs from version 3.
func ChangesInVersion4(name string) bool {
	return slices.ContainsFunc(fourthAnalyzers, func(e analyzerEntry) bool { return e.name == name })
}

// dutchStems gives the nouns that Lucene's DutchAnalyzer treats as exceptions the stems of their plurals.
var dutchStems = map[string]string{"fiets": "fiets", "bromfiets": "bromfiets", "ei": "eier", "kind": "kinder"}

// withExceptions is a stemmer with fixed stems for some words.
type withExceptions struct {
	stem  analysis.TokenFilter // changes its tokens in place
	stems map[string]string
}

func (f withExceptions) Filter(tokens analysis.TokenStream) analysis.TokenStream {
	for i, token := range tokens {
		if stem, fixed := f.stems[string(token.Term)]; fixed {
			token.Term = []byte(stem)
		} else {
			f.stem.Filter(tokens[i : i+1])
		}
	}
	return tokens
}
