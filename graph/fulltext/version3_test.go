package fulltext

import (
	"strings"
	"testing"
)

func TestVersion3_FindsWhatEarlierVersionsDropOrSplit(t *testing.T) {
	for _, c := range []struct{ name, text, words string }{
		{DefaultAnalyzer, "ภาษาไทย abc", "ภาษาไทย|abc"},
		{DefaultAnalyzer, "İstanbul", "istanbul"},
		{"french", "les avions et le son", "avion|son"},
	} {
		if got := wordsOf(t, c.name, thirdAnalyzers, c.text); got != c.words {
			t.Errorf("%s finds %s in %q, want %s", c.name, got, c.text, c.words)
		}
		if got := wordsOf(t, c.name, analyzers, c.text); got == c.words {
			t.Errorf("version 2 of %s has changed: it finds %s", c.name, got)
		}
	}
}

func TestVersion3_StemsItsNewLanguages(t *testing.T) {
	forms := map[string]string{"brazilian": "o menino e os meninos", "irish": "an bád agus mbád"}
	for _, language := range newLanguages {
		first, second, _ := strings.Cut(wordsOf(t, language.name, thirdAnalyzers, forms[language.name]), "|")
		if first == "" || first != second {
			t.Errorf("%s finds %q and %q in %q", language.name, first, second, forms[language.name])
		}
	}
}
