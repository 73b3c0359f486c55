package fulltext

import (
	"slices"
	"strings"
	"testing"
)

// analyzerCases has for each analyser a text and the words that it finds in it.
var analyzerCases = []struct{ name, text, words string }{
	{"standard-no-stop-words", "The Quick-Brown Fox's 3.14 ÄRA", "the|quick|brown|fox's|3.14|ära"},
	{"standard", "The Quick Fox is in the Box", "quick|fox|box"},
	{"standard-folding", "Crème Brûlée in Łódź", "creme|brulee|in|lodz"},
	{"simple", "R2D2 met C-3PO at 5pm", "r|d|met|c|po|at|pm"},
	{"stop", "This is the R2D2", "r|d"},
	{"whitespace", "Hello, World!\u00a0Again now", "Hello,|World!\u00a0Again|now"},
	{"unicode_whitespace", "Hello, World!\u00a0Again now", "Hello,|World!|Again|now"},
	{"keyword", "New York City", "New York City"},
	{"classic", "Bob's mail to ann@example.com about XL-500 on www.example.com and wide-screen", "bob|mail|ann@example.com|about|xl-500|www.example.com|wide|screen"},
	{"email", "Write to Ann.Lee+x@Example.co.uk, please", "write|to|ann.lee+x@example.co.uk|please"},
	{"url", "See https://example.com/a?b=c, or ann@example.com.", "see|https://example.com/a?b=c|or|ann|example.com"},
	{"url_or_email", "See https://example.com/a?b=c, or ann@example.com.", "see|https://example.com/a?b=c|or|ann@example.com"},
	{"cjk", "東京都 and ﾃｽﾄ of Tokyo", "東京|京都|テス|スト|tokyo"},
	{"english", "The ponies' running shoes were John's", "poni|run|shoe|were|john"},
	{"arabic", "الكتاب والمدرسة", "كتاب|مدرس"},
	{"danish", "Bøgerne og hundene", "bøg|hund"},
	{"dutch", "De katten lopen en de honden slapen", "kat|lop|hond|slap"},
	{"finnish", "Taloissa ja autoissa", "talo|auto"},
	{"french", "L'avion vole avec les chevaux", "avion|vole|cheval"},
	{"german", "Die Häuser und die Straßen", "haus|strass"},
	{"hindi", "किताबें और लड़कियों", "किताब|लडक"},
	{"hungarian", "A házakban és a kertekben", "ház|kert"},
	{"italian", "Dell'amico le ragazze", "amico|ragazz"},
	{"norwegian", "Bilene og husene", "bil|hus"},
	{"persian", "کتاب\u200cها در خانه", "كتاب|خانه"},
	{"portuguese", "As meninas e os livros", "menin|livr"},
	{"romanian", "Copiilor şi cărțile", "cop|cărț"},
	{"russian", "Книги и собаками", "книг|собак"},
	{"sorani", "پیاوەکان", "پیاو"},
	{"spanish", "Las niñas y los libros", "niñ|libr"},
	{"swedish", "Husen och bilarna", "hus|bil"},
	{"english-folding", "Jürgen GROẞ migrated billing_services 東京", "jurgen|gross|migrat|bill|servic|東|京"},
	{"turkish", "Evlerde ve kitaplar", "ev|kitap"},
}

// The words of existing indexes must not change.
func TestAnalyzers_FindWords(t *testing.T) {
	for _, c := range analyzerCases {
		a, err := findAnalyzer(c.name, slices.Concat(legacyAnalyzers, analyzers))
		if err != nil {
			t.Fatal(err)
		}
		var words []string
		for _, token := range a.analyze([]byte(c.text)) {
			words = append(words, string(token.Term))
		}
		if got := strings.Join(words, "|"); got != c.words {
			t.Errorf("%s: %q: got %s, want %s", c.name, c.text, got, c.words)
		}
	}
}

func TestAnalyzers_AreAllListed(t *testing.T) {
	var listed, tested []string
	for _, info := range Analyzers() {
		listed = append(listed, info.Name)
		if info.Description == "" || !slices.IsSorted(info.StopWords) {
			t.Errorf("%s: description %q, stop words %v", info.Name, info.Description, info.StopWords)
		}
	}
	for _, c := range analyzerCases {
		tested = append(tested, c.name)
	}
	for _, language := range newLanguages {
		tested = append(tested, language.name)
	}
	slices.Sort(tested)
	if !slices.Equal(listed, tested) {
		t.Errorf("listed %v, tested %v", listed, tested)
	}
}

func TestNew_RefusesWhatItLacks(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Analyzer: "thai", Fields: []string{"a"}}, `"thai"`},
		{Config{Analyzer: "english"}, "field"},
		{Config{Fields: []string{"a", "b", "a"}}, `"a"`},
	} {
		if _, err := New(c.config); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v, want an error with %s", c.config, err, c.want)
		}
	}
}
