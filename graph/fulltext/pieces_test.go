package fulltext

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func randomText(bytes int, items ...string) string {
	random := rand.New(rand.NewPCG(1, 2))
	var text strings.Builder
	for text.Len() < bytes {
		text.WriteString(items[random.IntN(len(items))])
	}
	return text.String()
}

func TestAppendWords_FindsTheWordsOfTheWholeTextInItsPieces(t *testing.T) {
	prose := randomText(3*pieceBytes, "the ", "of ", "King's ", "l'avion ", "Straße, ", "running ", "Æon\n", "ann@example.com ", "https://example.com/a?b ",
		"3.14 ", "x-15 ", "東京都に住む。", "한국어 ", "ภาษาไทย ", "Привет ", "مرحبا ", "می\u200cخواهم ", "🙂 ", "ＡＢＣ ")
	unspaced := randomText(3*pieceBytes, "東", "京", "都", "住", "む", "。")
	for _, info := range Analyzers() {
		a, err := findAnalyzer(info.Name, (&Config{Version: NewestVersion}).analyzerTable())
		if err != nil {
			t.Fatal(err)
		}
		texts := []string{prose}
		if info.Name == "cjk" || info.Name == DefaultAnalyzer || info.Name == "keyword" {
			texts = append(texts, unspaced)
		}
		for _, text := range texts {
			want := appendTokens(nil, a.analyze([]byte(text)), 7)
			got, _ := a.appendWords(nil, []byte(text), 7, nil)
			if !slices.EqualFunc(got, want, func(a, b occurrence) bool { return a.position == b.position && string(a.text) == string(b.text) }) {
				t.Errorf("%s: the %d words of the pieces are not the %d of the whole text", info.Name, len(got), len(want))
			}
		}
	}
}

func TestMove_PausesWithinOneText(t *testing.T) {
	for name, text := range map[string]string{
		"stop words": strings.Repeat("the ", pieceBytes), "one word": strings.Repeat("é", 2*pieceBytes), "pairs": randomText(4*pieceBytes, "東", "京", "都"),
	} {
		x, _ := New(Config{Analyzer: "cjk", Fields: []string{"text"}})
		pauses, stop := 0, errors.New("stop")
		err := x.Move(1, nil, []Text{{0, text}}, 1, &Pacer{Pause: func() error {
			if pauses++; pauses == 3 {
				return stop
			}
			return nil
		}})
		if err != stop {
			t.Errorf("%s: %d pauses, and then %v", name, pauses, err)
		}
	}
}
