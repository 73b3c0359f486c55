package fulltext

import (
	"slices"
	"sync"

	"github.com/blevesearch/bleve/v2/analysis"
)

// fourthAnalyzers takes precedence over thirdAnalyzers in version 4.
var fourthAnalyzers = []analyzerEntry{revised("dutch", func(a *analyzer) {
	last := &a.words.TokenFilters[len(a.words.TokenFilters)-1]
	*last = withExceptions{stem: *last, stems: dutchStems}
})}

// revised returns an analyser of version 3 with a change.
func revised(name string, change func(*analyzer)) analyzerEntry {
	return analyzerEntry{name, sync.OnceValue(func() *analyzer {
		at := slices.IndexFunc(thirdAnalyzers, func(e analyzerEntry) bool { return e.name == name })
		a := *thirdAnalyzers[at].load()
		a.words.TokenFilters, a.forms = slices.Clone(a.words.TokenFilters), slices.Clone(a.forms)
		change(&a)
		return &a
	})}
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
