package fulltext

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/ar"
	"github.com/blevesearch/bleve/v2/analysis/lang/ckb"
	"github.com/blevesearch/bleve/v2/analysis/lang/da"
	"github.com/blevesearch/bleve/v2/analysis/lang/de"
	"github.com/blevesearch/bleve/v2/analysis/lang/es"
	"github.com/blevesearch/bleve/v2/analysis/lang/fa"
	"github.com/blevesearch/bleve/v2/analysis/lang/fi"
	"github.com/blevesearch/bleve/v2/analysis/lang/fr"
	"github.com/blevesearch/bleve/v2/analysis/lang/hi"
	"github.com/blevesearch/bleve/v2/analysis/lang/hu"
	"github.com/blevesearch/bleve/v2/analysis/lang/in"
	"github.com/blevesearch/bleve/v2/analysis/lang/it"
	"github.com/blevesearch/bleve/v2/analysis/lang/nl"
	"github.com/blevesearch/bleve/v2/analysis/lang/no"
	"github.com/blevesearch/bleve/v2/analysis/lang/pt"
	"github.com/blevesearch/bleve/v2/analysis/lang/ro"
	"github.com/blevesearch/bleve/v2/analysis/lang/ru"
	"github.com/blevesearch/bleve/v2/analysis/lang/sv"
	"github.com/blevesearch/bleve/v2/analysis/lang/tr"
	"github.com/blevesearch/bleve/v2/analysis/token/lowercase"
	"github.com/blevesearch/bleve/v2/registry"
)

// languages has the analysers of the languages for which the library has stemmers or normalisers of its own. English is
// in the general table, as it has Lucene's short list of stop words. split replaces the library's tokeniser unless it is nil.
func languages(split analysis.Tokenizer) []analyzerEntry {
	return []analyzerEntry{
		language(split, "arabic", "Arabic", ar.AnalyzerName, ar.StopName, ar.NormalizeName),
		language(split, "danish", "Danish", da.AnalyzerName, da.StopName),
		language(split, "dutch", "Dutch", nl.AnalyzerName, nl.StopName),
		language(split, "finnish", "Finnish", fi.AnalyzerName, fi.StopName),
		language(split, "french", "French", fr.AnalyzerName, fr.StopName),
		language(split, "german", "German", de.AnalyzerName, de.StopName, de.NormalizeName),
		language(split, "hindi", "Hindi", hi.AnalyzerName, hi.StopName, in.NormalizeName, hi.NormalizeName),
		language(split, "hungarian", "Hungarian", hu.AnalyzerName, hu.StopName),
		language(split, "italian", "Italian", it.AnalyzerName, it.StopName),
		language(split, "norwegian", "Norwegian", no.AnalyzerName, no.StopName),
		language(split, "persian", "Persian", fa.AnalyzerName, fa.StopName, ar.NormalizeName, fa.NormalizeName),
		language(split, "portuguese", "Portuguese", pt.AnalyzerName, pt.StopName),
		language(split, "romanian", "Romanian", ro.AnalyzerName, ro.StopName),
		language(split, "russian", "Russian", ru.AnalyzerName, ru.StopName),
		language(split, "sorani", "Sorani Kurdish", ckb.AnalyzerName, ckb.StopName, ckb.NormalizeName),
		language(split, "spanish", "Spanish", es.AnalyzerName, es.StopName, es.NormalizeName),
		language(split, "swedish", "Swedish", sv.AnalyzerName, sv.StopName),
		language(split, "turkish", "Turkish", tr.AnalyzerName, tr.StopName),
	}
}

// language returns the library's analyser of a language. forms are its filters that change letters, except lower case.
func language(split analysis.Tokenizer, name, title, code, stopWords string, forms ...string) analyzerEntry {
	return analyzerEntry{name, sync.OnceValue(func() *analyzer {
		a, err := loadLanguage(code, stopWords, forms)
		if err != nil {
			panic(fmt.Sprintf("fulltext: the library's analyzer %q: %v", code, err))
		}
		if split != nil {
			a.words.Tokenizer = split
		}
		a.info.Name = name
		a.info.Description = "stems of " + title + " words, without stop words"
		return a
	})}
}

func loadLanguage(code, stopWords string, forms []string) (*analyzer, error) {
	cache := registry.NewCache()
	found, err := cache.AnalyzerNamed(code)
	if err != nil {
		return nil, err
	}
	steps, ok := found.(*analysis.DefaultAnalyzer)
	if !ok {
		return nil, fmt.Errorf("it is a %T", found)
	}
	known, err := cache.TokenMapNamed(stopWords)
	if err != nil {
		return nil, err
	}
	a := &analyzer{words: *steps, forms: []analysis.TokenFilter{lowercase.NewLowerCaseFilter()}}
	a.info.StopWords = slices.Sorted(maps.Keys(known))
	for _, form := range forms {
		filter, err := cache.TokenFilterNamed(form)
		if err != nil {
			return nil, err
		}
		a.forms = append(a.forms, filter)
	}
	return a, nil
}
