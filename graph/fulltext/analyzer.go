package fulltext

import (
	"fmt"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2/analysis"
)

// DefaultAnalyzer is the analyser of an index that names none.
const DefaultAnalyzer = "standard-no-stop-words"

// AnalyzerInfo describes an analyser.
type AnalyzerInfo struct {
	Name        string
	Description string
	// StopWords are the words that it leaves out, sorted.
	StopWords []string
}

// analyzer turns texts into words. It can be used by many goroutines at once.
type analyzer struct {
	info  AnalyzerInfo
	words analysis.DefaultAnalyzer
	// forms are the filters that also apply to a pattern or a bound in a query: those that change letters, not words.
	forms []analysis.TokenFilter
	// plain says that it only separates words as Unicode does and puts them in lower case.
	plain bool
}

// Analyzers returns all analysers, sorted by name.
func Analyzers() []AnalyzerInfo {
	all := make([]AnalyzerInfo, 0, len(thirdAnalyzers))
	table := (&Config{Version: NewestVersion}).analyzerTable()
	for _, entry := range thirdAnalyzers {
		newest, _ := findAnalyzer(entry.name, table) // the table has each of these names
		info := newest.info
		info.StopWords = slices.Clone(info.StopWords)
		all = append(all, info)
	}
	slices.SortFunc(all, func(a, b AnalyzerInfo) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// analyzerTable returns the analysers of an index's version.
func (c *Config) analyzerTable() []analyzerEntry {
	switch {
	case c.Legacy:
		return slices.Concat(legacyAnalyzers, analyzers)
	case c.Version >= 5:
		return slices.Concat(fifthAnalyzers, fourthAnalyzers, thirdAnalyzers)
	case c.Version == 4:
		return slices.Concat(fourthAnalyzers, thirdAnalyzers)
	case c.Version == 3:
		return thirdAnalyzers
	}
	return analyzers
}

// NewestVersion is the newest version of the analysers.
const NewestVersion = 5

// VersionOf returns the version for a new index: the last one up to newest that has changed its analyser, and at least the third.
func VersionOf(name string, newest int64) int64 {
	named := func(e analyzerEntry) bool { return e.name == name }
	switch {
	case newest >= 5 && slices.ContainsFunc(fifthAnalyzers, named):
		return 5
	case slices.ContainsFunc(fourthAnalyzers, named):
		return 4
	}
	return 3
}

// HasAnalyzer reports whether the newest version has an analyser.
func HasAnalyzer(name string) bool {
	return slices.ContainsFunc(thirdAnalyzers, func(e analyzerEntry) bool { return e.name == name })
}

func findAnalyzer(name string, table []analyzerEntry) (*analyzer, error) {
	if name == "" {
		name = DefaultAnalyzer
	}
	for _, entry := range table {
		if entry.name == name {
			return entry.load(), nil
		}
	}
	return nil, fmt.Errorf("there is no analyzer %q: db.index.fulltext.listAvailableAnalyzers lists all", name)
}

// analyze returns the words of a text. They may point into the text, which is overwritten.
func (a *analyzer) analyze(text []byte) analysis.TokenStream { return a.words.Analyze(text) }

// form returns the form in which the index has a part of a word: in lower case, say.
func (a *analyzer) form(part string) string {
	if part == "" {
		return part
	}
	text := []byte(part)
	for _, filter := range a.words.CharFilters {
		text = filter.Filter(text)
	}
	tokens := analysis.TokenStream{{Term: text, Start: 0, End: len(text), Position: 1}}
	for _, filter := range a.forms {
		tokens = filter.Filter(tokens)
	}
	if len(tokens) != 1 {
		return part
	}
	return string(tokens[0].Term)
}
