package fulltext

import (
	"testing"

	words "github.com/blevesearch/bleve/v2/analysis/tokenizer/unicode"
)

// TestUnicodeWords_AreThoseOfTheLibrary compares all short texts of characters of each kind.
func TestUnicodeWords_AreThoseOfTheLibrary(t *testing.T) {
	const characters = "aZ07_:,.' -"
	library, short := words.NewUnicodeTokenizer(), unicodeWords{}
	text := make([]byte, 0, 5)
	var extend func()
	extend = func() {
		got, want := short.Tokenize(text), library.Tokenize(text)
		same := len(got) == len(want)
		for i := 0; same && i < len(got); i++ {
			same = got[i].Start == want[i].Start && got[i].End == want[i].End && got[i].Position == want[i].Position
		}
		if !same {
			t.Fatalf("%q: got %v, want %v", text, got, want)
		}
		if len(text) == cap(text) {
			return
		}
		for i := range len(characters) {
			text = append(text, characters[i])
			extend()
			text = text[:len(text)-1]
		}
	}
	extend()
}

func TestAppendWords_AreThoseOfTheAnalyzer(t *testing.T) {
	const text = "The QUICK fox's A_Z@az.org [3.5] `running` {x:Y}"
	for _, entry := range analyzers {
		a := entry.load()
		got, _ := a.appendWords(nil, []byte(text), 7, nil)
		want := a.analyze([]byte(text))
		same := len(got) == len(want)
		for i := 0; same && i < len(got); i++ {
			same = string(got[i].text) == string(want[i].Term) && got[i].position == 7+want[i].Position
		}
		if !same {
			t.Errorf("%s: got %v, want %v", entry.name, got, want)
		}
	}
}
