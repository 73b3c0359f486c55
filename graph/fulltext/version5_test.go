package fulltext

import (
	"strings"
	"testing"
)

func TestVersion5_GivesTheFormsOfAWordOneStem(t *testing.T) {
	for _, c := range []struct{ name, one, other string }{
		{"russian", "отчет", "Отчёт"},
		{"russian", "ЁЛКИ", "елка"},
		{"brazilian", "acao", "ação"},
		{"brazilian", "informacoes", "Informação"},
		{"brazilian", "Sao Joao cafe", "São João café"},
		{"irish", "athair", "nAthair"},
		{"irish", "uisce", "t-uisce"},
	} {
		if one, other := wordsOf(t, c.name, fifthAnalyzers, c.one), wordsOf(t, c.name, fifthAnalyzers, c.other); one == "" || one != other {
			t.Errorf("%s finds %q in %q, and %q in %q", c.name, one, c.one, other, c.other)
		}
		if wordsOf(t, c.name, thirdAnalyzers, c.one) == wordsOf(t, c.name, thirdAnalyzers, c.other) {
			t.Errorf("version 3 of %s has changed: it takes %q for %q", c.name, c.one, c.other)
		}
	}
}

func TestVersion5_TakesYoForYeInStopWords(t *testing.T) {
	if dotted, plain := wordsOf(t, "russian", fifthAnalyzers, "всё ещё её дело"), wordsOf(t, "russian", fifthAnalyzers, "все еще ее дело"); dotted != plain {
		t.Errorf("got %q and %q", dotted, plain)
	}
}

func TestVersion5_FoldingHasTheWordsOfSplit(t *testing.T) {
	const text = "ร้านกาแฟ 東京 cafe"
	var words []string
	for word := range Split(Fold(text)) {
		words = append(words, Stem(word))
	}
	if got, want := wordsOf(t, FoldingAnalyzer, fifthAnalyzers, text), strings.Join(words, "|"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
