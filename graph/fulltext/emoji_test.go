package fulltext

import (
	"slices"
	"strings"
	"testing"
)

func wordsOfVersion(t *testing.T, name string, legacy bool, text string) string {
	t.Helper()
	if legacy {
		return wordsOf(t, name, slices.Concat(legacyAnalyzers, analyzers), text)
	}
	return wordsOf(t, name, analyzers, text)
}

func wordsOf(t *testing.T, name string, version []analyzerEntry, text string) string {
	t.Helper()
	a, err := findAnalyzer(name, version)
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	for _, token := range a.analyze([]byte(text)) {
		words = append(words, string(token.Term))
	}
	return strings.Join(words, "|")
}

func TestAnalyzers_DifferFromLegacyOnesInEmojiAndStopWords(t *testing.T) {
	const family, wales = "👨\u200d👩\u200d👧", "🏴\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f"
	const link = "Mail to ann@example.com or see https://example.com/a 🎉"
	cases := []struct{ name, text, words, legacy string }{
		{DefaultAnalyzer, "I ❤\ufe0f Go🎉🎉now", "i|❤\ufe0f|go|🎉|🎉|now", "i|go|now"},
		{DefaultAnalyzer, "👍🏽" + family + wales + "🇩🇪🇫🇷🇩", "👍🏽|" + family + "|" + wales + "|🇩🇪|🇫🇷", ""},
		{DefaultAnalyzer, "#\ufe0f\u20e3 #1 *é → 🎉\u200d", "#\ufe0f\u20e3|1|é|🎉", "1|é"},
		{"standard", "the 🎉", "🎉", ""},
		{"standard-folding", "Émile the Great 🎉", "emile|great|🎉", "emile|the|great"},
		{"email", link, "mail|ann@example.com|see|https://example.com/a|🎉", "mail|to|ann@example.com|or|see|https|example.com|a"},
		{"url", link, "mail|ann@example.com|see|https://example.com/a|🎉", "mail|to|ann|example.com|or|see|https://example.com/a"},
		{"cjk", "an www 東京🎉都", "an|東京|🎉|都", "www|東京|都"},
		{"english", "ponies 🎉", "poni|🎉", "poni"},
		{"german", "Häuser 🎉", "haus|🎉", "haus"},
		{"classic", "Bob 🎉", "bob", "bob"},
	}
	for _, c := range cases {
		if got := wordsOfVersion(t, c.name, false, c.text); got != c.words {
			t.Errorf("%s: %q: got %q, want %q", c.name, c.text, got, c.words)
		}
		if got := wordsOfVersion(t, c.name, true, c.text); got != c.legacy {
			t.Errorf("legacy %s: %q: got %q, want %q", c.name, c.text, got, c.legacy)
		}
	}
}

func TestAnalyzers_OfLanguagesOnlyAddEmoji(t *testing.T) {
	for _, entry := range languages(nil) {
		for _, c := range analyzerCases {
			if c.name != entry.name {
				continue
			}
			if got := wordsOfVersion(t, c.name, false, c.text+" 🎉"); got != c.words+"|🎉" {
				t.Errorf("%s: got %s, want %s and the emoji", c.name, got, c.words)
			}
		}
	}
}
